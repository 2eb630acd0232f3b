package deploytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// installation is a Helm release in the test cluster, with its own NATS server and a working
// directory in which to run commands from the docs.
type installation struct {
	*cluster
	t    *testing.T
	dir  string
	nats string // address of the NATS server
	sent int    // number of events published so far
}

// newInstallation sets up what the chart's README assumes: a NATS server exists, and the chart's
// namespace does not.
func newInstallation(t *testing.T) *installation {
	t.Helper()
	i := &installation{cluster: newCluster(t), t: t, dir: t.TempDir()}
	require.NoError(t, os.Symlink(absolute(t, ""), filepath.Join(i.dir, "deploy")))
	i.kubectl(t, "create", "namespace", "nats")
	services, _ := compose(t)
	i.kubectl(t, "apply", "--namespace=nats", filename(t, strings.ReplaceAll(read(t, "testdata/nats.yaml"), "IMAGE", services["nats"].Image)))
	i.kubectl(t, "rollout", "status", "deployment/nats", "--namespace=nats")
	i.nats = i.kubectl(t, "get", "service/nats", "--namespace=nats", "--output=jsonpath={.spec.clusterIP}") + ":4222"
	t.Cleanup(func() {
		if t.Failed() {
			for _, args := range [][]string{{"get", "pods,pvc,events", "--output=wide"}, {"logs", "--selector=app.kubernetes.io/instance=bot-exporter", "--prefix", "--tail=20"}} {
				out, _ := exec.Command("kubectl", append(args, "--namespace=bots")...).CombinedOutput()
				t.Log(string(out))
			}
		}
		i.kubectl(t, "delete", "namespace", "bots", "nats", "--ignore-not-found")
	})
	return i
}

// paste runs commands from the docs, substituting the local image for REGISTRY and TAG.
func (i *installation) paste(commands string) string {
	i.t.Helper()
	cmd := exec.Command("bash", "-euo", "pipefail")
	cmd.Dir, cmd.Stdin = i.dir, strings.NewReader(strings.NewReplacer("REGISTRY", "localhost", "TAG", "local", "=ZONE", "=UTC").Replace(commands))
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(proctest.Tool(i.t, "HELM"))+":"+os.Getenv("PATH"))
	return proctest.Run(i.t, cmd)
}

// block returns the first shell block of a document that contains text.
func block(t *testing.T, page, text string) string {
	t.Helper()
	for _, b := range shellBlocks(t, page) {
		if strings.Contains(b, text) {
			return b
		}
	}
	require.Fail(t, page+" has no commands with "+text)
	return ""
}

const (
	chartPage     = "deploy/helm/bot-exporter/README.md"
	manifestsPage = "deploy/kubernetes/README.md"
)

// startPublishing starts a simulator that publishes the given number of events.
func (i *installation) startPublishing(events int) *proctest.Process {
	i.t.Helper()
	i.sent += events
	return proctest.Start(i.t, exec.Command(proctest.Program(i.t), "simulate", "--force", "--nats.url=nats://"+i.nats, "--rate=100",
		fmt.Sprintf("--events=%d", events), fmt.Sprintf("--seed=%d", containers.Add(1))))
}

func (i *installation) publish(events int) {
	i.t.Helper()
	p := i.startPublishing(events)
	require.Equal(i.t, 0, p.ExitCode(), p)
}

// dropOldMessages makes the stream drop all but its last 100 messages, as its retention limits eventually do.
func (i *installation) dropOldMessages() {
	i.t.Helper()
	const keep = 100
	nc, err := nats.Connect(i.nats)
	require.NoError(i.t, err)
	defer nc.Close()
	js, err := natsjs.New(nc)
	require.NoError(i.t, err)
	stream, err := js.Stream(i.t.Context(), "BOT_EVENTS")
	require.NoError(i.t, err)
	original := stream.CachedInfo().Config
	limited := original
	limited.MaxMsgs = keep
	_, err = js.UpdateStream(i.t.Context(), limited)
	require.NoError(i.t, err)
	stream, err = js.UpdateStream(i.t.Context(), original)
	require.NoError(i.t, err)
	require.EqualValues(i.t, keep, stream.CachedInfo().State.Msgs)
}

