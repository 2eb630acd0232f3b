package report

import (
	"iter"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The help desk often ends its chats, whereas the other chats have to time out. Until then, the closed chats of a new bot are no fair
// sample of its chats.

// openChatsReason continues a sentence after "because".
const openChatsReason = "too many chats are still open, and get their outcomes when they end or time out"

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
	chatsFinal
	chatsEscalated
	chatsAbandoned
	chatsHandedOver
)

// maxOutcomeBias is the largest error of a new bot's rates that the report accepts.
const maxOutcomeBias = 0.05

// progressKPIs returns the KPIs of Query.Progress. The last KPI needs the handover module.
func progressKPIs() []collectors.KPI {
	closed := collectors.All(collectors.ChatsOutcome)
	kpis := []collectors.KPI{
		chatsStarted:       collectors.Chats,
		chatsClosed:        collectors.Number("", "", closed),
		chatsClosedWithBot: collectors.Number("", "", closed.Not("outcome", session.Escalated, session.Unengaged)),
		chatsTransferred:   collectors.Number("", "", closed.Is("outcome", session.Transferred)),
		chatsFinal:         collectors.Number("", "", collectors.Containment.Denominator),
		chatsEscalated:     collectors.Number("", "", closed.Is("outcome", session.Escalated)),
		chatsAbandoned:     collectors.Number("", "", collectors.AbandonedChats.Numerator),
	}
	for _, m := range sharedCatalog() {
		if i := slices.IndexFunc(m.KPIs, func(k collectors.KPI) bool { return k.Name == handoverRateName }); i >= 0 {
			kpis = append(kpis, collectors.Number("", "", m.KPIs[i].Numerator))
		}
	}
	return kpis
}

// progressQuery returns Query.Progress, which has a span for each day of both periods. Long periods need no such detail.
func progressQuery(p Period) *Query {
	q := &Query{By: []metric.Label{metric.Bot, metric.Channel}, KPIs: progressKPIs()}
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

// awaitsOutcomes reports whether the open chats of new bots distort the rates of outcomes in a span. It compares the share of
// escalated and abandoned chats among the closed chats with the share that is already known among all chats.
func (r *Report) awaitsOutcomes(within Pair, span timetext.TimeRange) bool {
	var open, final, escalated, abandoned, handedOver float64
	for p, counts := range r.progressOf(within) {
		before := r.progress.sum(counts, func(day timetext.TimeRange) bool { return !day.To.After(span.From) })
		during := r.progress.sum(counts, func(day timetext.TimeRange) bool { return day.Overlap(span).Length() > 0 })
		if r.isNew(p, span, before, during) {
			open += max(during.open(), 0)
		}
		final += during[chatsFinal]
		escalated += during[chatsEscalated]
		abandoned += during[chatsAbandoned]
		handedOver += during[chatsHandedOver]
	}
	if open == 0 {
		return false
	}
	if final == 0 {
		return true
	}
	if isFailing := 3*abandoned >= final+open-escalated; isFailing { // A dead bot must not wait for its rates to be exact.
		return false
	}
	openWithDesk := min(max(handedOver-escalated, 0), open)
	lost := escalated + abandoned
	return math.Abs(lost/final-(lost+openWithDesk)/(final+open)) > maxOutcomeBias
}

// isNew reports whether a bot has more open chats at the end of a span than it had closed without a human agent before. If the report
// has read too little of the earlier data to tell, two thirds of these chats must still be open.
func (r *Report) isNew(p Pair, span timetext.TimeRange, before, during chatCounts) bool {
	open := before.open() + during.open()
	start := r.progress.spans[0].From
	hasFirstChats := len(r.result.Coverage) == 0 || start.Sub(r.result.Coverage[0].From) < r.progress.timeouts(p.Channel).Idle
	if hasFirstChats || daysBetween(start, span.From) >= 7 {
		return open > before[chatsClosedWithBot]
	}
	return open > 2*(before[chatsClosedWithBot]+during[chatsClosedWithBot])
}

// chatCounts has a value for each KPI of Query.Progress.
type chatCounts [chatsHandedOver + 1]float64

// open returns by how much the number of open chats has grown.
func (c chatCounts) open() float64 { return c[chatsStarted] - c[chatsClosed] }

// progress is the answer to Query.Progress.
type progress struct {
	spans    []timetext.TimeRange
	values   kpiValues
	timeouts func(channel string) session.Timeouts
}

// sum adds up the counts of the selected spans.
func (p *progress) sum(counts func(kpi, span int) float64, isSelected func(timetext.TimeRange) bool) (total chatCounts) {
	for i, span := range p.spans {
		if !isSelected(span) {
			continue
		}
		for kpi := range total {
			total[kpi] += counts(kpi, i)
		}
	}
	return total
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
	case b.awaitsOutcomes(b.pairOf(c.group), b.query.Spans[c.span]):
		return closedChats
	case k.Name == collectors.Containment.Name && b.isRouter(b.pairOf(c.group)):
		return ownOutcomes
	}
	return nil
}
