package deploytest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The default pods of the chart and the kustomization must start in Podman and become ready.
func TestContainerPods(t *testing.T) {
	proctest.Tool(t, "PODMAN")
	for name, text := range map[string]string{
		"helm":      proctest.Run(t, helm(t, chart, "")),
		"kustomize": succeeds(t, ".", proctest.Tool(t, "KUSTOMIZE"), filepath.Join(deploy, "kubernetes/base")),
	} {
		t.Run(name, func(t *testing.T) {
			b := newBroker(t)
			address := proctest.Loopback() + ":9850"
			pod, err := yaml.Marshal(podFromStatefulSet(t, ofKind(t, manifests(t, text), "StatefulSet"), b.address, address))
			require.NoError(t, err)
			file := filepath.Join(t.TempDir(), "pod.yaml")
			require.NoError(t, os.WriteFile(file, pod, 0o600))
			t.Cleanup(func() {
				podman(t, "pod", "rm", "--force", "--ignore", "--time=0", "bot-exporter")
				podman(t, "volume", "rm", "--force", "data")
			})
			podman(t, "kube", "play", file)
			s := proctest.Server{Address: address}
			status, page := 0, ""
			proctest.Until(t, "pod is ready", func() bool {
				status, page = s.Get("/-/ready")
				return status == http.StatusOK
			}, func() string { return page + "\n" + podman(t, "logs", "bot-exporter-bot-exporter") })
		})
	}
}

// podFromStatefulSet converts a StatefulSet, which "podman kube play" does not support, into a Pod
// on the host network.
func podFromStatefulSet(t *testing.T, set manifest, broker, address string) manifest {
	t.Helper()
	spec := at(set, "spec", "template", "spec").(manifest)
	spec["hostNetwork"] = true
	for _, claim := range at(set, "spec", "volumeClaimTemplates").([]any) {
		name := at(claim, "metadata", "name")
		volumes, _ := spec["volumes"].([]any)
		spec["volumes"] = append(volumes, manifest{"name": name, "persistentVolumeClaim": manifest{"claimName": name}})
	}
	c := spec["containers"].([]any)[0].(manifest)
	c["image"] = exporterImage
	variables := []string{"nats:4222", broker} // Podman does not expand $(NAME), so the test does
	env, _ := c["env"].([]any)
	for _, v := range env {
		v := v.(manifest)
		if value, ok := v["value"].(string); ok {
			v["value"] = strings.ReplaceAll(value, "nats:4222", broker)
			variables = append(variables, fmt.Sprintf("$(%s)", v["name"]), v["value"].(string))
		}
	}
	args := []any{}
	for _, arg := range arguments(t, c) {
		if !strings.HasPrefix(arg, "--web.listen-address=") {
			args = append(args, strings.NewReplacer(variables...).Replace(arg))
		}
	}
	c["args"] = append(args, "--web.listen-address="+address)
	delete(c, "ports") // ports are not allowed on the host network
	// Podman runs probes with curl in the container's shell, which the image lacks, and resolves
	// named ports to 0.
	for _, probe := range []string{"startupProbe", "livenessProbe", "readinessProbe"} {
		delete(c, probe)
	}
	return manifest{"apiVersion": "v1", "kind": "Pod", "metadata": manifest{"name": "bot-exporter"}, "spec": spec}
}
