package deploytest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Eight clients scrape half a million series in all formats for ten minutes, while 48 others stop reading their
// responses. The container has the chart's default memory limit and must not be killed.
func TestContainerMemory(t *testing.T) {
	const bots, channels = 100, 20
	b := newBroker(t)
	config := filepath.Join(t.TempDir(), "config.yml")
	require.NoError(t, os.WriteFile(config, []byte("limits: {series: 1000000}\n"), 0o644))
	s := serve(t, exporterImage, []string{"--memory=1g", "--env=GOMEMLIMIT=920MiB", "--volume=" + config + ":/config.yml:ro"},
		b.flag(), "--nats.create-stream", "--config.file=/config.yml")
	s.Ready()
	nc, err := nats.Connect("nats://" + b.address)
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	js, err := natsjs.New(nc)
	require.NoError(t, err)
	for i := range bots * channels {
		_, err := js.Publish(t.Context(), "bot.events.x", fmt.Appendf(nil,
			`{"specversion":"1.0","id":"%d","source":"/t","type":"bot.message.user","data":{"bot":"bot-%d","channel":"channel-%d","chat":"c","user":"u"}}`,
			i, i/channels, i%channels))
		require.NoError(t, err)
	}
	s.waitForCount(t, bots*channels)

	for i := range 48 {
		stalled, err := net.Dial("tcp", s.Address)
		require.NoError(t, err)
		defer stalled.Close()
		_, err = fmt.Fprintf(stalled, "GET /metrics HTTP/1.1\r\nHost: x\r\nAccept: %s\r\n\r\n", formats[i%len(formats)])
		require.NoError(t, err)
	}

	duration := 10 * time.Minute
	if testing.Short() {
		duration = time.Minute
	}
	end := time.Now().Add(duration)
	var clients sync.WaitGroup
	for i := range 8 {
		clients.Go(func() {
			for n := 0; n == 0 || time.Now().Before(end); n++ {
				if _, err := s.Drain("/metrics", formats[(i+n)%len(formats)], i%2 == 0); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
	used := peakMemory(t, s.container)
	t.Logf("%s of scrapes: at most %d MiB", duration, used>>20)
	assert.Less(t, used, 1<<30)
	assert.Equal(t, 0, s.Stop(syscall.SIGTERM), "it was killed")
}

// formats lists the exposition formats that Prometheus requests.
var formats = []string{
	"text/plain;version=0.0.4", "application/openmetrics-text;version=1.0.0",
	"application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited",
}

// peakMemory returns a container's peak memory usage from cgroup v1 or v2.
func peakMemory(t *testing.T, c *podmanContainer) (bytes int) {
	t.Helper()
	pid := podman(t, "inspect", "--format={{.State.Pid}}", c.name)
	for line := range strings.Lines(read(t, "/proc/"+pid+"/cgroup")) {
		part := strings.SplitN(strings.TrimSpace(line), ":", 3)
		for _, file := range []string{"memory" + part[2] + "/memory.max_usage_in_bytes", part[2] + "/memory.peak"} {
			text, err := os.ReadFile(filepath.Join("/sys/fs/cgroup", file))
			if err == nil && (part[1] == "memory" || part[1] == "") {
				_, err = fmt.Sscan(string(text), &bytes)
				require.NoError(t, err)
				return bytes
			}
		}
	}
	require.Fail(t, "no control group has a limit of memory")
	return 0
}
