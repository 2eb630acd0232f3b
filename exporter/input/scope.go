package input

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ratingKinds are the events that can refer to a chat long after it has ended.
var ratingKinds = []event.Kind{event.FeedbackGiven, event.CSATOffered, event.CSATSubmitted, event.EvaluationGiven}

// Scope selects the events that can affect a result. The zero value selects all events.
type Scope struct {
	From, To    time.Time // a zero time means no limit
	lateRatings bool      // ratings after To are included
}

// ScopeOfChats returns the scope of a result that follows the chats of a period to their end. The result may also depend on
// the chats up to reach before and after them.
func (in *Events) ScopeOfChats(period timetext.TimeRange, reach time.Duration) Scope {
	c := &in.Config.KPIs.Session
	margin := max(c.MaxPast, c.LongestTimeout())
	s := Scope{lateRatings: true}
	if !period.From.IsZero() {
		s.From = period.From.Add(-margin - reach)
	}
	if !period.To.IsZero() {
		s.To = period.To.Add(margin + reach)
	}
	return s
}

// countExcluded returns the number of rejected events that are known to be outside the scope.
func (s Scope) countExcluded(rejections count.DatedRejections) (total float64) {
	for r, n := range rejections {
		isEarlier := !r.Minute.Add(time.Minute).After(s.From)
		isLater := !s.To.IsZero() && r.Minute.After(s.To)
		mayBeLateRating := s.lateRatings && slices.Contains(ratingKinds, r.Kind)
		if isEarlier || isLater && !mayBeLateRating {
			total += float64(n)
		}
	}
	return total
}
