package dashboards

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const containmentChart, abandonmentChart = "Containment rate over time", "Abandonment rate over time"

const segmentChart = "Escalation and abandonment rates"

// outageHistory returns 8 days with 5 chats in every 5 minutes. All chats are contained, except for one hour.
func outageHistory(t *testing.T, start time.Duration) (h promtest.History, end time.Time) {
	t.Helper()
	const step = 5 * time.Minute
	before := int(start / step)
	after := int((8*day - start - time.Hour) / step)
	h.Load(t, step, fmt.Sprintf(`bot_chats_outcome_total{outcome="contained"} 0+5x%d %dx11 %[2]d+5x%d`, before-1, 5*before, after))
	h.Load(t, step, fmt.Sprintf(`bot_chats_outcome_total{outcome="abandoned"} 0x%d 0+5x11 60x%d`, before-1, after))
	return h, time.Unix(0, 0).Add(8 * day)
}

func TestTrendShowsAnOutageOfAnHourAndNeverTooEarly(t *testing.T) {
	for _, uid := range []string{overviewUID, "bot-chats"} {
		chart := findPanel(t, allDashboards(t), uid, containmentChart)
		require.Equal(t, common.LineInterpolationStepAfter, *chart.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig).LineInterpolation)
		for _, minute := range []time.Duration{0, 25, 55} {
			start := 7*day + 10*time.Hour + minute*time.Minute
			h, end := outageHistory(t, start)
			for _, length := range []time.Duration{day, 7 * day} {
				v, err := chart.View(length, end)
				require.NoError(t, err)
				lines := linesInView(t, chart, h, v, ".*")
				assert.Less(t, slices.Min(requireLine(t, chart, lines, "not abandoned, "+peakLine)), 0.6)

				first, _ := v.Points()
				steps := slices.IndexFunc(lines["rate"], func(rate float64) bool { return rate < 1 })
				cause := time.Unix(0, 0).Add(start)
				assert.WithinRange(t, first.Add(time.Duration(steps)*v.Step), cause, cause.Add(v.Step))
			}
		}
	}
}

// hourlyCounter returns the samples, 10 minutes apart, of a counter that grows for 9 days by the given amount in each hour.
func hourlyCounter(amount func(hour int) float64) string {
	var samples strings.Builder
	total := 0.0
	for i := range 9*24*6 + 1 {
		fmt.Fprintf(&samples, " %v", total)
		total += amount(i/6) / 6
	}
	return samples.String()
}

// onlyIn returns an amount for [hourlyCounter] that is 0 in all hours but one.
func onlyIn(hour int, amount float64) func(int) float64 {
	return func(i int) float64 { return map[int]float64{hour: amount}[i] }
}

// hourlyChats returns the chats that start in an hour, which add up to 1,000 a day.
func hourlyChats(hour int) float64 {
	if (hour+24)%24 < 8 {
		return 5
	}
	return 60
}

// The bot escalates a fifth of its chats at any time, and those chats close four hours later than the others.
func TestLateEscalationsDoNotChangeRatesAtNight(t *testing.T) {
	for _, traffic := range []float64{1, 100} {
		var h promtest.History
		for _, series := range []string{`bot_chats_outcome_total{`, `bot_segment_chats_total{segment="acme",`} {
			h.Load(t, 10*time.Minute, series+`outcome="contained"}`+hourlyCounter(func(i int) float64 { return 0.8 * traffic * hourlyChats(i) }))
			h.Load(t, 10*time.Minute, series+`outcome="escalated"}`+hourlyCounter(func(i int) float64 { return 0.2 * traffic * hourlyChats(i-4) }))
			h.Load(t, 10*time.Minute, series+`outcome="abandoned"}`+hourlyCounter(func(int) float64 { return 0 }))
		}
		for _, c := range []struct {
			uid, title string
			want       []float64 // the value of every line
		}{{overviewUID, containmentChart, []float64{0.8}}, {"bot-chats", containmentChart, []float64{0.8}}, {"bot-segments", segmentChart, []float64{0, 0.2}}} {
			for _, length := range []time.Duration{day, 7 * day} {
				lines := chartLines(t, findPanel(t, allDashboards(t), c.uid, c.title), h, length, time.Unix(0, 0).Add(8*day+3*time.Hour), ".*")
				delete(lines, comparedWith) // its first day is incomplete
				var values []float64
				for _, v := range slices.Concat(slices.Collect(maps.Values(lines))...) {
					values = append(values, math.Round(50*v)/50)
				}
				slices.Sort(values)
				assert.Equal(t, c.want, slices.Compact(values), "%s in a range of %s", c.uid, length)
			}
		}
	}
}

