package history

import "github.com/bot-exporter/bot-exporter/collectors"

// Fill records the time before a Recorder started, by counting the same messages again in a second Set.
type Fill struct {
	recorder *Recorder
	done     bool
}

// NewFill returns a Fill that follows the empty set up to the Recorder's MissedUntil. The argument knownSince
// becomes the KnownSince of each Day.
func NewFill(set *collectors.Set, cfg collectors.Config, until, knownSince int64) *Fill {
	f := &Fill{recorder: NewRecorder(set, cfg.Session.Location)}
	f.recorder.lateStart = lateStart{knownSince, until}
	set.OnClock(func(next int64) {
		if next > until {
			f.finish(until)
		} else {
			f.recorder.Advance(next)
		}
	})
	return f
}

// Finish ends the last day after all messages have been applied.
func (f *Fill) Finish() { f.finish(0) }

func (f *Fill) finish(until int64) {
	if f.done {
		return
	}
	r := f.recorder
	f.done = true
	r.finished = r.Unstored(until)
	r.set.OnClock(nil)
	r.set.OnFact(nil)
	r.set.OnLost(nil)
}

// Take returns the days that were finished since the last call.
func (f *Fill) Take() []File {
	days := f.recorder.finished
	f.recorder.finished = nil
	return days
}
