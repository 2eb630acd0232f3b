package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	outcomeLabel = collectors.ChatsOutcome.Labels[2]

	chatOutcomes = []labelStyle{
		{"resolved", "resolved", positive}, {"contained", "contained", primary}, {"transferred", "passed on", third},
		{"escalated", "with a human", second}, {"abandoned", "abandoned", negative}, {"unengaged", "said nothing", neutral},
	}
)

const noClosedChats, noStartedChats, noAnswer, noOutreach = "No recent data on closed chats", "No recent data on chats",
	"No recent data on answers", "No recent data on outreach"

func chatsModule() module {
	return module{
		uid: "bot-chats", title: "Chats", fill: chatsBoard,
		description: "Chat sessions: a chat starts when a user does something in it, and ends by closing or by silence. The assistant opened " +
			"in another window or page is a new chat. How long a silence ends a chat depends on the channel.",
		headlines: func(b *board) headlines {
			return headlines{
				numbers: []*panel{b.volume(collectors.Chats).noValue(noStartedChats), b.kpi(collectors.Containment).noValue(noClosedChats)},
				trends:  []*panel{b.trend(collectors.Chats).noValue(noStartedChats)},
			}
		},
	}
}

// noRepeatContact shows the share of contained chats (those that the bot handled without a human)
// whose user did not return within three days. A user who returns that soon probably did not get
// what they needed. The panel always covers a whole week, because the original chats and the repeat
// contacts fall on different weekdays.
func (b *board) noRepeatContact() *panel {
	const threeDays, begin promql.Window = "3d", "10d"
	ended := collectors.Containment.Numerator
	recontacted := collectors.All(collectors.ChatsRecontacted).Is(outcomeLabel.Name, session.Contained, session.Resolved, session.Transferred)
	share := b.scope.KPI(count(recontacted), week, "").Div(b.scope.KPI(count(ended), week, threeDays).Where(">=", minSampleSize))
	return b.stat("Held for three days (last 7 days)",
		"Share of the contained chats whose user did not start another chat within three days: those who came back in 7 days, whatever time "+
			"range is selected, against the chats that closed three days before.").
		instant("", promql.Number(1).Sub(share).Func("clamp_min", 0).And(b.of(collectors.ChatsStarted).Ago(begin).Now().Sum())).
		set(unit(unitShare), decimals(1)).noValue("Needs 10 days with chats")
}

func chatsBoard(b *board) {
	b.statusRow()
	b.line(6,
		b.volume(collectors.Chats).noValue(noStartedChats),
		b.kpi(collectors.Containment).noValue(noClosedChats),
		b.kpi(collectors.AbandonedChats).noValue(noClosedChats),
		b.kpi(collectors.FallbackRate).noValue(noMessage),
	)
	b.line(8,
		b.bars("Abandoned by assistant over time", "Chats that a user left without an answer, or after the assistant did not understand, when "+
			"they closed: the seven assistants and channels with the most, and all others. An assistant that is silent stands out.").
			topSeries(b.scope.Series(collectors.AbandonedChats.Numerator.Series[0]), botChannel...).watchedBy("BotSilent").noValue(noClosedChats),
		b.bars("Outcome of chats", "Chats that closed, by their one outcome: a human was requested or took part; the user said nothing; it was "+
			"marked as resolved; it was passed on to another assistant; the user left without an answer; or the assistant answered to the end.").
			partsOver(countAll(collectors.ChatsOutcome), outcomeLabel, chatOutcomes...).noValue(noClosedChats),
	)
	q, slow := 0.9, b.limits(collectors.TimeToAnswer)
	answers := b.of(collectors.ResponseTime).Is(sender, "bot")
	b.line(8,
		b.bars("Chats over time", "Chat sessions that users started, by channel, and all of the earlier time.").
			partsOver(collectors.Chats, metric.Channel).withComparison(collectors.Chats).noValue(noStartedChats),
		b.lines("Time to the first answer over time", "Median and "+percentileName(q)+
			" of the time from an unanswered message of a user to the answer of the assistant. The line is where the alert begins."+estimateNote).
			series("median", quantile(0.5, answers, promql.Interval), color(primary)).
			series(percentileName(q), quantile(q, answers, promql.Interval), color(second)).
			set(unit(unitSeconds)).limitLine(slow[0]).noValue(noAnswer),
	)
	for i, p := range []*panel{
		b.multiStat("Chats of a user", "How often users return: chats that started in the window, for each of its users. And how long a chat "+
			"lasts on average, without the silence that ended it.", collectors.LengthOfChat).
			instant("chats in the "+userWindowText, b.perUser(collectors.Chats), decimals(2)).noValue(noClosedChats),
		b.noRepeatContact(),
		b.kpi(collectors.ProactiveReplyRate).noValue(noOutreach),
	} {
		b.place(p.withWidth(6), 18, b.y+4*uint32(i), 4)
	}
	b.line(12, b.botChannelTable("Assistants and channels", "Chats and their outcomes for each assistant and channel.").
		kpi("Chats", collectors.Chats, bar(primary)...).
		kpi("Containment", collectors.Containment).
		kpi("Abandoned", collectors.AbandonedChats).
		kpi("Fallback rate", collectors.FallbackRate).sortBy("Chats").noValue(noStartedChats).withWidth(18))
}
