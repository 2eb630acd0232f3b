package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	cause = collectors.HandoverRequests.Labels[2]
	via   = collectors.HandoverRequests.Labels[3]

	causes = []labelStyle{{"direct", "direct", primary}, {"after_fallback", "after fallback", warning},
		{"operator_button", "after operator button", second}}
	handoverMethods = []labelStyle{{"takeover", "human takeover", primary}, {"ticket", "ticket", second}}
)

const noRequest, noTakeover, noAccepted = "No recent data on requests", "No recent data on takeover requests",
	"No recent data on accepted requests"

func handoverModule() module {
	return module{
		uid: "bot-handover", title: "Handover", fill: handoverBoard,
		description: "How users ask for a human during a conversation, whether through Human Takeover or ticket creation.",
		headlines: func(b *board) headlines {
			p := b.kpi(collectors.ChatsHandoverRate).noValue(noStartedChats)
			*p.Title = "Handover rate" // the full name does not fit
			return headlines{numbers: []*panel{p}}
		},
	}
}

func handoverBoard(b *board) {
	requests, waiting := countAll(collectors.HandoverRequests), b.of(collectors.HandoverWaitingRecent)
	// Show the number of waiting users only for bots that hand chats over to a live human agent. If
	// a bot only creates tickets, no events report who is waiting, and 0 would be misleading.
	inChat := func(by ...metric.Label) promql.Expr {
		return b.of(collectors.HandoverRequests).Is(via, "takeover").Now().Sum(by...).Where(">", 0)
	}
	q, limits := b.alertLimits[collectors.WaitForOperator.Name].Quantile, b.limits(collectors.WaitForOperator)
	wait := func(q float64) promql.Expr { return quantile(q, b.of(collectors.HandoverWait), promql.Interval) }

	b.statusRow(b.stat("Waiting now", "Open chats with a takeover request of the last hour that no operator has accepted, and how long the "+
		"first of these users has waited. Who asked before has left, though the chat may stay open for a day."+endOfRangeNote).
		instant("users", waiting.Now().Sum().And(inChat())).
		instant("longest wait", b.of(collectors.HandoverOldestRecentWait).Now().Max().And(inChat()), units[collectors.UnitSeconds]...).
		watchedBy("BotHandoverWaitLong").noValue(noTakeover))
	b.line(6,
		b.kpi(collectors.ChatsHandoverRate).noValue(noStartedChats),
		b.kpi(collectors.UnansweredRequests).noValue(noTakeover),
		b.multiStat("Operators", "How long users wait on average for the operator who accepts their first request, and for the first message of "+
			"an operator after it.",
			collectors.WaitForOperator).instant("first message", b.total(mean(collectors.HandoverFirstResponse)), units[collectors.UnitSeconds]...).
			noValue(noAccepted),
	)
	b.line(8,
		b.bars("Requests over time", "Requests for a human, by cause.").partsOver(requests, cause, causes...).noValue(noRequest),
		b.lines("Wait over time", "Median and "+percentileName(q)+
			" of the wait for an operator. The line is where the alert on "+percentileName(q)+
			" begins."+estimateNote).
			series("median", inMinutes(wait(0.5)), color(primary)).
			series(percentileName(q), inMinutes(wait(q)), color(second)).
			set(unit(unitMinutes)).limitLine(upperLimit(limits[0].Critical/60)).noValue(noAccepted),
	)
	b.line(7,
		b.multiStat("Users and chats with requests", "Chats with and without requests are all chats of the selected time range. The human "+
			"handover rate is the share of the window's users who asked for a human.",
			collectors.ChatsWithRequests, collectors.ChatsWithoutRequests).
			instant("of users, "+userWindowText, b.total(collectors.UsersHandoverRate), units[collectors.UnitRatio]...).noValue(noStartedChats),
		b.breakdown("Requests by cause", "Requests for a human by cause: asked directly, after an answer that failed, or by the operator "+
			"button.").
			parts(requests, cause, causes...).noValue(noRequest),
		b.breakdown("Takeover and ticket", "Requests through Human Takeover in the chat, and through ticket creation.").
			parts(requests, via, handoverMethods...).noValue(noRequest),
	)
	b.line(9, b.botChannelTable("Assistants and channels", "Handover for each assistant and channel.").
		kpi("With requests", collectors.ChatsWithRequests, bar(primary)...).
		kpi("Handover rate", collectors.ChatsHandoverRate).
		kpi("Unanswered", collectors.UnansweredRequests).
		column("Waiting now", waiting.Now().Sum(botChannel...).And(inChat(botChannel...))).
		quantileColumn("Wait, "+percentileName(q), q, collectors.WaitForOperator).sortBy("With requests").noValue(noStartedChats))
}
