package jetstream

import (
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// mirrorClock finds the time up to which a mirror has the messages of its origin. A mirror keeps their stored times, however late
// they arrive, so the server's own time promises nothing.
type mirrorClock struct {
	mu        sync.Mutex
	candidate time.Time // a contact with the origin at which the mirror had no lag
	confirmed int64
}

// mirrorSettling is how long after a contact the mirror must still be up to date. After a reconnection, NATS reports the
// contact before it knows the new lag. An idle origin sends a heartbeat every second.
const mirrorSettling = 3 * time.Second

// copiedUntil returns that time in Unix nanoseconds, or 0 if it is unknown.
func (c *mirrorClock) copiedUntil(mirror *jetstream.StreamSourceInfo, now time.Time) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if mirror == nil || mirror.Lag > 0 || mirror.Active < 0 {
		c.candidate = time.Time{}
		return c.confirmed
	}
	contact := now.Add(-mirror.Active)
	switch {
	case c.candidate.IsZero():
		c.candidate = contact
	case contact.Sub(c.candidate) >= mirrorSettling:
		c.confirmed = c.candidate.UnixNano()
		c.candidate = contact
	}
	return c.confirmed
}
