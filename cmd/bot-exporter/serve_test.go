package main

import (
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestSecondExporterCannotUseTheSameStorage(t *testing.T) {
	url, _ := startBroker(t)
	dir := t.TempDir()
	d := startServe(t, "--nats.url="+url, "--storage.path="+dir)
	d.Ready()
	second := startProgram(t, "serve", "--nats.url="+url, "--storage.path="+dir, "--web.listen-address=127.0.0.1:0")
	require.Equal(t, 1, second.ExitCode())
	require.Contains(t, second.Err.String(), "in use by another process")
	d.Ready()
	require.Equal(t, 0, d.Stop(os.Interrupt))
}

func TestChangedSettingsKeepTotalsAndAreRecorded(t *testing.T) {
	url, nc := startBroker(t)
	newProducer(t, nc, 1000).publish(500)
	dir := t.TempDir()
	flags := []string{"--nats.url=" + url, "--storage.path=" + dir}
	d := startServe(t, flags...)
	d.Ready()
	before := d.kpis()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	d = startServe(t, append(flags, "--time.zone=Asia/Tokyo", "--config.file="+testutil.TempFile(t, "c.yml", "limits: {agents: 1}"))...)
	d.Ready()
	require.Equal(t, before, d.kpis())
	change := "time.zone: UTC -> Asia/Tokyo, limits.agents: 1000 -> 1"
	require.Contains(t, d.Err.String(), change)
	require.Contains(t, d.Err.String(), "from_message=501")
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	code, out, text := runProgram(t, "", "checkpoint", "inspect", dir)
	require.Equal(t, 0, code, text)
	require.Contains(t, out, "from message 501 on: "+change)
}

// The exporter must not resume from a checkpoint that was written with different --nats.subjects.
// Instead, it stays not ready and reports the mismatch.
func TestServeHaltsIfTheSubjectsChanged(t *testing.T) {
	url, nc := startBroker(t)
	newProducer(t, nc, 1000).publish(100)
	flags := []string{"--nats.url=" + url, "--storage.path=" + t.TempDir()}
	d := startServe(t, flags...)
	d.Ready()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	d = startServe(t, append(flags, "--nats.subjects=bot.events.shop.web")...)
	d.Until("the subject mismatch is reported", func() bool {
		status, text := d.Get("/-/ready")
		return status == http.StatusServiceUnavailable && strings.Contains(text, "the subject filter is bot.events.shop.web, expected bot.events.>")
	})
	require.EqualValues(t, 1, d.value("bot_exporter_stream_mismatch", `"subjects"`))
	require.Empty(t, d.kpis())
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	d = startServe(t, flags...)
	d.Ready()
	require.EqualValues(t, 100, d.value("bot_exporter_applied_sequence"))
}

// raceEnabled reports whether the tests run under the race detector.
var raceEnabled bool

// After a restart, the exporter must delete the JetStream consumer that the killed process left
// behind. Its metrics must also show when NATS goes down.
func TestServeRemovesStaleConsumerAndReportsDisconnect(t *testing.T) {
	s := natstest.Start(t)
	flags := []string{"--nats.url=" + s.URL(), "--nats.create-stream", "--storage.path=" + t.TempDir()}
	d := startServe(t, flags...)
	d.Ready()
	d.Kill()
	d = startServe(t, flags...)
	d.Ready()
	require.EqualValues(t, 1, d.value("bot_exporter_nats_connected"))
	require.EqualValues(t, 1, d.value("bot_exporter_stream_advice", `"num_replicas"`))
	account, err := s.NATS().LookupAccount(server.DEFAULT_GLOBAL_ACCOUNT)
	require.NoError(t, err)
	require.Equal(t, 1, account.JetStreamUsage().Consumers)
	s.NATS().Shutdown()
	d.Until("the exporter reports that NATS is down", func() bool { return d.value("bot_exporter_nats_connected") == 0 })
}

// The NATS client never reconnects after an unknown server error, so the process must exit in order
// to be restarted.
func TestServeExitsIfTheNATSClientGivesUp(t *testing.T) {
	testutil.Slow(t)
	if raceEnabled {
		t.Skip("the NATS server changes the limit without a lock")
	}
	s := natstest.Start(t)
	d := startServe(t, "--nats.url="+s.URL(), "--nats.create-stream", "--storage.path="+t.TempDir())
	d.Ready()
	changed := s.Options.Clone()
	changed.MaxControlLine = 64
	require.NoError(t, s.NATS().ReloadOptions(changed))
	require.Equal(t, 1, d.ExitCode())
	require.Contains(t, d.Err.String(), "the NATS connection was closed permanently: nats: maximum control line exceeded")
}

func TestServeWaitsForOrCreatesAMissingStream(t *testing.T) {
	url, nc := startBroker(t)
	js, err := nc.JetStream()
	require.NoError(t, err)
	d := startServe(t, "--nats.url="+url, "--nats.stream=OTHER", "--nats.subjects=other.>", "--storage.path="+t.TempDir())
	d.Until("the error is reported", func() bool {
		status, text := d.Get("/-/ready")
		return status == 503 && text == "not ready: no_stream: stream does not exist: OTHER; "+
			"name an existing stream with --nats.stream, or set --nats.jetstream-domain if it is in another JetStream domain; "+
			"a new stream would answer any requests on its subjects before your bots do, so if your bots use their own subjects or "+
			"format, read their messages with --mapping.file, as deploy/docs/how-to/read-your-own-json.md describes\n"
	})
	_, err = js.StreamInfo("OTHER")
	require.Error(t, err)
	creating := startServe(t, "--nats.url="+url, "--nats.stream=OTHER", "--nats.subjects=other.>", "--storage.path="+t.TempDir(), "--nats.create-stream")
	creating.Ready()
	d.Ready()
	info, err := js.StreamInfo("OTHER")
	require.NoError(t, err)
	require.Equal(t, []string{"other.>"}, info.Config.Subjects)
}

// embeddedURL extracts the URL of the embedded NATS server from the log.
var embeddedURL = regexp.MustCompile(`msg="started NATS server" url=(\S+)`)

// This is the end-to-end test that runs even with go test -short, so do not mark it with
// testutil.Slow.
func TestServeWithEmbeddedNATSKeepsTotalsAcrossRestarts(t *testing.T) {
	dir := t.TempDir()
	flags := []string{"--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path=" + dir}
	d := startServe(t, flags...)
	d.Ready()
	code, _, text := runProgram(t, "", "simulate", "--nats.url="+d.Find(embeddedURL), "--events=300", "--rate=5000")
	require.Equal(t, 0, code, text)
	d.waitForSequence(300)
	before := d.value("bot_events_total")
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	d = startServe(t, flags...)
	d.Ready()
	require.Equal(t, before, d.value("bot_events_total"))
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))

	// Some error messages advise removing the checkpoints. Doing so loses no events, because the
	// stream still has them.
	files := checkpointFiles(t, dir)
	require.NotEmpty(t, files)
	for _, name := range files {
		require.NoError(t, os.Remove(name))
	}
	d = startServe(t, flags...)
	d.Ready()
	require.Equal(t, before, d.value("bot_events_total"))
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))

	// If the stream's data is lost, the exporter does not continue on an empty stream unless
	// --on-stream-mismatch allows it.
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "nats")))
	d = startServe(t, flags...)
	d.Until("the exporter reports the lost stream", func() bool {
		status, text := d.Get("/-/ready")
		return status == http.StatusServiceUnavailable && strings.Contains(text, "has already counted it up to message 300") && strings.Contains(text, "--on-stream-mismatch=rebase")
	})
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	for _, policy := range []string{"rebase", "reset"} {
		if policy == "reset" {
			before = 0
		}
		require.NoError(t, os.RemoveAll(filepath.Join(dir, "nats")))
		d = startServe(t, append(flags, "--on-stream-mismatch="+policy)...)
		d.Ready()
		require.Equal(t, before, d.value("bot_events_total"))
		require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	}
}

