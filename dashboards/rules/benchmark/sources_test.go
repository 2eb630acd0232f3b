package benchmark

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// A source is a kind of event, such as an LLM call. Its events are independent of each other and of
// other sources, and each has one of several outcomes.
type source struct {
	perChat float64    // average number of events per chat
	shares  []float64  // average share of each outcome at a healthy bot
	bad     int        // number of bad outcomes, which come first
	series  increments // series that the events change
	learned subjects
}

// increments holds, for each series, the amount that an event of each outcome adds.
type increments map[string][]float64

// subjects holds, for each baseline that observes the events, the value of each outcome.
type subjects map[subject][]float64

var (
	handovers = source{1, rate(0.11), 1, increments{
		`bot_handover_chats_total`: {1, 0},
		`bot_chats_started_total`:  {1, 1},
	}, subjects{{kpi: handoverBaseline}: {1, 0}}}
	closedChats = source{1, []float64{0.08, 0.11, 0.81}, 2, outcomes("bot_chats_outcome_total", ""),
		subjects{{kpi: collectors.AbandonmentBaseline}: {1, 0, 0}}}
	botMessages = source{3, rate(0.06), 1, increments{
		`bot_fallbacks_total`:              {1, 0},
		`bot_messages_total{sender="bot"}`: {1, 1},
		`bot_proactive_messages_total`:     {0, 0},
	}, subjects{{kpi: collectors.FallbackBaseline}: {1, 0}}}
	feedback = source{0.25, rate(0.2), 1, increments{
		`bot_feedback_total{rating="negative"}`:   {1, 0},
		`bot_feedback_total{rating="positive"}`:   {0, 1},
		`bot_feedback_total{rating="neutral"}`:    {0, 0},
		`bot_feedback_ratings{rating="negative"}`: {1, 0},
		`bot_feedback_ratings{rating="positive"}`: {0, 1},
		`bot_feedback_ratings{rating="neutral"}`:  {0, 0},
	}, subjects{{kpi: collectors.FeedbackBaseline}: {1, 0}}}
	// The outcomes are the scores from 1 to 5, with a mean of 4.2 and a variance of 1.2.
	ratings = source{0.25, []float64{0.04, 0.06, 0.11, 0.24, 0.55}, 3, increments{
		`bot_csat_score_sum`:                      {1, 2, 3, 4, 5},
		`bot_csat_score_count`:                    {1, 1, 1, 1, 1},
		`bot_csat_offered_total`:                  {1, 1, 1, 1, 1},
		`bot_csat_unoffered_total{stage="rated"}`: {0, 0, 0, 0, 0},
		`bot_csat_points`:                         {1, 2, 3, 4, 5},
		`bot_csat_votes{score="1"}`:               {1, 0, 0, 0, 0},
		`bot_csat_votes{score="2"}`:               {0, 1, 0, 0, 0},
		`bot_csat_votes{score="3"}`:               {0, 0, 1, 0, 0},
		`bot_csat_votes{score="4"}`:               {0, 0, 0, 1, 0},
		`bot_csat_votes{score="5"}`:               {0, 0, 0, 0, 1},
	}, subjects{{kpi: collectors.CSATBaseline}: {1, 2, 3, 4, 5}}}
	llmCalls = source{1, rate(0.01), 1, increments{
		`bot_llm_calls_total{model="large",error="timeout"}`: {1, 0},
		`bot_llm_calls_total{model="large"}`:                 {0, 1},
		`bot_llm_cost_total{model="large",currency="USD"}`:   {0, 0.016},
	}, subjects{{kpi: collectors.LLMErrorBaseline}: {1, 0}}}
	toolCalls = source{0.5, rate(0.03), 1, increments{
		`bot_tool_calls_total{tool="search",error="timeout"}`: {1, 0},
		`bot_tool_calls_total{tool="search"}`:                 {0, 1},
	}, subjects{{kpi: collectors.ToolErrorBaseline, tool: "search"}: {1, 0}}}
	userMessages = source{3, []float64{0.02, 0.18, 0.8}, 2, merge(
		histogram("bot_response_seconds", `sender="bot"`, 20, 4, 0.8),
		histogram("bot_event_delay_seconds", "", 0.05, 0.05, 0.05),
		increments{`bot_messages_total{sender="user"}`: {1, 1, 1}, `bot_questions_total`: {1, 1, 1}},
		increments{`bot_responses_untimed_total{by="bot"}`: {0, 0, 0}},
	), nil}
	// The first outcome is a request that no human agent answers, so the histogram does not count it.
	handoverRequests = source{0.11, []float64{0.1, 0.05, 0.25, 0.6}, 2, merge(
		histogram("bot_handover_wait_seconds", "", math.NaN(), 400, 100, 20),
		increments{
			`bot_handover_requests_total{via="takeover"}`: {1, 1, 1, 1},
			`bot_handover_unanswered_total`:               {1, 0, 0, 0},
			`bot_handover_late_total{wait="short"}`:       {0, 0, 0, 0},
			`bot_handover_late_total{wait="long"}`:        {0, 0, 0, 0},
			`bot_handover_untimed_total{by="message"}`:    {0, 0, 0, 0},
			`bot_handover_oldest_recent_wait_seconds`:     {0, 0, 0, 0},
		},
	), nil}
	ignoredSurveys  = source{0.55, []float64{1}, 0, increments{`bot_csat_offered_total`: {1}}, nil}
	guardrailChecks = source{3, rate(0.02), 1, increments{
		`bot_guardrail_checks_total{guardrail="pii",result="blocked"}`: {1, 0},
		`bot_guardrail_checks_total{guardrail="pii",result="passed"}`:  {0, 1},
		`bot_guardrail_checks_total{guardrail="pii",result="flagged"}`: {0, 0},
	}, nil}
	evaluations = source{0.5, rate(0.15), 1, increments{
		`bot_evaluation_score_sum{evaluator="correct"}`:   {0, 1},
		`bot_evaluation_score_count{evaluator="correct"}`: {1, 1},
	}, subjects{{kpi: collectors.EvaluationBaseline, evaluator: "correct"}: {0, 100}}}

	// botSources has all sources except the segments.
	botSources = []source{handovers, closedChats, botMessages, feedback, ratings, llmCalls, toolCalls, userMessages,
		handoverRequests, ignoredSurveys, guardrailChecks, evaluations}
	segments = []source{segment("1", 0.6), segment("2", 0.3), segment("3", 0.1)}
)

