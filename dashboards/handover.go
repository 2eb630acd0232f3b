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

const noRequest, noTakeover, noAccepted = "No recent data on handover requests", "No recent data on takeover requests",
	"No recent data on accepted requests"

func handoverModule() module {
	return module{
		uid: "bot-handover", title: "Handover", fill: handoverBoard,
		description: "Shows how often users ask for a human agent and how long they wait. A user can ask for a takeover (a human agent " +
			"joins the chat) or for a ticket.",
		headlines: func(b *board) headlines {
			return headlines{numbers: []*panel{b.kpi(collectors.ChatsHandoverRate).noValue(noStartedChats)}}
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
	q := b.alertLimits[collectors.WaitForOperator.Name].Quantile

	b.statusLine(b.stat("Waiting for a human agent", "Number of users who are waiting for a human agent to join their chat, and the "+
		"longest current wait. Users who asked more than an hour ago are not counted, because they have probably "+
		"left."+endOfRangeNote).
		instant("users", waiting.Now().Sum().And(inChat())).
		instant("longest wait", b.of(collectors.HandoverOldestRecentWait).Now().Max().And(inChat()), units[collectors.UnitSeconds]...).
		noValue(noTakeover))
	b.alertCharts(
		b.alertChart("Handover rate vs. threshold", "BotHandoverRateHigh"),
		b.alertChart("Handover rate vs. last week", "BotHandoverRateAboveLastWeek"),
		b.alertChart("Handovers vs. expected minimum", "BotHandoverFell"),
		b.alertChart("Wait time vs. threshold", "BotHandoverWaitLong"),
		b.alertChart("Current wait vs. threshold", "BotHandoverWaitingNow"),
		b.alertChart("Missed handovers vs. threshold", "BotHandoverUnanswered"),
	)
	b.line(6,
		b.kpi(collectors.ChatsHandoverRate).noValue(noStartedChats),
		b.kpi(collectors.UsersHandoverRate).noValue(noStartedChats),
		b.kpi(collectors.UnansweredRequests).noValue(noTakeover),
		b.multiStat("Human agent responsiveness", "How quickly human agents respond, on average.\n\n"+
			"- **Handover wait time**: from a request for a human agent until an agent accepts it or sends a message.\n"+
			"- **Time to first message**: from the first request in a chat until the human agent's first message.",
			collectors.WaitForOperator).
			instant("time to first message", b.total(mean(collectors.HandoverFirstResponse)), units[collectors.UnitSeconds]...).
			noValue(noAccepted),
	)
	b.line(8,
		b.trend(collectors.ChatsHandoverRate).noValue(noStartedChats),
		b.trend(collectors.UnansweredRequests).noValue(noTakeover),
	)
	b.line(8,
		b.bars("Handover requests over time", "Number of requests for a human agent, by cause.\n\n"+
			"- **Direct**: the user asked explicitly.\n"+
			"- **After fallback**: the bot had just failed to understand the user.\n"+
			"- **After operator button**: the user clicked the button that requests a human "+
			"agent.").partsOver(requests, cause, causes...).noValue(noRequest),
		b.quantileTrend("Handover wait time", "the time that users wait for a human agent", collectors.WaitForOperator).noValue(noAccepted),
	)
	b.line(7,
		b.multiStat("Chats with and without requests", "Number of chats with and without a request for a human agent.",
			collectors.ChatsWithRequests, collectors.ChatsWithoutRequests).noValue(noStartedChats),
		b.breakdown("Requests by cause", "Number of requests for a human agent, by cause.\n\n"+
			"- **Direct**: the user asked explicitly.\n"+
			"- **After fallback**: the bot had just failed to understand the user.\n"+
			"- **After operator button**: the user clicked the button that requests a human agent.").
			parts(requests, cause, causes...).noValue(noRequest),
		b.breakdown("Takeovers and tickets", "Number of handover requests, by type.\n\n"+
			"- **Human takeover**: a human agent is asked to join the chat.\n"+
			"- **Ticket**: the request is handled later, outside the chat.").
			parts(requests, via, handoverMethods...).noValue(noRequest),
	)
	b.line(9, b.botChannelTable("Bots and channels", "Requests for a human agent, for each bot and channel.\n\n"+
		"- **Chat handover rate**: percentage of chats with such a request.\n"+
		"- **Missed handover rate**: percentage of waits in which the chat closed before a human agent joined.").
		kpi("Chats with requests", collectors.ChatsWithRequests, bar(primary)...).
		kpi("Chat handover rate", collectors.ChatsHandoverRate).
		kpi("Missed handover rate", collectors.UnansweredRequests).
		column("Waiting now", waiting.Now().Sum(botChannel...).And(inChat(botChannel...))).
		quantileColumn("Wait time, "+percentileName(q), q, collectors.WaitForOperator).
		sortBy("Chats with requests").noValue(noStartedChats))
}
