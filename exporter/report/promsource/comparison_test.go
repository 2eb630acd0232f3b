package promsource

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// recordingSource records the results of a Source in a fakePrometheus.
type recordingSource struct {
	report.Source
	server *fakePrometheus
}

func (s recordingSource) Read(ctx context.Context, q *report.Query) (*report.Result, error) {
	adapt := q.Adapt
	q.Adapt = func(report.Capabilities) { adapt(report.Capabilities{Coverage: s.server.scraped}) } // Prometheus cannot count the users of a period
	a, err := s.Source.Read(ctx, q)
	if err == nil {
		s.server.record(q, a)
		s.server.record(q.Summary, a.Summary)
		s.server.record(q.Tables, a.Tables)
		s.server.record(q.Progress, a.Progress)
		s.server.recordPairs(q.Period, a.Pairs)
		a.Estimated = true
		a.Summary.BadlyRated = nil // Prometheus cannot link ratings to chats
	}
	return a, err
}

func (s *fakePrometheus) recordPairs(period timetext.TimeRange, pairs []report.Pair) {
	query, _ := fakeWriter("").Report(collectors.Chats, period.Length(), "", metric.Bot, metric.Channel)
	id := sampleKey(query, period.To)
	if s.numbers[id] != nil {
		return
	}
	for _, p := range pairs {
		s.numbers[id] = append(s.numbers[id], sample(1, "bot", p.Bot, "channel", p.Channel))
	}
}

// The test runs twice. The second run simulates replicated exporters and a server that aligns range
// queries to multiples of the step.
func TestPrometheusAndEventsGiveSameReport(t *testing.T) {
	events := simulated(14, 2)
	p := parsePeriod(t, "2026-03-27", "2026-04-01", "Europe/Rome") // the 29th has 23 hours
	o := report.Options{Period: p, By: []string{"channel", "day"}, ChartStep: report.Day, Value: report.ChatValue{Amount: 4, Currency: "EUR"}}
	alerts := []report.Alert{
		{Name: "BotSilent", Bot: "", Times: 2, Seconds: 900},
		{Name: "BotCSATLow", Bot: "shop", Times: 1, Seconds: 300},
		{Name: "BotModelErrorsHigh", Bot: "bank", Times: 0, Seconds: 300},
		{Name: "BotModelErrorsHigh", Bot: "shop", Times: 3, Seconds: 300},
	}
	known := &fakePrometheus{numbers: map[string]model.Vector{}}
	known.scraped = []timetext.TimeRange{{From: time.Date(2026, 3, 20, 8, 0, 0, 0, time.UTC), To: time.Date(2026, 4, 3, 0, 0, 0, 0, time.UTC)}}
	var recorded *report.Result
	want := makeReport(t, watchedSource{recordingSource{events, known}, func(result *report.Result) {
		result.RulesEvaluated = true
		result.Alerts = []report.Alert{alerts[0], alerts[2], alerts[1], alerts[3]}
		recorded = result
	}}, o)

	known.alerts = map[string]model.Vector{}
	for _, began := range []bool{false, true} {
		list := model.Vector{sample(1)}
		for _, a := range alerts {
			one := sample(a.Seconds, "alertname", a.Name, "bot", a.Bot)
			if one.Value = model.SampleValue(a.Seconds); began {
				one.Value = model.SampleValue(a.Times)
			}
			if a.Bot == "" {
				delete(one.Metric, "bot")
			}
			list = append(list, one)
		}
		query, _ := fakeWriter("").Alerts(p.Length(), began)
		known.alerts[sampleKey(query, p.To)] = list
	}
	for _, is := range []bool{false, true} {
		known.replicated, known.alignsRanges = is, is
		have, err := report.Make(t.Context(), &Source{known, fakeWriter("single"), mergingWriter}, o)
		require.NoError(t, err)
		if is {
			recorded.MergeNotes = []string{`These targets were merged, because they appear to count the same stream: {instance="a"}, {instance="b"}.`}
		}
		require.Equal(t, render(t, want.Table), render(t, have.Table))
		require.Equal(t, fmt.Sprintf("%+v", want.Rows), fmt.Sprintf("%+v", have.Rows))
	}
}

