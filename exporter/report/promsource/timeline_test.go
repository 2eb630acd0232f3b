package promsource

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// answer makes a query return the sample at the given minutes of 14 December.
func (s *fakePrometheus) answer(query string, one *model.Sample, minutes ...time.Duration) {
	_, query, _ = strings.Cut(query, " ")
	for _, minute := range minutes {
		key := sampleKey(" "+query, inDecember(14).Add(minute*time.Minute))
		s.numbers[key] = append(s.numbers[key], one)
	}
}

// eventfulHours returns a server with alerts and a release in the first three hours of 14 December, and a query for that time.
func eventfulHours() (*fakePrometheus, *report.Query) {
	s := &fakePrometheus{numbers: map[string]model.Vector{}, scraped: []timetext.TimeRange{decemberRange(13.99, 15)}}
	part := report.Query{KPIs: []collectors.KPI{collectors.Chats}, Spans: []timetext.TimeRange{decemberRange(14, 14.0625), decemberRange(14.0625, 14.125)}}
	q := &report.Query{Period: decemberRange(14, 14.125), Previous: decemberRange(13.875, 14), KPIs: part.KPIs, Spans: part.Spans,
		Summary: &part, Tables: &part}
	for _, m := range collectors.Catalog() {
		q.Releases = q.Releases.And(m.Releases)
	}
	chats, _ := fakeWriter("single").Report(collectors.Chats, 90*time.Minute, "")
	s.answer(chats, sample(1), 180)
	releases, _ := fakeWriter("single").Report(collectors.Number("Releases", "", q.Releases), 10*time.Minute, "", metric.Bot)
	s.answer(releases, sample(0, "bot", "shop"), 5, 35)
	s.answer(releases, sample(1, "bot", "shop"), 40, 45)
	for bot, minutes := range map[string][]time.Duration{"shop": {5, 10, 15, 25, 60, 90}, "bank": {30, 60, 180}, "desk": nil} {
		labels := []string{"alertname", "BotSilent", "bot", bot}
		s.answer("alerts 3h0m0s true", sample(2, labels...), 180)
		s.answer("alerts 3h0m0s false", sample(float64(300*len(minutes)), labels...), 180)
		s.answer("alerts 5m0s false", sample(300, labels...), minutes...)
	}
	return s, q
}

func TestPrometheusDatesAlertsAndReleases(t *testing.T) {
	server, q := eventfulHours()
	result, err := (&Source{API: server, Writer: fakeWriter("single")}).Read(t.Context(), q)
	require.NoError(t, err)
	assert.Equal(t, []report.Release{{Bot: "shop", At: inDecember(14).Add(40 * time.Minute)}}, result.Releases)
	assert.Equal(t, []report.Alert{
		{Name: "BotSilent", Bot: "shop", Times: 2, Seconds: 1800},
		{Name: "BotSilent", Bot: "bank", Times: 2, Seconds: 900},
		{Name: "BotSilent", Bot: "desk", Times: 2},
	}, result.Alerts)
	starts := map[string][]string{}
	for id, spans := range result.Firing {
		for _, s := range spans {
			starts[id.Name+" "+id.Bot] = append(starts[id.Name+" "+id.Bot], s.From.Format("2 Jan 15:04"))
		}
	}
	assert.Equal(t, map[string][]string{
		"BotSilent shop": {"14 Dec 00:00", "14 Dec 00:20", "14 Dec 00:55", "14 Dec 01:25"},
		"BotSilent bank": {"14 Dec 00:25", "14 Dec 00:55", "14 Dec 02:55"},
	}, starts)
}

func TestTimelineOfALongPeriodHasLongerStepsAndSeveralQueries(t *testing.T) {
	for days, minutes := range map[float64]time.Duration{8: 5, 9: 10, 365: 215} {
		assert.Equal(t, minutes*time.Minute, timelineStep(decemberRange(0, days)))
	}
	p := Source{API: &fakePrometheus{}}
	for _, days := range []float64{32, 70} {
		found, err := p.positiveSpans(t.Context(), "vector(1)", decemberRange(0, days), 24*time.Hour)
		require.NoError(t, err)
		assert.Equal(t, []timetext.TimeRange{decemberRange(0, days)}, found[report.AlertID{}])
	}
}

// failingOnce is a Prometheus server on which one request fails.
type failingOnce struct {
	*fakePrometheus
	remaining int // the requests before the failure
}

func (s *failingOnce) next() *fakePrometheus {
	s.remaining--
	if s.remaining == -1 {
		return &fakePrometheus{err: io.ErrUnexpectedEOF}
	}
	return s.fakePrometheus
}

func (s *failingOnce) Query(ctx context.Context, q string, at time.Time, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	return s.next().Query(ctx, q, at)
}

func (s *failingOnce) QueryRange(ctx context.Context, q string, r v1.Range, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	return s.next().QueryRange(ctx, q, r)
}

func TestAnyFailedRequestFailsTheReport(t *testing.T) {
	server, q := eventfulHours()
	for request := 0; ; request++ {
		failing := &failingOnce{server, request}
		_, err := (&Source{API: failing, Writer: fakeWriter("single")}).Read(t.Context(), q)
		if failing.remaining >= 0 {
			require.NoError(t, err)
			return
		}
		require.ErrorIs(t, err, io.ErrUnexpectedEOF, "request %d", request)
	}
}

func TestPrometheusWithOnlyRecentDataOffersTheLastDay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // It is 1 January 2000.
		at := time.Now().Add(-23 * time.Hour)
		server := &fakePrometheus{scraped: []timetext.TimeRange{{From: at, To: at}}}
		p := parsePeriod(t, "1999-06-01 09:00", "1999-06-01 10:00", "UTC")
		_, err := report.Make(t.Context(), &Source{API: server, Writer: fakeWriter("single")}, report.Options{Period: p})
		var noData *report.NoDataError
		require.ErrorAs(t, err, &noData)
		assert.Equal(t, p.TimeRange, noData.Period)
		assert.Equal(t, "from 1999-12-31 00:00 to 2000-01-01 00:00", noData.Available.String())
		assert.EqualError(t, err, "Prometheus has recent bot metrics, but none for the period ending 1999-06-01 10:00:00; try --from=1999-12-31")
	})
}
