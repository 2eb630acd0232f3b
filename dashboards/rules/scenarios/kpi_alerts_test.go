package scenarios

import (
	"fmt"
	"slices"
	"time"
)

const (
	startedChats = "bot_chats_started_total"
	userMessages = `bot_messages_total{sender="user"}`
	gpt5         = `provider="openai",model="gpt-5"`
	llmCalls     = "bot_llm_calls_total{" + gpt5 + "}"
	llmCost      = "bot_llm_cost_total{" + gpt5 + `,currency="USD"}`
	llmMonthCost = "bot_llm_month_cost{" + gpt5 + `,currency="USD"}`
)

// kpiScenarios has the scenarios for the alerts that fire for a bot.
var kpiScenarios = append(worseThanUsual(), []scenario{
	// Handover
	scenario{
		rule: "BotHandoverRateHigh", variant: "1h", lasts: 40 * minute, step: 5 * minute, chart: above("rate", thresholdLine),
		inputs: handovers(120, 0.1, 0.6),
	}.fixedHandovers(),
	scenario{
		rule: "BotHandoverRateHigh", variant: "1d", lasts: 12 * hour, step: 15 * minute, chart: above("rate ($trailing)", thresholdLine),
		inputs: handovers(3, 0.1, 0.6),
	}.fixedHandovers(),
	{
		rule: "BotHandoverRateHigh 1h", lasts: 45 * minute, step: 5 * minute, chart: above("rate", thresholdLine),
		inputs:    handovers(120, 0.1, 0.6),
		condition: func(h randomHistory) bool { return rateAbove(h, hour, 0.3, 50) },
	},
	{
		rule: "BotHandoverRateHigh 1d", lasts: 14 * hour, step: 15 * minute, chart: above("rate", thresholdLine),
		inputs:    handovers(3, 0.1, 0.6),
		condition: handoverRateHighForADay,
	},
	scenario{
		rule: "BotHandoverFell", lasts: 3 * hour, chart: below("rate", lastWeekLine),
		inputs: handovers(200, 0.12, 0).with(usualValue(`kpi="handover"`, 200, 0.12)),
	}.learned(`kpi="handover",direction="down"`, 0.12, 0),
	{
		rule: "BotHandoverWaitLong", lasts: 35 * minute, step: 5 * minute, chart: below("rate", ownStart),
		inputs: slowdown("bot_handover_wait_seconds", "", 30, "300.0", "600.0").with(inputs{
			"missed": counter("bot_handover_unanswered_total", 0, 0),
		}),
		condition: func(h randomHistory) bool {
			return h.share(hour, "slow", "fast") > 0.25 && h.increase(hour, "slow", "fast") >= 20
		},
	},
	{
		rule: "BotHandoverWaitLong", variant: "backlog", lasts: 35 * minute, step: 5 * minute, chart: below("rate", ownStart),
		inputs: slowdown("bot_handover_wait_seconds", "", 30, "300.0", "600.0").with(inputs{
			"missed": counter("bot_handover_unanswered_total", 0, 0),
			"late": counter(`bot_handover_late_total{wait="long"}`, 60, 60).
				also("bot_handover_wait_seconds_count{}", 1).also(`bot_handover_wait_seconds_bucket{le="+Inf",}`, 1),
		}),
		condition: func(h randomHistory) bool { // late answers count neither in the percentile nor toward the minimum
			return h.share(hour, "slow", "fast") > 0.25 && h.increase(hour, "slow", "fast") >= 20
		},
	},
	{
		rule: "BotHandoverWaitingNow now", lasts: 35 * minute, step: 10 * minute, chart: above("users waiting", ownStart),
		inputs: inputs{
			"longest wait": timer("bot_handover_oldest_recent_wait_seconds"),
			"queue":        gauge("bot_handover_waiting_recent", 1, 17),
			"requests":     counter(`bot_handover_requests_total{via="takeover"}`, 30, 30),
			"accepted":     counter("bot_handover_wait_seconds_count", 50, 0),
		},
		condition: func(h randomHistory) bool {
			const w = 30 * minute
			fewestAround := func(ago time.Duration) float64 {
				return slices.Min(h.ago(ago-90*minute).increases(w, "accepted", 3*hour, w))
			}
			onDuty := h.increase(6*hour, "accepted") > 0 && fewestAround(day) > 0 && fewestAround(week) != 0
			return onDuty && h.value("longest wait") > 600 && h.increase(w, "requests") >= 5 && h.increase(w, "accepted") == 0
		},
	},
	{
		rule: "BotHandoverUnanswered 1d", lasts: 16 * hour, step: hour, chart: above("missed", "accepted"),
		inputs: inputs{ // events per hour, before and during the problem
			"accepted": counter("bot_handover_wait_seconds_count", 3, 0.5),
			"missed":   counter("bot_handover_unanswered_total", 0.25, 3),
		},
		condition: func(h randomHistory) bool {
			recovered := h.share(6*hour, "missed", "accepted") <= 0.5
			return h.share(day, "missed", "accepted") > 0.5 && h.increase(day, "missed", "accepted") >= 50 && !recovered
		},
	},
	{
		rule: "BotHandoverUnanswered 1d", variant: "transfers", lasts: 20 * hour, step: hour, chart: above("missed", "accepted"),
		inputs: inputs{
			"accepted": counter("bot_handover_wait_seconds_count", 3, 0.5),
			"missed":   counter("bot_handover_unanswered_total", 0.25, 12),
			// The bot ends these chats at the transfer, and a human agent accepts them at once.
			"transfers": counter(`bot_handover_late_total{wait="short"}`, 5, 0.5).
				also("bot_handover_wait_seconds_count", 1).also("bot_handover_unanswered_total", 1),
		},
		condition: func(h randomHistory) bool {
			all := []string{"missed", "accepted", "transfers"}
			recovered := h.share(6*hour, all...) <= 0.5
			return h.share(day, all...) > 0.5 && h.increase(day, all...) >= 50 && !recovered
		},
	},
	{
		rule: "BotHandoverUnanswered 1d", variant: "backlog", lasts: 16 * hour, chart: above("missed", "accepted"),
		inputs: inputs{ // the answers to earlier requests must not hide the new misses
			"accepted": counter("bot_handover_wait_seconds_count", 3, 0.5),
			"missed":   counter("bot_handover_unanswered_total", 0.25, 4),
			"backlog":  counter(`bot_handover_late_total{wait="long"}`, 0, 3).also("bot_handover_wait_seconds_count", 1),
		},
	},

	// Chats
	noAnswers(scenario{rule: "BotSilent 10m", lasts: 11 * minute, step: 2 * minute}, 150, 10*minute, 20, 3, day),
	noAnswers(scenario{rule: "BotSilent 45m", lasts: 46 * minute, step: 5 * minute}, 30, 45*minute, 15, 3, day),
	noAnswers(scenario{rule: "BotSilent 1d", lasts: 25 * hour, step: 6 * hour}, 0.3, day, 5, 1, week),
	{
		rule: "BotAnswersSlow", lasts: 20 * minute, step: 2 * minute, chart: above("p90", thresholdLine),
		inputs: slowdown("bot_response_seconds", `sender="bot"`, 300, "10.0", "30.0"),
		condition: func(h randomHistory) bool {
			return h.share(10*minute, "slow", "fast") > 0.1 && h.increase(10*minute, "slow", "fast") >= 30
		},
	},
	scenario{
		rule: "BotFallbackRateHigh", lasts: 30 * minute, step: 5 * minute, chart: above("rate", thresholdLine),
		inputs: fallbacks(150, 0.05, 0.65),
	}.fixed(`kpi="fallback"`, 0.2, 100, hour),
	{
		rule: "BotFallbackRateHigh 1h", lasts: 30 * minute, step: 5 * minute, chart: above("rate", thresholdLine),
		inputs:    fallbacks(150, 0.05, 0.65),
		condition: func(h randomHistory) bool { return rateAbove(h, hour, 0.2, 100) },
	},
	scenario{
		rule: "BotChatsAbandoned", lasts: 3 * hour, step: 15 * minute, chart: above("rate", thresholdLine),
		inputs: abandonments(15, 0.1, 0.7),
	}.fixed(`kpi="abandonment"`, 0.3, 60, 6*hour),
	{
		rule: "BotChatsAbandoned 6h", lasts: 3 * hour, step: 15 * minute, chart: above("rate", thresholdLine),
		inputs:    abandonments(15, 0.1, 0.7),
		condition: func(h randomHistory) bool { return rateAbove(h, 6*hour, 0.3, 60) && rateAbove(h, 90*minute, 0.3, 15) },
	},

	// Feedback. The chart shows the positive rate.
	scenario{
		rule: "BotNegativeFeedbackHigh", lasts: 14 * hour, step: hour, chart: below("rate", thresholdLine),
		inputs: feedback(5, 0.2, 0.7),
	}.fixed(`kpi="negative_feedback"`, 0.4, 100, day),
	{
		rule: "BotNegativeFeedbackHigh 1d", lasts: 14 * hour, step: hour, chart: below("rate", thresholdLine),
		inputs: feedback(5, 0.2, 0.7),
		condition: func(h randomHistory) bool {
			return rateAbove(h, day, 0.4, 100) && !(h.share(6*hour, "bad", "good") <= 0.4)
		},
	},

	// Satisfaction
	{
		rule: "BotCSATLow", lasts: 4 * day, step: 12 * hour, chart: below("CSAT score", thresholdLine),
		inputs: csatRatings(0.4, 4, 3).withLatestScores(), condition: csatLow,
	},
	{rule: "BotCSATLow", variant: "no gauges", lasts: 4 * day, step: 12 * hour, inputs: csatRatings(0.4, 4, 3), condition: csatLow},
	{
		rule: "BotCSATResponseCollapsed", lasts: 17 * hour, step: hour, chart: below("rate", lastWeekLine),
		inputs: inputs{"shown": counter("bot_csat_offered_total", 5, 5), "answered": counter("bot_csat_score_count", 2, 0.25)},
		condition: func(h randomHistory) bool {
			before := h.ago(day)
			enough := h.increase(day, "shown") >= 100 && before.week("shown") >= 100
			return enough && h.increase(day, "answered")/h.increase(day, "shown") < 0.5*before.week("answered")/before.week("shown")
		},
	},

	// Traffic
	trafficStop(scenario{rule: "BotTrafficStopped 8m", lasts: 11 * minute, step: 2 * minute}, 900, stoppedFor(8*minute, "busy", 500)),
	trafficStop(scenario{rule: "BotTrafficStopped 50m", lasts: 53 * minute, step: 10 * minute}, 100, stoppedFor(50*minute, "sudden", 50)),
	trafficStop(scenario{rule: "BotTrafficStopped 3h", lasts: 185 * minute, step: 30 * minute}, 20, stoppedFor(3*hour, "any", 15)),
	trafficStop(scenario{rule: "BotTrafficStopped 3d", lasts: 4 * day, step: 8 * hour}, 0.5, stoppedForDays),
	scenario{
		rule: "BotTrafficStopped now", lasts: 2 * hour, chart: below(brokenChannel, lastWeekLine),
		inputs: inputs{"messages": counter(userMessages, 200, 10)},
	}.withIncident(`kpi="user_messages"`, 1, 0.05),

	// Missing events
	scenario{
		rule: "BotEventsMissing handover", lasts: 4 * hour, chart: below("accepted", ownStart),
		inputs: inputs{"accepted": counter("bot_handover_wait_seconds_count", 8, 0)},
	}.withIncident(`kpi="acceptances"`, 0.95, 0),
	scenario{
		rule: "BotEventsMissing satisfaction", lasts: 4 * hour, chart: below("ratings", ownStart),
		inputs: inputs{"ratings": counter("bot_csat_score_count", 15, 0)},
	}.withIncident(`kpi="ratings"`, 0.2, 0),
	scenario{
		rule: "BotEventsMissing llm", lasts: 3 * hour, chart: below("calls", ownStart),
		inputs: inputs{"calls": counter(llmCalls, 100, 0)},
	}.withIncident(`kpi="llm_calls"`, 1, 0),

	// Models and tools
	scenario{
		rule: "BotModelErrorsHigh", variant: "15m", lasts: 9 * minute, step: 3 * minute, chart: above("BOT openai gpt-5", thresholdLine),
		inputs: llmErrors(300, 0.01, 0.97),
	}.fixed(`kpi="llm_errors"`, 0.1, 50, 15*minute, 6*hour),
	scenario{rule: "BotModelErrorsHigh", variant: "slight", lasts: 20 * minute, step: 3 * minute, inputs: llmErrors(300, 0.04, 0.14)}.
		fixed(`kpi="llm_errors"`, 0.1, 50, 15*minute, 6*hour),
	scenario{
		rule: "BotModelErrorsHigh", variant: "6h", lasts: 2 * hour, step: 5 * minute, chart: above(latestDot+", BOT openai gpt-5", thresholdLine),
		inputs: llmErrors(15, 0.01, 0.4),
	}.fixed(`kpi="llm_errors"`, 0.1, 50, 15*minute, 6*hour),
	{
		rule: "BotModelErrorsHigh 15m", lasts: 15 * minute, step: 3 * minute, chart: above("BOT openai gpt-5 ($outage)", thresholdLine),
		inputs:    llmErrors(300, 0.01, 0.3),
		condition: func(h randomHistory) bool { return rateAbove(h, 15*minute, 0.1, 50) },
	},
	{
		rule: "BotModelErrorsHigh 6h", lasts: 2 * hour, step: 5 * minute, chart: above(latestDot+", BOT openai gpt-5", thresholdLine),
		inputs: llmErrors(15, 0.01, 0.4),
		condition: func(h randomHistory) bool {
			recovered := h.share(15*minute, "bad", "good") <= 0.1 && h.increase(15*minute, "bad", "good") >= 12.5
			return rateAbove(h, 6*hour, 0.1, 50) && rateAbove(h, 90*minute, 0.1, 12.5) && !recovered
		},
	},
	{
		rule: "BotModelCostHigh", lasts: 7 * hour, step: hour, chart: above("USD", "last week, USD"),
		inputs:    inputs{"cost": counter(llmCost, 0.1, 1.6), "calls": counter(llmCalls, 5, 5), "chats": counter(startedChats, 1, 1)},
		condition: costHigh,
	},
	{
		rule: "BotModelCostHigh", variant: "all day", lasts: day, step: hour,
		inputs:    inputs{"cost": counter(llmCost, 0.3, 1), "calls": counter(llmCalls, 8, 8), "chats": counter(startedChats, 1, 1)},
		condition: costHigh,
	},
	scenario{
		rule: "BotToolErrorsHigh", lasts: 30 * minute, step: 5 * minute, chart: above("BOT search", thresholdLine),
		inputs: toolErrors(50, 0.01, 0.8),
	}.fixed(`kpi="tool_errors",tool="search"`, 0.2, 40, hour),
	{
		rule: "BotToolErrorsHigh 1h", lasts: 30 * minute, step: 5 * minute, chart: above("BOT search", thresholdLine),
		inputs:    toolErrors(50, 0.01, 0.8),
		condition: func(h randomHistory) bool { return rateAbove(h, hour, 0.2, 40) },
	},

	// Budgets
	{
		rule: "BotBudgetRunningOut", lasts: 3 * hour, budget: 500, chart: above("forecast, BOT USD", "budget, BOT USD"),
		inputs: inputs{"cost": counter(llmCost, 0.7, 20).also(llmMonthCost, 1)},
	},
	{
		rule: "BotBudgetRunningOut 7d", lasts: 3 * day, budget: 1e6, chart: above("unpriced calls", zeroLine),
		inputs: inputs{"calls": counter(llmCalls, 60, 60), "unpriced": counter("bot_llm_unpriced_calls_total{"+gpt5+"}", 0, 40)},
	},
	{
		rule: "BotBudgetRunningOut month", lasts: 3 * day, budget: 500, chart: above("spent, EUR", "budget, BOT USD"),
		inputs: inputs{"cost": counter(`bot_llm_month_cost{provider="mistral",model="large",currency="EUR"}`, 0, 10)},
	},
	{
		rule: "BotBudgetExceeded", lasts: 10 * minute, budget: 365, chart: above("latest, spent, BOT USD", "budget, BOT USD"),
		inputs: inputs{"cost": counter(llmCost, 1, 60).also(llmMonthCost, 1)},
	},

	// Quality
	{
		rule: "BotBlocksAboveLastWeek last week", lasts: 45 * minute, step: 5 * minute, chart: above("rate", lastWeekLine),
		inputs: inputs{
			"good": counter(`bot_guardrail_checks_total{result="passed"}`, 100, 100),
			"bad":  counter(`bot_guardrail_checks_total{result="blocked"}`, 2, 30),
		},
		condition: func(h randomHistory) bool { return aboveLastWeek(h, hour, 2, 100) },
	},
	scenario{
		rule: "BotEvaluationScoreDropped", lasts: 16 * hour, chart: above("hallucination", "hallucination, last week"),
		inputs: evaluations("hallucination", 10, 0.1, 0.4),
	}.learned(`kpi="evaluation_score",evaluator="hallucination",direction="up"`, 0.1, 0.4),

	// Events
	{
		rule: "BotEventsLate", lasts: 40 * minute, step: 3 * minute, chart: above("p90", thresholdLine),
		inputs: slowdown("bot_event_delay_seconds", "", 120, "900.0", "3600.0"),
		condition: func(h randomHistory) bool {
			return h.share(15*minute, "slow", "fast") > 0.1 && h.increase(15*minute, "slow", "fast") >= 20
		},
	},
}...)

