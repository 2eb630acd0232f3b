package scenarios

import "fmt"

// The functions in this file return the inputs of a KPI. They take the number of events per hour, and the KPI's
// value before and during the problem.

// rate divides events into the inputs "good" and "bad".
func rate(good, bad string, hourly, before, during float64) inputs {
	return inputs{
		"good": counter(good, hourly*(1-before), hourly*(1-during)),
		"bad":  counter(bad, hourly*before, hourly*during),
	}
}

// part is like rate, but the first series counts the bad events too.
func part(all, bad string, hourly, before, during float64) inputs {
	in := rate(all, bad, hourly, before, during)
	in["bad"] = in["bad"].also(all, 1)
	return in
}

func handovers(hourly, before, during float64) inputs {
	return part(startedChats, "bot_handover_chats_total", hourly, before, during)
}

func fallbacks(hourly, before, during float64) inputs {
	return part(`bot_messages_total{sender="bot"}`, "bot_fallbacks_total", hourly, before, during)
}

func abandonments(hourly, before, during float64) inputs {
	in := rate(`bot_chats_outcome_total{outcome="contained"}`, `bot_chats_outcome_total{outcome="abandoned"}`, hourly, before, during)
	in["unengaged"] = counter(`bot_chats_outcome_total{outcome="unengaged"}`, hourly, hourly)
	return in
}

func feedback(hourly, before, during float64) inputs {
	in := rate(`bot_feedback_ratings{rating="positive"}`, `bot_feedback_ratings{rating="negative"}`, hourly, before, during)
	in["neutral"] = counter(`bot_feedback_ratings{rating="neutral"}`, hourly/2, hourly/2)
	return in
}

func llmErrors(hourly, before, during float64) inputs {
	return rate(llmCalls, "bot_llm_calls_total{"+gpt5+`,error="timeout"}`, hourly, before, during)
}

func toolErrors(hourly, before, during float64) inputs {
	return rate(`bot_tool_calls_total{tool="search"}`, `bot_tool_calls_total{tool="search",error="timeout"}`, hourly, before, during)
}

// evaluations mixes the scores "zero" and "one".
func evaluations(evaluator string, hourly, before, during float64) inputs {
	labels := fmt.Sprintf("{evaluator=%q}", evaluator)
	in := part("bot_evaluation_score_count"+labels, "bot_evaluation_score_sum"+labels, hourly, before, during)
	return inputs{"zero": in["good"], "one": in["bad"]}
}

// csatRatings mixes the scores "two" and "five".
func csatRatings(hourly, before, during float64) inputs {
	const count, sum = "bot_csat_score_count", "bot_csat_score_sum"
	in := rate(count, count, hourly, (5-before)/3, (5-during)/3)
	return inputs{"two": in["bad"].also(sum, 2), "five": in["good"].also(sum, 5)}
}

// withLatestScores adds a gauge to CSAT ratings that old exporters do not have.
func (in inputs) withLatestScores() inputs {
	return inputs{"two": in["two"].also("bot_csat_points", 2), "five": in["five"].also("bot_csat_points", 5)}
}

// segments raises the abandonment rate of one of two segments from 7% to 30%.
func segments(hourly float64) inputs {
	chats := func(segment, outcome string, before, during float64) input {
		return counter(fmt.Sprintf("bot_segment_chats_total{segment=%q,outcome=%q}", segment, outcome), before*hourly, during*hourly)
	}
	return inputs{
		"contained": chats("acme & co", "contained", 0.8, 0.57),
		"escalated": chats("acme & co", "escalated", 0.13, 0.13),
		"abandoned": chats("acme & co", "abandoned", 0.07, 0.3),
		"unengaged": chats("acme & co", "unengaged", 0.2, 0.2),

		"other contained": chats("globex", "contained", 0.6, 0.6),
		"other abandoned": chats("globex", "abandoned", 0.4, 0.4),
	}
}
