package dashboards

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var usualHistoryEnd = time.Unix(0, 0).Add(5 * time.Hour)

// loadBaseline adds the counters of a baseline with 100 observations in every step.
func loadBaseline(t *testing.T, h *promtest.History, labels string, expected, tolerance int) {
	t.Helper()
	for name, step := range map[string]int{"observations": 100, "expected": expected, "tolerance": tolerance, "variance": 0} {
		h.Load(t, 5*time.Minute, fmt.Sprintf("bot_baseline_%s_total{%s} 0+%dx60", name, labels, step))
	}
}

// assertBadDay checks the line for an ordinary bad day, given the baseline's sums for 100 observations.
func assertBadDay(t *testing.T, chart *Panel, kpi string, expected, tolerance int, want float64) {
	t.Helper()
	var h promtest.History
	loadBaseline(t, &h, fmt.Sprintf("kpi=%q", kpi), expected, tolerance)
	lines := chartLines(t, chart, h, time.Hour, usualHistoryEnd, ".*")
	assert.InDeltaSlice(t, slices.Repeat([]float64{want}, 13), lines[badDayLine], 1e-9)
}

func TestBadDayLiesOnTheWorseSideOfTheUsualValue(t *testing.T) {
	for _, c := range []struct {
		uid, title, kpi     string
		expected, tolerance int
		want                float64
	}{
		{"bot-chats", "Fallback rate over time", "fallback", 5, 3, 0.08},
		{"bot-chats", abandonmentChart, "abandonment", 5, 4, 0.09},
		{"bot-feedback", "Positive feedback rate over time", "negative_feedback", 20, 10, 0.7},
		{"bot-satisfaction", "CSAT score over time", "csat", 420, 30, 3.9},
	} {
		t.Run(c.kpi, func(t *testing.T) {
			assertBadDay(t, findPanel(t, allDashboards(t), c.uid, c.title), c.kpi, c.expected, c.tolerance, c.want)
		})
	}
}

func TestBadDayWidensForSmallSamples(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-chats", abandonmentChart)
	for name, c := range map[string]struct{ chats, usual, want float64 }{
		"a huge sample":            {1e8, 0.1, 0.14},
		"a large sample":           {900, 0.1, 0.15},
		"the minimum sample":       {5, 0.1, 0.504},
		"below the minimum sample": {1, 0.1, 0.504},
		"the end of the scale":     {5, 0.8, 1},
	} {
		t.Run(name, func(t *testing.T) {
			const stepsInWindow = 36
			var h promtest.History
			for counter, perChat := range map[string]float64{"observations": 1, "expected": c.usual, "tolerance": 0.04, "variance": c.usual * (1 - c.usual)} {
				h.Load(t, 5*time.Minute, fmt.Sprintf(`bot_baseline_%s_total{kpi="abandonment"} 0+%fx60`, counter, perChat*c.chats/stepsInWindow))
			}
			assert.InDelta(t, c.want, requireLine(t, chart, chartLines(t, chart, h, time.Hour, usualHistoryEnd, ".*"), badDayLine)[0], 0.001)
		})
	}
}

// The chart has 13 points from 4:00 to 5:00. The incident begins at 4:15, and the exporter reports it from 4:30.
func TestBadDayDoesNotAllowForChanceDuringAnIncident(t *testing.T) {
	const open, ended, none = "0x53 15300x6", "0x53 15300x2 0x3", "0x60"
	for _, k := range []struct {
		uid, title, kpi, worse, better string
		usual, wide, narrow            float64
	}{
		{"bot-chats", "Fallback rate over time", "fallback", "up", "down", 0.1, 0.15, 0.14},
		{"bot-feedback", "Positive feedback rate over time", "negative_feedback", "up", "down", 0.1, 0.85, 0.86},
		{"bot-satisfaction", "CSAT score over time", "csat", "down", "up", 4, 3.95, 3.96},
	} {
		chart := findPanel(t, allDashboards(t), k.uid, k.title)
		for name, c := range map[string]struct {
			bot, direction, starts, recoveries string
			narrowFrom, narrowUntil            int
		}{
			"an open incident":         {"shop", k.worse, open, none, 3, 13},
			"an incident that is over": {"shop", k.worse, ended, none, 6, 9},
			"a recovery":               {"shop", k.worse, open, "0x57 16800x2", 3, 10},
			"the opposite direction":   {"shop", k.better, open, none, 0, 0},
			"another bot's incident":   {"bank", k.worse, open, none, 0, 0},
		} {
			t.Run(k.kpi+"/"+name, func(t *testing.T) {
				var h promtest.History
				for counter, perChat := range map[string]float64{"observations": 1, "expected": k.usual, "tolerance": 0.04, "variance": 0.09} {
					h.Load(t, 5*time.Minute, fmt.Sprintf(`bot_baseline_%s_total{bot="shop",kpi=%q} 0+%fx60`, counter, k.kpi, 25*perChat))
				}
				// The KPI is unknown for a channel without fallbacks, so its replies must not dilute the usual value.
				h.Load(t, 5*time.Minute, `bot_fallbacks_total{bot="shop"} 1x60`)
				h.Load(t, 5*time.Minute, `bot_baseline_observations_total{bot="shop",channel="buttons",kpi="fallback"} 0+25x60`)
				subject := fmt.Sprintf("{bot=%q,kpi=%q,direction=%q} ", c.bot, k.kpi, c.direction)
				h.Load(t, 5*time.Minute, "bot_incident_start_timestamp_seconds"+subject+c.starts)
				h.Load(t, 5*time.Minute, "bot_incident_recovery_start_timestamp_seconds"+subject+c.recoveries)

				want := slices.Repeat([]float64{k.wide}, 13)
				for i := c.narrowFrom; i < c.narrowUntil; i++ {
					want[i] = k.narrow
				}
				got := chartLines(t, chart, h, time.Hour, usualHistoryEnd, "shop")[badDayLine]
				require.Len(t, got, len(want))
				assert.InDeltaSlice(t, want, got, 1e-6)
			})
		}
	}
}

