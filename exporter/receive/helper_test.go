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

	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	if os.Getenv(decoderEnv) != "" {
		panic(serveDecoder())
	}
	natstest.RunIfRequested()
	goleak.VerifyTestMain(m)
}

// receiver combines a Receiver with the NATS server that it publishes to.
type receiver struct {
	http.Handler
	receivetest.Broker
	config Config
}

func newReceiver(t testing.TB, c Config) *receiver {
	t.Helper()
	return newReceiverOn(receivetest.Start(t), c)
}

func newReceiverOn(b receivetest.Broker, c Config) *receiver {
	b.T.Helper()
	c.Log, c.Chats.Conn, c.Chats.EventStream = slog.New(slog.NewTextHandler(b.T.Output(), nil)), b.Conn, "BOT_EVENTS"
	handler, err := New(b.Conn, c)
	require.NoError(b.T, err)
	return &receiver{Handler: handler, Broker: b, config: c}
}

// newPublisher returns a separate publisher for tests that assemble a server themselves.
func (r *receiver) newPublisher(subject string) *publish.Publisher {
	r.T.Helper()
	p, err := publish.New(r.Conn, subject, jetstream.API{}, r.config.Log)
	require.NoError(r.T, err)
	return p
}

// another returns a new receiver that uses the same NATS server and configuration.
func (r *receiver) another() *receiver {
	r.T.Helper()
	other := *r
	var err error
	other.Handler, err = New(r.Conn, r.config)
	require.NoError(r.T, err)
	return &other
}

// run runs Receiver.Run in the background until the test ends or stop is called.
func (r *receiver) run() (stop func()) {
	ctx, end := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { r.Handler.(*Receiver).Run(ctx) })
	stop = func() {
		end()
		running.Wait()
	}
	r.T.Cleanup(stop)
	return stop
}

// post sends a POST request. The header arguments are alternating names and values.
func (r *receiver) post(path, body string, header ...string) *httptest.ResponseRecorder {
	r.T.Helper()
	return r.do(http.MethodPost, path, body, header...)
}

func (r *receiver) do(method, path, body string, header ...string) *httptest.ResponseRecorder {
	r.T.Helper()
	req := httptest.NewRequestWithContext(r.T.Context(), method, path, strings.NewReader(body))
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	r.ServeHTTP(w, req)
	return w
}

// firstFile returns the first file of a txtar archive, which holds the request.
func firstFile(t testing.TB, path string) string {
	t.Helper()
	archive, err := txtar.ParseFile(path)
	require.NoError(t, err)
	return string(archive.Files[0].Data)
}

func (r *receiver) metric(name string, labels ...string) float64 {
	return proctest.Value(r.do(http.MethodGet, "/metrics", "").Body.String(), name, labels...)
}

// refused returns the number of rejected requests with any of the reasons, even if /metrics requires a token.
func (r *receiver) refused(reasons ...string) (sum int) {
	r.T.Helper()
	for _, reason := range reasons {
		var m dto.Metric
		require.NoError(r.T, r.Handler.(*Receiver).server.rejected.WithLabelValues(reason).Write(&m))
		sum += int(m.GetCounter().GetValue())
	}
	return sum
}

// refusedInTotal returns the number of rejected requests.
func (r *receiver) refusedInTotal() int {
	return r.refused(self.ReceiverRejected.Label("reason").Values...)
}

// recordLog returns what the receiver logs from now on.
func (r *receiver) recordLog() *proctest.Output {
	log := &proctest.Output{}
	r.Handler.(*Receiver).server.Log = slog.New(slog.NewTextHandler(log, nil))
	return log
}
