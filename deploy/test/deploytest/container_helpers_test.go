package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// exporterImage is built by the script .tools/scripts/containers, like the images of the other
// services.
const exporterImage = "bot-exporter:local"

// pauseImage is an image whose containers only wait to be stopped.
const pauseImage = "localhost/pause:1"

// nobody is the user and group that the image runs as.
const nobody = "65532:65532"

// podman runs a Podman command and returns its output.
func podman(t *testing.T, args ...string) string {
	t.Helper()
	return strings.TrimSpace(proctest.Run(t, exec.Command(proctest.Tool(t, "PODMAN"), args...)))
}

// podmanContainer is a container on the host network with the same restrictions as in compose.yaml
// and the chart: a read-only root file system, no capabilities and no new privileges.
type podmanContainer struct {
	*proctest.Process
	t    *testing.T
	name string
}

var containers atomic.Int64

func start(t *testing.T, image string, options []string, args ...string) *podmanContainer {
	t.Helper()
	name := fmt.Sprintf("deploytest-%d-%d", os.Getpid(), containers.Add(1))
	cmd := exec.Command(proctest.Tool(t, "PODMAN"), slices.Concat(
		[]string{"run", "--rm", "--name=" + name, "--network=host", "--read-only", "--cap-drop=all", "--security-opt=no-new-privileges"},
		options, []string{image}, args)...)
	c := &podmanContainer{proctest.Start(t, cmd), t, name}
	t.Cleanup(func() { podman(t, "rm", "--force", "--volumes", "--ignore", "--time=0", name) })
	return c
}

// kill sends SIGKILL, as the kernel's OOM killer does.
func (c *podmanContainer) kill() {
	c.t.Helper()
	podman(c.t, "kill", "--signal=KILL", c.name)
	require.Equal(c.t, 128+int(syscall.SIGKILL), c.ExitCode())
}

// volume creates an empty volume. It takes its owner from the mount point of the first container
// that uses it.
func volume(t *testing.T) (name string) {
	t.Helper()
	name = podman(t, "volume", "create")
	t.Cleanup(func() { podman(t, "volume", "rm", "--force", name) })
	return name
}

// createComposeNetwork creates the network of compose.yaml for a project, and gives its bridge a
// constant MAC address. With Netavark 1.4, the address can otherwise change when a container starts
// or stops. The other containers then cannot reach the DNS server until their ARP entries expire.
// See https://github.com/containers/netavark/pull/833.
func createComposeNetwork(t *testing.T, project string) {
	t.Helper()
	network := project + "_bots"
	remove := func() { podman(t, "network", "rm", "--force", "--time=0", network) }
	remove() // an interrupted run leaves the network behind
	podman(t, "network", "create", network)
	t.Cleanup(remove)

	// The bridge exists only while a container uses the network.
	podman(t, "run", "--detach", "--network="+network, pauseImage)
	bridge := podman(t, "network", "inspect", "--format={{.NetworkInterface}}", network)
	succeeds(t, ".", "busybox", "ip", "link", "set", "dev", bridge, "address", "02:00:00:00:00:01")
}

// servedContainer is an exporter that runs in a container.
type servedContainer struct {
	*proctest.Server
	container *podmanContainer
}

// serve starts an exporter that listens on loopback.
func serve(t *testing.T, image string, options []string, args ...string) *servedContainer {
	t.Helper()
	c := start(t, image, options, append([]string{"serve", "--web.listen-address=" + proctest.Loopback() + ":0"}, args...)...)
	return &servedContainer{proctest.Listening(c.Process), c}
}

var seen = regexp.MustCompile(`(?m)^bot_events(?:|_rejected|_duplicate|_ignored)_total(?:\{.*\})? (\S+)$`)

// countedEvents returns the total number of events in a scrape response, including rejected,
// duplicate and ignored events.
func countedEvents(t *testing.T, page string) (sum float64) {
	t.Helper()
	for _, m := range seen.FindAllStringSubmatch(page, -1) {
		v, err := strconv.ParseFloat(m[1], 64)
		require.NoError(t, err)
		sum += v
	}
	return sum
}

// waitForCount waits until countedEvents reaches the given number.
func (s *servedContainer) waitForCount(t *testing.T, events int) {
	t.Helper()
	s.Until("events are counted", func() bool {
		_, page := s.Get("/metrics")
		sum := countedEvents(t, page)
		s.Saw("%v of %d events", sum, events)
		require.LessOrEqual(t, sum, float64(events), "events count twice")
		return sum == float64(events)
	})
}

// broker is the NATS server from compose.yaml. It keeps its address across restarts.
type broker struct {
	*podmanContainer
	address, store string
}

func newBroker(t *testing.T) *broker {
	t.Helper()
	b := &broker{address: proctest.Loopback() + ":0", store: volume(t)}
	services, _ := compose(t)
	podman(t, "run", "--rm", "--user=0:0", "--network=none", "--entrypoint=chown", "--volume="+b.store+":/data", services["nats"].Image, nobody, "/data")
	b.up(t)
	b.address = b.Find(regexp.MustCompile(`Listening for client connections on (\S+)`))
	return b
}

func (b *broker) up(t *testing.T) {
	t.Helper()
	services, _ := compose(t)
	host, port, _ := strings.Cut(b.address, ":")
	if port == "0" {
		port = "-1"
	}
	b.podmanContainer = start(t, services["nats"].Image,
		[]string{"--user=" + nobody, "--volume=" + b.store + ":/data", "--env=NATS_STORE_DIR=/data", "--volume=" + absolute(t, "nats") + ":/etc/nats:ro"},
		"--config=/etc/nats/server.conf", "--addr="+host, "--port="+port, "--http_port=-1")
}

func (b *broker) flag() string { return "--nats.url=nats://" + b.address }

// publish publishes the given number of simulated events.
func (b *broker) publish(t *testing.T, events int) {
	t.Helper()
	podman(t, "run", "--rm", "--network=host", exporterImage, "simulate", "--force", b.flag(), "--rate=2000",
		fmt.Sprintf("--events=%d", events), fmt.Sprintf("--seed=%d", containers.Add(1)))
}
