package rules

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestIncidentLastsUntilTheKPIHasRecovered(t *testing.T) {
	// Each format takes the samples of a series that grows by the usual amount for a week, and then by
	// an amount that is just too bad, or just good enough, to count as recovered.
	cases := map[string]struct {
		series, subject       string
		usual, bad, recovered int
	}{
		"BotHandoverRateHigh":     {`bot_chats_started_total 0+100x800; bot_handover_chats_total %s`, "", 10, 14, 12},
		"BotFallbackRateHigh":     {`bot_messages_total{sender="bot"} 0+1000x800; bot_fallbacks_total %s`, "", 1, 40, 38},
		"BotCSATDropped":          {`bot_csat_score_count 0+100x800; bot_csat_score_sum %s`, "", 420, 398, 402},
		"BotModelErrorsHigh":      {`bot_llm_calls_total 0+900x800; bot_llm_calls_total{error="timeout"} %s`, "", 100, 140, 130},
		"BotToolErrorsHigh":       {`bot_tool_calls_total{tool="a"} 0+900x800; bot_tool_calls_total{tool="a",error="x"} %s`, `tool="a",`, 100, 140, 130},
		"BotNegativeFeedbackHigh": {`bot_feedback_total{rating="positive"} 0+900x800; bot_feedback_total{rating="negative"} %s`, "", 100, 140, 130},
		"BotChatsAbandoned": {
			`bot_chats_outcome_total{outcome="contained"} 0+900x800; bot_chats_outcome_total{outcome="abandoned"} %s`, "", 100, 140, 130,
		},
		"BotSegmentUnhealthy": {`bot_segment_chats_total{segment="s",outcome="abandoned"} %s`, `segment="s",outcome="abandoned",`, 10, 21, 19},
	}
	for _, a := range AlertRules(Defaults()) {
		if !a.Incident {
			continue
		}
		t.Run(a.Name, func(t *testing.T) {
			require.Contains(t, cases, a.Name)
			c := cases[a.Name]
			fires := func(growth int, state, window string) bool {
				series := fmt.Sprintf(c.series, fmt.Sprintf("0+%dx699 %d+%dx100", c.usual, 700*c.usual, growth))
				h := firingCase{interval: "15m", series: series}.history(t)
				alert := fmt.Sprintf(`%salertname=%q,alertstate=%q,window=%q`, c.subject, a.Name, state, window)
				h.Load(t, 15*time.Minute, `ALERTS{job="j",bot="b",channel="c & d",`+alert+`} 1x800`)
				return len(h.At(t, a.expr, time.Unix(0, 0).Add(200*time.Hour))) > 0
			}
			assert.True(t, fires(c.recovered, "firing", "30m"), "a window that fires starts an incident")
			assert.False(t, fires(c.bad, "pending", "30m"), "a pending window does not start an incident")
			assert.True(t, fires(c.bad, "firing", "now"), "the incident lasts while the KPI is bad")
			assert.False(t, fires(c.recovered, "firing", "now"), "the incident ends when the KPI has recovered")
		})
	}
}
