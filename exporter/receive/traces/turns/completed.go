package turns

import (
	"cmp"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Completed holds the spans that are ready to be counted, and the conversation turns, handover
// requests and user feedback found in them.
type Completed struct {
	Evicted Evictions // traces that were dropped or counted early to stay within the memory limits
	Early   bool      // the spans were counted before their deadline

	Steps     []*Step
	Exchanges []*Exchange
	Handovers []Handover
	Votes     []Vote
}

// Deduplicate finds the duplicates among the completed spans and the spans that d has seen, and gives the turns their segments.
// Call it once, even if the events are already stored, because later spans depend on the result.
func (c *Completed) Deduplicate(d *dedup.Deduplicator) {
	classified := make([]*span.Step, len(c.Steps))
	for i, s := range c.Steps {
		classified[i] = &s.classified
	}
	for i, merged := range d.Stream(classified) {
		c.Steps[i].merged = merged
	}
	c.assignSegments()
}

// assignSegments gives each turn without a segment the segment of its own span, or else that of the
// first of its other spans that has one.
func (c *Completed) assignSegments() {
	for _, e := range c.Exchanges {
		if !e.lateAnswer {
			e.segment = cmp.Or(e.segment, e.Step.merged.NearestSegment())
		}
	}
	for _, s := range c.Steps {
		if s.turn != nil {
			s.turn.segment = cmp.Or(s.turn.segment, s.merged.NearestSegment())
		}
	}
}
