package publish

import (
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// idTracker detects events that JetStream drops as duplicates because they reuse the ID of a
// different event. A retry has the same payload, so it is not a collision.
type idTracker struct {
	mu      sync.Mutex
	entries []idEntry // indexed by ID hash; a new ID overwrites the entry at its index
}

type idEntry struct {
	id, payload uint64
	kind        event.Kind
	collisions  int // number of different events sent with this ID that JetStream has yet to report as duplicates
}

const trackedIDs = 4096

// TrackID records an event's ID and payload, so that the Publisher can report a different event that reuses the ID. Call it before
// publishing the message, with the payload as it was received, because a retry can get another timestamp.
func (p *Publisher) TrackID(m *nats.Msg, received []byte, kind event.Kind) {
	p.ids.track(m, received, kind)
}

// track records hashes of the message's ID and payload.
func (t *idTracker) track(m *nats.Msg, received []byte, kind event.Kind) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.entries == nil {
		t.entries = make([]idEntry, trackedIDs)
	}
	id := xxhash.Sum64String(m.Header.Get(nats.MsgIdHdr))
	payload := xxhash.Sum64(received)
	switch entry := &t.entries[id%trackedIDs]; {
	case entry.id != id:
		*entry = idEntry{id: id, payload: payload, kind: kind}
	case entry.payload != payload:
		entry.collisions++
	}
}

// isCollision reports whether a message that JetStream acknowledged as a duplicate was in fact a
// different event. If so, it returns the kind of the event that first used the ID.
func (t *idTracker) isCollision(m *nats.Msg) (event.Kind, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.entries == nil {
		return event.None, false
	}
	id := xxhash.Sum64String(m.Header.Get(nats.MsgIdHdr))
	entry := &t.entries[id%trackedIDs]
	if entry.id != id || entry.collisions == 0 {
		return event.None, false
	}
	entry.collisions--
	return entry.kind, true
}
