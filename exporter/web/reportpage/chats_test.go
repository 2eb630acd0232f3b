package reportpage

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// slowDownloads takes a minute for each download.
type slowDownloads struct{ unavailable error }

func (slowDownloads) Allow(*http.Request) *Error { return nil }

func (d slowDownloads) Since(context.Context) (time.Time, error) {
	return time.Date(1999, 12, 24, 0, 0, 0, 0, time.UTC), d.unavailable
}

func (slowDownloads) Write(_ context.Context, w io.Writer, _ report.Pair, _ timetext.TimeRange, s ChatSelection) error {
	<-time.After(time.Minute)
	_, err := io.WriteString(w, s.Feedback)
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

func TestChatDownloadsNeverDelayAReport(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.reporter.cfg.Downloads = slowDownloads{}
		timeOfReport := func(query string) time.Duration {
			start := time.Now()
			assert.Equal(t, http.StatusOK, s.get(query).Code)
			return time.Since(start)
		}
		alone := timeOfReport("from=1d")
		var downloads []<-chan *httptest.ResponseRecorder
		for topic := range maxReportJobs {
			downloads = append(downloads, s.start(t.Context(), "format=chats&topic="+strconv.Itoa(topic)))
		}
		assert.Equal(t, http.StatusServiceUnavailable, s.get("format=chats").Code)
		assert.Equal(t, alone, timeOfReport("from=2d"))
		for _, response := range downloads {
			assert.Equal(t, http.StatusOK, (<-response).Code)
		}
	})
}

func TestPageOffersNoDownloadsIfTheStreamIsUnavailable(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.reporter.cfg.Downloads = slowDownloads{io.EOF}
		assert.Zero(t, s.reporter.downloadsSince(t.Context()))
	})
}
