package promsource

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// fakePrometheus replays the values that were recorded from another Source. Any other query has an
// empty result.
type fakePrometheus struct {
	v1.API
	numbers      map[string]model.Vector // keyed by query and evaluation time
	scraped      []timetext.TimeRange    // times during which the exporter was scraped
	replicated   bool                    // simulates two exporter replicas, so only queries that merge replicas have results
	alignsRanges bool                    // range queries are aligned to multiples of the step
	alerts       map[string]model.Vector // keyed like numbers
	warnings     v1.Warnings
	err          error
	jobs         model.LabelValues
}

// fakeWriter builds the queries that fakePrometheus understands.
type fakeWriter string

func mergingWriter(Copies) QueryWriter { return fakeWriter("merged") }

func (w fakeWriter) Report(k collectors.KPI, length time.Duration, users string, by ...metric.Label) (string, error) {
	if !k.Windowed() {
		users = ""
	}
	if k.AtEnd() {
		length = 0
	}
	text := fmt.Sprint(w, " ", k.Name, k.Numerator, k.Denominator, length, users)
	for _, l := range by {
		text += " " + l.Name
	}
	return text, nil
}
func (w fakeWriter) KPIsExposed(before time.Duration) (string, error) {
	return "counted " + before.String(), nil
}
func (w fakeWriter) BotsWith(evidence collectors.Count, before time.Duration) (string, error) {
	return fmt.Sprint("senders ", evidence, before), nil
}
func (w fakeWriter) TimeZones(time.Duration) (string, error) { return "zones", nil }

func (w fakeWriter) Targets() (string, error) { return "targets", nil }
func (w fakeWriter) Alerts(length time.Duration, began bool) (string, error) {
	return fmt.Sprint("alerts ", length, began), nil
}

func sampleKey(query string, t time.Time) string { return fmt.Sprint(query, " at ", t.UnixMilli()) }

func sample(value float64, labels ...string) *model.Sample {
	s := &model.Sample{Metric: model.Metric{}, Value: model.SampleValue(value)}
	for i := 0; i < len(labels); i += 2 {
		s.Metric[model.LabelName(labels[i])] = model.LabelValue(labels[i+1])
	}
	return s
}

type cell struct {
	kpi, span int
	group     string
}

func knownCells(result *report.Result) map[cell]float64 {
	cells := map[cell]float64{}
	for kpi, groups := range result.Values {
		for group, values := range groups {
			for span, v := range values {
				if !math.IsNaN(v) && !math.IsInf(v, 0) {
					cells[cell{kpi, span, group}] = v
				}
			}
		}
	}
	return cells
}

// record stores the values of a Result, so that the fake returns them for the corresponding
// Prometheus queries.
func (s *fakePrometheus) record(q *report.Query, a *report.Result) {
	for signal, senders := range a.Senders {
		query, _ := fakeWriter("").BotsWith(signal.Evidence, q.Period.Length())
		id := sampleKey(query, q.Period.To) // The previous period has no answer, as if the bots had just started.
		for sender := range senders {
			s.numbers[id] = append(s.numbers[id], sample(1, "bot", sender.Bot, "channel", sender.Channel))
		}
	}
	for c, v := range knownCells(a) {
		k, span := onlySenders(withoutLateAcceptances(q.KPIs[c.kpi]), a), q.Spans[c.span]
		query, _ := fakeWriter("").Report(k, span.Length(), q.UserWindow, q.Labels(&k)...)
		end := span.To
		if k.AtEnd() {
			end = end.Add(-time.Millisecond) // midnight belongs to the next day
		}
		if k.Unit == collectors.UnitCount {
			v += 0.3 // simulate the imprecision of Prometheus's estimates
		}
		one := sample(v)
		for i, l := range q.Labels(&k) {
			one.Metric[model.LabelName(l.Name)] = model.LabelValue(strings.Split(c.group, "\x00")[i])
		}
		id := sampleKey(query, end)
		if !slices.ContainsFunc(s.numbers[id], func(other *model.Sample) bool { return other.Metric.Equal(one.Metric) }) {
			s.numbers[id] = append(s.numbers[id], one)
		}
	}
}

