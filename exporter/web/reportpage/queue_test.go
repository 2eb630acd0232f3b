package reportpage

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCacheTimeDependsOnTheCostOfAReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key, err := newReportKey(selection{from: "1999-11", to: "1999-11"}, "html", time.Now().UTC())
		require.NoError(t, err)
		assert.Equal(t, 5*time.Second, new(reportResult).cacheTime(time.Second))
		assert.Equal(t, 5*time.Second, (&reportResult{err: errReportFailed}).cacheTime(time.Minute))
		tomorrow, err := newReportKey(key.selection, "html", time.Now().UTC().AddDate(0, 0, 1))
		require.NoError(t, err)
		assert.NotEqual(t, key, tomorrow)
	})
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.takes = time.Minute
		s.get("from=7d")
		assert.Equal(t, 4*time.Minute, time.Until(s.reporter.cache[0].expires))
	})
}

func TestReportCacheHoldsSixteenMebibytes(t *testing.T) {
	half := make([]byte, 8<<20)
	for extra, want := range []int{3, 2} {
		inReportBubble(t, func(t *testing.T, s *reportServer) {
			for _, files := range []map[string][]byte{{"csv": half, "json": half[:extra]}, {"csv": half}} {
				s.reporter.cache = append(s.reporter.cache, &reportJob{expires: time.Now().Add(time.Hour), result: reportResult{files: files}})
			}
			s.fail = func() error { return errReportFailed } // a result that takes no room
			s.get("")
			cached := len(s.reporter.cache)
			assert.Equal(t, want, cached)
		})
	}
}

func TestReportFromBeforeAReloadIsNotSharedOrCached(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		before := s.start(t.Context(), "")
		s.reporter.Reset()
		after := s.start(t.Context(), "")
		assert.Equal(t, http.StatusOK, (<-before).Code)
		start := time.Now()
		s.get("")
		assert.Equal(t, s.takes, time.Since(start), "a new request must wait for the second calculation")
		assert.Equal(t, http.StatusOK, (<-after).Code)
		assert.EqualValues(t, 2, s.started.Load())
	})
}

func TestProgressNamesWhatTheReportWaitsFor(t *testing.T) {
	const reloads = " This page reloads until the report is ready."
	var j reportJob
	assert.Equal(t, "The exporter is finishing other reports first."+reloads, j.describeProgress())
	j.started.Store(true)
	assert.Equal(t, "The exporter is fetching the data."+reloads, j.describeProgress())
}

func TestOnlyTheProgressPageLinksToItself(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.takes = 3 * time.Second
		s.fail = func() error { return errReportFailed }
		for _, inProgress := range []bool{true, false} {
			page := s.request(t.Context(), "from=3d", "text/html").Body.String()
			assert.Equal(t, inProgress, strings.Contains(page, "report?from=3d"))
		}
	})
}