func TestFilterAppliesToPrometheusAndItsAlerts(t *testing.T) {
	p := parsePeriod(t, "2026-03-22", "2026-03-22", "UTC")
	perHour := 20.0
	if testing.Short() {
		perHour = 4
	}
	server := &fakePrometheus{numbers: map[string]model.Vector{}, scraped: []timetext.TimeRange{{From: p.From.AddDate(0, 0, -2), To: p.To}}}
	events := func() report.Source { return recordingSource{simulated(3, perHour), server} }
	_, err := report.Make(t.Context(), events(), report.Options{Period: p, By: []string{"bot", "channel"}})
	require.NoError(t, err)
	want, err := report.Make(t.Context(), events(), report.Options{Period: p, Bot: "shop"})
	require.NoError(t, err)
	query, _ := fakeWriter("").Alerts(p.Length(), false)
	server.alerts = map[string]model.Vector{sampleKey(query, p.To): {
		sample(900, "alertname", "BotExporterDown"), sample(600, "alertname", "BotCSATLow", "bot", "bank"),
		sample(300, "alertname", "BotCSATLow", "bot", "shop"),
	}}
	var alerts []report.Alert
	source := watchedSource{&Source{server, fakeWriter("single"), mergingWriter}, func(result *report.Result) { alerts = result.Alerts }}

	got, err := report.Make(t.Context(), source, report.Options{Period: p, Bot: "shop"})
	require.NoError(t, err)
	require.Equal(t, render(t, want.CSV), render(t, got.CSV))
	require.Equal(t, []report.Alert{{Name: "BotExporterDown", Seconds: 900}, {Name: "BotCSATLow", Bot: "shop", Seconds: 300}}, alerts)

	_, err = report.Make(t.Context(), source, report.Options{Period: p, Bot: "shp"})
	require.ErrorContains(t, err, `set --bot to one of these values: "bank", "shop"`)
}

func TestPrometheusAndEventsGiveSameSegmentsAsText(t *testing.T) {
	o := report.Options{Period: parsePeriod(t, "2026-03-23", "2026-03-24", "UTC")}
	server := &fakePrometheus{numbers: map[string]model.Vector{}, scraped: []timetext.TimeRange{parsePeriod(t, "2026-03-20", "2026-03-25", "UTC").TimeRange}}
	want := makeReport(t, recordingSource{simulated(6, 5), server}, o)
	have := makeReport(t, &Source{server, fakeWriter("single"), mergingWriter}, o)
	segments := slices.IndexFunc(want.Tables, func(table report.Table) bool { return table.Title == "Segments" })
	require.Len(t, want.Tables[segments].Rows, 5)
	require.Equal(t, fmt.Sprint(want.Tables[segments]), fmt.Sprint(have.Tables[segments]))
}

func TestPrometheusAndEventsGiveSameTables(t *testing.T) {
	o := report.Options{Period: parsePeriod(t, "2026-03-23", "2026-03-24", "UTC")}
	server := &fakePrometheus{numbers: map[string]model.Vector{}, scraped: []timetext.TimeRange{parsePeriod(t, "2026-03-20", "2026-03-25", "UTC").TimeRange}}
	want := makeReport(t, recordingSource{simulated(6, 5), server}, o.Charted())
	have := makeReport(t, &Source{server, fakeWriter("single"), mergingWriter}, o.Charted())
	require.Equal(t, fmt.Sprint(want.Tables), fmt.Sprint(have.Tables))
	require.Equal(t, want.Heatmap, have.Heatmap)
	require.Equal(t, render(t, want.CSV), render(t, have.CSV), "the CSV")
}
