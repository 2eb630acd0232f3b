package simulate

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// overtaking is the state of an event that the next one of its chat overtakes.
type overtaking struct {
	held  int32 // index of the overtaken event, plus 1; 0 when there is none
	ahead bool  // the event that overtakes it is stored
	rest  int64 // delay of the chat after both, or gone
}

// deliver continues a chat. It returns the nanoseconds until its next step, and reports whether an event reaches the stream
// now. An event that will be overtaken waits for the next one of its chat, and follows that one.
func (s *Simulator) deliver(c *chat) (delay int64, reached bool) {
	o := &c.overtaking
	if o.ahead {
		s.e = s.held.take(o.held - 1)
		delay = o.rest
		*o = overtaking{}
		return delay, true
	}
	s.e = event.Event{Source: c.line.source, Bot: c.line.bot, Channel: channels[c.line.channel].name, HasTime: true}
	delay = s.step(c)
	s.stamp(c)
	switch {
	case o.held > 0:
		o.ahead, o.rest = true, delay
		return min(s.wait(0.8, 0.8), maxOvertaken), true
	case s.overtaken(c, delay):
		o.held = s.held.put(&s.e) + 1
		return delay, false
	}
	return delay, true
}

// overtaken draws whether the event of now is stored after the next one of its chat, which comes after the delay.
func (s *Simulator) overtaken(c *chat, delay int64) bool {
	if delay < 0 || delay > maxOvertaken || c.next == ended { // a chat must not end before it starts
		return false
	}
	switch s.e.Kind {
	case event.ChatStarted, event.MessageUser:
		return s.chance(overtakenShare)
	case event.HandoverRequested:
		return s.chance(overtakenRequestShare)
	}
	return false
}

// shelf keeps things until they are due. It has as many places as there were things at a time.
type shelf[T any] struct {
	places []T
	free   []int32 // indices of free places
}

// put returns the index of the place where the thing lies.
func (h *shelf[T]) put(thing *T) int32 {
	if n := len(h.free); n > 0 {
		i := h.free[n-1]
		h.free = h.free[:n-1]
		h.places[i] = *thing
		return i
	}
	h.places = append(h.places, *thing)
	return int32(len(h.places) - 1)
}

func (h *shelf[T]) take(i int32) T {
	h.free = append(h.free, i)
	return h.places[i]
}

// stored returns when the current event is stored: at the end of the outage, if there is one. The simulation goes on during
// an outage, so that nothing has to be kept until its end.
func (s *Simulator) stored() time.Time {
	at := s.now
	every, length := int64(s.cfg.OutageEvery), int64(s.cfg.OutageLength)
	if since := at - s.cfg.Start.UnixNano(); every > 0 && since >= every {
		at = max(at, at-since%every+length)
	}
	return time.Unix(0, at).UTC()
}
