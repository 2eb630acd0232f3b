package deploytest

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join(deploy, path))
	require.NoError(t, err)
	return path
}

// The image must run as its own user and, for OpenShift, as any user in group 0. It must count
// events, pass its health check, and write a final checkpoint on SIGTERM.
func TestContainerUsers(t *testing.T) {
	b := newBroker(t)
	for i, user := range []string{nobody, "1000680000:0"} {
		t.Run(user, func(t *testing.T) {
			data := "--volume=" + volume(t) + ":/data"
			s := serve(t, exporterImage, []string{"--user=" + user, data}, b.flag(), "--nats.create-stream", "--checkpoint.interval=1h")
			b.publish(t, 100)
			s.waitForCount(t, 100*(i+1))
			podman(t, "exec", s.container.name, "/usr/bin/bot-exporter", "health", s.URL())
			assert.Equal(t, 0, s.Stop(syscall.SIGTERM))

			kept := podman(t, "run", "--rm", "--user="+user, data, exporterImage, "checkpoint", "inspect")
			assert.Contains(t, kept, "\n  sequence   "+[]string{"100", "200"}[i]+", ")
		})
	}
}

// If the data directory belongs to root, the exporter must leave it unchanged and print the remedy.
func TestContainerVolumeOfRoot(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Chmod(dir, 0o755))
	c := start(t, exporterImage, []string{"--volume=" + dir + ":/data"}, "serve")
	assert.Equal(t, 1, c.ExitCode())
	assert.Contains(t, c.Err.String(), "chown 65532 /data")
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	assert.Empty(t, left)
}

// The health check must work from inside the container even if the port requires a TLS client
// certificate.
func TestContainerHealthOverTLS(t *testing.T) {
	b := newBroker(t)
	certs := certificates(t)
	require.NoError(t, os.WriteFile(filepath.Join(certs, "web.yml"), []byte(`
tls_server_config: {cert_file: server.pem, key_file: server-key.pem, client_ca_file: ca.pem, client_auth_type: RequireAndVerifyClientCert}
`), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(certs, "health.yml"), []byte(`
tls_config: {ca_file: /certs/ca.pem, cert_file: /certs/prometheus.pem, key_file: /certs/prometheus-key.pem}
`), 0o600))
	succeeds(t, ".", "chown", "-R", nobody, certs)
	s := serve(t, exporterImage, []string{"--volume=" + certs + ":/certs:ro"}, b.flag(), "--nats.create-stream", "--web.config.file=/certs/web.yml")
	health := func(args ...string) error {
		return exec.Command(proctest.Tool(t, "PODMAN"), append([]string{"exec", s.container.name, "/usr/bin/bot-exporter", "health", "https://" + s.Address}, args...)...).Run()
	}
	s.Until("it is healthy", func() bool { return health("--http.config.file=/certs/health.yml") == nil })
	assert.Error(t, health(), "without a certificate")
}

// Killing the exporter's or the broker's container under load must not lose any event.
func TestContainerKilled(t *testing.T) {
	const events, kills = 6000, 6
	b, data := newBroker(t), "--volume="+volume(t)+":/data"
	up := func() *servedContainer {
		return serve(t, exporterImage, []string{data}, b.flag(), "--nats.create-stream", "--checkpoint.interval=100ms")
	}
	s := up()
	s.Ready()
	stored, done := b.load(t, events)
	for i := range kills {
		s.Until("events are stored", func() bool { return int(stored.Load()) > events*i/kills })
		if i%2 == 0 {
			s.container.kill()
			s = up()
		} else {
			b.kill()
			b.up(t)
		}
	}
	require.NoError(t, <-done)
	s.waitForCount(t, events)
}

