package collectors

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestRelearnResetsTheSelectedBaselines(t *testing.T) {
	for name, v := range map[string]struct {
		filter BaselineFilter
		reset  []string
		err    string
	}{
		"tool":    {filter: BaselineFilter{Tool: " pay"}, reset: []string{"tool_errors pay"}},
		"tools":   {filter: BaselineFilter{KPI: "tool_errors"}, reset: []string{"tool_errors pay", "tool_errors search"}},
		"segment": {filter: BaselineFilter{Segment: "gold"}, reset: []string{"segment_outcome gold abandoned", "segment_outcome gold escalated"}},
		"KPI with its segments": {
			filter: BaselineFilter{KPI: "abandonment"}, reset: []string{"abandonment", "segment_outcome gold abandoned"},
		},
		"unknown tool": {filter: BaselineFilter{Tool: "gold"}, err: `found no baseline for the tool "gold"; valid names: pay, search`},
		"tool of another KPI": {
			filter: BaselineFilter{KPI: "abandonment", Tool: "pay"}, err: `found no baseline for the tool "pay"; valid names: none`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			chat := []event.Event{inSegment("gold"), callOf("pay", ""), callOf("search", ""), botMessage, chatEnd}
			r.send("first", userMessage, handover, chatEnd) // shows that the bot reports escalations
			r.train(chat...)
			r.train(chat...)
			before := baselineValues(r.set, BaselineObservations)
			v.filter.Bot = "b"
			_, err := r.set.Relearn(v.filter)
			if v.err != "" {
				require.EqualError(t, err, v.err)
			} else {
				require.NoError(t, err)
			}
			require.Equal(t, before, baselineValues(r.set, BaselineObservations))

			r.send("next", chat...) // only a baseline that has a usual value counts this chat
			after := baselineValues(r.set, BaselineObservations)
			maps.DeleteFunc(after, func(subject string, n float64) bool { return n == 0 || n > before[subject] })
			require.Equal(t, v.reset, slices.Sorted(maps.Keys(after)))
		})
	}
}

func TestRelearnClosesAnIncidentThatTheLastMinuteOpens(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.train(callOf("pay", ""))
	r.train(callOf("pay", "timeout"))
	next := r.set.Clock() + int64(time.Minute)
	require.GreaterOrEqual(t, baselineValuesAt(r.set, BaselineDeviation, next)["tool_errors pay up"], 1.0)

	result, err := r.set.Relearn(BaselineFilter{Bot: "b"})
	require.NoError(t, err)
	require.Equal(t, Relearned{Baselines: 1, Incidents: 1, Channels: []string{"web"}, KPIs: []string{"tool_errors"}}, result)
	require.Zero(t, baselineValuesAt(r.set, BaselineDeviation, next)["tool_errors pay up"])
	require.Zero(t, baselineValuesAt(r.set, ThresholdApplies, next)["tool_errors pay"])
	require.Equal(t, 1.0, baselineValuesAt(r.set, ThresholdApplies, next+int64(time.Hour))["tool_errors pay"])
}
