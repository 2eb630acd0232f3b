package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// cluster is the one in which deploy/deploytest/cluster runs these tests. It has the kinds of the Prometheus operator and the
// Grafana operator. kubectl and Helm find it by themselves.
type cluster struct{ namespaces int }

func newCluster(t *testing.T) *cluster {
	t.Helper()
	if os.Getenv("CLUSTER") == "" {
		t.Skip("this is no cluster for tests: make check-kubernetes starts one")
	}
	c := &cluster{}
	c.kubectl(t, "apply", "--server-side", "--filename=testdata/crds")
	c.kubectl(t, "wait", "--for=condition=Established", "crd", "--all")
	return c
}

func (c *cluster) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	return proctest.Run(t, exec.Command("kubectl", args...))
}

// applies applies objects. A warning of the server is an error, and so is a difference to what the server then has: tools
// such as Argo CD would apply them for ever.
func (c *cluster) applies(t *testing.T, namespace string, what ...string) {
	t.Helper()
	what = append(what, "--namespace="+namespace)
	c.kubectl(t, append([]string{"apply", "--warnings-as-errors"}, what...)...)
	c.kubectl(t, append([]string{"diff"}, what...)...)
}

// namespace creates a namespace that enforces the restricted Pod Security Standard and warns about workloads that violate it. Its
// memory quota keeps exporters and receivers from starting. The chart's test pod fits, provided that it declares its limits.
func (c *cluster) namespace(t *testing.T) string {
	t.Helper()
	c.namespaces++
	name := fmt.Sprintf("bots-%d", c.namespaces)
	c.kubectl(t, "create", "namespace", name)
	c.kubectl(t, "label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted", "pod-security.kubernetes.io/warn=restricted")
	c.kubectl(t, "create", "quota", "memory", "--hard=limits.memory=512Mi", "--scopes=NotBestEffort", "--namespace="+name)
	// The API server rejects all pods until the quota has a status.
	c.kubectl(t, "wait", "quota/memory", `--for=jsonpath={.status.used.limits\.memory}=0`, "--timeout="+proctest.Patience.String(), "--namespace="+name)
	return name
}

// filename returns the flag of kubectl for objects.
func filename(t *testing.T, objects string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "objects.yaml")
	require.NoError(t, os.WriteFile(file, []byte(objects), 0o600))
	return "--filename=" + file
}
