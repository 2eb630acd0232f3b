package reference

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

var (
	// outside are the kinds that touch neither chats nor users, and need no chat.
	outside = []string{"custom", "llm.called", "tool.called", "guardrail.checked", "evaluation.given"}
	ratings = []string{"positive", "negative", "neutral"}
)

// happening is one valid event with its place in time.
type happening struct {
	event.Event
	kind    string
	at      time.Time     // event time
	clamped string        // past, future or empty
	delay   time.Duration // stored time minus event time; of events with a time that was not clamped
}

// timeOf is the time as given, nil if there is none.
func timeOf(e *event.Event) *time.Time {
	if e == nil || !e.HasTime {
		return nil
	}
	t := time.Unix(0, e.Time).UTC()
	return &t
}

func isPast(given, stored time.Time, opt Options) bool { return given.Before(stored.Add(-opt.MaxPast)) }
func isFuture(given, stored time.Time, opt Options) bool {
	return given.After(stored.Add(opt.MaxFuture))
}

// place finds the event time: the time given if it is near enough to the stored time, else the stored time.
func place(e event.Event, stored time.Time, opt Options) happening {
	ev := happening{Event: e, kind: e.Kind.String(), at: stored}
	switch given := timeOf(&e); {
	case given == nil:
	case isPast(*given, stored, opt):
		ev.clamped = "past"
	case isFuture(*given, stored, opt):
		ev.clamped = "future"
	default:
		ev.at = *given
		ev.delay = max(0, stored.Sub(ev.at))
	}
	return ev
}

func (ev *happening) is(kinds ...string) bool { return slices.Contains(kinds, ev.kind) }
