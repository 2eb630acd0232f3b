package collectors

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// BaselineFilter selects baselines by their labels. Except for Bot, an empty field matches all baselines.
type BaselineFilter struct{ Bot, Channel, KPI, Tool, Segment, Evaluator string }

// MissingEvents is a value of BaselineFilter.KPI that selects all baselines of events that can stop arriving.
const MissingEvents = "missing_events"

// Relearned describes the result of [Set.Relearn].
type Relearned struct {
	Baselines, Incidents int
	Channels, KPIs       []string
}

// kpiOfOutcome makes a channel's KPI select the same KPI of its segments, which would otherwise report the change again.
var kpiOfOutcome = map[string]string{"escalated": handoverName, "abandoned": AbandonmentBaseline.Name}

// Relearn resets the selected baselines and closes their incidents. Counters keep their values. If no baseline matches,
// it changes nothing and returns an error. Otherwise, the Set must only be saved afterwards.
func (s *Set) Relearn(f BaselineFilter) (Relearned, error) {
	p := s.profiles
	selected := slices.DeleteFunc(slices.Clone(p.subjects), func(s *subject) bool { return s.learner.TwinOf != "" })
	names := []string{f.Bot, f.Channel, f.KPI, f.Tool, f.Segment, f.Evaluator}
	for i, label := range []*metric.Label{&metric.Bot, &metric.Channel, &BaselineKPI, &Tool, &Segment, &Evaluator} {
		if names[i] == "" && label != &metric.Bot {
			continue
		}
		valid := cmp.Or(strings.Join(p.labelValues(label, selected...), ", "), "none")
		isNamed := func(value string) bool { return slices.Contains(spellings(names[i]), value) }
		selected = slices.DeleteFunc(selected, func(s *subject) bool { return !slices.ContainsFunc(p.labelValues(label, s), isNamed) })
		if len(selected) == 0 {
			return Relearned{}, fmt.Errorf("found no baseline for the %s %q; valid names: %s", label.Name, names[i], valid)
		}
	}
	result := Relearned{Channels: p.labelValues(&metric.Channel, selected...)}
	for _, subject := range selected {
		closed := subject.Reset()
		if twin := subject.twin(); twin != nil {
			closed = max(closed, twin.Reset())
		}
		subject.untested = nil
		result.Baselines++
		result.Incidents += closed
		result.KPIs = append(result.KPIs, subject.learner.Name)
	}
	slices.Sort(result.KPIs)
	result.KPIs = slices.Compact(result.KPIs)
	return result, nil
}

// labelValues returns the sorted values of a label that select any of the subjects.
func (p *profiles) labelValues(label *metric.Label, subjects ...*subject) (values []string) {
	for _, s := range subjects {
		bot, channel := p.pairs.Labels(s.pair)
		switch l := s.learner; {
		case label == &metric.Bot:
			values = append(values, bot)
		case label == &metric.Channel:
			values = append(values, channel)
		case label == &BaselineKPI && l.Presence:
			values = append(values, l.Name, MissingEvents)
		case label == &BaselineKPI:
			values = append(values, l.Name, cmp.Or(kpiOfOutcome[l.outcome], l.Name))
		case l.isPer(label):
			values = append(values, s.item)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}
