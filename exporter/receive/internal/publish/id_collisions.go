package publish

import (
	"hash/maphash"
	"sync"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// ids finds events that JetStream drops because their id is that of another event. One that is sent again is the same.
type ids struct {
	mu    sync.Mutex
	seed  maphash.Seed
	first []sent // by hash of the id; a later one takes the place of an earlier one
}

type sent struct {
	id, payload uint64
	kind        event.Kind
	others      int // sent since with the same id, of which JetStream has not told yet
}

const idsKnown = 4096

// TrackID records an event's ID and payload, so that the Publisher can report a different event that reuses the ID. Call it before
// publishing the message and before adding a timestamp to it.
func (s *Publisher) TrackID(m *nats.Msg, kind event.Kind) { s.ids.send(m, kind) }

// send takes note of an event as its sender wrote it, before it is stored.
func (k *ids) send(m *nats.Msg, kind event.Kind) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.first == nil {
		k.seed, k.first = maphash.MakeSeed(), make([]sent, idsKnown)
	}
	id, payload := maphash.String(k.seed, m.Header.Get(nats.MsgIdHdr)), maphash.Bytes(k.seed, m.Data)
	switch at := &k.first[id%idsKnown]; {
	case at.id != id:
		*at = sent{id: id, payload: payload, kind: kind}
	case at.payload != payload:
		at.others++
	}
}

// dropped reports whether a message that JetStream had already was another event.
func (k *ids) dropped(m *nats.Msg) (event.Kind, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.first == nil {
		return event.None, false
	}
	id := maphash.String(k.seed, m.Header.Get(nats.MsgIdHdr))
	at := &k.first[id%idsKnown]
	if at.id != id || at.others == 0 {
		return event.None, false
	}
	at.others--
	return at.kind, true
}
