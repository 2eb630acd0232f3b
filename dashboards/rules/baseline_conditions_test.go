package rules

import (
	"fmt"
	"slices"
)

func learnedCondition(alert, matchers string) condition {
	series := "bot_baseline_deviation{" + matchers + "}:=deviation"
	return condition{alert + " learned", "1m", "deviation 1", series, func(p *randomHistory) bool { return p.gauge("deviation") >= 1 }}
}

// fixedCondition describes when a default threshold starts its alert. The series have the quantities good and bad.
func fixedCondition(alert, kpi, interval, rates, series string, above, minCount float64, windows ...string) condition {
	item := map[string]string{"tool_errors": `,tool="a"`}[kpi]
	series += fmt.Sprintf("; bot_threshold_applies{kpi=%q%s}:=applies", kpi, item)
	return condition{alert + " fixed", interval, rates + ", applies 1", series, func(p *randomHistory) bool {
		return p.gauge("applies") != 0 && slices.ContainsFunc(windows, func(w string) bool {
			all := p.increase(w, "good") + p.increase(w, "bad")
			return all >= minCount && p.increase(w, "bad")/all > above
		})
	}}
}

// baselineConditions are the conditions of the rules that have the label baseline.
var baselineConditions = []condition{
	learnedCondition("BotHandoverRateHigh", `kpi="handover",direction="up"`),
	learnedCondition("BotHandoverFell", `kpi="handover",direction="down"`),
	learnedCondition("BotFallbackRateHigh", `kpi="fallback"`),
	learnedCondition("BotChatsAbandoned", `kpi="abandonment"`),
	learnedCondition("BotNegativeFeedbackHigh", `kpi="negative_feedback"`),
	learnedCondition("BotModelErrorsHigh", `kpi="llm_errors"`),
	learnedCondition("BotToolErrorsHigh", `kpi="tool_errors"`),
	learnedCondition("BotSegmentUnhealthy", `kpi="segment_outcome"`),
	learnedCondition("BotCSATDropped", `kpi="csat"`),
	learnedCondition("BotEvaluationScoreDropped", `kpi="evaluation_score",direction="up"`),

	fixedCondition("BotHandoverRateHigh", "handover", "5m", "good 3.5, bad 1.5",
		"bot_chats_started_total=good+bad; bot_handover_chats_total=bad", 0.3, 50, "1h", "24h"),
	fixedCondition("BotFallbackRateHigh", "fallback", "5m", "good 8, bad 2",
		`bot_messages_total{sender="bot"}=good+bad; bot_fallbacks_total=bad`, 0.2, 100, "1h"),
	fixedCondition("BotChatsAbandoned", "abandonment", "15m", "good 2, bad 1",
		`bot_chats_outcome_total{outcome="contained"}=good; bot_chats_outcome_total{outcome="abandoned"}=bad`, 0.3, 60, "6h"),
	fixedCondition("BotNegativeFeedbackHigh", "negative_feedback", "1h", "good 2.6, bad 1.8",
		`bot_feedback_ratings{rating="positive"}=good; bot_feedback_ratings{rating="negative"}=bad`, 0.4, 100, "24h"),
	fixedCondition("BotModelErrorsHigh", "llm_errors", "3m", "good 14, bad 1.5",
		`bot_llm_calls_total{error=""}=good; bot_llm_calls_total{error="timeout"}=bad`, 0.1, 50, "15m", "6h"),
	fixedCondition("BotToolErrorsHigh", "tool_errors", "5m", "good 3, bad 0.8",
		`bot_tool_calls_total{tool="a",error=""}=good; bot_tool_calls_total{tool="a",error="timeout"}=bad`, 0.2, 40, "1h"),
}
