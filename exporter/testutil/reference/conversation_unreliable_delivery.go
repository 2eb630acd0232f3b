package reference

import (
	"bytes"
	"slices"
	"strconv"
	"time"
)

// delivered is an event with the time at which NATS stored it.
type delivered struct {
	stored time.Time
	event  storyEvent
	id     string
}

// deliver simulates unreliable delivery of events and returns them as NDJSON. The last argument
// says whether two chats may get the same deadline. If it is false, deliver avoids clock jumps and
// equal stored times, because both can cause such ties.
func (s *stories) deliver(events []storyEvent, lines int, ties bool) []byte {
	var sent []delivered
	outages := s.outages()
	for i, ev := range events {
		one := delivered{s.storedAt(ev, outages), ev, "e" + strconv.Itoa(i)}
		sent = append(sent, one)
		if s.chance(6) { // a retry with the same ID, inside the deduplication window or near its end
			one.stored = one.stored.Add(s.oneOf(0, time.Second, time.Minute, time.Hour-1, time.Hour, time.Hour+1, 2*time.Hour))
			sent = append(sent, one)
		}
	}
	for len(sent) > lines { // some events are lost
		lost := s.IntN(len(sent))
		sent = slices.Delete(sent, lost, lost+1)
	}
	slices.SortStableFunc(sent, func(a, b delivered) int { return a.stored.Compare(b.stored) })
	s.swapSome(sent)
	out := bytes.Buffer{}
	clock := sent[0].stored
	for i := range lines {
		one := sent[i]
		clock = s.latest(clock, one.stored)
		stored := one.stored
		eventTime := one.event.at
		if !ties { // make the times unique
			offset := time.Duration(i)
			stored = one.stored.Truncate(time.Millisecond).Add(offset)
			eventTime = one.event.at.Truncate(time.Millisecond).Add(offset)
		}
		if ties && i > 0 && s.chance(1) {
			stored = clock.Add(s.oneOf(24*time.Hour, 24*time.Hour+1, 25*time.Hour, 410*24*time.Hour))
			if s.chance(70) { // usually only the NATS clock jumps, so the event time contradicts the stored time
				eventTime = one.event.at
			} else {
				eventTime = stored.Add(s.oneOf(0, 5*time.Minute, 5*time.Minute+1, -24*time.Hour, -24*time.Hour-1))
			}
		}
		out.Write(s.line(i, one, stored, eventTime))
		out.WriteByte('\n')
	}
	return out.Bytes()
}

func (s *stories) latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// outage is a period in which no events are stored. They all arrive in one burst when it ends.
type outage struct{ from, to time.Time }

func (s *stories) outages() []outage {
	list := []outage{}
	for range s.IntN(4) {
		from := s.begin.Add(time.Duration(s.Int64N(int64(s.length))))
		list = append(list, outage{from, from.Add(s.oneOf(time.Minute, 65*time.Minute, 3*time.Hour, 20*time.Hour))})
	}
	return list
}

// storedAt picks the time at which NATS stores an event. Most events are stored promptly. Some are
// stored late, after an outage, before their event time, or right at the limits for plausible event
// times.
func (s *stories) storedAt(ev storyEvent, outages []outage) time.Time {
	at := ev.at
	stored := at
	switch n := s.IntN(100); {
	case ev.late >= 0:
		stored = at.Add(ev.late)
	case n < 40:
	case n < 85:
		stored = at.Add(time.Duration(s.IntN(2500)) * time.Millisecond)
	case n < 90:
		stored = at.Add(time.Duration(s.IntN(15_000)) * time.Millisecond)
	case n < 94:
		stored = at.Add(time.Duration(s.IntN(7200)) * time.Second)
	case n < 97:
		stored = at.Add(-time.Duration(s.IntN(320)) * time.Second)
	case n < 98:
		stored = at.Add(24*time.Hour + s.oneOf(-1, 0, 1))
	case n < 99:
		stored = at.Add(-5*time.Minute + s.oneOf(-1, 0, 1))
	}
	for _, out := range outages {
		if !stored.Before(out.from) && stored.Before(out.to) {
			stored = out.to
		}
	}
	return stored
}

// swapSome swaps some adjacent events.
func (s *stories) swapSome(sent []delivered) {
	for i := 1; i < len(sent); i++ {
		if s.chance(6) {
			a, b := &sent[i-1], &sent[i]
			a.event, b.event = b.event, a.event
			a.id, b.id = b.id, a.id
		}
	}
}

// line encodes one event. Occasionally it omits the event time, or uses an unknown type so that the
// event is rejected.
func (s *stories) line(i int, one delivered, stored, eventTime time.Time) []byte {
	kind := one.event.kind
	if i > 0 && s.chance(3) {
		kind = "unheard"
	}
	envelope := members{
		{"specversion", `"1.0"`}, {"id", quote(one.id)}, {"source", `"/bots/a"`}, {"type", quote("bot." + kind)}, {"data", one.event.data.json()},
		{"storedtime", quote(s.timestamp(stored))}, {"time", quote(s.timestamp(eventTime))},
	}
	if i > 0 && s.chance(3) {
		envelope = envelope[:6]
	}
	return envelope.line()
}
