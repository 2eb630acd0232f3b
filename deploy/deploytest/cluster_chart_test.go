package deploytest

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A real API server takes what is shipped for Kubernetes without a warning, in the ways that the READMEs give.
func TestCluster(t *testing.T) {
	c := newCluster(t)
	for _, release := range proctest.Releases() {
		t.Run("helm upgrade from "+release, func(t *testing.T) {
			before := releasedDeployDir(t, release)
			for _, values := range []string{"", "deploytest/testdata/everything.yaml"} {
				c.upgrades(t, before, values)
			}
		})
	}
	rendered := func(t *testing.T, values string) string { return filename(t, proctest.Run(t, helm(t, chart, values))) }
	t.Run("helm template", func(t *testing.T) {
		for _, values := range []string{
			``, read(t, "testdata/everything.yaml"), `{partitions: 4, persistence: {enabled: false}, podMonitor: {enabled: true}}`,
		} {
			c.applies(t, c.namespace(t), "--server-side", rendered(t, values))
		}
	})
	t.Run("a pod with too many rights", func(t *testing.T) {
		out, err := exec.Command("kubectl", "apply", "--namespace="+c.namespace(t), "--warnings-as-errors", rendered(t, `securityContext: null`)).CombinedOutput()
		require.Error(t, err)
		assert.Contains(t, string(out), "would violate PodSecurity")
	})
	t.Run("the pod that restores", func(t *testing.T) { c.applies(t, c.namespace(t), filename(t, restoringPod(t))) })
	t.Run("kustomize", func(t *testing.T) {
		built := func(dir string) string {
			return filename(t, succeeds(t, ".", proctest.Tool(t, "KUSTOMIZE"), filepath.Join(deploy, dir)))
		}
		c.applies(t, c.namespace(t), built("kubernetes/base"))
		c.applies(t, c.namespace(t), "--server-side", built("kubernetes"))
		c.applies(t, c.namespace(t), built("kubernetes/receiver"))
	})
}

// upgrades installs an earlier chart and upgrades it to this one, both with the values of a file below deploy.
func (c *cluster) upgrades(t *testing.T, before, values string) {
	t.Helper()
	namespace := "--namespace=" + c.namespace(t)
	run := func(deploy string, args ...string) {
		args = append(args, "release", filepath.Join(deploy, "helm/bot-exporter"), namespace)
		if values != "" {
			args = append(args, "--values="+filepath.Join(deploy, values))
		}
		assert.NotContains(t, succeeds(t, ".", proctest.Tool(t, "HELM"), args...), "warnings.go", "what the server warns of is logged there")
	}
	run(before, "install")
	run(deploy, "upgrade", "--dry-run=server")
	run(deploy, "upgrade")
}
