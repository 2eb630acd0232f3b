package simulate

import (
	"cmp"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// reordering holds the state for simulating out-of-order delivery, in which an event is held back
// until the next event of its chat has been delivered.
type reordering struct {
	held          int32 // 1 + the index of the held-back event in Simulator.held; 0 if no event is held back
	nextDelivered bool  // whether the event that follows the held-back event has been delivered
	nextDelay     int64 // nanoseconds until the chat's next step once both events are delivered, or chatOver
}

// deliver advances a chat by one step. It returns the nanoseconds until the next step and reports
// whether an event reaches the stream now. An event that is chosen for reordering is held back
// until the chat's next event has been delivered.
func (s *Simulator) deliver(c *chat) (delay int64, delivered bool) {
	o := &c.reordering
	if o.nextDelivered {
		s.e = s.held.remove(o.held - 1)
		delay = o.nextDelay
		*o = reordering{}
		return delay, true
	}
	s.e = event.Event{Source: c.botChannel.source, Bot: c.botChannel.bot, Channel: channels[c.botChannel.channel].name, HasTime: true}
	first := c.clock == 0
	delay = s.step(c)
	s.stamp(c)
	if first { // later events inherit the chat's segment
		s.e.Segment = c.botChannel.role.segment(cmp.Or(c.user, s.e.ID))
	}
	c.timestamps.coarsen(&s.e)
	switch {
	case o.held > 0:
		o.nextDelivered = true
		o.nextDelay = delay
		return min(s.wait(0.8, 0.8), maxReorderDelay), true
	case s.shouldReorder(c, delay):
		o.held = s.held.put(&s.e) + 1
		return delay, false
	}
	return delay, true
}

// shouldReorder randomly decides whether the current event is stored after the chat's next event,
// which is due after delay.
func (s *Simulator) shouldReorder(c *chat, delay int64) bool {
	// Reorder only if the next event follows soon. Never deliver chat.ended out of order, or a
	// chat could end before it starts.
	if delay < 0 || delay > maxReorderDelay || c.next == stepEnd {
		return false
	}
	switch s.e.Kind {
	case event.ChatStarted, event.MessageUser:
		return s.chance(reorderShare)
	case event.HandoverRequested:
		return s.chance(reorderRequestShare)
	}
	return false
}

// slab stores values by index and reuses freed slots, so it only grows to the peak number of
// values.
type slab[T any] struct {
	slots []T
	free  []int32 // indices of free slots
}

// put stores a copy of value and returns its index.
func (h *slab[T]) put(value *T) int32 {
	if n := len(h.free); n > 0 {
		i := h.free[n-1]
		h.free = h.free[:n-1]
		h.slots[i] = *value
		return i
	}
	h.slots = append(h.slots, *value)
	return int32(len(h.slots) - 1)
}

func (h *slab[T]) remove(i int32) T {
	h.free = append(h.free, i)
	return h.slots[i]
}

// storedTime returns when the current event is stored, which is the end of the outage if one is in
// progress. The simulation keeps running during an outage and only shifts stored times, so it does
// not have to buffer events.
func (s *Simulator) storedTime() time.Time {
	at := s.now
	every := int64(s.cfg.OutageEvery)
	length := int64(s.cfg.OutageLength)
	if since := at - s.cfg.Start.UnixNano(); every > 0 && since >= every {
		at = max(at, at-since%every+length)
	}
	return time.Unix(0, at).UTC()
}
