package dashboards

import (
	"fmt"
	"math"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var (
	sender     = collectors.Messages.Labels[2]
	inputLabel = collectors.MessageInputs.Labels[2]
	senders    = []labelStyle{{"user", "users", primary}, {"bot", "assistant", third}, {"operator", "operators", second}}
)

const noMessage, noFullDay = "No recent data on messages", "No recent data on full days"

func messagesModule() module {
	return module{
		uid: "bot-messages", title: "Messages", fill: messagesBoard,
		description: "How many messages users exchange with the assistant: how engaged they are, the volume of conversations, and the type of " +
			"interactions.",
	}
}

func messagesBoard(b *board) {
	b.statusRow()
	b.place(b.volume(collectors.AllMessages).noValue(noMessage).withWidth(6), 18, b.y, 4)
	b.place(b.multiStat("Messages of a user", "How many messages a user sends on average: on a day, for the days that ended in the selected "+
		"time range, and in a chat that closed in it.",
		collectors.MessagesOfUserPerDay, collectors.MessagesPerChat).
		instant("in the "+userWindowText, b.perUser(collectors.MessagesOfUsers), decimals(1)).noValue(noMessage).withWidth(6), 18, b.y+4, 5)
	b.line(9,
		b.bars("Messages over time", "Messages by who sent them, and all messages at the earlier time. Users who write while the assistant is "+
			"silent get no answer.").
			partsOver(collectors.AllMessages, sender, senders...).withComparison(collectors.AllMessages).noValue(noMessage).withWidth(18),
	)
	b.line(13, // with less height, the bar labels would be cut off
		b.breakdown("Type of interaction", "Messages of users by kind of input: typed text, a button, voice, an attachment.").
			parts(countAll(collectors.MessageInputs), inputLabel).noValue(noMessage).withWidth(6),
		b.breakdown("Users of a day by messages", "Share of a day's users who sent so many messages on that day, for the days that ended in "+
			"the selected time range.").
			distribution(collectors.UserMessages, integerBucketName).noValue(noFullDay).withWidth(6),
		b.botChannelTable("Assistants and channels", "Messages for each assistant and channel.").
			kpi("Messages", collectors.AllMessages, bar(primary)...).
			kpi("Of users", collectors.MessagesOfUsers).sortBy("Messages").noValue(noMessage),
	)
}

// perUser returns the count k divided by the number of unique users, both over the rolling window.
func (b *board) perUser(k collectors.KPI) promql.Expr {
	return b.scope.KPI(k, userWindow, "").Per(b.total(collectors.UniqueUsers))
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
