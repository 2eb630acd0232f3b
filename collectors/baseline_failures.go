package collectors

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// These limits keep a retry loop or an angry user from opening an incident, and let a few such chats together open one.
const (
	// MaxFailuresPerChat is the number of a chat's failures, such as fallbacks, that are tested even if no other chat fails.
	MaxFailuresPerChat = 2
	// failuresPerPeer is the number of a chat's failures that are tested for each recent chat that had as many. It is
	// lower if such chats are usual, because two of them would often coincide.
	failuresPerPeer, failuresPerUsualPeer = 20, 3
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
	case n > MaxFailuresPerChat && p.hasEnoughPeers(s, f, n, peers):
		s.FailurePairs += n - 1
		s.Observe(f.Clock, count, 1)
	case n <= MaxFailuresPerChat || s.HasOpenIncident():
		s.Observe(f.Clock, count, 1)
	default:
		s.ObserveUntested(f.Clock, count, n)
		p.sessions.AddUntested(f, s.item, 1)
	}
}

// hasEnoughPeers reports whether enough other chats have recently had n failures for the nth failure of a chat to be tested.
func (p *profiles) hasEnoughPeers(s *subject, f *session.Fact, n uint64, peers float64) bool {
	const usualHours, byChance = 4, 3
	const history, lately = int64(7 * 24 * time.Hour), int64(6 * time.Hour)
	switch {
	case float64(n) > failuresPerPeer*peers:
		return false
	case float64(n) <= failuresPerUsualPeer*peers:
		return true
	}
	hours := p.sessions.Untested(s.pair, f.Kind, s.item, f.Clock-history, f.Clock-lately)
	hours = slices.DeleteFunc(hours, func(untested uint64) bool { return untested <= byChance })
	return len(hours) < usualHours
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
	hours := p.sessions.Untested(s.pair, l.kinds[0], s.item, from, now)
	if len(hours) == 0 {
		return true
	}
	var untested float64
	for _, n := range hours {
		untested += float64(n)
	}
	const spare = 2 * MaxFailuresPerChat // the tested failures of such a chat, and as many by chance
	count, failures := s.Sum(from, now)
	return failures-untested-spare > l.Threshold.Value*(count-untested)
}