func TestShortRangeShowsEscalationsInTheChosenWindow(t *testing.T) {
	var h promtest.History
	for _, series := range []string{`bot_chats_outcome_total{`, `bot_segment_chats_total{segment="acme",`} {
		h.Load(t, time.Minute, series+`outcome="contained"} 0+1x1380 1380x59`)
		h.Load(t, time.Minute, series+`outcome="escalated"} 0x1380 1+1x59`)
	}
	v := View{Range: 3 * time.Hour, Step: 5 * time.Minute, Smoothing: time.Hour, End: time.Unix(0, 0).Add(day)}
	chart := findPanel(t, allDashboards(t), "bot-segments", segmentChart)
	lines := linesInView(t, chart, h, v, ".*")
	assert.InDelta(t, 1, slices.Max(requireLine(t, chart, lines, "escalated")), 0.01)
	chart = findPanel(t, allDashboards(t), overviewUID, containmentChart)
	lines = linesInView(t, chart, h, v, ".*")
	assert.InDelta(t, 0, slices.Min(requireLine(t, chart, lines, "rate ($trailing)")), 0.01)
}

func TestPeaksMarkOnlyTheHourThatIsMuchWorseThanItsDay(t *testing.T) {
	failed := onlyIn(5*24+12, 60)
	for _, usual := range []float64{0.05, 0.4} {
		var h promtest.History
		h.Load(t, 10*time.Minute, `bot_chats_outcome_total{outcome="contained"}`+hourlyCounter(func(i int) float64 {
			return (1 - usual) * (hourlyChats(i) - failed(i))
		}))
		h.Load(t, 10*time.Minute, `bot_chats_outcome_total{outcome="abandoned"}`+hourlyCounter(func(i int) float64 {
			return usual*(hourlyChats(i)-failed(i)) + failed(i)
		}))
		chart := findPanel(t, allDashboards(t), "bot-chats", abandonmentChart)
		lines := chartLines(t, chart, h, 7*day, time.Unix(0, 0).Add(9*day), ".*")
		require.NotEmpty(t, lines[peakLine])
		assert.LessOrEqual(t, len(lines[peakLine]), 2, "only two windows include the outage")
		assert.InDelta(t, (1+usual)/2, slices.Max(requireLine(t, chart, lines, peakLine)), 0.05)
		assert.Less(t, slices.Max(requireLine(t, chart, lines, "rate")), usual+0.06)
	}
}

// responseHistory returns the given numbers of responses in each hour. Fast responses take up to a second, and slow responses 30 to 60.
func responseHistory(t *testing.T, fast, slow func(hour int) float64) (h promtest.History) {
	t.Helper()
	all := hourlyCounter(func(i int) float64 { return fast(i) + slow(i) })
	for series, samples := range map[string]string{
		`bucket{le="1",`: hourlyCounter(fast), `bucket{le="30",`: hourlyCounter(fast), `bucket{le="60",`: all, `bucket{le="+Inf",`: all, `count{`: all,
	} {
		h.Load(t, 10*time.Minute, "bot_response_seconds_"+series+`sender="bot"}`+samples)
	}
	return h
}

func TestWeekOfResponseTimesShowsASlowHour(t *testing.T) {
	slow := onlyIn(5*24, 100)
	h := responseHistory(t, func(i int) float64 { return 100 - slow(i) }, slow)
	chart := findPanel(t, allDashboards(t), "bot-chats", "Response time")
	lines := chartLines(t, chart, h, 7*day, time.Unix(0, 0).Add(9*day), ".*")
	assert.Less(t, slices.Max(requireLine(t, chart, lines, "p90")), 1.0)
	assert.Greater(t, slices.Min(requireLine(t, chart, lines, peakLine)), 30.0)
}

// The only chat of a night has six responses, which are slow fallbacks.
func TestSingleChatDrawsNoLine(t *testing.T) {
	oneChat := onlyIn(8*24+3, 6)
	h := responseHistory(t, func(int) float64 { return 0 }, oneChat)
	h.Load(t, 10*time.Minute, `bot_messages_total{sender="bot"}`+hourlyCounter(oneChat))
	h.Load(t, 10*time.Minute, `bot_fallbacks_total`+hourlyCounter(oneChat))
	for _, title := range []string{"Fallback rate over time", "Response time"} {
		lines := chartLines(t, findPanel(t, allDashboards(t), "bot-chats", title), h, day, time.Unix(0, 0).Add(9*day), ".*")
		delete(lines, thresholdLine)
		assert.Empty(t, lines, title)
	}
}

