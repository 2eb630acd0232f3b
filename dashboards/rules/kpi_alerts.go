package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// kpiAlerts returns the alerts that are evaluated per bot and channel, grouped by module.
func kpiAlerts() []alertSpec {
	return []alertSpec{
		// Handover
		alert("BotHandoverRateHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour, day}, Above: 0.3, MinCount: 50,
		}, shareAlert{
			kpi: collectors.ChatsHandoverRate, rate: "Handover rate", parts: "asked for a human", wholes: "chats",
			summary: "many chats ask for a human", meaning: "An unusual share of chats ask for a human.", cause: topicCause(session.Escalated),
		}.high),
		alert("BotHandoverRateAboveLastWeek", LastWeek{
			Common: Common{Severity: warning, For: 30 * minute}, Window: 6 * hour, Factor: 1.5, Points: 0.05, MinCount: 200,
		}, shareAlert{
			kpi: collectors.ChatsHandoverRate, rate: "Handover rate", wholes: "chats",
			summary: "more chats ask for a human", meaning: "The handover rate is well above that of the week before.",
		}.aboveLastWeek).namedAs("BotHandoverRateHigh"),
		// BotHandoverFell fires if far fewer users than expected ask for a human. The expected
		// number is today's number of chats times the handover rate at the same time yesterday and
		// last week.
		singleRule("BotHandoverFell", ShareDrop{
			Common: Common{Severity: warning, For: 5 * minute}, Window: 2 * hour, Factor: 0.33, MinCount: 20,
		}, func(sel selection, s ShareDrop) promql.Expr {
			rate := collectors.ChatsHandoverRate
			asked := sel.count(rate.Numerator, s.Window, 0)
			usual := func(ago Duration) promql.Expr {
				return sel.ratio(rate, s.Window, ago).Mul(sel.count(rate.Denominator, s.Window, 0))
			}
			few := promql.Number(s.Factor)
			e := asked.Compare("<", few.Mul(usual(day).Where(">=", s.MinCount))).Unless(asked.Compare(">=", few.Mul(usual(week))))
			return sel.withMinCount(e, rate.Numerator, s.Window, day, s.MinCount)
		}, Alert{
			Summary: "Only {{ $value | printf \"%.0f\" }} chats of " + botChannelText +
				" asked for a human in {window:amount}: users may not reach one any more.",
			Description: "In the last {window:words}, {{ $value | printf \"%.0f\" }} chats of " + botChannelText +
				" asked for a human, less than {factor:percent} of what the rate of the same time yesterday makes of as many chats.",
			Meaning: "Far fewer chats ask for a human than at the same time yesterday and last week.",
			Threshold: "in {window}, below {factor:percent} of the rate of yesterday, and of last week where that is known, if that is at least " +
				"{min_count} chats on both days",
		}),
		alert("BotHandoverWaitLong", Quantile{
			Common: Common{Severity: warning, For: 10 * minute}, Window: hour, Quantile: 0.75, Above: 5 * minute, MinCount: 20,
		}, quantileAlert{
			kpi: collectors.WaitForOperator, name: "wait for an operator", counted: "waits",
			summary: "users wait long for a human", meaning: "Operators accept requests late.",
		}.high),
		// This alert checks the longest current wait for a human agent. A long wait alone proves
		// little: the user may have left, or no agent may be on duty at night or on holidays. The
		// alert therefore has two more conditions. First, there were several recent requests, and
		// none was accepted. Second, agents are usually on duty now: they accepted requests earlier
		// today, at this time yesterday, and at this time last week if that data exists.
		singleRule("BotHandoverWaitingNow", Age{
			Common: Common{Severity: warning, For: 2 * minute}, Above: 10 * minute,
		}, func(sel selection, s Age) promql.Expr {
			const w, few = 30 * minute, 5
			accepted := collectors.All(collectors.HandoverWait)
			e := sel.scope.Of(collectors.HandoverOldestRecentWait).Now().Max(perBot...).Where(">", s.Above.seconds())
			e = sel.withMinCount(e, collectors.Takeovers.Numerator, w, 0, few).And(sel.count(accepted, w, 0).Where("==", 0)).
				And(sel.count(accepted, 6*hour, 0).Where(">", 0))
			return e.And(sel.minCountAround(accepted, w, day).Where(">=", few)).Unless(sel.minCountAround(accepted, w, week).Where("==", 0))
		}, Alert{
			Window:  "now",
			Summary: "A user of " + botChannelText + " has waited {{ $value | humanizeDuration }} for a human: nobody comes.",
			Description: "Right now, the longest wait for an operator of " + botChannelText +
				" is {{ $value | humanizeDuration }}. The limit is {above:amount}.",
			Meaning: "Users are waiting for an operator right now, and nobody comes.",
			Threshold: "a wait longer than {above} in the last hour, and none of at least 5 requests in 30m accepted, though some were in the " +
				"last 6h, and at the same time yesterday and last week",
		}).namedAs("BotHandoverWaitLong"),
		alert("BotHandoverUnanswered", Share{
			Common: Common{Severity: warning, For: 15 * minute}, Windows: []Duration{day}, Above: 0.5, MinCount: 50,
		}, shareAlert{
			kpi: collectors.UnansweredRequests, rate: "Share of unanswered requests for an operator", parts: "were never accepted by an operator",
			wholes:  "requests for an operator",
			summary: "users who ask for a human get none", meaning: "Chats close before an operator accepts the request.",
		}.high),

		// Chats
		alert("BotSilent", NoAnswers{
			Common: Common{Severity: critical}, Window: 10 * minute, MinCount: 20, Long: 45 * minute, LongCount: 15, Quiet: day, QuietCount: 5,
		}, selection.noAnswers),
		// The pending period ("for") is longer than the window, so that a bot restart does not
		// trigger the alert. A restart delays a few answers, which then stay in the window for its
		// whole length.
		alert("BotAnswersSlow", Quantile{
			Common: Common{Severity: warning, For: 15 * minute}, Window: 10 * minute, Quantile: 0.9, Above: 10 * second, MinCount: 30,
		}, quantileAlert{
			kpi: collectors.TimeToAnswer, name: "time to an answer", counted: "answers",
			summary: "users wait for the bot", meaning: "The bot answers slowly.",
		}.high),
		alert("BotFallbackRateHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour}, Above: 0.2, MinCount: 100,
		}, shareAlert{
			kpi: collectors.FallbackRate, rate: "Fallback rate", parts: "were fallbacks", wholes: "bot messages",
			summary: "the bot often does not understand", meaning: "An unusual share of the bot's messages are fallbacks.",
		}.high),
		alert("BotChatsAbandoned", Share{
			Common: Common{Severity: warning, For: 15 * minute}, Windows: []Duration{6 * hour}, Above: 0.3, MinCount: 60,
		}, shareAlert{
			kpi: collectors.AbandonedChats, rate: "Share of abandoned chats", parts: "ended without an answer or with a fallback",
			wholes:  "chats with a user message",
			summary: "many users leave without an answer", meaning: "Chats end after a user message without an answer, or after a fallback.",
			cause: topicCause(session.Abandoned),
		}.high),

		// Feedback
		alert("BotNegativeFeedbackHigh", Share{
			Common: Common{Severity: warning, For: 30 * minute}, Windows: []Duration{day}, Above: 0.4, MinCount: 100,
		}, shareAlert{
			kpi: collectors.NegativeShare, rate: "Negative share of the ratings", parts: "are negative", wholes: "ratings",
			summary: "users dislike the answers", meaning: "An unusual share of the ratings of responses is negative.",
		}.high),

		// Satisfaction
		singleRule("BotCSATLow", Score{
			Common: Common{Severity: warning, For: hour}, Window: week, Below: 3.5, MinCount: 50,
		}, func(sel selection, s Score) promql.Expr {
			csat := collectors.AverageScore
			sel.recordLimit(csat, s.Below, 0, s.MinCount)
			return sel.withMinCount(sel.ratio(csat, s.Window, 0).Where("<", s.Below), csat.Denominator, s.Window, 0, s.MinCount)
		}, Alert{
			Summary: "Average CSAT vote of " + botChannelText + " is {{ $value | printf \"%.2f\" }} of 5: users are dissatisfied.",
			Description: "In the last {window:words}, the average CSAT vote of " + botChannelText +
				" was {{ $value | printf \"%.2f\" }} of 5. The limit is {below}.",
			Meaning:   "The average CSAT vote is low.",
			Threshold: "average below {below} of at least {min_count} votes in {window}",
		}),
		singleRule("BotCSATDropped", ScoreDrop{
			Common: Common{Severity: warning, For: hour}, Window: week, Before: 2, Points: 0.4, MinCount: 200,
		}, func(sel selection, s ScoreDrop) promql.Expr {
			csat := collectors.AverageScore
			sel.recordLimit(csat, 0, 0, 0)
			fall := sel.ratio(csat, s.Window, s.Window).Sub(sel.ratio(csat, s.Window, 0)).Where(">", s.Points)
			return sel.withMinCountInBoth(fall, csat, s.Window, s.Window, s.MinCount)
		}, Alert{
			Summary: "Average CSAT vote of " + botChannelText +
				" fell by {{ $value | printf \"%.2f\" }} points: users are less satisfied than before.",
			Description: "In the last {window:words}, the average CSAT vote of " + botChannelText +
				", from 1 to 5, was {{ $value | printf \"%.2f\" }} points lower than in the {window:words} before. The limit is {points}.",
			Meaning:   "The average CSAT vote fell compared with the time before.",
			Threshold: "in {window}, more than {points} points below the average of the {window} before, with at least {min_count} votes in both",
		}),
		singleRule("BotCSATResponseCollapsed", ResponseDrop{
			Common: Common{Severity: warning, For: hour}, Window: day, Before: week, Factor: 0.5, MinCount: 100,
		}, func(sel selection, s ResponseDrop) promql.Expr {
			rate := collectors.ResponseRate
			sel.recordLimit(rate, 0, 0, 0)
			return sel.withMinCountInBoth(sel.ratio(rate, s.Window, 0).Compare("<", sel.scaledRatio(s.Factor, rate, s.Before, s.Window)),
				rate, s.Window, s.Before, s.MinCount)
		}, Alert{
			Summary: "CSAT response rate of " + botChannelText + " fell to {{ $value | humanizePercentage }}: the survey may be broken.",
			Description: "In the last {window:words}, users of " + botChannelText +
				" answered {{ $value | humanizePercentage }} of the satisfaction surveys, less than {factor:percent} of the share in the " +
				"{before:words} before.",
			Meaning:   "Users answer far fewer of the satisfaction surveys than before.",
			Threshold: "below {factor:percent} of the response rate of the {before} before, with at least {min_count} surveys in {window}",
		}),

		// Traffic
		alert("BotTrafficStopped", NoTraffic{
			Common: Common{Severity: critical, For: minute},
			Window: 50 * minute, Above: 50,
			BusyWindow: 8 * minute, BusyAbove: 500,
			SmallWindow: 3 * hour, SmallAbove: 15,
			QuietWindow: 3 * day, QuietAbove: 4,
			LowVolume: 100, Weeks: 2, MuteDays: []Date{}, TimeZone: "UTC",
		}, selection.trafficStopped),

		// Models and tools
		alert("BotModelErrorsHigh", Share{
			Common: Common{Severity: warning, For: 5 * minute}, Windows: []Duration{15 * minute, 6 * hour}, Above: 0.1, MinCount: 50,
		}, shareAlert{
			kpi: collectors.FailedLLMCalls, rate: "Share of failed model calls", parts: "failed", wholes: "calls of language models",
			summary: "the models behind the assistant do not answer", meaning: "An unusual share of the calls of language models fails.",
			cause: cause{collectors.FailedLLMCalls.Numerator, collectors.LLMCalls.Labels[3], "Most of the additional errors are of %s."},
		}.high),
		alert("BotModelCostHigh", Spend{
			Common: Common{Severity: warning, For: 30 * minute}, Window: day, Weeks: 2, Factor: 2, Above: 5, MinCount: 100,
		}, selection.costHigh),
		alert("BotToolErrorsHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour}, Above: 0.2, MinCount: 40,
		}, shareAlert{
			kpi: collectors.FailedCallsOfTools, rate: "Share of failed calls", parts: "failed", wholes: "calls",
			summary: "the assistant cannot do what it needs this tool for", meaning: "An unusual share of the calls of one tool fails.",
			per: []metric.Label{collectors.Tool}, subject: "{{ $labels.tool }}, used by " + botChannelText + ",",
		}.high),

		// Quality
		alert("BotBlocksAboveLastWeek", LastWeek{
			Common: Common{Severity: warning, For: 15 * minute}, Window: hour, Factor: 2, Points: 0.05, MinCount: 100,
		}, shareAlert{
			kpi: collectors.BlockedChecks, rate: "Share of blocked messages", wholes: "checked messages",
			summary: "guardrails stop more of what users or models say", meaning: "Guardrails block a far larger share than in the week before.",
		}.aboveLastWeek),
		singleRule("BotEvaluationScoreDropped", GradeDrop{
			Common: Common{Severity: warning, For: hour}, Window: day, Before: week, Points: 0.1, MinCount: 50,
		}, func(sel selection, s GradeDrop) promql.Expr {
			score, evaluator := collectors.AverageGrade, collectors.Evaluator
			before := sel.ratio(score, s.Before, s.Window, evaluator).Sub(promql.Number(s.Points))
			return sel.withMinCountInBoth(sel.ratio(score, s.Window, 0, evaluator).Compare("<", before),
				score, s.Window, s.Before, s.MinCount, evaluator)
		}, Alert{
			Summary: "Average score that {{ $labels.evaluator }} gives " + botChannelText +
				" fell to {{ $value | printf \"%.2f\" }}: answers got worse, or are judged otherwise.",
			Description: "In the last {window:words}, the average score from 0 to 1 that {{ $labels.evaluator }} gave " + botChannelText +
				" was {{ $value | printf \"%.2f\" }}, at least {points} lower than in the {before:words} before.",
			Meaning:   "The average score of an evaluator fell compared with the days before.",
			Threshold: "in {window}, more than {points} below the average of the {before} before, with at least {min_count} scores in both",
		}),

		// Events
		alert("BotEventsLate", Quantile{
			Common: Common{Severity: warning, For: 30 * minute}, Window: 15 * minute, Quantile: 0.9, Above: 15 * minute, MinCount: 20,
		}, quantileAlert{
			kpi: collectors.DelayOfEvents, name: "delay of events", counted: "events",
			summary: "KPIs lag behind what happens", meaning: "Events reach the stream long after they happened.",
		}.high),
	}
}

