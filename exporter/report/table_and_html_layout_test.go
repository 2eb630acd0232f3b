package report

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// fixedSource is a Source with fixed values, keyed by KPI name and then by label values joined with
// "|". Each slice has one value per span: the previous period, the current period, and then each
// day of the chart.
type fixedSource map[string]map[string][]float64

func (s fixedSource) Read(_ context.Context, q *Query) (*Result, error) {
	a := &Result{Summary: &Result{}}
	for query, a := range map[*Query]*Result{q: a, q.Summary: a.Summary} {
		for kpi, k := range query.KPIs {
			name := k.Name
			if k.Description == "" { // see sampleSizeOf
				name = "cases of " + name
			}
			for labels, numbers := range s[name] {
				for span := range min(len(numbers), len(query.Spans)) {
					a.put(cell{kpi, span, joinLabels(strings.Split(labels, "|"))}, numbers[span])
				}
			}
		}
	}
	return a, nil
}

// The data covers three bots, long lists, a missing value, significant and insignificant changes,
// alerts and money saved.
func TestTableAndHTMLMatchGoldenFile(t *testing.T) {
	none := math.NaN()
	source := fixedSource{
		"Chats":                        {"shop": {1234, 1200, 500, 300, 400}, "bank": {100, 2100, 700, none, 1400}, "<b>": {7, none}},
		"Average chat duration":        {"shop": {95, 59.94, 60, 60, 59}, "bank": {3725, 3600}},
		"Containment rate":             {"shop": {0.8, 0.6, 0.7, 0.5, 0.6}, "bank": {0.5, 0.7}, "<b>": {0.5, 0.9}},
		"cases of Containment rate":    {"shop": {1000, 900}, "bank": {300, 300}, "<b>": {29, 1000}},
		"Fallback rate":                {"shop": {0.05, 0.051}},
		"cases of Fallback rate":       {"shop": {4000, 4000}},
		"CSAT score":                   {"shop": {3.5, 4.25, 4, none, 4.5}},
		"cases of CSAT score":          {"shop": {200, 200}},
		"Chats by topic":               {},
		"LLM cost by currency":         {"shop|EUR": {100, 250}, "shop|USD": {10, 20}, "bank|EUR": {none, 50}},
		"Chats without repeat contact": {"shop": {400, 500}, "bank": {none, 100}},
		"Unpriced LLM calls":           {"shop": {0, 3}, "bank": {1, 4}},
	}
	for i := range 12 {
		source["Chats by topic"]["shop|topic "+string(rune('a'+i))] = []float64{float64(1000 * (11 - i)), float64(100 - i)}
		source["Chats by topic"]["bank|topic "+string(rune('l'-i))] = []float64{1, float64(50 - 2*i)}
	}
	source["Chats by topic"]["bank|over"] = []float64{500, 0}
	alerts := []Alert{{"BotCSATLow", "shop", 0, 90000}, {"BotSilent", "", 2, 300}}
	for len(alerts) < 9 {
		alerts = append(alerts, Alert{"BotLLMCostHigh", "bank", 1, 60})
	}
	p, err := ParsePeriod("2026-12-07", "2026-12-09", time.Date(2026, 12, 16, 0, 0, 0, 0, time.UTC), loadZone(t, "Europe/Rome"))
	require.NoError(t, err)
	r, err := Make(t.Context(), alertSource{source, alerts}, Options{Period: p, By: []string{"bot"}, ChartStep: Day, Value: ChatValue{4, "EUR"}})
	require.NoError(t, err)
	r.Rows = slices.DeleteFunc(r.Rows, func(row Row) bool { return source[strings.TrimSuffix(row.KPI, " (last 1d)")] == nil })
	_, body, _ := strings.Cut(render(t, r.HTML), "<body>")
	body, _, _ = strings.Cut(body, "<script>")
	golden.File(t, "testdata/page.txt", render(t, r.Table)+body)
}

