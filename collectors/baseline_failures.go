package collectors

import "github.com/bot-exporter/bot-exporter/collectors/session"

// These limits keep a retry loop or an angry user from opening an incident, and let a few such chats together open one.
const (
	// MaxFailuresPerChat is the number of a chat's failures, such as fallbacks, that are tested even if no other chat fails.
	MaxFailuresPerChat = 2
	// failuresPerPeer is the number of a chat's failures that are tested for each recent chat that had as many.
	failuresPerPeer = 20
	// maxLearnedFailures is the number of a chat's failures that a profile learns. The report history has no chat IDs, so
	// its seeds agree with the counted observations only up to this number.
	maxLearnedFailures = 50
)

// observeFailure observes an event that failed, and limits the influence of its chat.
func (p *profiles) observeFailure(s *subject, f *session.Fact, count uint32) {
	n, peers := p.sessions.AddFailure(f, s.item, maxLearnedFailures)
	switch {
	case n > maxLearnedFailures:
		p.sessions.AddUntested(f, s.item, 0)
	case n > MaxFailuresPerChat && float64(n) <= failuresPerPeer*peers:
		s.FailurePairs += n - 1
		s.Observe(f.Clock, count, 1)
	case n <= MaxFailuresPerChat || s.HasIncident():
		s.Observe(f.Clock, count, 1)
	default:
		s.Learn(f.Clock, count, 1) // the counters leave it out too, because the rules of 0.7.0 test them
		p.sessions.AddUntested(f, s.item, 1)
	}
}

// thresholdApplies reports whether the KPI's default threshold applies to a subject. The rule reads the KPI's counters, which
// have all failures, so the threshold does not apply if only the repeated failures of single chats exceed it.
func (p *profiles) thresholdApplies(s *subject, now int64) bool {
	l := s.learner
	applies := s.At(now).ThresholdApplies(now)
	if !applies || !l.capped {
		return applies
	}
	from := now - int64(l.Threshold.Window)
	untested, found := p.sessions.Untested(s.pair, l.kinds[0], s.item, from, now)
	if !found {
		return true
	}
	const spare = 2 * MaxFailuresPerChat // the tested failures of such a chat, and as many by chance
	count, failures := s.Sum(from, now)
	return failures-untested-spare > l.Threshold.Value*(count-untested)
}
