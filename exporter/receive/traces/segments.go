package traces

import (
	"cmp"
	"slices"
	"unique"
)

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
func (m *segmentMemory) inherit(steps []*mergedStep) {
	if m.current == nil && !slices.ContainsFunc(steps, func(s *mergedStep) bool { return s.classifiedStep.text(segment) != "" }) {
		return
	}
	var outwards []*mergedStep
	for _, s := range steps {
		for outwards = outwards[:0]; s != nil && !s.segmentKnown; s = s.parentStep {
			outwards = append(outwards, s)
		}
		for _, s := range slices.Backward(outwards) {
			s.segment = newSegmentName(segmentOf(s))
			s.segmentKnown = true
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