// load publishes simulated events in the background, one at a time, and retries each until it is
// stored.
func (b *broker) load(t *testing.T, events int) (stored *atomic.Int64, done <-chan error) {
	t.Helper()
	nc, err := nats.Connect(b.flag()[len("--nats.url="):], nats.MaxReconnects(-1), nats.ReconnectWait(10*time.Millisecond))
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	js, err := natsjs.New(nc)
	require.NoError(t, err)
	stored, ended := &atomic.Int64{}, make(chan error, 1)
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Now().Add(-time.Hour), ChatsPerHour: 4000, Flat: true})
	ctx, cancel := context.WithTimeout(t.Context(), proctest.Timeout)
	t.Cleanup(cancel)
	go func() {
		for range events {
			_, e := sim.Next()
			data, subject := e.AppendJSON(nil, ""), simulate.Subject(e.Bot, e.Channel)
			for {
				answer, stop := context.WithTimeout(ctx, time.Second) // a killed broker never acknowledges
				_, err := js.Publish(answer, subject, data, natsjs.WithMsgID(e.ID))
				stop()
				if err == nil {
					break
				}
				if ctx.Err() != nil {
					ended <- err
					return
				}
			}
			stored.Add(1)
		}
		ended <- nil
	}()
	return stored, ended
}

// No counter may fall when an earlier release is upgraded to this version on the same volume. After
// a rollback with the backup, the earlier release must count the later events again.
func TestContainerUpgrade(t *testing.T) {
	for _, release := range releasesWithImages(t) {
		t.Run(release, func(t *testing.T) { upgradeContainer(t, release) })
	}
}

func upgradeContainer(t *testing.T, release string) {
	t.Helper()
	before := "bot-exporter:" + releaseTag(release)
	b, data := newBroker(t), []string{"--volume=" + volume(t) + ":/data"}
	flags := []string{b.flag(), "--nats.create-stream"}
	old := serve(t, before, data, flags...)
	b.publish(t, 1000)
	old.waitForCount(t, 1000)
	_, page := old.Get("/metrics")
	require.Equal(t, 0, old.Stop(syscall.SIGTERM))
	var backup []byte
	if hasBackupCommand(release) {
		var err error
		backup, err = exec.Command(proctest.Tool(t, "PODMAN"), "run", "--rm", "--network=none", data[0], before, "checkpoint", "backup").Output()
		require.NoError(t, err)
	}

	s := serve(t, exporterImage, data, flags...)
	s.waitForCount(t, 1000)
	_, now := s.Get("/metrics")
	after := counters(t, now)
	for name, v := range counters(t, page) {
		assert.GreaterOrEqual(t, after[name], v, name)
	}
	b.publish(t, 500)
	s.waitForCount(t, 1500)
	require.Equal(t, 0, s.Stop(syscall.SIGTERM))

	if hasBackupCommand(release) {
		data = []string{"--volume=" + volume(t) + ":/data"} // as empty as after moving the checkpoints aside
		restore := exec.Command(proctest.Tool(t, "PODMAN"), "run", "--rm", "--interactive", "--network=none", data[0], exporterImage,
			"checkpoint", "restore", "-")
		restore.Stdin = bytes.NewReader(backup)
		proctest.Run(t, restore)
		old = serve(t, before, data, flags...)
		old.waitForCount(t, 1500)
		require.Equal(t, 0, old.Stop(syscall.SIGTERM))
	}
	s = serve(t, exporterImage, data, flags...)
	s.waitForCount(t, 1500)
}

var counted = regexp.MustCompile(`(?m)^(bot_\w+_(?:total|count))(?:\{.*\})? (\S+)$`)

// counters returns the sum over all series of each KPI counter and histogram count in a scrape
// response.
func counters(t *testing.T, page string) map[string]float64 {
	t.Helper()
	sum := map[string]float64{}
	for _, m := range counted.FindAllStringSubmatch(page, -1) {
		v, err := strconv.ParseFloat(m[2], 64)
		require.NoError(t, err)
		if !strings.HasPrefix(m[1], "bot_exporter_") {
			sum[m[1]] += v
		}
	}
	require.NotEmpty(t, sum)
	return sum
}
