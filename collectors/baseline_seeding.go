package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// StopBaselines saves time and memory for a caller that does not read the [BaselineMetrics]. Stopped baselines observe
// nothing, and have no series and no checkpoint section. It must be called before the first message.
func (s *Set) StopBaselines() { s.profiles.stopped = true }

// BaselinesStopped reports whether the baselines are stopped. After [Set.Restore], so are those that the checkpoint
// lacks, so that the caller can seed them first.
func (s *Set) BaselinesStopped() bool { return s.profiles.stopped || s.profiles.undetected }

// BaselineSubject identifies a profile by the values of its labels.
type BaselineSubject struct {
	Bot, Channel, KPI, Outcome string
	Item                       string // the tool, segment or evaluator, if any
}

// BaselineSeed holds earlier observations of one subject.
type BaselineSeed struct {
	*BaselineSubject
	At         int64 // stream time
	Count, Sum uint32
}

// SeedBaselines lets stopped baselines learn from earlier observations, which must be ordered by time. It skips
// the bots, channels, tools and segments that the Set does not have, and the signals that a bot has never shown.
func (s *Set) SeedBaselines(seeds []BaselineSeed) {
	if !s.BaselinesStopped() {
		return
	}
	for _, seed := range seeds {
		l := s.profiles.learner(seed.KPI, seed.Outcome)
		pair, ok := s.pairs.Find(seed.Bot, seed.Channel)
		if l == nil || !ok {
			continue
		}
		if l.limit != nil && l.limit.Lookup(pair, seed.Item) != seed.Item {
			continue
		}
		s.profiles.seed(l, pair, seed)
	}
}

func (p *profiles) seed(l *learner, pair metric.Pair, seed BaselineSeed) {
	if p.stopped || l.GaugesOnly {
		if s := p.admit(l, pair, seed.Item); s != nil && p.isReported(s, seed.At) {
			s.Learn(seed.At, seed.Count, seed.Sum)
		}
		return
	}
	// Release 0.7.0 ignored a chat after two failures, so its usual rates can be too low.
	if s := l.find(subjectKey{pair, seed.Item}); s != nil && l.Repeats {
		if s.seeds == nil {
			s.seeds = baseline.NewProfile(l.Scale)
		}
		s.seeds.Learn(seed.At, seed.Count, seed.Sum)
	}
}

// StartBaselines starts stopped baselines, and finds the current incidents in what they have learned. A replay after a
// crash would not repeat the seeding, so new counters are withheld until the caller has written a checkpoint and called
// [Set.ServeBaselines].
func (s *Set) StartBaselines() {
	if !s.BaselinesStopped() {
		return
	}
	p := s.profiles
	p.withheld = p.stopped
	p.stopped = false
	p.undetected = false

	subjects := make([]*baseline.Subject, len(p.subjects))
	for i, subject := range p.subjects {
		subjects[i] = subject.Subject
		if subject.seeds != nil {
			subject.Complete(subject.seeds)
			subject.seeds = nil
		}
	}
	s.eachSignal(p.forgetBeforeSignal)
	p.monitor.Review(subjects, s.Clock())
	p.series.addIncidents(s.Clock())
}

// BaselinesWithheld reports whether the baselines are waiting for [Set.ServeBaselines].
func (s *Set) BaselinesWithheld() bool { return s.profiles.withheld }

// ServeBaselines reveals the series that [Set.StartBaselines] has withheld.
func (s *Set) ServeBaselines() { s.profiles.withheld = false }
