package count

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Timeouts supplies the ticks that a stream has and a file lacks. Without them, a chat that times
// out at night would close only at the next day's first event, and the last chats would never close.
type Timeouts struct {
	set     *collectors.Set
	maxJump time.Duration
	tick    event.Event
}

// NewTimeouts returns the Timeouts for a Set that was created with cfg.
func NewTimeouts(cfg collectors.Config, set *collectors.Set) *Timeouts {
	return &Timeouts{set: set, maxJump: cfg.Session.MaxJump}
}

// Apply closes the chats that time out before a message, and then applies the message. It trusts
// only a stored time that equals the event's own time, because the Set may yet doubt any other.
func (t *Timeouts) Apply(stored int64, e *event.Event, reject *event.Reject) collectors.Disposition {
	if reject == nil && e.HasTime && e.Time == stored {
		t.CloseUntil(time.Unix(0, stored-1))
	}
	return t.set.Apply(stored, e, reject)
}

// CloseUntil closes the chats that time out up to the given time. It advances the clock of the Set
// to each timeout in turn, and no further than the last one.
func (t *Timeouts) CloseUntil(end time.Time) {
	for {
		next, ok := t.set.NextTimeout()
		if !ok || next > end.UnixNano() {
			return
		}
		// A larger step would be taken for a jump of the NATS server's clock.
		t.set.Apply(min(next, t.set.Clock()+int64(t.maxJump)), &t.tick, nil)
	}
}
