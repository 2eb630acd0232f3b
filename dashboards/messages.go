package dashboards

import (
	"fmt"
	"math"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	sender     = collectors.Messages.Label("sender")
	inputLabel = collectors.MessageInputs.Label("input")
	senders    = []labelStyle{{"user", "users", primary}, {"bot", "bots", third}, {"operator", "human agents", second}}
)

const noMessage, noFullDay = "No recent data on messages", "No completed day in this time range"

func messagesModule() module {
	return module{
		uid: "bot-messages", title: "Messages", fill: messagesBoard,
		description: "Shows how many messages users, bots and human agents send, how active users are, and which types of input they use.",
	}
}

func messagesBoard(b *board) {
	b.row(rangeRow)
	b.line(tileHeight,
		b.kpi(collectors.AllMessages).noValue(noMessage),
		b.multiStat("Messages per user", "Average number of messages that a user sends.\n\n"+
			"- **Per day**: covers the days that ended in the selected time range.\n"+
			"- **Per chat**: covers the chats that closed in the selected time range.\n"+
			"- **Per user**: covers the last 1, 7 or 30 days (see \"User window\"), if Prometheus has data for all of them.",
			collectors.MessagesPerUserPerDay, collectors.MessagesPerChat).
			instant("messages per user"+userWindowSuffix, b.perUser(collectors.UserMessageCount), decimals(1)).noValue(noMessage),
	)
	b.line(chartHeight,
		b.bars("Messages over time", "Number of messages, by sender. If user messages continue while bot messages stop, the bot is not "+
			"responding.").
			partsOver(collectors.AllMessages, sender, senders...).withComparison(collectors.AllMessages).noValue(noMessage),
	)
	b.line(13, // with less height, the bar labels would be cut off
		b.breakdown("Type of interaction", "Number of user messages by input type, such as typed text, a button, voice or an attachment.").
			parts(countAll(collectors.MessageInputs), inputLabel).noValue(noMessage).withWidth(6),
		b.breakdown("Messages per user per day", "How many messages users send in one day. For example, the \"6–8\" bar is the "+
			"percentage of a day's users who sent 6 to 8 messages.\n\n"+
			"Only days that ended in the selected time range are included.").
			distribution(collectors.UserMessages, integerBucketName).noValue(noFullDay).withWidth(6),
		b.botChannelTable("Bots and channels", "Number of messages for each bot and channel. \"Messages\" includes messages from users, "+
			"bots and human agents.").
			kpi("Messages", collectors.AllMessages, bar(primary)...).
			kpi("User messages", collectors.UserMessageCount).sortBy("Messages").noValue(noMessage),
	)
}

// perUser returns the count k divided by the number of unique users, both over the rolling window. It has no result unless
// Prometheus has samples from the start of that window, because the exporter counts the users of the whole window regardless.
func (b *board) perUser(k collectors.KPI) promql.Expr {
	atStart := b.scope.Series(k.Numerator.Series[0]).Ago(userWindow).EachOver("last_over_time", recentWindow)
	return b.scope.KPI(k, userWindow, "").Per(b.total(collectors.UniqueUsers)).AndAny(atStart)
}

// integerBucketName names a histogram bucket by the integers that it contains, such as "3–5" or
// "21+".
func integerBucketName(from, to float64) string {
	switch {
	case math.IsInf(to, 1):
		return fmt.Sprintf("%v+", from+1)
	case to > from+1 && from >= 0:
		return fmt.Sprintf("%v–%v", from+1, to)
	}
	return fmt.Sprint(to)
}
