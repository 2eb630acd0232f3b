package report

import (
	"iter"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The help desk often ends its chats, whereas the other chats have to time out. Until they do, a new bot would seem to contain no chat.

// openChatsReason continues a sentence after "because".
const openChatsReason = "most chats are still open, and get their outcomes when they end or time out"

// closedChats is the signal that the rates of outcomes lack until then.
var closedChats = &collectors.Signal{Name: "closed chats", Reason: openChatsReason}

// ownOutcomes is the signal that the containment rate of a router bot lacks.
var ownOutcomes = &collectors.Signal{Name: "own outcomes", Reason: "the bot transfers most chats to other bots, whose rates include them"}

// The indexes of the KPIs in Query.Progress.
const (
	chatsStarted = iota
	chatsClosed
	chatsClosedWithBot
	chatsTransferred
)

// progressQuery returns Query.Progress, which has a span for each day of both periods. Long periods need no such detail.
func progressQuery(p Period) *Query {
	closed := collectors.All(collectors.ChatsOutcome)
	q := &Query{By: []metric.Label{metric.Bot, metric.Channel}, KPIs: []collectors.KPI{
		chatsStarted:       collectors.Chats,
		chatsClosed:        collectors.Number("", "", closed),
		chatsClosedWithBot: collectors.Number("", "", closed.Not("outcome", session.Escalated, session.Unengaged)),
		chatsTransferred:   collectors.Number("", "", closed.Is("outcome", session.Transferred)),
	}}
	step := Day
	if daysIn(p.TimeRange) > 366 {
		step = stepFor(p.Length())
	}
	earlier := timetext.TimeRange{From: p.Previous(p.TimeRange).From, To: p.From}
	q.Spans = slices.Concat(Period{TimeRange: earlier.Since(epoch)}.Split(step), p.Split(step))
	return q
}

// isOutcomeRate reports whether the value of k depends on the mix of outcomes among the closed chats.
func isOutcomeRate(k *collectors.KPI) bool {
	return hasSampleSize(k) && slices.Contains(k.Denominator.Series[0].Metric.LabelNames(), "outcome")
}

// awaitsOutcomes reports whether it is too early at the end of a day for the rates of the outcomes of some bots and channels.
// That is the case if their open chats are more than twice as many as the chats that have closed without a human agent.
func (r *Report) awaitsOutcomes(within Pair, day time.Time) bool {
	var open, closedWithBot float64
	for _, counts := range r.progressOf(within) {
		for i := 0; i < len(r.progress.spans) && r.progress.spans[i].From.Before(day); i++ {
			open += counts(chatsStarted, i) - counts(chatsClosed, i)
			closedWithBot += counts(chatsClosedWithBot, i)
		}
	}
	return open > 2*closedWithBot
}

// progress is the answer to Query.Progress.
type progress struct {
	spans  []timetext.TimeRange
	values kpiValues
}

// progressOf yields the bots and channels that match both the report's filter and the given filter, each with its counts.
func (r *Report) progressOf(within Pair) iter.Seq2[Pair, func(kpi, span int) float64] {
	return func(yield func(Pair, func(kpi, span int) float64) bool) {
		for group := range r.progress.values[chatsStarted] {
			labels := splitLabels(group, 2)
			p := Pair{labels[0], labels[1]}
			counts := func(kpi, span int) float64 { return zeroIfUnknown(r.progress.values.at(cell{kpi, span, group})) }
			if r.filter.Matches(p) && within.Matches(p) && !yield(p, counts) {
				return
			}
		}
	}
}

// isRouter reports whether the matching chats belong to one bot that transfers nearly all of them. Only its failures are left.
func (r *Report) isRouter(within Pair) bool {
	const minShare = 0.8
	var bots []string
	var transferred, closedWithBot float64
	for p, counts := range r.progressOf(within) {
		bots = appendNew(bots, p.Bot)
		for i := range r.progress.spans {
			transferred += counts(chatsTransferred, i)
			closedWithBot += counts(chatsClosedWithBot, i)
		}
	}
	return len(bots) == 1 && transferred > minShare*closedWithBot
}

// missingOutcomes returns the signal that a cell lacks if it is a rate of outcomes that cannot be known, or else nil.
func (b *builder) missingOutcomes(c cell) *collectors.Signal {
	k := &b.query.KPIs[c.kpi]
	switch {
	case !isOutcomeRate(k):
		return nil
	case b.awaitsOutcomes(b.pairOf(c.group), b.query.Spans[c.span].To):
		return closedChats
	case k.Name == collectors.Containment.Name && b.isRouter(b.pairOf(c.group)):
		return ownOutcomes
	}
	return nil
}