// replicas returns the desired number of exporter pods.
func (i *installation) replicas() int {
	i.t.Helper()
	n, err := strconv.Atoi(i.kubectl(i.t, "get", "statefulset/bot-exporter", "--namespace=bots", "--output=jsonpath={.spec.replicas}"))
	require.NoError(i.t, err)
	return n
}

// exporterState is the readiness and the scrape response of one exporter pod.
type exporterState struct {
	pod, metrics string
	ready        bool
	readiness    string // body of the readiness response
}

// exporters returns the state of each exporter pod in a release, ordered by pod name.
func (i *installation) exporters(release string) (all []exporterState) {
	i.t.Helper()
	var pods struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct{ PodIP string }
		}
	}
	text := i.kubectl(i.t, "get", "pods", "--namespace=bots", "--selector=app.kubernetes.io/name=bot-exporter,app.kubernetes.io/instance="+release, "--output=json")
	require.NoError(i.t, json.Unmarshal([]byte(text), &pods))
	for _, pod := range pods.Items {
		s := proctest.Server{Address: pod.Status.PodIP + ":9850"}
		status, why := s.Get("/-/ready")
		_, page := s.Get("/metrics")
		all = append(all, exporterState{pod.Metadata.Name, page, status == http.StatusOK, why})
	}
	return all
}

// waitForCount waits until exactly the given number of exporters exist, are ready and have counted
// all published events.
func (i *installation) waitForCount(exporters int) {
	i.t.Helper()
	last := ""
	proctest.Until(i.t, "all exporters have counted everything", func() bool {
		whole := 0
		last = ""
		all := i.exporters("bot-exporter")
		for _, e := range all {
			sum := countedEvents(i.t, e.metrics)
			last += fmt.Sprintf("%s: %v of %d events, %s\n", e.pod, sum, i.sent, e.readiness)
			require.LessOrEqual(i.t, sum, float64(i.sent), "events count twice")
			if e.ready && sum == float64(i.sent) {
				whole++
			}
		}
		return whole == exporters && len(all) == exporters
	}, func() string { return last })
}

// The first commands in the chart's README install an exporter that counts events.
func TestClusterInstall(t *testing.T) {
	i := newInstallation(t)
	require.Contains(t, i.paste(block(t, chartPage, "helm install")), "Succeeded")
	i.publish(1000)
	i.waitForCount(1)
}

// The documented commands must restore a backup, whatever state the exporter is in when they start.
func TestClusterRestore(t *testing.T) {
	i := newInstallation(t)
	i.paste(block(t, chartPage, "helm install"))
	i.publish(1000)
	i.waitForCount(1)
	i.backUpAndRestore()
	i.waitForCount(1)
}

// backUpAndRestore takes a backup, publishes more events and then restores the backup.
func (i *installation) backUpAndRestore() {
	i.t.Helper()
	i.paste(block(i.t, "deploy/"+backupGuide, "/usr/bin/bot-exporter checkpoint backup"))
	i.publish(100)
	i.paste(block(i.t, manifestsPage, "scale statefulset bot-exporter --replicas=0"))
	i.restoreOnto("data-bot-exporter-0")
	i.paste(block(i.t, manifestsPage, "scale statefulset bot-exporter --replicas=1"))
}

// restoreOnto starts the maintenance pod on a volume claim, runs the documented example for each of
// its containers, and deletes the pod. The first example restores backup.tar.
func (i *installation) restoreOnto(claim string) {
	i.t.Helper()
	i.startMaintenancePod(claim)
	restored := i.paste(block(i.t, manifestsPage, "checkpoint restore"))
	require.Regexp(i.t, `(?m)^/data/checkpoints/checkpoint-\d+-\d+\.snap$`, restored)
	i.paste(block(i.t, manifestsPage, "-c shell"))
	i.paste(block(i.t, manifestsPage, "delete pod bot-exporter-maintenance"))
}

// startMaintenancePod starts the maintenance pod on a volume claim.
func (i *installation) startMaintenancePod(claim string) {
	i.t.Helper()
	start := strings.NewReplacer(
		"claim=data-bot-exporter-0", "claim="+claim,
		// The cluster cannot pull images, and its pause image is built from BusyBox.
		"| kubectl", "| sed 's|image: busybox.*|image: localhost/pause:1|' | kubectl",
	).Replace(block(i.t, manifestsPage, "maintenance-pod.yaml"))
	i.paste(start)
}
