package baseline

import (
	"math"
	"time"
)

// A small channel needs days to prove a recovery. A fix usually applies to the whole bot, so once another channel has recovered from the
// same problem, the small channel's own observations since the fix need only agree.

// recoverWithPeers closes the incidents that another channel's recovery and the subject's own observations show to be over.
func (s *Subject) recoverWithPeers(minute int64) {
	for test, kind := range s.spec.Tests {
		d := &s.detectors[test]
		if kind == Collapse || !d.incident.isOpen() {
			continue
		}
		for _, peer := range s.monitor.troubled[s.bot] {
			if s.isPeerOf(peer) && s.followsRecovery(test, &peer.detectors[test].incident, minute) {
				d.close(minute)
				break
			}
		}
	}
}

// isPeerOf reports whether two subjects of a bot differ only in their channel.
func (s *Subject) isPeerOf(other *Subject) bool {
	return other.spec == s.spec && other.Item == s.Item && other.Whole == s.Whole && other.channel != s.channel
}

// followsRecovery reports whether the open incident of a test has ended together with another channel's incident.
func (s *Subject) followsRecovery(test int, other *incident, minute int64) bool {
	const (
		// The starts of one problem in two channels can differ by this many minutes, because a small channel's start is a rough estimate.
		maxStartError = 2 * minutesPerDay
		// The size of a small channel's incident tends to be overestimated, so a recovery must rule out this share of it.
		certainShare = 0.75
		maxWait      = 3 * minutesPerDay
	)
	// A recovery in this very minute does not count yet, so that the order of the subjects cannot matter.
	waited := minute - other.closed
	if other.closed == 0 || waited < 1 || waited > maxWait || !other.isRecovered() {
		return false
	}
	in := &s.detectors[test].incident
	fixed := other.recovery.since
	if in.since >= fixed || math.Abs(float64(in.since-other.since)) > maxStartError {
		return false
	}
	total := in.total()
	after := s.evidenceSince(fixed, test, &total)
	before := total.count - after.count
	if after.count == 0 || before <= 0 {
		return false
	}
	size := certainShare * (total.excess() - after.excess()) / before
	return size > 0 && after.logRatioOfRecovery(size) > sharedRecoveryLimit(waited)
}

// sharedRecoveryLimit returns the log-likelihood ratio that a subject needs some minutes after another channel's recovery. It starts
// high, because every early test is another chance to end an unfixed problem, and falls as the observations grow.
func sharedRecoveryLimit(waited int64) float64 {
	const atOnce, afterOneDay, afterTwoDays = 8, 1.3, 0.3
	const almostADay = 23.5 * minutesPerHour // leaves time for the alert to resolve
	days := float64(waited) / almostADay
	if days < 1 {
		return atOnce + days*(afterOneDay-atOnce)
	}
	return afterOneDay + min(days-1, 1)*(afterTwoDays-afterOneDay)
}

// evidenceSince returns the observations of the whole hours after a minute. It takes their usual value from other observations.
func (s *Subject) evidenceSince(minute int64, test int, like *evidence) evidence {
	from := (minute + minutesPerHour - 1) / minutesPerHour * int64(time.Hour)
	count, sum := s.Sum(from, s.last)
	scale := s.spec.Scale
	e := evidence{count: count, observed: (sum - count*scale.Best) / (scale.Worst - scale.Best)}
	if s.spec.Tests[test] == Better {
		e = e.mirrored()
	}
	share := count / like.count
	e.span = float64(minuteOf(s.last - from))
	e.expected = share * like.expected
	e.variance = share * like.variance
	e.tolerance = share * like.tolerance
	return e
}
