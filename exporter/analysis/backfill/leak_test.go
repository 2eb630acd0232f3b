package backfill

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// No output format may leak files or goroutines, whether the write succeeds, is canceled or is
// rejected.
func TestWritersLeakNoFilesOrGoroutines(t *testing.T) {
	temporary, data := t.TempDir(), t.TempDir()
	rejecting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) }))
	defer rejecting.Close()
	remote, err := NewRemoteWrite(RemoteOptions{URL: rejecting.URL, Client: rejecting.Client(), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	round := func() {
		set := collectors.New(collectors.Defaults())
		recorder, _ := Record(t.Context(), set, Range{Step: time.Minute}, time.Hour, temporary)
		defer recorder.Close()
		applySimulated(set, 20, time.Minute, nil)
		h, err := recorder.Finish(time.Time{})
		require.NoError(t, err)
		require.NoError(t, NewOpenMetrics(h, nil).Write(t.Context(), io.Discard))
		require.ErrorIs(t, NewOpenMetrics(h, nil).Write(canceled, io.Discard), context.Canceled)
		require.ErrorContains(t, remote.Write(t.Context(), h), "400")
		blocks, err := NewBlockWriter(data, nil, true)
		require.NoError(t, err)
		require.NoError(t, blocks.Write(t.Context(), h))
		_, err = h.Reconcile(t.Context(), data, nil, start.Add(time.Hour), false)
		require.NoError(t, err)
	}
	round()
	requireNoLeaks := proctest.CheckLeaks(t, func() []int {
		rejecting.Client().CloseIdleConnections()
		return []int{proctest.OpenFiles(t), runtime.NumGoroutine()}
	})
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // finalizers would close leaked files
	for range 8 {
		round()
	}
	requireNoLeaks()
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}
