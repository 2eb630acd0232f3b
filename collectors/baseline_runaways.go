package collectors

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// runawayFailures is the number of failures from which a chat is a runaway, if no other chats fail as often. It is far above
// MaxFailuresPerChat, because the few chats of a small bot have no peers even in an outage.
const runawayFailures = 10

// RunawayFailures counts the failures of runaway chats, so that reports can leave them out as the baselines do. It is not exported
// to Prometheus, and only reports and their history have it. See [Set.Runaways].
var RunawayFailures = metric.Counter("runaway_failures", "Number of chats that kept failing, and of their untested failures.",
	BaselineKPI, metric.OneOf("unit", UnitFailures, UnitChats))

// The values of the label unit in [RunawayFailures].
const (
	UnitFailures = "failures"
	UnitChats    = "chats"
)

// Runaway is an increase of [RunawayFailures].
type Runaway struct {
	KPI  string // the name of the baseline
	Unit string
	N    int64
}

// Runaways returns the increases that the latest fact has caused. Only the function that was registered with OnFact may call it.
func (s *Set) Runaways() []Runaway { return s.profiles.runaways }

// StopOtherBaselines is like [Set.StopBaselines], but keeps the baselines that [Set.Runaways] needs.
func (s *Set) StopOtherBaselines() {
	p := s.profiles
	p.ofChats = nil
	for kind, learners := range p.byKind {
		p.byKind[kind] = slices.DeleteFunc(learners, func(l *learner) bool { return !l.Repeats })
	}
}

// RunawaysOf selects the runaway failures of the KPI with the given name, and reports whether that KPI can have any.
func RunawaysOf(kpi string) (Count, bool) {
	for _, b := range Baselines {
		if b.Repeats && b.Measures[0].Title == kpi {
			return All(RunawayFailures).Is(BaselineKPI.Name, b.Name), true
		}
	}
	return Count{}, false
}

// noteUntested notes that the nth failure of a chat was not tested.
func (p *profiles) noteUntested(s *subject, n uint64) {
	switch {
	case n == runawayFailures: // The earlier repeats only now turn out to belong to a runaway chat.
		p.runaways = append(p.runaways, Runaway{s.learner.Name, UnitFailures, runawayFailures - MaxFailuresPerChat})
	case n > runawayFailures:
		p.runaways = append(p.runaways, Runaway{s.learner.Name, UnitFailures, 1})
	}
}
