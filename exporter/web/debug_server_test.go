package web

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDebugServerForbidsOtherHostNames(t *testing.T) {
	w := httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodGet, "/debug/pprof/", http.NoBody)
	r.Host = "bots.example"
	NewDebugServer(slog.New(slog.DiscardHandler), nil).Handler.ServeHTTP(w, r)
	require.Equal(t, http.StatusForbidden, w.Code)
}