// rateAbove reports whether the share of the input "bad" is above a threshold, among enough events.
func rateAbove(h randomHistory, window time.Duration, threshold, minCount float64) bool {
	return h.share(window, "bad", "good") > threshold && h.increase(window, "bad", "good") >= minCount
}

func handoverRateHighForADay(h randomHistory) bool {
	recovered := h.share(6*hour, "bad", "good") <= 0.3 || h.share(hour, "bad", "good") <= 0.3 && h.increase(hour, "bad", "good") >= 12.5
	return rateAbove(h, day, 0.3, 50) && !recovered
}

func aboveLastWeek(h randomHistory, window time.Duration, factor, minCount float64) bool {
	before := h.ago(window)
	threshold := factor*before.week("bad")/before.week("bad", "good") + 0.05
	recovered := factor*6*h.increase(window/6, "bad") < h.increase(window, "bad")
	return rateAbove(h, window, threshold, minCount) && before.week("bad", "good") >= minCount && !recovered
}

func averageRating(h randomHistory) float64 {
	return (2*h.increase(week, "two") + 5*h.increase(week, "five")) / h.increase(week, "two", "five")
}

func csatLow(h randomHistory) bool {
	return averageRating(h) < 3.5 && h.increase(week, "two", "five") >= 50
}

func costHigh(h randomHistory) bool {
	part := 1.0 / 7
	if chats := h.increase(day, "chats"); chats > 0 { // the baseline scales with the number of chats
		part = max(part, chats/h.ago(day).week("chats"))
	}
	usual := max(h.ago(week).increase(day, "cost"), part*h.ago(day).week("cost"))
	return h.increase(day, "cost") > 2*usual+5 && h.increase(day, "calls") >= 100
}