func TestCSATLineNeedsFiveRatings(t *testing.T) {
	chart := findPanel(t, allDashboards(t), overviewUID, "CSAT score over time")
	linesOf := func(ratings float64) map[string][]float64 {
		var h promtest.History
		h.Load(t, 10*time.Minute, `bot_csat_score_count`+hourlyCounter(onlyIn(8*24+3, ratings)))
		h.Load(t, 10*time.Minute, `bot_csat_score_sum`+hourlyCounter(onlyIn(8*24+3, 4*ratings)))
		return chartLines(t, chart, h, day, time.Unix(0, 0).Add(9*day), ".*")
	}
	assert.Empty(t, linesOf(4))
	assert.InDelta(t, 4, requireLine(t, chart, linesOf(6), "CSAT score")[0], 1e-9)
}

func TestTrendShowsTheUsualValueOnceThereIsABaseline(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-chats", abandonmentChart)
	h, end := outageHistory(t, 8*day-time.Hour)
	without := chartLines(t, chart, h, time.Hour, end, ".*")
	assert.InDelta(t, 1.0/3, without["rate ($trailing)"][0], 0.01)
	assert.Equal(t, []float64{0}, slices.Compact(without[comparedWith]))
	assert.NotContains(t, without, usualLine)

	for kpi, expected := range map[string]int{"abandonment": 1, "fallback": 3} {
		h.Load(t, 5*time.Minute, fmt.Sprintf(`bot_baseline_observations_total{kpi=%q} 0+5x2304`, kpi))
		h.Load(t, 5*time.Minute, fmt.Sprintf(`bot_baseline_expected_total{kpi=%q} 0+%dx2304`, kpi, expected))
	}
	with := chartLines(t, chart, h, time.Hour, end, ".*")
	assert.Equal(t, without["rate"], with["rate"])
	assert.InDeltaSlice(t, slices.Repeat([]float64{0.2}, len(with["rate"])), with[usualLine], 1e-9)
	assert.Len(t, with[usualLine], len(with["rate"]))
}

func TestTrendsLeadToTheBreakdownsOfTheSameBotAndPeriod(t *testing.T) {
	needsAllModules(t)
	want := map[string][]string{
		"bot-chats":        {"Abandonment by topic /d/bot-topics", "By segment /d/bot-segments", "By tool and model /d/bot-llm"},
		"bot-handover":     {"By topic /d/bot-topics", "By segment /d/bot-segments", "By tool and model /d/bot-llm"},
		"bot-satisfaction": {"By segment /d/bot-segments", "By tool and model /d/bot-llm"},
	}
	for _, d := range allDashboards(t) {
		var got []string
		for _, l := range d.Classic.Links {
			if l.Url != nil && l.IncludeVars && l.KeepTime {
				got = append(got, l.Title+" "+*l.Url)
			}
		}
		assert.Equal(t, want[d.UID], got, d.UID)
	}
}

func TestLegendShowsADashForALineThatEndsEarly(t *testing.T) {
	charts := 0
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			if o, ok := p.Options.(*timeseries.Options); ok && slices.Contains(o.Legend.Calcs, "last") {
				assert.Contains(t, p.FieldConfig.Defaults.Mappings, ifNull("–", neutral), *p.Title)
				charts++
			}
		}
	}
	assert.Positive(t, charts)
}

func TestThresholdWithoutAnAlertIsDrawnOnlyIfChosen(t *testing.T) {
	cfg, _, err := Load(strings.NewReader("thresholds: {containment: {critical: 0.5}, csat_response: {critical: 0.08}}"))
	require.NoError(t, err)
	chosen, err := All(cfg)
	require.NoError(t, err)
	for uid, title := range map[string]string{"bot-chats": containmentChart, "bot-satisfaction": "Survey response rate over time"} {
		settings := findPanel(t, allDashboards(t), uid, title).FieldConfig.Defaults
		assert.Nil(t, settings.Thresholds, title)
		assert.NotNil(t, findPanel(t, chosen, uid, title).FieldConfig.Defaults.Thresholds, title)
	}
}

func TestAxesKeepChanceFlat(t *testing.T) {
	for _, c := range []struct {
		uid, title string
		from, to   float64
	}{
		{"bot-chats", containmentChart, 0.6, 1},
		{overviewUID, containmentChart, 0.6, 1},
		{"bot-satisfaction", "Survey response rate over time", 0, 0.05},
		{"bot-llm", llmErrorChart, 0, 0.5},
		{"bot-llm", "Tool error rate (all models)", 0, 0.5},
	} {
		axis := findPanel(t, allDashboards(t), c.uid, c.title).FieldConfig.Defaults.Custom.(*timeseries.FieldConfig)
		assert.Equal(t, &c.from, axis.AxisSoftMin, c.title)
		assert.Equal(t, &c.to, axis.AxisSoftMax, c.title)
	}
}

func TestChartsWithAUsualValueHaveTheFullHeight(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			if p.Type == "timeseries" && strings.Contains(*p.Description, usualNote) {
				assert.GreaterOrEqual(t, int(p.GridPos.H), chartHeight, *p.Title)
			}
		}
	}
}
