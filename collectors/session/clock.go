package session

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Between two messages, stream time advances in steps: to each chat's timeout, to the end of the day, and to each minute. The steps
// depend only on the earlier messages, so the state is the same whether they are taken on time or just before the next message.

const (
	stepInterval = int64(time.Minute)
	// maxStepping is how long after a message the clock still stops at every minute. It bounds the work for one message.
	maxStepping = int64(7 * 24 * time.Hour)
	noStep      = math.MaxInt64
)

// Clock returns the stream time, which is the time of the latest message or step, in Unix nanoseconds.
func (t *State) Clock() int64 { return t.clock }

// MessageClock returns the stream time right after the latest message. Later steps do not change it.
func (t *State) MessageClock() int64 { return t.messageClock }

// CheckClock guards against jumps of the NATS server's clock. It doubts a stored time that is more than Config.MaxJump after the
// previous message, unless that message was doubted too. It also accepts the time of an event that has no time of its own, or whose
// own time is not too far in the past.
//
// It returns the time at which to count the message. For a doubted message, that is the event's own time, or 0 if the message has
// no time and must not move the clock. e is nil if the message is not a valid event. CheckClock must be called exactly once per
// message, before Advance.
func (t *State) CheckClock(stored int64, e *event.Event) (effective int64, doubted bool) {
	// The reference is not the clock, because a replay has not yet taken the steps since the previous message.
	isJump := t.pairs.Origin != 0 && stored > t.messageClock && distance(stored, t.messageClock) > uint64(t.cfg.MaxJump)
	if !isJump || t.doubted {
		t.doubted = false
		return stored, false
	}
	if e == nil || e.IsTick() && !e.HasTime {
		t.doubted = true
		return 0, true
	}
	if _, clamped := t.cfg.eventTime(e, stored); clamped != ClampPast {
		return stored, false
	}
	t.doubted = true
	return max(t.clock, e.Time), true
}

// NextStep returns the time of the next step, which is always after the clock. It returns false if there is no step up to until.
func (t *State) NextStep(until int64, everyMinute bool) (at int64, ok bool) {
	if until <= t.clock {
		return 0, false
	}
	at = t.days.lastInstant()
	if everyMinute {
		at = min(at, t.nextMinute())
	}
	if t.chats.anyDue(min(at, until)) {
		timeout, _ := t.NextTimeout()
		at = min(at, timeout)
	}
	at = max(at, t.clock+1) // A chat is overdue if its timeout has been shortened.
	return at, at <= until && at != noStep
}

// nextMinute returns the next step that starts a minute, or noStep. A full hour belongs to the report period that it ends, so the
// step is one nanosecond after the full minute.
func (t *State) nextMinute() int64 {
	current := t.clock - (t.clock-1)%stepInterval
	isActive := t.messageClock != 0 && current-t.messageClock < maxStepping
	if !isActive || current >= noStep-stepInterval {
		return noStep
	}
	return current + stepInterval
}

// Step moves stream time to a result of NextStep. It returns nil if no chat closed and there are no daily counts to report.
func (t *State) Step(at int64) *Fact {
	if at == t.days.lastInstant() { // No later message belongs to this day, so its counts can still be reported within it.
		return t.advance(at, at+1)
	}
	return t.advance(at, at)
}

// Advance moves stream time forward to the time of a message, even of a rejected message. The caller must have taken the steps
// before that time. The result is the same as for Step.
func (t *State) Advance(stored int64) *Fact {
	if t.pairs.Origin == 0 {
		t.pairs.Origin = stored
	}
	now := max(t.clock, stored)
	t.messageClock = now
	return t.advance(now, now)
}

// advance sets the clock, closes the chats that have timed out, and ends the day if it is over at dayClock.
func (t *State) advance(now, dayClock int64) *Fact {
	t.clock = now
	t.ratings.advance(t.clock)
	expire(&t.segments.closed, t.clock-t.ratings.window)
	t.origins.expire(t.clock - t.originRetention)
	expire(&t.ended, t.clock-reorderWindow-1)
	expire(&t.endings, t.clock-longPause)
	expire(&t.cases, t.clock-caseWindow)
	t.strays.expire(t.clock-caseWindow, t.cfg.MaxChats)
	if !t.chats.anyDue(t.clock) && !t.days.due(dayClock) && !t.users.due(t.clock) {
		return nil
	}
	f := t.reset(&t.none)
	if shard, swept := t.users.advance(t.clock); swept {
		for _, user := range t.users.persons.KeysIf(shard, t.isStale) {
			t.forgetIfStale(user)
		}
		t.handled.expire(shard, t.clock)
		t.failures.expire(t.clock - t.ratings.window)
	}
	f.Days = t.days.advance(dayClock, f.Days)
	for _, e := range t.chats.takeDue(t.clock) {
		t.remove(f, e.chat, ReasonIdle, 0)
	}
	if len(f.Closed)+len(f.Days) == 0 {
		return nil
	}
	return f
}

// NextTimeout returns the stream time at which the next open chat times out. It returns false if no
// chat is open.
func (t *State) NextTimeout() (at int64, ok bool) {
	if t.chats.Len() == 0 {
		return 0, false
	}
	return t.chats.due(t.chats.At(t.chats.leastRecent())), true
}