// noAnswers adds the rules for BotSilent, which fires if users write but the bot does not answer.
// Greetings and proactive messages do not count as answers, because a broken bot may still send
// them. New chats must have started, or the users might only be talking to human agents. The bot
// must also have answered before, because some producers never report bot messages.
func (sel selection) noAnswers(s NoAnswers) {
	answers := collectors.TimeToAnswer.Denominator
	add := func(w Duration, minCount, newChats float64, before Duration) {
		e := sel.count(collectors.MessagesOfUsers.Numerator, w, 0).Where(">=", minCount)
		e = sel.withMinCount(e, collectors.Chats.Numerator, w, 0, newChats).
			And(sel.count(answers, w, 0).Where("==", 0)).And(sel.count(answers, before, 0).Where(">", 0))
		sel.addAlert(Alert{
			Window: w.String(), Module: "chats", Settings: s, Expr: e,
			Summary: botChannelText + " has not answered for " + w.amount() +
				": {{ $value | printf \"%.0f\" }} messages of users are without an answer.",
			Description: fmt.Sprintf("In the last %s, users of %s sent {{ $value | printf \"%%.0f\" }} messages and began new chats, and the bot "+
				"answered none.", w.words(), botChannelText),
			Meaning:   "Users write, and the bot does not answer.",
			Threshold: fmt.Sprintf("no answer of the bot in %s, and at least %s of users", w, formatNumber(minCount)),
		})
	}
	add(s.Window, s.MinCount, 3, day)
	add(s.Long, s.LongCount, 3, day)
	s.Severity = lowerSeverity(s.Severity)
	add(s.Quiet, s.QuietCount, 1, max(week, 2*s.Quiet))
}

