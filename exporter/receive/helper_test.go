package receive

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestMain(m *testing.M) {
	if os.Getenv(decodingEnv) != "" {
		panic(decoding())
	}
	if dir := os.Getenv(storingEnv); dir != "" {
		panic(storing(dir, os.Args[1]))
	}
	goleak.VerifyTestMain(m)
}

// receiver is a Handler with a NATS server of its own.
type receiver struct {
	http.Handler
	t      testing.TB
	nc     *nats.Conn
	server *embedded.Server
	config Config
}

func newReceiver(t testing.TB, c Config) *receiver {
	t.Helper()
	return newReceiverWith(t, c, embedded.Config{NoSync: true})
}

func newReceiverWith(t testing.TB, c Config, broker embedded.Config) *receiver {
	t.Helper()
	r := &receiver{t: t}
	var err error
	broker.Address, broker.StoreDir = "127.0.0.1:0", t.TempDir()
	r.server, err = embedded.Start(t.Context(), broker)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, r.server.Close()) })
	r.connect(r.server.URL(), c)
	return r
}

// connect starts the receiver itself.
func (r *receiver) connect(url string, c Config) {
	t := r.t
	t.Helper()
	var err error
	r.nc, err = jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{url}})
	require.NoError(t, err)
	t.Cleanup(r.nc.Close)
	_, err = jetstream.EnsureStream(t.Context(), r.nc, jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}, DuplicateWindow: time.Hour})
	require.NoError(t, err)
	c.Log, c.Chats.Conn, c.Chats.Events = slog.New(slog.NewTextHandler(t.Output(), nil)), r.nc, "BOT_EVENTS"
	r.Handler, err = New(r.nc, c)
	require.NoError(t, err)
	r.config = c
}

// again returns another receiver with the same NATS server.
func (r *receiver) again() *receiver {
	r.t.Helper()
	other := *r
	var err error
	other.Handler, err = New(r.nc, r.config)
	require.NoError(r.t, err)
	return &other
}

// run lets the receiver tell what it refused, and count chats, until the test ends or stop is called, as a kill does.
func (r *receiver) run() (stop func()) {
	ctx, end := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { r.Handler.(*Receiver).Run(ctx) })
	stop = func() {
		end()
		running.Wait()
	}
	r.t.Cleanup(stop)
	return stop
}

// send posts a body, with headers in pairs.
func (r *receiver) send(path, body string, header ...string) *httptest.ResponseRecorder {
	r.t.Helper()
	return r.ask(http.MethodPost, path, body, header...)
}

func (r *receiver) ask(method, path, body string, header ...string) *httptest.ResponseRecorder {
	r.t.Helper()
	req := httptest.NewRequestWithContext(r.t.Context(), method, path, strings.NewReader(body))
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	r.ServeHTTP(w, req)
	return w
}

// stored returns all messages of the stream.
func (r *receiver) stored() (all []stream.Message) {
	r.t.Helper()
	err := jetstream.ReadLast(r.t.Context(), r.nc, jetstream.Options{Stream: "BOT_EVENTS", Subjects: []string{"bot.events.>"}}, 1<<20, 0, func(m stream.Message) {
		all = append(all, m)
	})
	require.NoError(r.t, err)
	return all
}

func (r *receiver) payloads() string {
	r.t.Helper()
	var b strings.Builder
	for _, m := range r.stored() {
		b.Write(m.Data)
		b.WriteByte('\n')
	}
	return b.String()
}

// firstFile returns the request in an archive of testdata.
func firstFile(t testing.TB, path string) string {
	t.Helper()
	archive, err := txtar.ParseFile(path)
	require.NoError(t, err)
	return string(archive.Files[0].Data)
}
