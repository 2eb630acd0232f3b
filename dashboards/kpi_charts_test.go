package dashboards

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// findPanel returns the panel with the given title.
func findPanel(t *testing.T, all []Dashboard, uid, title string) *Panel {
	t.Helper()
	panels := all[slices.IndexFunc(all, func(d Dashboard) bool { return d.UID == uid })].Panels
	i := slices.IndexFunc(panels, func(p Panel) bool { return *p.Title == title })
	require.GreaterOrEqual(t, i, 0, "%s has no panel %q", uid, title)
	return &panels[i]
}

// selectBots expands the Bot variable in a query to a regular expression.
func selectBots(expr, bots string) string { return strings.ReplaceAll(expr, "${bot:regex}", bots) }

var legendLabel = regexp.MustCompile(`{{\w+}}`)

// chartLines returns the points that Grafana would draw for the selected bots, keyed by legend.
func chartLines(t *testing.T, p *Panel, h promtest.History, length time.Duration, end time.Time, bots string) map[string][]float64 {
	t.Helper()
	v, err := p.View(length, end)
	require.NoError(t, err)
	return linesInView(t, p, h, v, bots)
}

func linesInView(t *testing.T, p *Panel, h promtest.History, v View, bots string) map[string][]float64 {
	t.Helper()
	lines := map[string][]float64{}
	for _, q := range p.Queries() {
		first, last := v.Points()
		if *q.Instant {
			first, last = v.End, v.End
		}
		for _, s := range h.Over(t, v.Fill(selectBots(q.Expr, bots)), first, last, v.Step) {
			name := legendLabel.ReplaceAllStringFunc(*q.LegendFormat, func(l string) string { return s.Metric.Get(strings.Trim(l, "{}")) })
			for _, point := range s.Floats {
				lines[name] = append(lines[name], point.F)
			}
		}
	}
	return lines
}

// requireLine returns the points of one of a chart's lines, and stops the test if the line is missing.
func requireLine(t *testing.T, chart *Panel, lines map[string][]float64, name string) []float64 {
	t.Helper()
	require.NotEmpty(t, lines[name], "the panel %q has no line %q", *chart.Title, name)
	return lines[name]
}

// A chart with a fixed window would skip most of a long time range.
func TestChartsReadEveryStepInFull(t *testing.T) {
	window := regexp.MustCompile(`\[([^\]:]+)[^\]]*\]( @)?`)
	trailing := regexp.MustCompile(`\[\$(trailing|days|peak|outage)`)
	charts := 0
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			for _, q := range p.Queries() {
				if *q.Instant || *q.LegendFormat == thresholdLine {
					continue
				}
				charts++
				if trailing.MatchString(q.Expr) {
					assertWindowsCoverSteps(t, &p, q.Expr)
					continue
				}
				assert.Contains(t, q.Expr, "["+string(promql.Interval), "%s: %s", d.UID, *p.Title)
				for _, m := range window.FindAllStringSubmatch(sumOfParts.ReplaceAllString(q.Expr, ""), -1) {
					ranksOrFilters := m[2] != "" || strings.Contains(q.Expr, "bot_exporter_ready")
					assert.True(t, m[1] == string(promql.Interval) || ranksOrFilters, "%s: %s reads %s", d.UID, *p.Title, m[0])
				}
			}
		}
	}
	require.Greater(t, charts, 50)
}

// assertWindowsCoverSteps checks that all windows of a trend's query are at least as long as its step.
func assertWindowsCoverSteps(t *testing.T, p *Panel, expr string) {
	t.Helper()
	for _, length := range []time.Duration{time.Hour, day, 5 * day, 7 * day, 30 * day, 90 * day, 365 * day} {
		v, err := p.View(length, time.Time{})
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(`\[(\w+)`).FindAllStringSubmatch(v.Fill(sumOfParts.ReplaceAllString(expr, "")), -1) {
			window, err := time.ParseDuration(m[1])
			require.NoError(t, err)
			assert.GreaterOrEqual(t, window, v.Step, "%s in a range of %s", *p.Title, length)
		}
	}
}

func TestEachAlertHasOneChartOnTheFirstScreen(t *testing.T) {
	for _, d := range allDashboards(t) {
		charts := map[string][]string{}
		for _, p := range d.Panels {
			if p.Type != "timeseries" || d.UID == overviewUID || d.UID == healthUID {
				continue
			}
			for _, alert := range p.Alerts {
				charts[alert] = append(charts[alert], *p.Title)
				assert.LessOrEqual(t, int(p.GridPos.Y+p.GridPos.H), firstScreenLines, "%s: %s", d.UID, *p.Title)
			}
		}
		for alert, titles := range charts {
			if alert != "BotBudgetRunningOut" { // it also fires on unpriced calls, which are another KPI
				assert.Len(t, slices.Compact(titles), 1, alert)
			}
		}
	}
}