// reload posts to /-/reload and returns the HTTP status.
func (d *serverProcess) reload() int {
	d.t.Helper()
	req, err := http.NewRequestWithContext(d.t.Context(), http.MethodPost, d.URL()+"/-/reload", http.NoBody)
	require.NoError(d.t, err)
	resp, err := http.DefaultClient.Do(req)
	require.NoError(d.t, err)
	require.NoError(d.t, resp.Body.Close())
	return resp.StatusCode
}

// SIGHUP and /-/reload apply the settings that can change at run time, and log the settings that
// need a restart.
func TestReloadAppliesRuntimeSettings(t *testing.T) {
	url, nc := startBroker(t)
	config := testutil.TempFile(t, "c.yml", "checkpoint: {interval: 1h}\nlog: {level: info}\n")
	write := func(text string) { require.NoError(t, os.WriteFile(config, []byte(text), 0o600)) }
	dir := t.TempDir()
	d := startServe(t, "--nats.url="+url, "--storage.path="+dir, "--config.file="+config, "--checkpoint.interval=10ms", "--web.enable-lifecycle", "--log.level=debug")
	d.Ready()
	debugging := func() bool { return strings.Contains(d.Err.String(), "level=DEBUG") }
	p := newProducer(t, nc, 1000)
	p.publish(100)
	d.waitForSequence(100)
	saved := func(seq string) bool {
		files, err := filepath.Glob(filepath.Join(dir, "checkpoints", "*-"+strings.Repeat("0", 20-len(seq))+seq+".snap"))
		require.NoError(t, err)
		return len(files) > 0
	}
	failures := 0
	hangUp := func() {
		t.Helper()
		d.Signal(syscall.SIGHUP)
		failures++
		d.Until("the error is reported", func() bool { return strings.Count(d.Err.String(), "failed to reload configuration") == failures })
		require.Zero(t, d.value("bot_exporter_config_last_reload_successful"))
	}
	write("log: {level: debug\n")
	hangUp()
	require.NoError(t, os.Remove(config))
	hangUp()
	for range 20 {
		require.Equal(t, http.StatusInternalServerError, d.reload())
	}
	require.Equal(t, cli.LogBurst, strings.Count(d.Err.String(), "failed to reload configuration"), "repeated errors must be rate-limited")
	require.False(t, saved("100"), "the file must override the flag, and failed reloads must change nothing")
	require.False(t, debugging())

	write("limits: {agents: 3}\nlog: {level: debug}\ncheckpoint: {interval: 10ms}\n")
	d.Signal(syscall.SIGHUP)
	d.Until("a checkpoint is written", func() bool { return saved("100") })
	d.Until("the new log level applies", debugging)
	d.Until("the setting that needs a restart is logged", func() bool { return strings.Contains(d.Err.String(), "limits.agents: 1000 -> 3") })
	require.EqualValues(t, 1, d.value("bot_exporter_config_last_reload_successful"))
	require.Positive(t, d.value("bot_exporter_config_last_reload_success_timestamp_seconds"))

	write("log: {level: error}\ncheckpoint: {interval: 1h}\n")
	require.Equal(t, http.StatusOK, d.reload())
	printed := d.Err.String()
	p.publish(10)
	d.waitForSequence(110)
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	require.Equal(t, printed, d.Err.String(), "nothing may be logged at level error")
}

func TestServeExplainsThatTheWebAddressIsInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	code, _, text := runProgram(t, "", "serve", "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+t.TempDir(), "--web.listen-address="+l.Addr().String())
	require.NotZero(t, code)
	require.Contains(t, text, "address already in use; check whether bot-exporter is already running, or choose another address with --web.listen-address")
}
