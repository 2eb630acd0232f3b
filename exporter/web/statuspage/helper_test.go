package statuspage

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/watcher"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testServer is a running engine together with its HTTP handler.
type testServer struct {
	*engine.Engine
	t       *testing.T
	handler http.Handler
}

// run returns a server that has applied the messages.
func run(t *testing.T, o Options, messages ...stream.Message) *testServer {
	t.Helper()
	cfg, log := config.Defaults(), slog.New(slog.DiscardHandler)
	require.NoError(t, cfg.Set("limits.bots", "100"))
	e, err := engine.New(cfg, enginetest.Store{}, log)
	require.NoError(t, err)
	handler := web.Handler(e, web.Options{Log: log, StatusPage: New(e, watcher.New(e, log), o)})
	enginetest.Run(t, e, enginetest.NewSource(messages...))
	return &testServer{e, t, handler}
}

func (s *testServer) response() *httptest.ResponseRecorder {
	s.t.Helper()
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
	require.Equal(s.t, http.StatusOK, w.Code)
	return w
}

func (s *testServer) page() string { return s.response().Body.String() }
