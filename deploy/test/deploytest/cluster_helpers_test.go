package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// cluster is the Kubernetes cluster that the script .tools/scripts/cluster starts for these
// tests. It has the CRDs of the Prometheus Operator and the Grafana Operator. kubectl and Helm find
// it through the environment.
type cluster struct{ namespaces int }

func newCluster(t *testing.T) *cluster {
	t.Helper()
	if os.Getenv("CLUSTER") == "" {
		t.Skip("CLUSTER is not set; run make check-kubernetes to start a test cluster")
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

// apply applies objects. It fails on any warning, and on any difference between the objects and
// what the server stored, because tools such as Argo CD would then reapply them forever.
func (c *cluster) apply(t *testing.T, namespace string, what ...string) {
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
	c.kubectl(t, "wait", "quota/memory", `--for=jsonpath={.status.used.limits\.memory}=0`, "--timeout="+proctest.Timeout.String(), "--namespace="+name)
	return name
}

// filename writes objects to a file and returns the --filename flag for kubectl.
func filename(t *testing.T, objects string) string {
	t.Helper()
	file := testutil.TempFile(t, "objects.yaml", objects)
	return "--filename=" + file
}
