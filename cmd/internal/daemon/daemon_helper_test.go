package daemon

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/watcher"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// testLog collects a log in the logfmt format.
type testLog struct{ proctest.Output }

var logNoise = regexp.MustCompile(`time=\S+ level=| source=\S+| took=\S+|\n`)

// lines returns the lines that contain text, without the fields that vary between runs.
func (l *testLog) lines(text string) (found []string) {
	for line := range strings.Lines(l.String()) {
		if strings.Contains(line, text) {
			found = append(found, logNoise.ReplaceAllString(line, ""))
		}
	}
	return found
}

// find waits for a pattern and returns its last group.
func (l *testLog) find(t *testing.T, pattern string) string {
	t.Helper()
	re := regexp.MustCompile(pattern)
	proctest.Until(t, "the output has "+pattern, func() bool { return re.MatchString(l.String()) }, l.String)
	return re.FindStringSubmatch(l.String())[re.NumSubexp()]
}

// testDaemon is a daemon that was built from the flags of serve.
type testDaemon struct {
	*daemon
	logged *testLog
}

func parseDaemon(t testing.TB, args ...string) testDaemon {
	t.Helper()
	app := kingpin.New("bot-exporter", "").DefaultEnvars()
	flags := addServeFlags(app)
	_, err := app.Parse(args)
	require.NoError(t, err)
	logged := &testLog{}
	d, err := flags.newDaemon(console.Stdio{Err: logged})
	require.NoError(t, err)
	if d.receiver != nil {
		t.Cleanup(d.receiver.close)
	}
	return testDaemon{d, logged}
}

// parseEmbedded builds a daemon whose embedded server uses a free port.
func parseEmbedded(t *testing.T, dir string, args ...string) testDaemon {
	t.Helper()
	d := parseDaemon(t, append(args, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+dir)...)
	d.embedded.NoSync = true
	return d
}

// parseCommand parses the arguments of a command and returns its implementation.
func parseCommand(t *testing.T, add func(*kingpin.Application) (string, cli.Command), args ...string) cli.Command {
	t.Helper()
	app := kingpin.New("bot-exporter", "").DefaultEnvars()
	name, command := add(app)
	_, err := app.Parse(append([]string{name}, args...))
	require.NoError(t, err)
	return command
}

// startCommand runs a command in the background, and collects both of its outputs.
func startCommand(t *testing.T, command cli.Command) (output *testLog, stop func()) {
	output = &testLog{}
	return output, inBackground(t, func(ctx context.Context) error {
		code, err := command(ctx, console.Stdio{Out: output, Err: output})
		assert.Zero(t, code)
		return err
	})
}

// inBackground calls run, which must succeed. The context ends with the test, or when stop is called.
func inBackground(t *testing.T, run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, run(ctx)) })
	stop = func() {
		http.DefaultClient.CloseIdleConnections() // A server would wait for an unused connection.
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// start runs the daemon and waits until it is ready.
func (d testDaemon) start(t *testing.T) (address string, stop func()) {
	t.Helper()
	d.listener = listenLocally(t)
	address = "http://" + d.listener.Addr().String()
	stop = inBackground(t, d.run)
	waitUntilReady(t, address)
	return address, stop
}

// newEngine returns an engine with the daemon's settings and storage, but does not run it.
func (d testDaemon) newEngine(t testing.TB) (*engine.Engine, *storage.Store) {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(d.storagePath)})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, store.Close()) })
	require.NoError(t, d.loadKey())
	eng, err := engine.New(d.cfg, store, d.log.Logger)
	require.NoError(t, err)
	d.watcher = watcher.New(eng, d.log.Logger)
	return eng, store
}

// startEngine runs only the daemon's engine, and waits until it has caught up.
func (d testDaemon) startEngine(t *testing.T, s testStream) (*engine.Engine, *storage.Store) {
	t.Helper()
	eng, store := d.newEngine(t)
	d.runEngine(t, eng, s)
	return eng, store
}

