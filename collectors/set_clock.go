package collectors

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Clock returns the stream time, which is the time of the latest message or step (see [Set.AdvanceTo]), in Unix nanoseconds.
// Unconfirmed jumps of the NATS clock are ignored. It is 0 before the first message.
func (s *Set) Clock() int64 { return s.sessions.Clock() }

// MessageClock returns the stream time right after the latest message, in Unix nanoseconds.
func (s *Set) MessageClock() int64 { return s.sessions.MessageClock() }

// OnClock registers f to be called just before stream time (see [Set.Clock]) advances, with the new
// time as its argument. Nothing has been counted for that time yet. f may
// therefore read the metrics as of any time between the old and the new time.
func (s *Set) OnClock(f func(next int64)) { s.onClock = f }

// ClockTarget returns the time toward which the clock is stepping. Only the function that was registered with OnClock may call it.
func (s *Set) ClockTarget() int64 { return s.clockTarget }

// SkipMinutes omits the steps at which only a minute passes, so that the function of OnClock sees a long pause as one advance.
func (s *Set) SkipMinutes() { s.skipsMinutes = true }

// AdvanceTo takes the steps of the clock up to a time, so that chats time out, days end and the detectors run. The caller asserts
// that every later message has a later stored time. The call then has no effect on the state after the next message, which would
// take the same steps.
func (s *Set) AdvanceTo(until int64) {
	s.clockTarget = until
	s.takeSteps(until)
}

// CloseUntil is like AdvanceTo, but stops when the last chat has closed.
func (s *Set) CloseUntil(end time.Time) {
	for {
		timeout, isOpen := s.sessions.NextTimeout()
		if !isOpen || timeout > end.UnixNano() {
			return
		}
		s.AdvanceTo(max(timeout, s.Clock()+1))
	}
}

// advanceToMessage moves the clock to a message, and returns the time at which the message counts as stored. e is nil if the
// message is not a valid event.
func (s *Set) advanceToMessage(stored int64, e *event.Event) int64 {
	stored, doubted := s.sessions.CheckClock(stored, e)
	if doubted {
		s.stream.doubted.Inc(0)
	}
	if doubted && stored == 0 {
		return s.Clock()
	}
	if stored > s.Clock() {
		s.clockTarget = stored
		s.takeSteps(stored - 1)
	}
	s.beforeAdvance(stored)
	if f := s.sessions.Advance(stored); f != nil {
		s.count(f)
	}
	return stored
}

func (s *Set) takeSteps(until int64) {
	for {
		at, ok := s.sessions.NextStep(until, !s.skipsMinutes)
		if !ok {
			return
		}
		s.beforeAdvance(at)
		if f := s.sessions.Step(at); f != nil {
			s.count(f)
		}
	}
}

// beforeAdvance does the work that needs the state from before the given time.
func (s *Set) beforeAdvance(to int64) {
	if s.onClock != nil && to > s.Clock() {
		s.onClock(to)
	}
	s.profiles.advance(to)
}
