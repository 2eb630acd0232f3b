package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// onKPIs are the alerts on each bot and channel, by module.
func onKPIs() []row {
	return []row{
		// Handover
		alert("BotHandoverRateHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour, day}, Above: 0.3, MinCount: 50,
		}, share{
			of: collectors.ChatsHandoverRate, rate: "Handover rate", parts: "asked for a human", wholes: "chats",
			summary: "many chats ask for a human", meaning: "An unusual share of chats ask for a human.", cause: topics(session.Escalated),
		}.high),
		alert("BotHandoverRateAboveLastWeek", LastWeek{
			Common: Common{Severity: warning, For: 30 * minute}, Window: 6 * hour, Factor: 1.5, Points: 0.05, MinCount: 200,
		}, share{
			of: collectors.ChatsHandoverRate, rate: "Handover rate", wholes: "chats",
			summary: "more chats ask for a human", meaning: "The handover rate is well above that of the week before.",
		}.rose).named("BotHandoverRateHigh"),
		// It compares with how many chats would ask for a human if the rate were that of earlier days.
		single("BotHandoverFell", Fell{
			Common: Common{Severity: warning, For: 5 * minute}, Window: 2 * hour, Factor: 0.33, MinCount: 20,
		}, func(sel selection, s Fell) promql.Expr {
			rate := collectors.ChatsHandoverRate
			asked := sel.count(rate.Part, s.Window, 0)
			usual := func(ago Duration) promql.Expr {
				return sel.ratio(rate, s.Window, ago).Mul(sel.count(rate.Whole, s.Window, 0))
			}
			few := promql.Number(s.Factor)
			e := asked.Compare("<", few.Mul(usual(day).Where(">=", s.MinCount))).Unless(asked.Compare(">=", few.Mul(usual(week))))
			return sel.enough(e, rate.Part, s.Window, day, s.MinCount)
		}, Alert{
			Summary: "Only {{ $value | printf \"%.0f\" }} chats of " + onChannel +
				" asked for a human in {window:amount}: users may not reach one any more.",
			Description: "In the last {window:words}, {{ $value | printf \"%.0f\" }} chats of " + onChannel +
				" asked for a human, less than {factor:percent} of what the rate of the same time yesterday makes of as many chats.",
			Meaning: "Far fewer chats ask for a human than at the same time yesterday and last week.",
			Threshold: "in {window}, below {factor:percent} of the rate of yesterday, and of last week where that is known, if that is at least " +
				"{min_count} chats on both days",
		}),
		alert("BotHandoverWaitLong", Quantile{
			Common: Common{Severity: warning, For: 10 * minute}, Window: hour, Quantile: 0.75, Above: 5 * minute, MinCount: 20,
		}, quantile{
			of: collectors.WaitForOperator, what: "wait for an operator", counted: "waits",
			summary: "users wait long for a human", meaning: "Operators accept requests late.",
		}.high),
		// It looks at the longest wait at this moment. Some users leave while they wait, which nobody sees before their chat closes, and at
		// night and on holidays nobody may be there. So it needs several requests of which none is accepted, though some were earlier today and
		// at the same time yesterday, and last week where that is known.
		single("BotHandoverWaitingNow", Age{
			Common: Common{Severity: warning, For: 2 * minute}, Above: 10 * minute,
		}, func(sel selection, s Age) promql.Expr {
			const w, few = 30 * minute, 5
			accepted := collectors.All(collectors.HandoverWait)
			e := sel.scope.Of(collectors.HandoverOldestRecentWait).Now().Max(perBot...).Where(">", s.Above.seconds())
			e = sel.enough(e, collectors.Takeovers.Part, w, 0, few).And(sel.count(accepted, w, 0).Where("==", 0)).
				And(sel.count(accepted, 6*hour, 0).Where(">", 0))
			return e.And(sel.around(accepted, w, day).Where(">=", few)).Unless(sel.around(accepted, w, week).Where("==", 0))
		}, Alert{
			Window:  "now",
			Summary: "A user of " + onChannel + " has waited {{ $value | humanizeDuration }} for a human: nobody comes.",
			Description: "Right now, the longest wait for an operator of " + onChannel +
				" is {{ $value | humanizeDuration }}. The limit is {above:amount}.",
			Meaning: "Users are waiting for an operator right now, and nobody comes.",
			Threshold: "a wait longer than {above} in the last hour, and none of at least 5 requests in 30m accepted, though some were in the " +
				"last 6h, and at the same time yesterday and last week",
		}).named("BotHandoverWaitLong"),
		alert("BotHandoverUnanswered", Share{
			Common: Common{Severity: warning, For: 15 * minute}, Windows: []Duration{day}, Above: 0.5, MinCount: 50,
		}, share{
			of: collectors.UnansweredRequests, rate: "Share of unanswered requests for an operator", parts: "were never accepted by an operator",
			wholes:  "requests for an operator",
			summary: "users who ask for a human get none", meaning: "Chats close before an operator accepts the request.",
		}.high),

		// Chats
		alert("BotSilent", Silent{
			Common: Common{Severity: critical}, Window: 10 * minute, MinCount: 20, Long: 45 * minute, LongCount: 15, Quiet: day, QuietCount: 5,
		}, selection.silent),
		// A restart of the bot makes some answers late, which count for the window.
		alert("BotAnswersSlow", Quantile{
			Common: Common{Severity: warning, For: 15 * minute}, Window: 10 * minute, Quantile: 0.9, Above: 10 * second, MinCount: 30,
		}, quantile{
			of: collectors.TimeToAnswer, what: "time to an answer", counted: "answers",
			summary: "users wait for the bot", meaning: "The bot answers slowly.",
		}.high),
		alert("BotFallbackRateHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour}, Above: 0.2, MinCount: 100,
		}, share{
			of: collectors.FallbackRate, rate: "Fallback rate", parts: "were fallbacks", wholes: "bot messages",
			summary: "the bot often does not understand", meaning: "An unusual share of the bot's messages are fallbacks.",
		}.high),
		alert("BotChatsAbandoned", Share{
			Common: Common{Severity: warning, For: 15 * minute}, Windows: []Duration{6 * hour}, Above: 0.3, MinCount: 60,
		}, share{
			of: collectors.AbandonedChats, rate: "Share of abandoned chats", parts: "ended without an answer or with a fallback",
			wholes:  "chats with a user message",
			summary: "many users leave without an answer", meaning: "Chats end after a user message without an answer, or after a fallback.",
			cause: topics(session.Abandoned),
		}.high),

		// Feedback
		alert("BotNegativeFeedbackHigh", Share{
			Common: Common{Severity: warning, For: 30 * minute}, Windows: []Duration{day}, Above: 0.4, MinCount: 100,
		}, share{
			of: collectors.NegativeShare, rate: "Negative share of the ratings", parts: "are negative", wholes: "ratings",
			summary: "users dislike the answers", meaning: "An unusual share of the ratings of responses is negative.",
		}.high),

		// Satisfaction
		single("BotCSATLow", Score{
			Common: Common{Severity: warning, For: hour}, Window: week, Below: 3.5, MinCount: 50,
		}, func(sel selection, s Score) promql.Expr {
			csat := collectors.AverageScore
			sel.limit(csat, s.Below, 0, s.MinCount)
			return sel.enough(sel.ratio(csat, s.Window, 0).Where("<", s.Below), csat.Whole, s.Window, 0, s.MinCount)
		}, Alert{
			Summary: "Average CSAT vote of " + onChannel + " is {{ $value | printf \"%.2f\" }} of 5: users are dissatisfied.",
			Description: "In the last {window:words}, the average CSAT vote of " + onChannel +
				" was {{ $value | printf \"%.2f\" }} of 5. The limit is {below}.",
			Meaning:   "The average CSAT vote is low.",
			Threshold: "average below {below} of at least {min_count} votes in {window}",
		}),
		single("BotCSATDropped", Drop{
			Common: Common{Severity: warning, For: hour}, Window: week, Before: 2, Points: 0.4, MinCount: 200,
		}, func(sel selection, s Drop) promql.Expr {
			csat := collectors.AverageScore
			sel.limit(csat, 0, 0, 0)
			fall := sel.ratio(csat, s.Window, s.Window).Sub(sel.ratio(csat, s.Window, 0)).Where(">", s.Points)
			return sel.both(fall, csat, s.Window, s.Window, s.MinCount)
		}, Alert{
			Summary: "Average CSAT vote of " + onChannel +
				" fell by {{ $value | printf \"%.2f\" }} points: users are less satisfied than before.",
			Description: "In the last {window:words}, the average CSAT vote of " + onChannel +
				", from 1 to 5, was {{ $value | printf \"%.2f\" }} points lower than in the {window:words} before. The limit is {points}.",
			Meaning:   "The average CSAT vote fell compared with the time before.",
			Threshold: "in {window}, more than {points} points below the average of the {window} before, with at least {min_count} votes in both",
		}),
		single("BotCSATResponseCollapsed", Collapse{
			Common: Common{Severity: warning, For: hour}, Window: day, Before: week, Factor: 0.5, MinCount: 100,
		}, func(sel selection, s Collapse) promql.Expr {
			rate := collectors.ResponseRate
			sel.limit(rate, 0, 0, 0)
			return sel.both(sel.ratio(rate, s.Window, 0).Compare("<", sel.times(s.Factor, rate, s.Before, s.Window)), rate, s.Window, s.Before,
				s.MinCount)
		}, Alert{
			Summary: "CSAT response rate of " + onChannel + " fell to {{ $value | humanizePercentage }}: the survey may be broken.",
			Description: "In the last {window:words}, users of " + onChannel +
				" answered {{ $value | humanizePercentage }} of the satisfaction surveys, less than {factor:percent} of the share in the " +
				"{before:words} before.",
			Meaning:   "Users answer far fewer of the satisfaction surveys than before.",
			Threshold: "below {factor:percent} of the response rate of the {before} before, with at least {min_count} surveys in {window}",
		}),

		// Traffic
		alert("BotTrafficStopped", Silence{
			Common: Common{Severity: critical, For: minute},
			Window: 50 * minute, Above: 50,
			BusyWindow: 8 * minute, BusyAbove: 500,
			SmallWindow: 3 * hour, SmallAbove: 15,
			QuietWindow: 3 * day, QuietAbove: 4,
			LowVolume: 100, Weeks: 2, MuteDays: []Date{}, TimeZone: "UTC",
		}, selection.stopped),

		// Models and tools
		alert("BotModelErrorsHigh", Share{
			Common: Common{Severity: warning, For: 5 * minute}, Windows: []Duration{15 * minute, 6 * hour}, Above: 0.1, MinCount: 50,
		}, share{
			of: collectors.FailedModelCalls, rate: "Share of failed model calls", parts: "failed", wholes: "calls of language models",
			summary: "the models behind the assistant do not answer", meaning: "An unusual share of the calls of language models fails.",
			cause: cause{collectors.FailedModelCalls.Part, collectors.LLMCalls.Labels[3], "Most of the additional errors are of %s."},
		}.high),
		alert("BotModelCostHigh", Spend{
			Common: Common{Severity: warning, For: 30 * minute}, Window: day, Weeks: 2, Factor: 2, Above: 5, MinCount: 100,
		}, selection.spend),
		alert("BotToolErrorsHigh", Share{
			Common: Common{Severity: warning, For: 10 * minute}, Windows: []Duration{hour}, Above: 0.2, MinCount: 40,
		}, share{
			of: collectors.FailedCallsOfTools, rate: "Share of failed calls", parts: "failed", wholes: "calls",
			summary: "the assistant cannot do what it needs this tool for", meaning: "An unusual share of the calls of one tool fails.",
			per: []metric.Label{collectors.Tool}, subject: "{{ $labels.tool }}, used by " + onChannel + ",",
		}.high),

		// Quality
		alert("BotBlocksAboveLastWeek", LastWeek{
			Common: Common{Severity: warning, For: 15 * minute}, Window: hour, Factor: 2, Points: 0.05, MinCount: 100,
		}, share{
			of: collectors.BlockedChecks, rate: "Share of blocked messages", wholes: "checked messages",
			summary: "guardrails stop more of what users or models say", meaning: "Guardrails block a far larger share than in the week before.",
		}.rose),
		single("BotEvaluationScoreDropped", Fall{
			Common: Common{Severity: warning, For: hour}, Window: day, Before: week, Points: 0.1, MinCount: 50,
		}, func(sel selection, s Fall) promql.Expr {
			score, of := collectors.AverageGrade, collectors.Evaluator
			before := sel.ratio(score, s.Before, s.Window, of).Sub(promql.Number(s.Points))
			return sel.both(sel.ratio(score, s.Window, 0, of).Compare("<", before), score, s.Window, s.Before, s.MinCount, of)
		}, Alert{
			Summary: "Average score that {{ $labels.evaluator }} gives " + onChannel +
				" fell to {{ $value | printf \"%.2f\" }}: answers got worse, or are judged otherwise.",
			Description: "In the last {window:words}, the average score from 0 to 1 that {{ $labels.evaluator }} gave " + onChannel +
				" was {{ $value | printf \"%.2f\" }}, at least {points} lower than in the {before:words} before.",
			Meaning:   "The average score of an evaluator fell compared with the days before.",
			Threshold: "in {window}, more than {points} below the average of the {before} before, with at least {min_count} scores in both",
		}),

		// Events
		alert("BotEventsLate", Quantile{
			Common: Common{Severity: warning, For: 30 * minute}, Window: 15 * minute, Quantile: 0.9, Above: 15 * minute, MinCount: 20,
		}, quantile{
			of: collectors.DelayOfEvents, what: "delay of events", counted: "events",
			summary: "KPIs lag behind what happens", meaning: "Events reach the stream long after they happened.",
		}.high),
	}
}

