package reportpage

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// slowDownloads takes a minute for each download.
type slowDownloads struct{ unavailable error }

func (slowDownloads) Allow(*http.Request) *Error { return nil }

func (d slowDownloads) Since(context.Context) (time.Time, error) {
	return time.Date(1999, 12, 24, 0, 0, 0, 0, time.UTC), d.unavailable
}

func (slowDownloads) Write(_ context.Context, w io.Writer, _ report.Pair, _ timetext.TimeRange, feedback string) error {
	<-time.After(time.Minute)
	_, err := io.WriteString(w, feedback)
	return err
}

func TestChatDownloadsWaitForTheirTurnAndAreNotCached(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.reporter.cfg.Downloads = slowDownloads{}
		start := time.Now()
		var clients sync.WaitGroup
		for _, feedback := range []string{"none", "balanced"} {
			clients.Go(func() {
				w := httptest.NewRecorder()
				s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/report?format=chats&feedback="+feedback, http.NoBody))
				assert.Equal(t, feedback, w.Body.String())
				assert.Equal(t, "attachment; filename=bot-chats_1999-12-24_1999-12-26_"+feedback+".csv", w.Header().Get("Content-Disposition"))
			})
		}
		clients.Wait()
		assert.Equal(t, 2*time.Minute, time.Since(start))
		assert.Empty(t, s.reporter.cache)
	})
}

func TestPageOffersNoDownloadsIfTheStreamIsUnavailable(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.reporter.cfg.Downloads = slowDownloads{io.EOF}
		assert.Zero(t, s.reporter.downloadsSince(t.Context()))
	})
}
