package traces

import (
	"cmp"
	"slices"
	"unique"
)

// This file finds the segment of a span's events. The sources are, in order of precedence, the span
// itself, its nearest ancestor with a segment, its turn, and its resource.

// segmentName is the name of a segment, which many spans and turns share. The zero value stands for
// no segment.
type segmentName struct{ handle unique.Handle[string] }

func newSegmentName(name string) segmentName {
	if name = TruncateName(name); name == "" {
		return segmentName{}
	}
	return segmentName{unique.Make(name)}
}

func (n segmentName) isSet() bool { return n != segmentName{} }

func (n segmentName) String() string {
	if !n.isSet() {
		return ""
	}
	return n.handle.Value()
}

// Segment returns the span's own segment and the attribute of the span or its resource that provides it.
func (s *Span) Segment() (value, attribute string) { return s.ownOrResource(segment, customSegment) }

// ownSegment returns the segment in the attributes of the span or of its duplicates.
func (s *Step) ownSegment() segmentName {
	name := s.text(segment)
	if name != "" && s.resourceOverrides(customSegment) {
		name = s.resource.text(segment)
	}
	return newSegmentName(name)
}

// segmentMemory holds the segments of the latest spans that had one, by span ID, so that children in
// later requests inherit them. It has its own size limit, so that segments cannot displace the spans
// that are remembered to detect duplicates.
type segmentMemory struct{ current, previous map[digest]segmentName }

func (m *segmentMemory) get(id digest) segmentName { return cmp.Or(m.current[id], m.previous[id]) }

func (m *segmentMemory) put(id digest, name segmentName) {
	if m.current == nil || len(m.current) >= maxRemembered {
		m.previous, m.current = m.current, map[digest]segmentName{}
	}
	m.current[id] = name
}

// inherit gives each step its own segment, or else the segment of its nearest ancestor that has one.
// The parent links of the steps must not form a cycle.
func (m *segmentMemory) inherit(steps []*Step) {
	if m.current == nil && !slices.ContainsFunc(steps, func(s *Step) bool { return s.attrs.namesOf(segment) != nil }) {
		return
	}
	var outwards []*Step
	for _, s := range steps {
		for outwards = outwards[:0]; s != nil && !s.segmentKnown; s = s.parentStep {
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			s.segment, s.segmentKnown = s.ownSegment(), true
			if s.parentStep != nil {
				s.segment = cmp.Or(s.segment, s.parentStep.segment)
			} else {
				s.segment = cmp.Or(s.segment, m.get(s.parentDigest))
			}
			if s.segment.isSet() && s.id != "" {
				m.put(s.idDigest, s.segment)
			}
		}
	}
}

// assignSegments gives each turn without a segment the segment of its own span, or else that of the
// first of its other spans that has one.
func (w *Completed) assignSegments() {
	for _, e := range w.exchanges {
		if !e.lateAnswer {
			e.segment = cmp.Or(e.segment, e.step.segment)
		}
	}
	for _, s := range w.steps {
		if s.turn != nil {
			s.turn.segment = cmp.Or(s.turn.segment, s.segment)
		}
	}
}

// eventSegment returns the segment of the step's events, or "".
func (s *Step) eventSegment() string {
	name := s.segment.String()
	if name == "" && s.turn != nil {
		name = s.turn.eventSegment()
	}
	return cmp.Or(name, s.resourceSegment())
}

// eventSegment returns the segment of the turn's events, or "".
func (t *turn) eventSegment() string {
	return cmp.Or(t.segment.String(), t.origin.Value().resourceSegment)
}

func (s *Span) resourceSegment() string { return TruncateName(s.resource.text(segment)) }