// silent looks for answers: greetings and proactive messages go on when the bot does not. It leaves out bots whose users talk only to
// operators: then no chat begins. A producer that never says what the bot writes is not silent, either.
func (sel selection) silent(s Silent) {
	answers := collectors.TimeToAnswer.Whole
	add := func(w Duration, least, newChats float64, before Duration) {
		e := sel.count(collectors.MessagesOfUsers.Part, w, 0).Where(">=", least)
		e = sel.enough(e, collectors.Chats.Part, w, 0, newChats).
			And(sel.count(answers, w, 0).Where("==", 0)).And(sel.count(answers, before, 0).Where(">", 0))
		sel.alert(Alert{
			Window: w.String(), Module: "chats", Settings: s, Expr: e,
			Summary: onChannel + " has not answered for " + w.amount() +
				": {{ $value | printf \"%.0f\" }} messages of users are without an answer.",
			Description: fmt.Sprintf("In the last %s, users of %s sent {{ $value | printf \"%%.0f\" }} messages and began new chats, and the bot "+
				"answered none.", w.words(), onChannel),
			Meaning:   "Users write, and the bot does not answer.",
			Threshold: fmt.Sprintf("no answer of the bot in %s, and at least %s of users", w, number(least)),
		})
	}
	add(s.Window, s.MinCount, 3, day)
	add(s.Long, s.LongCount, 3, day)
	s.Severity = lower(s.Severity)
	add(s.Quiet, s.QuietCount, 1, max(week, 2*s.Quiet))
}