func TestRateChartShowsAnIncidentAtLowVolume(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_chats_outcome_total{outcome="contained"} `+stairs(24, 1))
	h.Load(t, time.Minute, `bot_chats_outcome_total{outcome="abandoned"} 0x1229 `+stairs(3, 2))
	chart := findPanel(t, allDashboards(t), "bot-chats", "Abandonment rate over time")

	lines := chartLines(t, chart, h, day, time.Unix(0, 0).Add(day-time.Minute), ".*")
	assert.InDelta(t, 2.0/3, requireLine(t, chart, lines, "rate ($trailing)")[0], 0.01)
	assert.Positive(t, slices.Min(requireLine(t, chart, lines, "rate")), "the three chats of a calm window are too few for a rate")
}

// stairs returns the samples of a counter that grows by the given amount in the middle of each hour.
func stairs(hours, amount int) string {
	var samples []string
	for hour := range hours {
		samples = append(samples, fmt.Sprintf("%dx44 %dx14", hour*amount, (hour+1)*amount))
	}
	return strings.Join(samples, " ")
}

func TestChartShowsTheThresholdOfTheSelectedBot(t *testing.T) {
	cfg, _, err := Load(strings.NewReader(`
rules:
  alerts: {BotFallbackRateHigh: {above: 0.25}}
  overrides: [{bot: hr, alerts: {BotFallbackRateHigh: {above: 0.5, windows: [2h]}}}]
`))
	require.NoError(t, err)
	all, err := All(cfg)
	require.NoError(t, err)
	chart := findPanel(t, all, "bot-chats", "Fallback rate over time")
	require.InDelta(t, 0.25, *chart.FieldConfig.Defaults.Thresholds.Steps[1].Value, 0)

	var h promtest.History
	for _, bot := range []string{"shop", "hr"} {
		h.Load(t, time.Minute, fmt.Sprintf(`bot_chats_started_total{bot=%q} 0+1x180`, bot))
	}
	end := time.Unix(0, 0).Add(3 * time.Hour)
	assert.Equal(t, []float64{0.5}, slices.Compact(chartLines(t, chart, h, time.Hour, end, "hr")["threshold for hr"]))
	assert.Empty(t, chartLines(t, chart, h, time.Hour, end, "shop"))
}

// If all values are 0, Grafana draws an axis from 0 to 100, which is 10000% for a share.
func TestAxesOfSharesHaveASoftMaximum(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			if c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig); ok && *p.FieldConfig.Defaults.Unit == unitShare {
				require.NotNil(t, c.AxisSoftMax, *p.Title)
				assert.LessOrEqual(t, *c.AxisSoftMax, 1.0, *p.Title)
				assert.Equal(t, new(1.0), p.FieldConfig.Defaults.Max, "%s: the axis must not exceed 100%%", *p.Title)
			}
		}
	}
}

// A value for the step before its timestamp belongs to that step. A trailing window or a running total holds from its timestamp on.
func TestLinesAreDrawnAcrossTheStepThatTheyCover(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig)
			if !ok || *c.DrawStyle == common.GraphDrawStyleBars {
				continue
			}
			want := common.LineInterpolationStepAfter
			if strings.Contains(p.Queries()[0].Expr, "["+string(promql.Interval)) && *p.Title != "Month-to-date cost" {
				want = common.LineInterpolationStepBefore
			}
			assert.Equal(t, want, *c.LineInterpolation, "%s: %s", d.UID, *p.Title)
			for _, q := range p.Queries() {
				if alignment, ok := overridesOf(&p, *q.RefId)["custom.barAlignment"]; ok {
					assert.Equal(t, common.BarAlignmentBefore, alignment, "%s: %s", d.UID, *p.Title)
				}
			}
		}
	}
}

func TestLinesAndChartsOfAlertsNeverReadAhead(t *testing.T) {
	linked := map[rules.Panel]bool{}
	for _, p := range PanelsOf(allDashboards(t), rules.AlertRules(rules.Defaults())) {
		linked[p] = true
	}
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig)
			showsAlert := len(p.Alerts) > 0 || linked[rules.Panel{Dashboard: d.UID, ID: *p.Id}]
			hasLines := ok && *c.DrawStyle != common.GraphDrawStyleBars
			if !hasLines && !showsAlert {
				continue
			}
			for _, q := range p.Queries() {
				assert.NotContains(t, q.Expr, promql.NextStep, "%s: %s", d.UID, *p.Title)
			}
		}
	}
}