func (s *fakePrometheus) isScraped(t time.Time, within time.Duration) bool {
	return slices.ContainsFunc(s.scraped, func(known timetext.TimeRange) bool { return !t.Before(known.From) && t.Before(known.To.Add(within)) })
}

// evaluate answers a query. Except for a constant, every answer depends on the time.
func (s *fakePrometheus) evaluate(query string, t time.Time) model.Vector {
	if text, ok := strings.CutPrefix(query, "counted "); ok {
		before, _ := time.ParseDuration(text)
		if s.isScraped(t, before) {
			return model.Vector{sample(1)}
		}
		return nil
	}
	switch {
	case query == "targets" && s.replicated && s.isScraped(t, 0):
		return model.Vector{sample(1, "instance", "a"), sample(1, "instance", "b")}
	case strings.HasPrefix(query, "senders "):
		return s.numbers[sampleKey(query, t)]
	case query == "vector(0)":
		return model.Vector{sample(0)}
	case query == "vector(1)":
		return model.Vector{sample(1)}
	case s.alerts[sampleKey(query, t)] != nil:
		return s.alerts[sampleKey(query, t)]
	}
	by, query, _ := strings.Cut(query, " ")
	if s.replicated != (by == "merged") {
		return nil
	}
	return s.numbers[sampleKey(" "+query, t)]
}

func (s *fakePrometheus) Query(_ context.Context, query string, t time.Time, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	var list model.Vector
	for _, v := range s.evaluate(query, t) {
		list = append(list, &model.Sample{Metric: v.Metric, Value: v.Value, Timestamp: model.TimeFromUnixNano(t.UnixNano())})
	}
	return list, s.warnings, nil, s.err
}

func (s *fakePrometheus) QueryRange(_ context.Context, query string, r v1.Range, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	matrix := model.Matrix{}
	if s.alignsRanges {
		r.Start, r.End = r.Start.Truncate(r.Step), r.End.Truncate(r.Step)
	}
	for t := r.Start; !t.After(r.End); t = t.Add(r.Step) {
		for _, v := range s.evaluate(query, t) {
			i := slices.IndexFunc(matrix, func(of *model.SampleStream) bool { return of.Metric.Equal(v.Metric) })
			if i < 0 {
				i, matrix = len(matrix), append(matrix, &model.SampleStream{Metric: v.Metric})
			}
			matrix[i].Values = append(matrix[i].Values, model.SamplePair{Timestamp: model.TimeFromUnixNano(t.UnixNano()), Value: v.Value})
		}
	}
	return matrix, s.warnings, nil, s.err
}

func (s *fakePrometheus) LabelValues(context.Context, string, []string, time.Time, time.Time, ...v1.Option) (model.LabelValues, v1.Warnings, v1.Infos, error) {
	return s.jobs, nil, nil, nil
}

// The time at which the data starts must be found to the second, even if the period is so long that
// it needs several queries.
func TestPrometheusCoverageFindsGaps(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }
	begins := day(2).Add(6*time.Hour + 30*time.Minute + 20*time.Second)
	for _, c := range []struct {
		asked         timetext.TimeRange
		scraped, want []timetext.TimeRange
		step          time.Duration // allowed error for every boundary except the start of the data
	}{
		{timetext.TimeRange{From: day(1), To: day(8)}, []timetext.TimeRange{{From: day(-9), To: day(20)}}, []timetext.TimeRange{{From: day(1), To: day(8)}}, 0},
		{timetext.TimeRange{From: day(1), To: day(8)}, []timetext.TimeRange{{From: begins, To: day(4)}, {From: day(5), To: day(6)}}, []timetext.TimeRange{{From: begins, To: day(4)}, {From: day(5), To: day(6)}}, 5 * time.Minute},
		{timetext.TimeRange{From: day(1), To: day(100)}, []timetext.TimeRange{{From: begins, To: day(60)}, {From: day(61), To: day(200)}}, []timetext.TimeRange{{From: begins, To: day(60)}, {From: day(61), To: day(100)}}, 30 * time.Minute},
	} {
		have, err := (&Source{API: &fakePrometheus{scraped: c.scraped}, Writer: fakeWriter("")}).coverage(t.Context(), c.asked)
		require.NoError(t, err)
		require.Len(t, have, len(c.want))
		require.Equal(t, c.want[0].From, have[0].From)
		for i, s := range have {
			require.WithinRange(t, s.From, c.want[i].From, c.want[i].From.Add(c.step))
			require.WithinRange(t, s.To, c.want[i].To, c.want[i].To.Add(c.step))
		}
	}
}

