package verdict

import (
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// A follow-up is a user's message to the help desk in a case, more than readMargin after the previous chat. Without that case, it looks
// like an abandoned or escalated chat. In parts of a large stream, only the release has enough history to recognize follow-ups, so they
// would make the baseline look worse.

// minFollowUpShare is the number of follow-ups per chat from which they are worth a much longer read.
const minFollowUpShare = 0.002

// hasFollowUps reports whether a period with the given number of chats has enough follow-ups to distort a comparison.
func (c *Collector) hasFollowUps(span timetext.TimeRange, total int) bool {
	userMessages := c.Counter(chats.RepeatedRate.PerChat.Denominator, "")
	lastActivity := map[string]int64{} // keyed by chat ID
	followUps := 0
	for _, record := range c.startedBetween(span.From.Add(-readHistory-readMargin), span.To) {
		if !record.IsChat() {
			continue
		}
		previous, hasPrevious := lastActivity[record.ID]
		lastActivity[record.ID] = record.Last
		followsPause := hasPrevious && record.Start-previous > int64(readMargin)
		isInCase := !record.End.Started && userMessages.In(record) > 0
		if followsPause && isInCase && record.Start >= span.From.UnixNano() {
			followUps++
		}
	}
	return float64(followUps) > minFollowUpShare*float64(total)
}

// judgeWithCases is like readAndJudge, but also reads the events between the ranges, and back to the oldest case that they can have.
// It keeps only the chats of the ranges in memory.
func judgeWithCases(ctx context.Context, in *input.Events, o Options, part input.ReadOptions) (*Result, input.ReadResult, error) {
	ranges := part.Ranges
	isInRanges := func(record *chats.Record) bool {
		start := time.Unix(0, record.Start)
		return slices.ContainsFunc(ranges, func(r timetext.TimeRange) bool {
			hasEnded := !r.To.IsZero() && start.After(r.To)
			return !start.Before(r.From) && !hasEnded
		})
	}
	leadIn := session.CaseWindow + in.Config.KPIs.Session.LongestTimeout()
	part.Ranges = []timetext.TimeRange{{From: ranges[0].From.Add(-leadIn), To: ranges[len(ranges)-1].To}}
	return readAndJudge(ctx, in, o, part, isInRanges)
}