// noAnswers completes a scenario for BotSilent. The bot must have answered within the period.
func noAnswers(s scenario, hourly float64, window time.Duration, minMessages, minChats float64, period time.Duration) scenario {
	s.chart = below("bot replies", "user messages")
	s.inputs = inputs{
		"messages": counter(userMessages, hourly, hourly),
		"chats":    counter(startedChats, hourly/7, hourly/7),
		"answers":  counter(`bot_response_seconds_count{sender="bot"}`, hourly, 0),
	}
	s.condition = func(h randomHistory) bool {
		enough := h.increase(window, "messages") >= minMessages && h.increase(window, "chats") >= minChats
		return enough && h.increase(window, "answers") == 0 && h.increase(period, "answers") > 0
	}
	return s
}

// trafficStop completes a scenario for BotTrafficStopped.
func trafficStop(s scenario, hourly float64, condition func(randomHistory) bool) scenario {
	s.chart = below(brokenChannel, lastWeekLine)
	s.inputs = inputs{"messages": counter(userMessages, hourly, 0), "silence": timer("bot_silence_seconds")}
	for _, onset := range []string{"any", "sudden", "busy"} {
		s.inputs[onset] = gauge(fmt.Sprintf("bot_silence_usual_hourly_messages{onset=%q}", onset), hourly, hourly)
	}
	s.condition = condition
	return s
}

func stoppedFor(window time.Duration, onset string, usualAbove float64) func(randomHistory) bool {
	return func(h randomHistory) bool {
		// The latest sample at which the exporter was not behind decides.
		for at := h; at.now >= h.ago(6*hour).now; at.now-- {
			if at.value("silence") < window.Seconds() {
				return false
			}
			if at.value("messages") == at.ago(window).value("messages") {
				return at.value(onset) > usualAbove
			}
		}
		return false
	}
}

func stoppedForDays(h randomHistory) bool {
	weekAgo, missed := h.ago(week).increases(day, "messages", 5*day, day), 0
	for i, n := range h.increases(day, "messages", 5*day, day) {
		if weekAgo[i] > 4 && n == 0 {
			missed++
		}
	}
	return missed >= 3 && h.value("silence") >= (3*day).Seconds() && h.value("silence") < week.Seconds()
}
