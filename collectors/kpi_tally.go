package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Tally defines the part of a [Count] that comes from a single chat, for the commands that list or compare chats. The sum of a
// Tally over all chats, and over the events without a chat, equals the Count.
type Tally struct {
	Name string
	// OfEvent returns the amount that an event adds, which is negative if the event takes back a rating. It may be nil.
	OfEvent func(*session.Fact) int64
	// OfEnd returns the amount that the outcome of a chat adds. It may be nil.
	OfEnd func(*session.Chat) int64
	// Item is set if the amounts of events are summed separately for each value of a label, such as the currency.
	Item       func(*session.Fact) string
	Billionths bool // the amounts are in billionths of the KPI's unit
}

// Quotient holds the tallies of a KPI. A plain count has no denominator.
type Quotient struct{ Numerator, Denominator *Tally }

// perChat returns a copy of k with [KPI.PerChat] set.
func (k KPI) perChat(numerator, denominator *Tally) KPI {
	k.PerChat = Quotient{numerator, denominator}
	return k
}

// PerChatKPIs returns the KPIs of all modules that can be calculated for single chats.
func PerChatKPIs() (list []KPI) {
	for _, m := range Catalog() {
		for i := range m.KPIs {
			if m.KPIs[i].PerChat.Numerator != nil {
				list = append(list, m.KPIs[i])
			}
		}
		list = append(list, m.ChatColumns...)
	}
	return list
}

// EventTally returns a Tally that counts the events that match.
func EventTally(name string, match func(*session.Fact) bool) *Tally {
	return &Tally{Name: name, OfEvent: func(f *session.Fact) int64 { return oneIf(match(f)) }}
}

// ChatTally returns a Tally that counts the started chats that match.
func ChatTally(name string, match func(*session.Chat) bool) *Tally {
	return &Tally{Name: name, OfEnd: func(c *session.Chat) int64 { return oneIf(c.Started && match(c)) }}
}

// kindTally returns a Tally that counts the events of a kind. A message counts once, even if it has several parts.
func kindTally(name string, kind event.Kind) *Tally {
	return EventTally(name, func(f *session.Fact) bool { return f.Kind == kind && !f.IsContinuation })
}

// firstMessages counts a chat at its first user message.
var firstMessages = EventTally("first_messages", func(f *session.Fact) bool {
	return f.Kind == event.MessageUser && !f.IsContinuation && f.UserMessages == 1
})

// By returns a copy of t with [Tally.Item] set.
func (t *Tally) By(item func(*session.Fact) string) *Tally {
	itemized := *t
	itemized.Item = item
	return &itemized
}

func oneIf(yes bool) int64 {
	if yes {
		return 1
	}
	return 0
}
