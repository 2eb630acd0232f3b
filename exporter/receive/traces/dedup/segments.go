package dedup

import (
	"cmp"
	"slices"
	"unique"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Segment is the name of a segment, which many spans and turns share. The zero value stands for
// no segment.
type Segment struct{ handle unique.Handle[string] }

func newSegment(name string) Segment {
	name = span.TruncateName(name)
	if name == "" {
		return Segment{}
	}
	return Segment{unique.Make(name)}
}

func (s Segment) isSet() bool { return s != Segment{} }

func (s Segment) String() string {
	if !s.isSet() {
		return ""
	}
	return s.handle.Value()
}

// segmentMemory holds the segments of the latest spans that had one, by span ID, so that children in
// later requests inherit them. It has its own size limit, so that segments cannot displace the spans
// that are remembered to detect duplicates.
type segmentMemory struct{ current, previous map[digest]Segment }

func (m *segmentMemory) get(id digest) Segment { return cmp.Or(m.current[id], m.previous[id]) }

func (m *segmentMemory) put(id digest, name Segment) {
	if m.current == nil || len(m.current) >= maxRemembered {
		m.previous = m.current
		m.current = map[digest]Segment{}
	}
	m.current[id] = name
}

// inherit gives each step its own segment, or else the segment of its nearest ancestor that has one.
// The parent links of the steps must not form a cycle.
func (m *segmentMemory) inherit(steps []*Step) {
	if m.current == nil && !slices.ContainsFunc(steps, func(s *Step) bool { return s.classified.Text(span.Segment) != "" }) {
		return
	}
	var outwards []*Step
	for _, s := range steps {
		for outwards = outwards[:0]; s != nil && !s.segmentKnown; s = s.parentStep {
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			s.segment = newSegment(span.SegmentOf(s))
			s.segmentKnown = true
			if s.parentStep != nil {
				s.segment = cmp.Or(s.segment, s.parentStep.segment)
			} else {
				s.segment = cmp.Or(s.segment, m.get(s.parentDigest))
			}
			if s.segment.isSet() && s.ID() != "" {
				m.put(s.idDigest, s.segment)
			}
		}
	}
}
