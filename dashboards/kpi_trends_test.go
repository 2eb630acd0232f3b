package dashboards

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const containmentChart, abandonmentChart = "Containment rate over time", "Abandonment rate over time"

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
				rates := linesInView(t, chart, h, v, ".*")["rate"]
				assert.Less(t, slices.Min(rates), 0.85)

				first, _ := v.Points()
				steps := slices.IndexFunc(rates, func(rate float64) bool { return rate < 1 })
				cause := time.Unix(0, 0).Add(start)
				assert.WithinRange(t, first.Add(time.Duration(steps)*v.Step), cause, cause.Add(v.Step))
			}
		}
	}
}

func TestTrendShowsTheUsualValueOnceThereIsABaseline(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-chats", abandonmentChart)
	h, end := outageHistory(t, 8*day-time.Hour)
	without := chartLines(t, chart, h, time.Hour, end, ".*")
	assert.InDelta(t, 1.0/3, without[latestPoint][0], 0.01)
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
	var want []string
	for _, d := range allDashboards(t) {
		if slices.Contains([]string{"bot-topics", "bot-segments", "bot-llm"}, d.UID) {
			want = append(want, "/d/"+d.UID)
		}
	}
	for _, d := range allDashboards(t) {
		if !slices.Contains([]string{"bot-chats", "bot-handover", "bot-satisfaction"}, d.UID) {
			continue
		}
		var got []string
		for _, l := range d.Classic.Links {
			if l.Url != nil && l.IncludeVars && l.KeepTime {
				got = append(got, *l.Url)
			}
		}
		assert.Equal(t, want, got, d.UID)
	}
}
