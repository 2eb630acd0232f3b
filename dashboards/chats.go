package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	outcomeLabel = collectors.ChatsOutcome.Label("outcome")

	chatOutcomes = []labelStyle{
		{"resolved", "resolved", positive}, {"contained", "contained", primary}, {"transferred", "transferred", third},
		{"escalated", "escalated", second}, {"abandoned", "abandoned", negative}, {"unengaged", "unengaged", neutral},
	}
)

const noContainment = "No closed chats, or too many still open"

const noFallback = "No message.bot events with fallback"

const noClosedChats, noStartedChats, noAnswer, noOutreach = "No recent data on closed chats", "No recent data on chats",
	"No message.bot replies", "No message.bot events with proactive"

func chatsModule() module {
	return module{
		uid: "bot-chats", title: "Chats", fill: chatsBoard,
		description: "Shows how many chats users start and how they end. A chat is one conversation session. It closes when the bot " +
			"ends it or after an idle timeout. Opening the bot in another window or page starts a new chat.",
		headlines: func(b *board) headlines {
			return headlines{
				numbers: []*panel{b.kpi(collectors.Chats).noValue(noStartedChats), b.kpi(collectors.Containment).noValue(noContainment)},
				trends:  []*panel{b.containmentTrend(), b.countTrend(collectors.Chats).noValue(noStartedChats)},
			}
		},
	}
}

// containmentTrend takes its peaks from the abandoned chats, because the escalated chats of a busy bot would peak every night.
func (b *board) containmentTrend() *panel {
	notAbandoned := promql.Number(1).Sub(b.ratePeaks(collectors.AbandonedChats))
	return b.rateTrendOver(collectors.Containment, nil, wholeDays).
		withShortWindow(nameWithWindow("rate", smoothing), b.trailing(collectors.Containment, smoothing, ""), second).
		withPeaks("not abandoned, "+peakLine, "the percentage of chats that were not abandoned", overWholeDays, notAbandoned).
		noValue(noContainment)
}

// repeatContactRate shows the share of contained chats (those that the bot handled without a human)
// whose user returned within three days. A user who returns that soon probably did not get
// what they needed. The panel always covers a whole week, because the original chats and the repeat
// contacts fall on different weekdays.
func (b *board) repeatContactRate() *panel {
	const threeDays, begin promql.Window = "3d", "10d"
	handled := []any{session.Contained, session.Resolved, session.Transferred}
	ended := collectors.All(collectors.ChatsOutcome).Is(outcomeLabel.Name, handled...)
	recontacted := collectors.All(collectors.ChatsRecontacted).Is(outcomeLabel.Name, handled...)
	share := b.scope.KPI(count(recontacted), week, "").Div(b.scope.KPI(count(ended), week, threeDays).Where(">=", minSampleSize))
	return b.stat("Repeat contact rate (72 h)",
		"How often a user starts another chat within 72 hours after the bot handled their chat alone. Lower is better, because these "+
			"users probably still need help.\n\n"+
			"The rate divides two counts:\n\n"+
			"- Repeat contacts in the 7 days before the end of the selected time range.\n"+
			"- Chats handled without a human agent. They are also counted over 7 days, but 3 days earlier, because users have 3 days "+
			"to come back.\n\n"+
			"The panel assumes the default of the exporter's setting chats.recontact_window. With another value, it counts the repeat "+
			"contacts within that time, but the title and the 3 days stay the same.").
		instant("", share.Func("clamp_max", 1).AndAny(b.of(collectors.ChatsStarted).Ago(begin).EachOver("last_over_time", recentWindow))).
		set(unit(unitShare), decimals(1)).noValue("Requires 10 days of data")
}

func chatsBoard(b *board) {
	b.statusLine()
	b.alertCharts(
		b.linkToBreakdowns(b.rateTrend(collectors.FallbackRate, collectors.FallbackBaseline)).noValue(noFallback),
		b.rateTrend(collectors.AbandonedChats, collectors.AbandonmentBaseline).noValue(noClosedChats),
		b.lines("User messages and replies", "Number of user messages, and of the bot's replies to them. If messages continue while "+
			"replies stop, the bot is not responding. Greetings and proactive messages are not replies.").
			series("user messages", b.perStep(collectors.UserMessageCount), color(second)).
			series("bot replies", b.perStep(count(collectors.BotAnswers)), color(primary)).
			watchedBy("BotSilent").noValue(noMessage),
		b.quantileTrend("Response time", "the time from a user's first unanswered message to the bot's reply", collectors.TimeToAnswer).
			noValue(noAnswer),
	)
	b.line(tileHeight,
		b.kpi(collectors.Chats).noValue(noStartedChats),
		b.kpi(collectors.Containment).noValue(noContainment),
		b.kpi(collectors.AbandonedChats).noValue(noClosedChats),
		b.kpi(collectors.FallbackRate).noValue(noFallback),
	)
	b.line(8,
		b.containmentTrend(),
		b.bars("Chats over time", "Number of chats that users started, by channel.").
			partsOver(collectors.Chats, metric.Channel).withComparison(collectors.Chats).noValue(noStartedChats),
		b.bars("Chat outcomes over time", "Closed chats by outcome. Each chat gets the first outcome in this list that applies.\n\n"+
			"- **Escalated**: the user asked for a human agent or a ticket, or a human agent took part.\n"+
			"- **Unengaged**: the user sent no message.\n"+
			"- **Resolved**: the bot marked the chat as resolved.\n"+
			"- **Transferred**: the chat was passed to another bot.\n"+
			"- **Abandoned**: the bot did not answer or did not understand the last user message, or the user dropped a workflow.\n"+
			"- **Contained**: any other chat. The bot answered, and no human agent was needed.").
			partsOver(countAll(collectors.ChatsOutcome), outcomeLabel, chatOutcomes...).noValue(noClosedChats),
	)
	for i, p := range []*panel{
		b.multiStat("Chat frequency and duration", "How long chats last and how often users chat.\n\n"+
			"- **Average chat duration**: time from the start of a chat to its last activity.\n"+
			"- **Chats per user**: chats divided by unique users, over the period selected under \"User "+
			"window\", if Prometheus has data for all of it.", collectors.AverageChatDuration).
			instant("chats per user"+userWindowSuffix, b.perUser(collectors.Chats), decimals(2)).noValue(noClosedChats),
		b.repeatContactRate(),
		b.kpi(collectors.ProactiveReplyRate).noValue(noOutreach),
	} {
		b.place(p.withWidth(6), 18, b.y+4*uint32(i), 4)
	}
	b.line(12, b.botChannelTable("Bots and channels", "Chats for each bot and channel. A closed chat counts as engaged if the user "+
		"sent a message or the chat was escalated to a human agent.\n\n"+
		"- **Containment rate**: percentage of engaged chats that were neither escalated nor abandoned, without the chats that "+
		"were transferred to another bot.\n"+
		"- **Abandonment rate**: percentage of engaged chats in which the bot did not answer or did not understand the last user "+
		"message, or the user dropped a workflow.\n"+
		"- **Fallback rate**: percentage of bot messages, except proactive ones, saying that the bot did not understand.").
		kpi("Chats", collectors.Chats, bar(primary)...).
		incompleteColumn(collectors.ChatsOutcome).
		kpi("Containment rate", collectors.Containment).
		kpi("Abandonment rate", collectors.AbandonedChats).
		kpi("Fallback rate", collectors.FallbackRate).sortBy("Chats").noValue(noStartedChats).withWidth(18))
}
