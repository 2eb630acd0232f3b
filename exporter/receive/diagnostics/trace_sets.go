package diagnostics

import (
	"slices"
	"time"
)

// maxAwaitedTraces limits the size of an [awaitedTraces].
const maxAwaitedTraces = 32

// awaitedTraces is a sample of the traces whose LLM calls may come from another service. It keeps the first traces of each
// minute, because the calls of the newest traces are still on their way.
type awaitedTraces struct {
	hashes []uint64
	since  time.Time
}

func (a *awaitedTraces) add(trace uint64, now time.Time) {
	if now.Sub(a.since) >= time.Minute {
		*a = awaitedTraces{since: now}
	}
	if len(a.hashes) < maxAwaitedTraces && !slices.Contains(a.hashes, trace) {
		a.hashes = append(a.hashes, trace)
	}
}

// generationSize is the number of traces that a [recentTraces] remembers at least. It remembers at most twice as many.
const generationSize = 2048

// recentTraces is a set of the hashes of the latest traces. Unlike a bounded.Map, it does not allocate for each trace.
type recentTraces struct {
	current, previous map[uint64]bool
}

// add adds the hash of a trace ID, unless it is 0.
func (r *recentTraces) add(trace uint64) {
	if trace == 0 {
		return
	}
	if len(r.current) == generationSize {
		r.current, r.previous = r.previous, r.current
		clear(r.current)
	}
	if r.current == nil {
		r.current = map[uint64]bool{}
	}
	r.current[trace] = true
}

func (r *recentTraces) contains(trace uint64) bool { return r.current[trace] || r.previous[trace] }