func TestGapInPreviousPeriodAffectsOnlyThatDay(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 12, n, 0, 0, 0, 0, time.UTC) }
	p, err := ParsePeriod("2026-12-07", "2026-12-09", day(16), time.UTC)
	require.NoError(t, err)
	source := fixedSource{"Chats": {"": {1, 2, 3, 4, 5, 6}}}
	r, err := Make(t.Context(), partialSource{source, []timetext.TimeRange{{From: day(-1), To: day(1)}, {From: day(2), To: day(16)}}}, Options{Period: p, By: []string{"day"}})
	require.NoError(t, err)
	i := slices.IndexFunc(r.Rows, func(row Row) bool { return row.KPI == "Chats" })
	text := ""
	for _, row := range r.Rows[i : i+3] {
		text += row.Group[0] + " " + FormatValue(row.Unit, row.Value) + " " + FormatValue(row.Unit, row.Previous) + "\n"
	}
	require.Equal(t, "2026-12-07 4 1\n2026-12-08 5 –\n2026-12-09 6 3\n", text)
	require.Equal(t, "The previous period is 30 November to 2 December 2026.", r.comparisonNote())
	require.Equal(t, "Some previous values are missing, because there are no events from 1 December 2026, 00:00 to 2 December 2026, 00:00.", r.notes()[len(r.notes())-1])
}

// partialSource wraps a Source and pretends that it has data only for the listed time ranges.
type partialSource struct {
	Source
	known []timetext.TimeRange
}

func (s partialSource) Read(ctx context.Context, q *Query) (*Result, error) {
	a, err := s.Source.Read(ctx, q)
	if err == nil {
		a.Coverage = s.known
	}
	return a, err
}

// Period names omit repeated months and years, and charts have at most a few dozen bars.
func TestPeriodNamesAndChartSteps(t *testing.T) {
	for _, c := range []struct {
		from, to, words string
		course          Step
	}{
		{"2026-12-07", "2026-12-07", "Monday, 7 December 2026", hour},
		{"2026-12-07", "2026-12-13", "7 to 13 December 2026", Day},
		{"2026-11-30", "2026-12-01", "30 November to 1 December 2026", Day},
		{"2025-12-29", "2026-01-04", "29 December 2025 to 4 January 2026", Day},
		{"2026-12-07T09:00:00Z", "2026-12-08T10:30:00Z", "7 December 2026, 09:00 to 8 December 2026, 10:30", Day},
		{"2026-03-01", "2026-05-01", "1 March to 1 May 2026", Day}, // 62 days
		{"2026-03-01", "2026-05-02", "1 March to 2 May 2026", Week},
		{"2025-03-01", "2026-03-01", "1 March 2025 to 1 March 2026", Week}, // 366 days
		{"2025-03-01", "2026-03-02", "1 March 2025 to 2 March 2026", Month},
	} {
		p, err := ParsePeriod(c.from, c.to, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), time.UTC)
		require.NoError(t, err)
		require.Equal(t, c.words, rangeName(p.TimeRange))
		require.Equal(t, c.course, Options{Period: p, By: []string{"bot"}}.Charted().ChartStep, c.words)
		r, err := Make(t.Context(), fixedSource{}, Options{Period: p}.Charted())
		require.NoError(t, err)
		require.Contains(t, render(t, r.HTML), "in a chart represents one "+string(c.course))
		wished := Options{Period: p, By: []string{"bot", "month", "channel"}}.Charted()
		require.Equal(t, Month, wished.ChartStep)
		require.Equal(t, []string{"bot", "channel"}, wished.By)
	}
}

func TestUserWindowIsClosestToLongestSpan(t *testing.T) {
	for _, c := range []struct{ from, by, want string }{
		{"2026-12-02", "", "Unique users (last 14d)"}, {"2026-12-02", "week", "Unique users (last 7d)"}, {"2026-12-02", "day", "Unique users (last 1d)"},
		{"2026-12-14", "", "Unique users (last 1d)"},
	} {
		p, err := ParsePeriod(c.from, "2026-12-14", time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), time.UTC)
		require.NoError(t, err)
		o := Options{Period: p, Windows: []time.Duration{24 * time.Hour, 7 * 24 * time.Hour, 14 * 24 * time.Hour, 60 * 24 * time.Hour}}
		if c.by != "" {
			o.By = []string{c.by}
		}
		r, err := Make(t.Context(), fixedSource{}, o)
		require.NoError(t, err)
		require.Equal(t, c.want, r.Rows[0].KPI)
	}
}