// costHigh adds the rule for BotModelCostHigh. The LLM cost must be well above two baselines. The
// first is the cost at the same time a week ago. The second is what the current number of chats
// would have cost at last week's cost per chat. It prevents false alerts after a holiday, when last
// week's totals were low. With few or no chats, the second baseline is the week's average cost.
func (sel selection) costHigh(s Spend) {
	cost, in := collectors.Cost.Numerator, collectors.Currency // costs in different currencies cannot be added
	above := func(usual promql.Expr) promql.Expr {
		limit := promql.Number(s.Factor).Mul(usual).Add(promql.Number(s.Above))
		return sel.count(cost, s.Window, 0, in).Compare(">", limit)
	}
	chats, calls := collectors.Chats.Numerator, sel.count(collectors.AllLLMCalls.Numerator, s.Window, 0)
	parts := round(week.seconds() / s.Window.seconds())
	part := sel.count(chats, week, s.Window).Div(sel.count(chats, s.Window, 0)).Where("<", parts).
		Or(promql.Number(0).Mul(calls).Add(promql.Number(parts)))
	e := above(sel.count(cost, s.Window, week, in)).And(above(sel.count(cost, week, s.Window, in).Per(part)))
	a := Alert{
		Expr: e.And(calls.Where(">=", s.MinCount), perBot...),
		Summary: "Language models of " + botChannelText +
			" cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }} in {window:amount}, far more " +
			"than a week ago: something calls them more, or with more text.",
		Description: "In the last {window:words}, the language models of " + botChannelText +
			" cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }}. " +
			"The limit is {factor} times the cost of the same time a week ago, and of as many chats since then, and {above} {{ $labels.currency " +
			"}} more.",
		Cause:   cause{cost, collectors.LLMCost.Labels[3], "Most of the additional cost is of %s."}.annotation(sel.scope, s.Window),
		Meaning: "Language models cost far more than a week ago.",
		Threshold: "in {window}, more than {factor} times the cost of the same time last week, and of as many chats since then, and {above} " +
			"more, in units of the currency, with at least {min_count} calls",
	}
	if s.fixed() {
		const spent = botChannelText + " cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }}"
		a.Expr = sel.count(cost, s.Window, 0, in).Where(">", s.Above).And(calls.Where(">=", s.MinCount), perBot...)
		a.Summary = "Language models of " + spent + " in {window:amount}, which is above the limit."
		a.Description = "In the last {window:words}, the language models of " + spent + ". The limit is {above} {{ $labels.currency }}."
		a.Meaning = "Language models cost more than a fixed limit."
		a.Threshold = "in {window}, more than {above} units of the currency, with at least {min_count} calls"
	}
	sel.addAlert(a)
}
