// Package bridges tests the shipped Bento configurations, which translate webhooks of chat
// platforms into events. The tests use the real Bento and a real NATS server.
package bridges

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	os.Exit(proctest.Main(m))
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	return b
}

// freeAddress returns an unused address for programs that do not report which port they chose. No
// other process can take the port first, because the loopback IP address is unique to this test
// process.
func freeAddress(t *testing.T) string {
	t.Helper()
	for {
		l, err := net.Listen("tcp", proctest.Loopback()+":0")
		require.NoError(t, err)
		require.NoError(t, l.Close())
		address := l.Addr().String()
		if _, isTaken := takenAddresses.LoadOrStore(address, true); !isTaken {
			return address
		}
	}
}

// takenAddresses holds the results of freeAddress, because the kernel can choose a port again until a program listens on it.
var takenAddresses sync.Map

// broker is a NATS server with the stream that deploy/nats/stream.json defines.
type broker struct {
	*natstest.Process
	js jetstream.JetStream
}

func startBroker(t *testing.T) *broker {
	t.Helper()
	b := &broker{Process: natstest.StartProcess(t)}
	nc, err := nats.Connect(b.URL(), nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond), nats.IgnoreAuthErrorAbort())
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	b.js, err = jetstream.New(nc, jetstream.WithDefaultTimeout(proctest.Timeout))
	require.NoError(t, err)
	b.createEventStream(t)
	return b
}

func (b *broker) createEventStream(t *testing.T) {
	t.Helper()
	var stream jetstream.StreamConfig
	require.NoError(t, json.Unmarshal(read(t, "../nats/stream.json"), &stream))
	_, err := b.js.CreateStream(t.Context(), stream)
	require.NoError(t, err)
}

// stored returns the stream's messages, starting at the given sequence number.
func (b *broker) stored(t *testing.T, from uint64) (all []*jetstream.RawStreamMsg) {
	t.Helper()
	stream, err := b.js.Stream(t.Context(), "BOT_EVENTS")
	require.NoError(t, err)
	for seq := from; seq <= stream.CachedInfo().State.LastSeq; seq++ {
		m, err := stream.GetMsg(t.Context(), seq)
		require.NoError(t, err)
		all = append(all, m)
	}
	return all
}

// bento is a running bridge.
type bento struct {
	*proctest.Process
	*platform
	command func() *exec.Cmd
	health  string // URL of the readiness endpoint
	url     string // URL that receives the platform's webhooks
	client  http.Client
}

// run starts a bridge with its shipped configuration. A Kafka input is replaced with an HTTP input,
// because the tests have no Kafka.
func (p *platform) run(t *testing.T, b *broker) *bento {
	t.Helper()
	health, address := freeAddress(t), freeAddress(t)
	var input []string
	if p.replaceInput {
		input = []string{"--set", "input.type=http_server", "--set", "input.http_server.address=" + address}
	}
	if !p.keepsBuffer { // Without a buffer, the response shows that the events are stored.
		input = append(input, "--set", "buffer.type=none")
	}
	run := &bento{
		platform: p, health: "http://" + health + "/ready", url: "http://" + address + p.path, client: http.Client{Timeout: proctest.Timeout},
		command: func() *exec.Cmd {
			cmd := exec.Command(proctest.Tool(t, "BENTO"), append([]string{"-c", filepath.Join(p.name, p.name+".yaml"), "--set", "http.enabled=true", "--set", "http.address=" + health}, input...)...)
			cmd.Env = os.Environ()
			for _, variable := range append([]string{"NATS_URL=" + b.URL(), "BRIDGE_ADDRESS=" + address}, p.env...) {
				cmd.Env = append(cmd.Env, variable+"\r") // the bridge must tolerate the CR that Windows line endings leave
			}
			return cmd
		},
	}
	run.start(t)
	return run
}

// start starts or restarts the bridge at the same addresses.
func (run *bento) start(t *testing.T) {
	t.Helper()
	run.Process = proctest.Start(t, run.command())
	run.Until(run.name+" is ready", func() bool {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, run.health, http.NoBody)
		require.NoError(t, err)
		status, _ := proctest.Do(&run.client, r)
		return status == http.StatusOK
	})
}

// send posts one webhook request. The status is 0 if there was no response.
func (run *bento) send(body []byte) (status int, answer string) {
	header, url := http.Header{"Content-Type": {"application/json"}}, run.url
	if run.sign != nil {
		url = run.sign(header, url, body)
	}
	r, err := http.NewRequestWithContext(context.Background(), http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	r.Header = header
	return proctest.Do(&run.client, r)
}