func (d testDaemon) runEngine(t *testing.T, eng *engine.Engine, s testStream) {
	t.Helper()
	source, err := jetstream.NewSource(s.nc, d.source)
	require.NoError(t, err)
	inBackground(t, func(ctx context.Context) error { return eng.Run(ctx, source) })
	proctest.Until(t, "the engine is live", func() bool { return eng.Status().Phase == engine.PhaseLive }, d.logged.String)
}

func listenLocally(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func request(t *testing.T, method, address, body string) (status int, response string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(body))
	require.NoError(t, err)
	r.Header.Set("Content-Type", "application/json")
	return proctest.Do(http.DefaultClient, r)
}

func get(t *testing.T, address string) string {
	t.Helper()
	status, page := request(t, http.MethodGet, address, "")
	require.Equal(t, http.StatusOK, status, "%.2000s", page)
	return page
}

func waitUntilReady(t *testing.T, address string) {
	t.Helper()
	var status int
	var reason string
	proctest.Until(t, "the exporter is ready", func() bool {
		status, reason = request(t, http.MethodGet, address+"/-/ready", "")
		return status == http.StatusOK
	}, func() string { return reason })
}

const oneDay = 24 * time.Hour

var today = time.Now().UTC().Truncate(oneDay) // read once, in case a test runs at midnight

func noonDaysAgo(n int) time.Time { return today.AddDate(0, 0, -n).Add(12 * time.Hour) }

func userMessage(id int, at time.Time, typePrefix string) []byte {
	e := event.New(event.MessageUser, "/shop", strconv.Itoa(id), at)
	e.Bot, e.Channel = "shop", "web"
	e.Chat = fmt.Sprint("c-", id)
	e.User = fmt.Sprint("u-", id)
	return e.AppendJSON(nil, typePrefix)
}

// storeMessages creates the stream EVENTS with a user message at noon of each given day.
func storeMessages(ctx context.Context, server *embedded.Server, daysAgo ...int) error {
	var messages []embedded.Message
	for i, n := range daysAgo {
		at := noonDaysAgo(n)
		messages = append(messages, embedded.Message{Subject: "a.events.shop.web", Stored: at, Data: userMessage(i, at, "")})
	}
	settings := jetstream.StreamSettings{Name: "EVENTS", Subjects: []string{"a.events.>"}, MaxAge: 60 * oneDay}
	return server.Restore(ctx, settings.Config(), slices.Values(messages))
}

// testStream is an external server with the stream of storeMessages.
type testStream struct {
	server *embedded.Server
	nc     *nats.Conn
	js     nats.JetStreamContext
}

func startStream(t *testing.T, daysAgo ...int) testStream {
	t.Helper()
	server := natstest.Embedded(t)
	require.NoError(t, storeMessages(t.Context(), server, daysAgo...))
	nc, js := connect(t, server.URL())
	return testStream{server, nc, js}
}

func connect(t *testing.T, address string) (*nats.Conn, nats.JetStreamContext) {
	t.Helper()
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{address}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	js, err := nc.JetStream(nats.MaxWait(proctest.Timeout))
	require.NoError(t, err)
	return nc, js
}

// flags returns args and the flags that select the stream.
func (s testStream) flags(args ...string) []string {
	return append(args, "--nats.url="+s.server.URL(), "--nats.stream=EVENTS", "--nats.subjects=a.events.>")
}

// keepNewest makes all but n messages expire.
func (s testStream) keepNewest(t *testing.T, n int64) {
	t.Helper()
	settings := streamInfo(t, s.js, "EVENTS").Config
	settings.MaxMsgs = n
	_, err := s.js.UpdateStream(&settings)
	require.NoError(t, err)
}

func streamInfo(t *testing.T, js nats.JetStreamContext, name string) *nats.StreamInfo {
	t.Helper()
	info, err := js.StreamInfo(name)
	require.NoError(t, err)
	return info
}
