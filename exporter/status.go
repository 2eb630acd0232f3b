package exporter

import (
	"errors"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Phase says what the engine is doing.
type Phase string

// Phases of an engine.
const (
	PhaseConnecting  Phase = "connecting"  // the source is not open and the engine has not caught up
	PhaseNoStream    Phase = "no_stream"   // the broker has no such stream
	PhaseCatchingUp  Phase = "catching_up" // folding messages from before the start
	PhaseLive        Phase = "live"        // following the stream
	PhaseInterrupted Phase = "interrupted" // was live; opening the source again
	PhaseMismatch    Phase = "mismatch"    // the stream is not the one that the state was made from
)

// Status describes the engine at one moment.
type Status struct {
	Phase     Phase
	Reason    string          // why the phase is not live, for people
	CaughtUp  bool            // everything stored before the start is folded
	Position  stream.Position // of the last message applied
	Last      uint64          // last sequence of the stream, as far as known
	Pending   uint64          // messages not yet folded
	Remaining uint64          // of Pending, those that must be folded before KPIs are shown
	Rate      float64         // messages folded per second while catching up
	Clock     time.Time       // fold clock
	Began     int64           // stored time of the first message ever applied, Unix nanoseconds; 0 before it
	LastEvent int64           // stored time of the last message applied that was no tick, Unix nanoseconds; 0 before it
	Samples   int             // samples of all KPIs

	// ShownBefore is the fold clock of the last page before the start, in Unix nanoseconds: what began later is new to those who
	// saw it. 0 when there was none.
	ShownBefore int64

	Lost     uint64           // messages that were applied or shown before the broker lost them
	Mismatch *stream.Mismatch // set in PhaseMismatch
	Advice   []stream.Advice  // what was last found wrong with settings of the stream; nobody changes it
	Doubled  []string         // assistants whose chats came twice within the last hour, from traces and as events
	Clocks   []string         // a sentence for each assistant whose events have had unlikely times within the last hour
	Unsaved  bool             // the last checkpoint could not be written

	stream      stream.Info
	emptyTo     uint64 // up to this sequence nothing is left to read, according to the stream leader
	target      uint64 // last sequence at the start, according to the leader: reaching it means caught up
	replaySince time.Time
	replayFrom  uint64    // position at replaySince
	loggedAt    time.Time // last progress report
	shown       uint64    // last sequence that a page had shown when the stream was opened
	short       bool      // the log says that the stream lacks messages that pages showed
}

// Ready reports whether the numbers are complete and up to date, and if not, why.
func (s Status) Ready() (bool, string) {
	if s.Phase == PhaseLive {
		return true, ""
	}
	if s.Reason != "" {
		return false, string(s.Phase) + ": " + s.Reason
	}
	if s.Remaining > 0 && s.Rate == 0 {
		return false, fmt.Sprintf("%s: %d messages remain", s.Phase, s.Remaining)
	}
	if s.Remaining > 0 {
		return false, fmt.Sprintf("%s: %d messages remain, about %s", s.Phase, s.Remaining, s.Left().Round(time.Second))
	}
	return false, string(s.Phase)
}

// Left estimates how long catching up will take, from the rate so far.
func (s Status) Left() time.Duration {
	return time.Duration(float64(s.Remaining) / max(s.Rate, 1) * float64(time.Second))
}

// stalledUntil returns the fold clock as Unix time, rounded up, if the last message was stored with an earlier time: until one
// has a later time, no chat or day ends. It returns 0 otherwise.
func (s Status) stalledUntil() int64 {
	if s.Position.Time < s.Clock.UnixNano() {
		return s.Clock.Unix() + 1
	}
	return 0
}

// Shows reports whether KPIs may be shown: not before the engine has caught up, since a counter would go down, and not
// while the stream is another one than the state's.
func (s Status) Shows() bool { return s.CaughtUp && s.Mismatch == nil }

// Status returns the current status.
func (e *Engine) Status() Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.current()
}

// current returns the status. Callers hold the lock.
func (e *Engine) current() Status {
	s := e.status
	s.Position, s.Lost = e.position, e.lost
	s.Clock, s.Began, s.Samples = time.Unix(0, e.set.Clock()), e.began(), e.set.Samples()
	s.LastEvent, s.Doubled, s.Clocks = e.history.event.Time, e.doubles.now(e.set.Clock()), e.clocks.now(e.set.Clock())
	s.Last = max(s.Last, s.Position.Seq)
	s.Unsaved = e.checkpointer.unsaved.Load()
	return s
}

// began returns the stored time of the first message ever applied, in Unix nanoseconds.
func (e *Engine) began() int64 {
	for _, f := range e.set.Families() {
		if f.Def() == collectors.Events {
			return f.Start(0)
		}
	}
	panic("BUG: " + collectors.Events.Name + " is no family")
}