func TestOverviewHasTheUsualValueWithoutABadDay(t *testing.T) {
	var h promtest.History
	loadBaseline(t, &h, `kpi="csat"`, 420, 30)
	lines := chartLines(t, findPanel(t, allDashboards(t), overviewUID, "CSAT score over time"), h, time.Hour, usualHistoryEnd, ".*")
	assert.Contains(t, lines, usualLine)
	assert.NotContains(t, lines, badDayLine)
}

func TestDefaultThresholdIsDrawnOnlyWhileItMatters(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-chats", "Fallback rate over time")
	var h promtest.History
	threshold := func() []float64 {
		return slices.Compact(chartLines(t, chart, h, time.Hour, usualHistoryEnd, ".*")[thresholdLine])
	}
	fire := func(rule string) {
		h.Load(t, 5*time.Minute, `ALERTS{alertname="BotFallbackRateHigh",alertstate="firing",module="chats",baseline="`+rule+`"} _x59 1 1`)
	}
	assert.Empty(t, threshold(), "without data")
	h.Load(t, 5*time.Minute, `bot_fallbacks_total 1+1x60`)
	assert.Equal(t, []float64{0.2}, threshold(), "without a usual value")
	loadBaseline(t, &h, `kpi="fallback"`, 5, 3)
	assert.Empty(t, threshold(), "with a usual value")
	fire("learned")
	assert.Empty(t, threshold(), "during an incident")
	fire("fixed")
	assert.Equal(t, []float64{0.2}, threshold(), "while the threshold's rule fires")
}

func TestChosenThresholdKeepsItsLine(t *testing.T) {
	for _, settings := range testutil.Sample(2, []string{"above: 0.2", "above: 0.15", "severity: critical", "sensitivity: off"}) {
		t.Run(settings, func(t *testing.T) {
			cfg, _, err := Load(strings.NewReader("rules: {alerts: {BotFallbackRateHigh: {" + settings + "}}}"))
			require.NoError(t, err)
			boards, err := All(cfg)
			require.NoError(t, err)
			assert.NotNil(t, findPanel(t, boards, "bot-chats", "Fallback rate over time").FieldConfig.Defaults.Thresholds)
		})
	}
}

// One call fails every 15 minutes from 2:00. The exporter reports the incident from 3:00 to 4:00.
func TestLineOfARareToolIsDrawnDuringAPastIncident(t *testing.T) {
	chart := findPanel(t, allDashboards(t), "bot-llm", "Tool error rate (all models)")
	var h promtest.History
	h.Load(t, 15*time.Minute, `bot_tool_calls_total{bot="shop",tool="search",error="503"} 0x8 1+1x7 8x4`)
	assert.NotContains(t, chartLines(t, chart, h, 5*time.Hour, usualHistoryEnd, ".*"), "shop search")

	h.Load(t, 5*time.Minute, `bot_incident_start_timestamp_seconds{bot="shop",kpi="tool_errors",tool="search"} 0x35 7200x11 0x12`)
	assert.Equal(t, slices.Repeat([]float64{1}, 30), chartLines(t, chart, h, 5*time.Hour, usualHistoryEnd, ".*")["shop search"])
}
