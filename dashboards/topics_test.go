package dashboards

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// In each minute, 8 chats ask for a human agent about complaints. In the last hour, 20 also do about a new
// topic. No chat has closed yet.
func TestBrokenTopicLeadsWithinTheWindowOfAnAlert(t *testing.T) {
	var h promtest.History
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="complaint"} 0+8x240`)
	h.Load(t, time.Minute, `bot_topic_handovers_total{topic="returns"} _x180 0+20x60`)
	v := View{Range: 3 * time.Hour, Step: 5 * time.Minute, Smoothing: time.Hour, End: time.Unix(0, 0).Add(4 * time.Hour)}
	lines := linesInView(t, findPanel(t, allDashboards(t), "bot-topics", "Handovers by topic"), h, v, ".*")
	assert.InDelta(t, 480, slices.Max(lines["complaint"]), 1)
	assert.InDelta(t, 1200, slices.Max(lines["returns"]), 1)
	assert.InDeltaSlice(t, []float64{1200}, lines[latestPoint+", returns"], 1)
}
