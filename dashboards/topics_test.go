package dashboards

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// Of 100 chats a minute, 8 always ask for a human agent about complaints. In the last hour, 20 also do about a new
// topic. No chat has closed yet.
func TestBrokenTopicLeadsWithinTheWindowOfAnAlert(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_chats_started_total 0+100x240`)
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="complaint"} 0+8x240`)
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="returns"} _x180 0+20x60`)
	v := View{Range: 3 * time.Hour, Step: 5 * time.Minute, Smoothing: time.Hour, End: time.Unix(0, 0).Add(4 * time.Hour)}
	lines := linesInView(t, findPanel(t, allDashboards(t), "bot-topics", "Handover rate by topic"), h, v, ".*")
	assert.InDelta(t, 0.08, slices.Max(lines["complaint"]), 0.001)
	assert.InDelta(t, 0.2, slices.Max(lines["returns"]), 0.001)
	assert.InDeltaSlice(t, []float64{0.2}, lines[latestPoint+", returns"], 0.001)
}
