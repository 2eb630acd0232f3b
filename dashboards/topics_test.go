package dashboards

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// In each minute, 8 chats ask for a human agent about complaints. In the last hour, 20 also do about a new
// topic. No chat has closed yet.
func TestBrokenTopicLeadsWithinTheWindowOfAnAlert(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="complaint"} 0+8x240`)
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="returns"} _x180 0+20x60`)
	v := View{Range: 3 * time.Hour, Step: 5 * time.Minute, Smoothing: time.Hour, End: time.Unix(0, 0).Add(4 * time.Hour)}
	chart := findPanel(t, allDashboards(t), "bot-topics", "Handovers by topic ($trailing)")
	lines := linesInView(t, chart, h, v, ".*")
	assert.InDelta(t, 480, slices.Max(requireLine(t, chart, lines, "complaint")), 1)
	assert.InDelta(t, 1200, slices.Max(requireLine(t, chart, lines, "returns")), 1)
	assert.InDeltaSlice(t, []float64{1200}, lines[latestPoint+", returns"], 1)
}

func TestTopicsBeyondTheTopSevenAreSummed(t *testing.T) {
	var h promtest.History
	for i, topic := range []string{"a", "b", "c", "d", "e", "f", "g", "h", "i"} {
		h.Load(t, time.Minute, fmt.Sprintf(`bot_topic_chats_total{topic=%q} 0+%dx120`, topic, i+1))
	}
	chart := findPanel(t, allDashboards(t), "bot-topics", "Topics over time")
	firstBar := map[string]float64{}
	for name, points := range chartLines(t, chart, h, time.Hour, time.Unix(0, 0).Add(2*time.Hour), ".*") {
		firstBar[name] = points[0]
	}
	want := map[string]float64{"others": 5 + 10, "c": 15, "d": 20, "e": 25, "f": 30, "g": 35, "h": 40, "i": 45}
	assert.InDeltaMapValues(t, want, firstBar, 1e-9)
}

// Grafana derives the color from the legend, and before 11.3 from the metric name.
func TestTopicHasOneColorInAllCharts(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_topic_chats_total{topic="refund & co"} 0+1x180`)
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="refund & co"} 0+1x180`)
	v := View{Range: time.Hour, Step: 5 * time.Minute, End: time.Unix(0, 0).Add(2 * time.Hour)}
	for _, title := range []string{"Handovers by topic ($trailing)", "Topics over time"} {
		t.Run(title, func(t *testing.T) {
			chart := findPanel(t, allDashboards(t), "bot-topics", title)
			assert.EqualValues(t, "palette-classic-by-name", chart.FieldConfig.Defaults.Color.Mode)
			assert.Contains(t, linesInView(t, chart, h, v, ".*"), "refund & co")
			result := h.At(t, v.Fill(chart.Queries()[0].Expr), v.End)
			require.Len(t, result, 1)
			assert.Equal(t, "refund & co", result[0].Metric.Get("__name__"))
		})
	}
}
