package collectors

import (
	"cmp"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// These limits keep a retry loop or an angry user from opening an incident, and let a few such chats together open one.
const (
	// MaxFailuresPerChat is the number of a chat's failures, such as fallbacks, that are tested even if no other chat fails.
	MaxFailuresPerChat = 2
	// failuresPerPeer is the number of a chat's failures that are tested for each recent chat that had as many. It is
	// lower if such chats are usual, because two of them would often coincide.
	failuresPerPeer, failuresPerUsualPeer = 20, 3
)

const untestedHistory = int64(7 * 24 * time.Hour)

// untestedHours lists the recent hours in which a subject had failures that it did not test, oldest first.
type untestedHours []untestedHour

type untestedHour struct {
	hour     int64  // since the Unix epoch
	failures uint64 // those that the profile has learned
}

func (list *untestedHours) add(clock int64, failures uint64) {
	hour := clock / int64(time.Hour)
	if len(list.since(clock)) == 0 {
		*list = append(list.since(clock-untestedHistory), untestedHour{hour: hour})
	}
	(*list)[len(*list)-1].failures += failures
}

// since returns the hours that had not ended at the given time.
func (list *untestedHours) since(at int64) untestedHours {
	first, _ := slices.BinarySearchFunc(*list, at/int64(time.Hour), func(u untestedHour, hour int64) int { return cmp.Compare(u.hour, hour) })
	return (*list)[first:]
}

// observeFailure observes an event that failed, and limits the influence of its chat.
func (p *profiles) observeFailure(s *subject, f *session.Fact, count uint32) {
	n, peers := p.sessions.AddFailure(f, s.item, baseline.MaxRepeats, s.retryPause(f.Clock))
	if n == runawayFailures {
		s.runaways.chats++
	}
	switch {
	case n > MaxFailuresPerChat && s.LacksSuccesses(f.Clock):
		s.Observe(f.Clock, count, 1)
	case n > baseline.MaxRepeats:
		s.untested.add(f.Clock, 0)
		s.runaways.addUntested(n)
	case n > MaxFailuresPerChat && f.Clock >= s.skipsRetriesUntil && s.hasEnoughPeers(n, peers, f.Clock):
		s.FailurePairs += n - 1
		s.Observe(f.Clock, count, 1)
	case n <= MaxFailuresPerChat || s.HasOpenIncident():
		s.Observe(f.Clock, count, 1)
	default:
		s.ObserveUntested(f.Clock, count, n)
		s.untested.add(f.Clock, 1)
		s.runaways.addUntested(n)
	}
}

// retryPause returns the longest pause after which a chat's next failure still counts as a retry. It is 0 if nothing has
// succeeded for that long, because the fault may then lie with the subject, whose only caller can be a periodic job.
func (s *subject) retryPause(clock int64) time.Duration {
	const pause = 3 * time.Hour
	count, failures := s.Sum(clock-int64(pause), clock)
	if failures >= count {
		return 0
	}
	return pause
}

// hasEnoughPeers reports whether enough other chats have recently had n failures for the nth failure of a chat to be tested.
func (s *subject) hasEnoughPeers(n uint64, peers float64, clock int64) bool {
	const usualHours, byChance, lately = 4, 3, 6
	switch {
	case float64(n) > failuresPerPeer*peers:
		return false
	case float64(n) <= failuresPerUsualPeer*peers:
		return true
	}
	hours := 0
	for _, u := range s.untested.since(clock - untestedHistory) {
		if u.failures > byChance && u.hour <= clock/int64(time.Hour)-lately {
			hours++
		}
	}
	return hours < usualHours
}

// thresholdApplies reports whether the KPI's default threshold applies to a subject. The rule reads the KPI's counters, which
// have all failures, so the threshold does not apply if only the repeated failures of single chats exceed it.
func (s *subject) thresholdApplies(now int64) bool {
	l := s.learner
	applies := s.At(now).ThresholdApplies(now)
	if twin := s.twin(); twin != nil && applies {
		return twin.At(now).ThresholdApplies(now)
	}
	if !applies || !l.Repeats {
		return applies
	}
	from := now - int64(l.Threshold.Window)
	hours := s.untested.since(from)
	if len(hours) == 0 {
		return true
	}
	var untested float64
	for _, u := range hours {
		untested += float64(u.failures)
	}
	const spare = 2 * MaxFailuresPerChat // the tested failures of such a chat, and as many by chance
	count, failures := s.Sum(from, now)
	return failures-untested-spare > l.Threshold.Value*(count-untested)
}

// lacksAnsweredChats reports whether a rate of closed chats is too high only because the answered chats have yet to time out, as in
// the first days of an email channel. The open chats stand in for them, and cover at most one idle timeout.
func (p *profiles) lacksAnsweredChats(s *subject, now int64) bool {
	isEarly := now < s.start+int64(s.Delay) || s.SkipsOpenChats(now)
	if s.Delay <= baseline.UnansweredDelay || !isEarly {
		return false
	}
	threshold := s.learner.Threshold
	open := p.sessions.OpenChats(nil, now)[s.pair]
	perWindow := open * threshold.Window.Hours() / s.Delay.Hours()
	_, failures := s.Sum(now-int64(threshold.Window), now)
	return failures < threshold.Value*perWindow
}
