package deploytest

import (
	"fmt"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

var (
	listens = regexp.MustCompile(`--web\.listen-address=\S*:(\d+)`)
	// receiverListens matches the address flag of the receive command under both of its names.
	receiverListens = regexp.MustCompile(`--(?:web|receive)\.listen-address=\S*:(\d+)`)
	// filePath matches an absolute path in a container's argument or environment variable.
	filePath = regexp.MustCompile(`(?:^|[=@])(/[\w./-]+)`)
)

// checkReferences checks the references between Kubernetes objects: files and mounts, ports and
// probes, selectors and labels.
func checkReferences(t *testing.T, all []manifest) {
	t.Helper()
	labels := func(v any) map[string]any { m, _ := v.(manifest); return m }
	selects := func(selector, of any) bool {
		if labels(selector) == nil {
			return false
		}
		for k, v := range labels(selector) {
			if labels(of)[k] != v {
				return false
			}
		}
		return true
	}
	var pods, services []manifest
	data := map[any]manifest{} // data of each ConfigMap
	var accounts []any
	for _, m := range all {
		switch m["kind"] {
		case "StatefulSet", "Deployment":
			pod, _ := at(m, "spec", "template").(manifest)
			assert.True(t, selects(at(m, "spec", "selector", "matchLabels"), at(pod, "metadata", "labels")), "%s does not select its pods", at(m, "metadata", "name"))
			volumes, _ := at(pod, "spec", "volumes").([]any)
			for _, claim := range list(at(m, "spec", "volumeClaimTemplates")) {
				volumes = append(volumes, claim.(manifest)["metadata"])
			}
			pod["volumes"] = volumes
			pods = append(pods, pod)
		case "CronJob":
			pod, _ := at(m, "spec", "jobTemplate", "spec", "template").(manifest)
			pod["volumes"] = list(at(pod, "spec", "volumes"))
			pods = append(pods, pod)
		case "Service":
			services = append(services, m)
		case "ConfigMap":
			data[at(m, "metadata", "name")], _ = m["data"].(manifest)
		case "ServiceAccount":
			accounts = append(accounts, at(m, "metadata", "name"))
		}
	}
	ports := func(pod manifest) map[any]any {
		by := map[any]any{}
		for _, c := range list(at(pod, "spec", "containers")) {
			for _, p := range list(at(c, "ports")) {
				by[at(p, "name")] = at(p, "containerPort")
			}
		}
		return by
	}
	chosen := func(selector any) (found []manifest) {
		for _, pod := range pods {
			if selects(selector, at(pod, "metadata", "labels")) {
				found = append(found, pod)
			}
		}
		assert.NotEmpty(t, found, "no pod has the labels %v", selector)
		return found
	}
	for _, pod := range pods {
		if account := at(pod, "spec", "serviceAccountName"); accounts != nil && account != nil {
			assert.Contains(t, accounts, account)
		}
		assert.NotEqual(t, 0, at(pod, "spec", "securityContext", "runAsUser"), "runAsUser must not be 0, because runAsNonRoot is set")
		for _, c := range append(list(at(pod, "spec", "initContainers")), list(at(pod, "spec", "containers"))...) {
			checkMounts(t, c.(manifest), pod["volumes"].([]any), data)
			if image := fmt.Sprint(at(c, "image")); strings.Contains(image, "bot-exporter") && len(ports(pod)) > 0 {
				checkPorts(t, c.(manifest), ports(pod))
			}
		}
	}
	for _, m := range all {
		name := fmt.Sprint(m["kind"], " ", at(m, "metadata", "name"))
		switch m["kind"] {
		case "Service":
			for _, pod := range chosen(at(m, "spec", "selector")) {
				for _, p := range list(at(m, "spec", "ports")) {
					assert.Contains(t, ports(pod), at(p, "targetPort"), name)
					if at(p, "name") != "grpc" { // the standard gRPC port leads to the receiver's HTTP port
						assert.Equal(t, ports(pod)[at(p, "targetPort")], at(p, "port"), name)
					}
				}
			}
		case "PodDisruptionBudget":
			chosen(at(m, "spec", "selector", "matchLabels"))
		case "NetworkPolicy":
			for _, pod := range chosen(at(m, "spec", "podSelector", "matchLabels")) {
				for _, p := range list(at(list(at(m, "spec", "ingress"))[0], "ports")) {
					assert.Contains(t, ports(pod), at(p, "port"), name)
				}
				text := fmt.Sprint(at(m, "spec", "egress"))
				for _, address := range regexp.MustCompile(`--nats\.url=(\S+)`).FindAllStringSubmatch(expandedArgs(t, list(at(pod, "spec", "containers"))[0].(manifest)), -1) {
					u, err := url.Parse(address[1])
					require.NoError(t, err)
					port := u.Port()
					if port == "" {
						port = map[string]string{"ws": "80", "wss": "443"}[u.Scheme]
					}
					assert.Contains(t, text, "port:"+port+" ", "%s must allow egress to %s", name, address[1])
				}
			}
		case "PodMonitor":
			for _, pod := range chosen(at(m, "spec", "selector", "matchLabels")) {
				assert.Contains(t, ports(pod), at(list(at(m, "spec", "podMetricsEndpoints"))[0], "port"), name)
			}
		case "ServiceMonitor":
			endpoint, found := list(at(m, "spec", "endpoints"))[0], false
			for _, s := range services {
				if selects(at(m, "spec", "selector", "matchLabels"), at(s, "metadata", "labels")) {
					found = true
					assert.Equal(t, at(list(at(s, "spec", "ports"))[0], "name"), at(endpoint, "port"), name)
				}
			}
			assert.True(t, found, "%s selects no service", name)
		}
	}
}

func list(v any) []any { l, _ := v.([]any); return l }

// expandedArgs returns a container's arguments with $(NAME) references expanded.
func expandedArgs(t *testing.T, c manifest) string {
	t.Helper()
	text := strings.Join(arguments(t, c), " ")
	for _, e := range list(c["env"]) {
		text = strings.ReplaceAll(text, fmt.Sprintf("$(%s)", at(e, "name")), fmt.Sprint(at(e, "value")))
	}
	return text
}

// checkMounts checks that every file that a container uses is on a mount, and that every mount has
// a volume.
func checkMounts(t *testing.T, c manifest, volumes []any, data map[any]manifest) {
	t.Helper()
	texts := list(c["args"])
	for _, e := range list(c["env"]) {
		texts = append(texts, at(e, "value"))
	}
	used := map[any]bool{}
	for _, text := range texts {
		for _, m := range filePath.FindAllStringSubmatch(fmt.Sprint(text), -1) {
			var in manifest
			for _, mount := range list(c["volumeMounts"]) {
				if path := fmt.Sprint(at(mount, "mountPath")); m[1] == path || strings.HasPrefix(m[1], path+"/") {
					in = mount.(manifest)
				}
			}
			if !assert.NotNil(t, in, "%s: nothing is mounted at %s", c["name"], m[1]) {
				continue
			}
			used[in["name"]] = true
			if strings.Contains(fmt.Sprint(text), "--storage.path=") || strings.Contains(fmt.Sprint(text), "--output=") {
				assert.Nil(t, in["readOnly"], "%s cannot write %s", c["name"], m[1])
			}
			i := slices.IndexFunc(volumes, func(v any) bool { return at(v, "name") == in["name"] })
			if assert.GreaterOrEqual(t, i, 0, "%s: there is no volume %s", c["name"], in["name"]) {
				if config := at(volumes[i], "configMap", "name"); config != nil {
					assert.Contains(t, data[config], strings.TrimPrefix(m[1], fmt.Sprint(in["mountPath"], "/")), "no such file in the config map")
				}
			}
		}
	}
	for _, mount := range list(c["volumeMounts"]) { // users may mount unrelated files at other paths
		if path := fmt.Sprint(at(mount, "mountPath")); strings.HasPrefix(path, "/etc/bot-exporter/") || path == "/data" {
			assert.True(t, used[at(mount, "name")], "%s: no flag or variable uses the mount at %s", c["name"], path)
		}
	}
}

// checkPorts checks that a container's ports and probes match the address and scheme that its flags
// configure.
func checkPorts(t *testing.T, c manifest, ports map[any]any) {
	t.Helper()
	args := expandedArgs(t, c)
	command := arguments(t, c)[0]
	address := listens
	if command == "receive" {
		address = receiverListens
	}
	m := address.FindStringSubmatch(args)
	if m == nil {
		m = address.FindStringSubmatch(succeeds(t, ".", proctest.Program(t), command, "--help"))
	}
	require.NotNil(t, m, args)
	assert.Len(t, ports, 1)
	for _, port := range ports {
		assert.Equal(t, m[1], fmt.Sprint(port), args)
	}
	for _, probe := range []string{"startupProbe", "livenessProbe", "readinessProbe"} {
		at := func(path ...string) any { return at(c[probe], path...) }
		switch {
		case c[probe] == nil:
			assert.Equal(t, "startupProbe", probe, "%s has no probe", c["name"])
		case at("tcpSocket") != nil:
			assert.Contains(t, ports, at("tcpSocket", "port"))
		default:
			assert.Contains(t, ports, at("httpGet", "port"))
			want := map[bool]any{false: nil, true: "HTTPS"}[strings.Contains(args, "--web.config.file=")]
			assert.Equal(t, want, at("httpGet", "scheme"))
			probed[fmt.Sprint(at("httpGet", "path"))] = true
		}
	}
}

// probed collects the paths of all HTTP probes.
var probed = map[string]bool{}

// The plain manifests must have consistent references, and the program must serve every probe path.
func TestManifestReferencesResolve(t *testing.T) {
	for _, dir := range []string{"kubernetes/base", "kubernetes/receiver"} {
		checkReferences(t, kustomized(t, dir))
	}
	checkReferences(t, append(base(t), manifests(t, read(t, deploy+"/kubernetes/servicemonitor.yaml"))...))
	checkReferences(t, manifests(t, read(t, deploy+"/kubernetes/report.yaml")))
	checkReferences(t, manifests(t, render(t, read(t, "testdata/everything.yaml"))))
	s := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "serve", "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--web.listen-address=127.0.0.1:0", "--storage.path="+t.TempDir())))
	s.Ready()
	require.NotEmpty(t, probed)
	for path := range probed {
		code, _ := s.Get(path)
		assert.Equal(t, 200, code, path)
	}
}