// opened starts to follow a verified stream.
func (e *Engine) opened(info stream.Info) {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := &e.status
	if e.position.Stream == "" || e.position.Created.IsZero() {
		// First start: messages dropped before it are no loss.
		e.position.Seq = max(e.position.Seq, info.First-min(1, info.First))
	}
	e.position.Stream, e.position.Created, e.position.Subjects = info.Name, info.Created, info.Filter
	if len(info.Subjects) > 0 {
		e.filterShown(e.position)
	}
	shown := e.shownTo(e.position)
	s.shown = shown.Seq
	if e.gate = max(e.gate, shown.Count); e.gate > 0 && !s.CaughtUp {
		s.ShownBefore = e.set.Clock() // unless messages that were shown follow
	}
	e.forgetShown(e.position)
	s.stream, s.Mismatch, s.Reason = info, nil, ""
	s.Last, s.Pending = info.Last, info.Pending
	if info.First > e.position.Seq+1 { // dropped before they were read
		if len(info.Subjects) == 0 { // else they may have been others'
			e.set.Lost(info.First - 1 - e.position.Seq)
		}
		e.position.Seq = info.First - 1
	}
	switch {
	case s.CaughtUp:
	case s.target == 0:
		s.target, s.replaySince, s.replayFrom = max(info.Last, shown.Seq), time.Now(), e.position.Seq
	case info.Replicas < 2: // with more, a new leader may briefly know less
		s.target = min(s.target, info.Last)
	}
	e.digests.skipTo(e.position.Seq)
	s.Phase = PhaseCatchingUp
	e.advance(info.Pending)
	e.log.Info("following stream", "stream", info.Name, "after_sequence", e.position.Seq, "last_sequence", info.Last, "pending", info.Pending)
}

// progress updates the status after a batch.
func (e *Engine) progress(b stream.Batch) {
	if len(b.Messages) == 0 {
		return
	}
	e.status.Last = max(e.status.Last, e.position.Seq)
	e.advance(b.Pending)
}

// advance declares the engine caught up once it has folded everything that the leader had at the start, and as much as was
// shown before. A consumer without more messages proves nothing: its server may be behind.
func (e *Engine) advance(pending uint64) {
	s, seq, owed := &e.status, e.position.Seq, e.owed()
	s.Pending = pending
	ended := max(seq, s.emptyTo) >= s.target
	reached := ended && owed == 0
	if reached && e.changing {
		e.change()
	}
	if !s.CaughtUp && reached && e.kept {
		s.CaughtUp, s.Remaining = true, 0
		e.gate = 0
		e.checkpointer.trigger() // so that a crash does not repeat the replay
		e.log.Info("caught up", "sequence", seq, "messages", seq-min(s.replayFrom, seq), "took",
			time.Since(s.replaySince).Round(time.Millisecond))
		if lines := e.counting.FormerLines(e.set); e.anew && lines != "" {
			e.log.Warn(config.FormerHint, "configuration", lines)
		}
	}
	if s.CaughtUp {
		s.Phase, s.Reason = PhaseLive, ""
		return
	}
	if reached {
		s.Remaining, s.Reason = 0, "settings changed, and numbers are shown once a checkpoint says so; if that lasts, the log says why it "+
			"cannot be written"
		return
	}
	if ended {
		s.Remaining = owed
		s.Reason = fmt.Sprintf("numbers are shown again after %d more events: scrapes returned as many that the stream no longer has", owed)
		if !s.short {
			s.short = true
			e.log.Warn("stream no longer has messages that scrapes returned; hiding KPIs until as many new events are counted", "messages", owed,
				"after_sequence", seq)
		}
	} else {
		s.Remaining, s.Reason = s.target-seq, ""
		if pending > 0 && len(s.stream.Subjects) > 0 { // the filter may leave out the rest
			s.Remaining = min(s.Remaining, pending)
		}
	}
	took := time.Since(s.replaySince)
	s.Rate = float64(seq-min(s.replayFrom, seq)) / max(took.Seconds(), 1e-3)
	if time.Since(s.loggedAt) > 5*time.Second && took > 5*time.Second {
		s.loggedAt = time.Now()
		e.log.Info("catching up", "remaining", s.Remaining, "per_second", int(s.Rate), "left", s.Left().Round(time.Second))
	}
}

// interrupted records why the engine stopped following the stream.
func (e *Engine) interrupted(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := &e.status
	before := s.Phase
	var mismatch *stream.Mismatch
	switch {
	case errors.As(err, &mismatch):
		s.Phase, s.Mismatch = PhaseMismatch, mismatch
	case s.Mismatch != nil: // stays until a stream is verified
	case errors.Is(err, stream.ErrNoStream):
		s.Phase = PhaseNoStream
	case s.CaughtUp:
		s.Phase = PhaseInterrupted
	default:
		s.Phase = PhaseConnecting
	}
	reason := err.Error()
	if s.Phase != before || s.Reason != reason {
		e.log.Warn("stopped following stream", "phase", string(s.Phase), "err", reason)
	}
	s.Reason = reason
}
