package reference

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

var (
	// standaloneKinds are the event kinds that need no chat and affect neither chats nor users.
	standaloneKinds = []string{"custom", "llm.called", "tool.called", "guardrail.checked", "evaluation.given"}
	ratings         = []string{"positive", "negative", "neutral"}
)

// timedEvent is a valid event together with the time at which it is counted.
type timedEvent struct {
	event.Event
	kind    string
	at      time.Time     // event time
	clamped string        // "past" or "future" if the reported time was implausible and was replaced; otherwise empty
	delay   time.Duration // stored time minus event time; only set if the event has a time that was not clamped
}

// timeOf returns the time that e reports, or nil if it has none.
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

// resolveTime determines the effective event time. It uses the reported time if that is close
// enough to the stored time, and the stored time otherwise.
func resolveTime(e event.Event, stored time.Time, opt Options) timedEvent {
	ev := timedEvent{Event: e, kind: e.Kind.String(), at: stored}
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

// measures reports whether the time between two events is a measurement, if ev is the later of them to arrive.
func (ev *timedEvent) measures(from, to time.Time) bool {
	if to.After(from) {
		return to.Sub(from) >= time.Millisecond
	}
	return ev.HasTime && ev.clamped == ""
}

func (ev *timedEvent) is(kinds ...string) bool { return slices.Contains(kinds, ev.kind) }