// One query covers consecutive days of equal length, up to 30 days.
func TestAdjacentSpansShareRangeQueries(t *testing.T) {
	p := parsePeriod(t, "2026-01-01", "2026-04-10", "Europe/Rome")
	spans := append(p.Split(report.Day), timetext.TimeRange{From: p.From, To: p.From}) // an empty span stands for a date that the previous month lacks
	runs, err := (&Source{API: &fakePrometheus{}}).runs(t.Context(), mergePlan{}, spans)
	require.NoError(t, err)
	var lengths []int
	next := 0
	for _, r := range runs {
		lengths = append(lengths, len(r.indexes))
		for i, at := range r.indexes {
			require.Equal(t, next, at)
			require.True(t, r.queryRange(false).Start.Add(time.Duration(i)*r.queryRange(false).Step).Equal(spans[at].To))
			next++
		}
		require.True(t, r.queryRange(false).End.Equal(spans[next-1].To))
	}
	require.Equal(t, []int{30, 30, 27, 1, 12}, lengths, "29 March has 23 hours")
}

func TestPrometheusErrorsSuggestRemedy(t *testing.T) {
	p, err := report.ParsePeriod("2026-03-02", "2026-03-04", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	scraped := []timetext.TimeRange{p.TimeRange}
	failing := func(kind v1.ErrorType) *fakePrometheus { return &fakePrometheus{err: &v1.Error{Type: kind, Msg: "no"}} }
	for wantErr, s := range map[string]*fakePrometheus{
		"has fewer than two samples in the period; choose a longer period":                                         {scraped: scraped},
		"has recent bot metrics, but none for the period ending 2026-03-05 00:00:00; try --from=20":                {scraped: []timetext.TimeRange{{From: time.Now().Add(-time.Hour), To: time.Now()}}},
		"has no data for the period ending 2026-03-05 00:00:00, probably because of its retention":                 {},
		"no bot metrics for the period ending 2026-03-05 00:00:00, but it has data for the jobs node, nats; check": {jobs: model.LabelValues{"node", "nats"}},
		"its results may be incomplete: a; b":                                                                      {warnings: v1.Warnings{"a", "b"}},
		"failed to query Prometheus: gone; check that --prometheus.url is the base URL":                            {err: errors.New("gone")},
		"failed to query Prometheus: server_error: no; check that --prometheus.url is the base URL":                failing(v1.ErrServer),
		"failed to query Prometheus: client_error: no; check that --prometheus.url is the base URL":                failing(v1.ErrClient),
		"failed to query Prometheus: bad_response: no; check that --prometheus.url is the base URL":                failing(v1.ErrBadResponse),
		"rejected the query: bad_data: no; check that --prometheus.selector is empty or contains label matchers":   failing(v1.ErrBadData),
		"failed to run the query: timeout: no; try a shorter period":                                               failing(v1.ErrTimeout),
	} {
		t.Run(wantErr, func(t *testing.T) {
			_, err := report.Make(t.Context(), &Source{s, fakeWriter(""), mergingWriter}, report.Options{Period: p})
			require.ErrorContains(t, err, wantErr)
		})
	}
}