// spend compares with the same time a week ago, and with what as many chats cost since then: after a holiday, all of that week is low.
// Where there are no chats, or few, it is the mean of the week.
func (sel selection) spend(s Spend) {
	cost, in := collectors.Cost.Part, collectors.Currency // sums in two currencies say nothing
	above := func(usual promql.Expr) promql.Expr {
		limit := promql.Number(s.Factor).Mul(usual).Add(promql.Number(s.Above))
		return sel.count(cost, s.Window, 0, in).Compare(">", limit)
	}
	chats, calls, parts := collectors.Chats.Part, sel.count(collectors.ModelCalls.Part, s.Window, 0), round(week.seconds()/s.Window.seconds())
	part := sel.count(chats, week, s.Window).Div(sel.count(chats, s.Window, 0)).Where("<", parts).
		Or(promql.Number(0).Mul(calls).Add(promql.Number(parts)))
	e := above(sel.count(cost, s.Window, week, in)).And(above(sel.count(cost, week, s.Window, in).Per(part)))
	a := Alert{
		Expr: e.And(calls.Where(">=", s.MinCount), perBot...),
		Summary: "Language models of " + onChannel + " cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }} in {window:amount}, far more " +
			"than a week ago: something calls them more, or with more text.",
		Description: "In the last {window:words}, the language models of " + onChannel +
			" cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }}. " +
			"The limit is {factor} times the cost of the same time a week ago, and of as many chats since then, and {above} {{ $labels.currency " +
			"}} more.",
		Cause:   cause{cost, collectors.LLMCost.Labels[3], "Most of the additional cost is of %s."}.annotation(sel.scope, s.Window),
		Meaning: "Language models cost far more than a week ago.",
		Threshold: "in {window}, more than {factor} times the cost of the same time last week, and of as many chats since then, and {above} " +
			"more, in units of the currency, with at least {min_count} calls",
	}
	if s.fixed() {
		const spent = onChannel + " cost {{ $value | printf \"%.2f\" }} {{ $labels.currency }}"
		a.Expr = sel.count(cost, s.Window, 0, in).Where(">", s.Above).And(calls.Where(">=", s.MinCount), perBot...)
		a.Summary = "Language models of " + spent + " in {window:amount}, which is above the limit."
		a.Description = "In the last {window:words}, the language models of " + spent + ". The limit is {above} {{ $labels.currency }}."
		a.Meaning = "Language models cost more than a fixed limit."
		a.Threshold = "in {window}, more than {above} units of the currency, with at least {min_count} calls"
	}
	sel.alert(a)
}