// twentySegments returns segments that share all of a bot's chats. Most of them are small.
func twentySegments() (list []source) {
	for rank := 1; rank <= 20; rank++ {
		list = append(list, segment(fmt.Sprint(rank), 0.278/float64(rank)))
	}
	return list
}

// segment returns the closed chats of a segment that has the given share of a bot's chats.
func segment(name string, share float64) source {
	return source{share, []float64{0.07, 0.11, 0.82}, 2, outcomes("bot_segment_chats_total", fmt.Sprintf("segment=%q", name)), subjects{
		{kpi: collectors.SegmentBaseline, segment: name, outcome: abandoned}: {1, 0, 0},
		{kpi: collectors.SegmentBaseline, segment: name, outcome: escalated}: {0, 1, 0},
	}}
}

// kpi returns the KPI that the exporter learns from the source, or nil.
func (s source) kpi() *collectors.Baseline {
	for learned := range s.learned {
		return learned.kpi
	}
	return nil
}

// count adds events, which are given by outcome and minute, to the source's series and baselines.
func (s source) count(a *activity, events [][]int) {
	add := func(c counter, amounts []float64) {
		for outcome, amount := range amounts {
			for minute, n := range events[outcome] {
				c[minute] += amount * float64(n)
			}
		}
	}
	for series, amounts := range s.series {
		add(a.counter(series), amounts)
	}
	for learned, values := range s.learned {
		observed := a.observations(learned)
		add(observed.count, slices.Repeat([]float64{1}, len(values)))
		add(observed.sum, values)
	}
}

// rate returns the shares of a bad and a good outcome.
func rate(bad float64) []float64 { return []float64{bad, 1 - bad} }

// sharesWith returns the shares of the outcomes if bad outcomes are factor times as likely as usual.
func (s source) sharesWith(factor float64) []float64 {
	shares := slices.Clone(s.shares)
	badShare := 0.0
	for outcome := range s.bad {
		badShare += shares[outcome]
		shares[outcome] *= factor
	}
	for outcome := s.bad; outcome < len(shares); outcome++ {
		shares[outcome] *= (1 - factor*badShare) / (1 - badShare)
	}
	return shares
}

// withOdds returns the shares after multiplying the odds of the bad outcomes, which come first, by a factor.
func withOdds(usual []float64, bad int, factor float64) []float64 {
	shares := slices.Clone(usual)
	total := 0.0
	for outcome := range shares {
		if outcome < bad {
			shares[outcome] *= factor
		}
		total += shares[outcome]
	}
	for outcome := range shares {
		shares[outcome] /= total
	}
	return shares
}

// outcomes returns the series of a counter of closed chats, which are abandoned, escalated or contained.
func outcomes(name, labels string) increments {
	series := increments{}
	for outcome, amounts := range (increments{"abandoned": {1, 0, 0}, "escalated": {0, 1, 0}, "contained": {0, 0, 1},
		"resolved": nil, "transferred": nil, "unengaged": nil}) {
		series[fmt.Sprintf(`%s{outcome=%q,%s}`, name, outcome, labels)] = amounts
	}
	return series
}

// histogram returns the buckets and the count of a histogram that observes one value for each outcome.
func histogram(name, labels string, values ...float64) increments {
	series := increments{}
	for _, bound := range slices.Concat(bucketsOf(name), []float64{math.Inf(1)}) {
		amounts := make([]float64, len(values))
		for outcome, value := range values {
			if value <= bound {
				amounts[outcome] = 1
			}
		}
		series[fmt.Sprintf(`%s_bucket{le="%v",%s}`, name, bound, labels)] = amounts
		if math.IsInf(bound, 1) {
			series[fmt.Sprintf(`%s_count{%s}`, name, labels)] = amounts
		}
	}
	return series
}

// bucketsOf finds a histogram by its name, so that this package still builds if its module is removed.
func bucketsOf(name string) []float64 {
	for _, module := range collectors.Catalog() {
		for _, def := range module.Defs {
			if def.Name == name {
				return def.Buckets
			}
		}
	}
	return nil
}

func merge(parts ...increments) increments {
	series := increments{}
	for _, part := range parts {
		maps.Copy(series, part)
	}
	return series
}

var handoverBaseline = baselineNamed("handover")

// baselineNamed finds a baseline by its name, so that this package still builds if its module is removed.
func baselineNamed(name string) *collectors.Baseline {
	for _, module := range collectors.Catalog() {
		for _, b := range module.Baselines {
			if b.Name == name {
				return b
			}
		}
	}
	return nil
}
