package collectors

import "github.com/bot-exporter/bot-exporter/collectors/baseline"

// A twin tests the same KPI as another baseline, but leaves out observations that can dilute it. It has the same tests, and no
// series of its own. See baseline.Spec.TwinOf.

// twin returns the subject's twin, or nil.
func (s *subject) twin() *subject {
	if s.learner.twin == nil {
		return nil
	}
	return s.learner.twin.find(s.subjectKey)
}

// status returns the result of a test, for the subject and its twin together.
func (s *subject) status(test int, now int64) baseline.Status {
	own := s.Status(test, now)
	twin := s.twin()
	switch {
	case twin == nil:
		return own
	case s.learner.Tests[test] == baseline.Worse:
		return own.Or(twin.Status(test, now))
	case own.Start > 0 && twin.Status(test, now).Start == 0 && twin.represents(s):
		return baseline.Status{} // the rate has only been diluted
	}
	return own
}

// represents reports whether a twin has seen nearly all failures that the other subject remembers.
func (s *subject) represents(other *subject) bool {
	const nearlyAll = 0.8
	seen := s.Failures()
	all := other.Failures()
	return seen > nearlyAll*all
}
