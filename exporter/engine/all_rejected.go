package engine

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// AllRejectedRemedy tells the user what to do if all events are rejected.
func AllRejectedRemedy(mappingIsInEffect bool) string {
	if mappingIsInEffect {
		return "correct the mapping, as " + stream.MappingGuide + " describes"
	}
	return "events must follow the schema in deploy/events/README.md; " + stream.MappingAdvice
}

// maxRejectedInARow is the longest run of rejected messages that still passes for stray mistakes among valid events.
// A receiver's report is one message, because valid events may have arrived between the rejections that it adds up.
const maxRejectedInARow = 20

// rejectionRun tracks the rejected messages since the last valid event. Ticks neither extend nor end a run.
type rejectionRun struct {
	length     int
	afterValid bool // whether a valid event has arrived since startup
	logged     bool
}

// allRejected reports whether the stream has had only invalid events, either so far or lately. The caller must hold e.mu.
func (e *Engine) allRejected() bool {
	if e.rejectionRun.length > maxRejectedInARow {
		return true
	}
	if e.rejectionRun.afterValid {
		return false
	}
	// Unlike the run, the counters survive a restart.
	return !e.set.HasValidEvents() && e.total(collectors.EventsRejected) > 0
}

// total returns the sum of a counter's series.
func (e *Engine) total(counter *metric.Def) (sum uint64) {
	for _, f := range e.set.Families() {
		if f.Def() == counter {
			for _, n := range countsOf(f) {
				sum += uint64(n)
			}
		}
	}
	return sum
}

// warnIfAllRejected logs at most one warning for each run. The caller must hold e.mu.
func (e *Engine) warnIfAllRejected() {
	if e.rejectionRun.logged || !e.allRejected() {
		return
	}
	e.rejectionRun.logged = true
	e.log.Warn("all recent events were rejected; run bot-exporter check --nats to see why", "advice", AllRejectedRemedy(e.cfg.Mapping != nil))
}
