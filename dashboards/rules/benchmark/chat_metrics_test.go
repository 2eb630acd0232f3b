package benchmark

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// Outcomes of a chat.
const (
	contained = "contained"
	escalated = "escalated"
	abandoned = "abandoned"
)

var chatSegments = []string{"free", "paid"}

// A turn is a user's message and the bot's answer.
type turn struct {
	slow, llmError, fallback bool
	feedback, negative       bool
	callsTool, toolError     bool
}

// failures holds the numbers of failures of a chat.
type failures struct{ llm, tool, fallback, feedback int }

// A failureRate counts something that can fail several times in a chat.
type failureRate struct {
	good, bad counter
	baseline  observations
}

func (r *failureRate) add(minute int, failed bool, failuresInChat *int) {
	if !failed || *failuresInChat < collectors.MaxFailuresPerChat { // see eventSimulator for the complete rule
		r.baseline.add(minute, oneIf(failed))
	}
	if failed {
		r.bad.add(minute, 1)
		*failuresInChat++
	} else {
		r.good.add(minute, 1)
	}
}

type segmentMetrics struct {
	outcomes             map[string]counter
	escalated, abandoned observations
}

// chatMetrics counts the events of chats as the exporter does.
type chatMetrics struct {
	started, turns, fastAnswers, cost counter
	handovers, accepted               counter
	surveys, ratings, points          counter
	outcomes                          map[string]counter
	llm, tool, fallback, feedback     failureRate
	handover, abandonment, csat       observations
	segments                          []segmentMetrics
}

func newChatMetrics(a *activity) *chatMetrics {
	// shared returns one counter for series that always have the same value.
	shared := func(first string, others ...string) counter {
		for _, series := range others {
			a.counters[series] = a.counter(first)
		}
		return a.counter(first)
	}
	byOutcome := func(name, labels string) map[string]counter {
		counters := map[string]counter{}
		for _, outcome := range []string{contained, escalated, abandoned} {
			counters[outcome] = a.counter(fmt.Sprintf(`%s{outcome=%q,%s}`, name, outcome, labels))
		}
		return counters
	}
	m := &chatMetrics{
		started: a.counter(`bot_chats_started_total`),
		turns: shared(`bot_messages_total{sender="user"}`, `bot_messages_total{sender="bot"}`, `bot_response_seconds_count{sender="bot"}`,
			`bot_response_seconds_bucket{sender="bot",le="60.0"}`, `bot_response_seconds_bucket{sender="bot",le="+Inf"}`,
			`bot_questions_total`),
		fastAnswers: a.counter(`bot_response_seconds_bucket{sender="bot",le="5.0"}`),
		cost:        a.counter(`bot_llm_cost_total{currency="USD"}`),
		handovers:   shared(`bot_handover_chats_total`, `bot_handover_requests_total{via="takeover"}`),
		accepted:    a.counter(`bot_handover_wait_seconds_count`),
		surveys:     a.counter(`bot_csat_offered_total`),
		ratings:     a.counter(`bot_csat_score_count`),
		points:      shared(`bot_csat_score_sum`, `bot_csat_points`),
		outcomes:    byOutcome("bot_chats_outcome_total", ""),
		llm: failureRate{
			good:     a.counter(`bot_llm_calls_total`),
			bad:      a.counter(`bot_llm_calls_total{error="timeout"}`),
			baseline: a.observations(subject{kpi: collectors.LLMErrorBaseline}),
		},
		tool: failureRate{
			good:     a.counter(`bot_tool_calls_total{tool="search"}`),
			bad:      a.counter(`bot_tool_calls_total{tool="search",error="timeout"}`),
			baseline: a.observations(subject{kpi: collectors.ToolErrorBaseline, tool: "search"}),
		},
		fallback: failureRate{
			bad:      a.counter(`bot_fallbacks_total`),
			baseline: a.observations(subject{kpi: collectors.FallbackBaseline}),
		},
		feedback: failureRate{
			good:     shared(`bot_feedback_total{rating="positive"}`, `bot_feedback_ratings{rating="positive"}`),
			bad:      shared(`bot_feedback_total{rating="negative"}`, `bot_feedback_ratings{rating="negative"}`),
			baseline: a.observations(subject{kpi: collectors.FeedbackBaseline}),
		},
		handover:    a.observations(subject{kpi: handoverBaseline}),
		abandonment: a.observations(subject{kpi: collectors.AbandonmentBaseline}),
		csat:        a.observations(subject{kpi: collectors.CSATBaseline}),
	}
	a.counter(`bot_handover_unanswered_total`) // stays 0
	for _, name := range chatSegments {
		m.segments = append(m.segments, segmentMetrics{
			outcomes:  byOutcome("bot_segment_chats_total", fmt.Sprintf("segment=%q", name)),
			escalated: a.observations(subject{kpi: collectors.SegmentBaseline, segment: name, outcome: escalated}),
			abandoned: a.observations(subject{kpi: collectors.SegmentBaseline, segment: name, outcome: abandoned}),
		})
	}
	return m
}

func (m *chatMetrics) countStart(minute int) {
	m.started.add(minute, 1)
	m.handover.count.add(minute, 1)
}

func (m *chatMetrics) countTurn(minute int, t turn, chat *failures) {
	m.turns.add(minute, 1)
	m.fastAnswers.add(minute, oneIf(!t.slow))
	m.cost.add(minute, 0.004)
	m.llm.add(minute, t.llmError, &chat.llm)
	m.fallback.add(minute, t.fallback, &chat.fallback)
	if t.feedback {
		m.feedback.add(minute, t.negative, &chat.feedback)
	}
	if t.callsTool {
		m.tool.add(minute, t.toolError, &chat.tool)
	}
}

// countEnd counts what follows a chat's last turn.
func (m *chatMetrics) countEnd(minute int, outcome string, segment int) {
	const waitForAgent, idleTimeout = 2, 30
	m.surveys.add(minute, 1)
	if outcome == escalated {
		m.handovers.add(minute, 1)
		m.handover.sum.add(minute, 1)
		m.accepted.add(minute+waitForAgent, 1)
	}
	closed := minute + idleTimeout
	m.outcomes[outcome].add(closed, 1)
	m.abandonment.add(closed, oneIf(outcome == abandoned))
	m.segments[segment].outcomes[outcome].add(closed, 1)
	m.segments[segment].escalated.add(closed, oneIf(outcome == escalated))
	m.segments[segment].abandoned.add(closed, oneIf(outcome == abandoned))
}

func (m *chatMetrics) countRating(minute, score int) {
	m.ratings.add(minute, 1)
	m.points.add(minute, float64(score))
	m.csat.add(minute, float64(score))
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
