package collectors

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// slotsSection is the name of the checkpoint section that says when each label value was last used,
// and holds the counts of retired values. Checkpoints of releases up to 0.4.0 lack it.
const slotsSection = "label_slots"

// Removals returns a number that changes whenever series are removed, because their label values were retired (see
// [metric.LabelLimit]) or because of [MaxBaselineSeries]. It is 0 until then. As long as the result stays the same,
// the families only gain series, and the index of a series does not change.
func (s *Set) Removals() uint64 {
	retired := s.pairs.Removals() + s.profiles.removals
	// A retirement can make room for omitted families, and the two changes must not cancel out.
	return retired*uint64(len(BaselineMetrics)) + uint64(len(s.profiles.omitted()))
}

// RetiredFamilies returns the counts of all removed series, with "__other__" in place of the retired
// label values. Add them to [Set.Families] to get all-time totals. They must not be exposed to
// Prometheus. The list does not change during the lifetime of the Set.
func (s *Set) RetiredFamilies() (list []metric.Family) {
	for _, f := range s.families {
		if f, ok := f.(metric.Retiring); ok {
			list = append(list, f.Retired())
		}
	}
	return list
}

// KeepRetiredSeries stops the Set from removing series. A retired label value still gives up its
// slot, but its series keep their labels and counts. This suits a caller that replays a bounded
// number of events and needs their whole history. Such a Set must not be saved.
func (s *Set) KeepRetiredSeries() {
	s.pairs.KeepRetiredSeries()
	s.profiles.keepIdle = true
	s.profiles.room = func() int { return math.MaxInt }
}

// slotSavers returns the states that the given modules save in slotsSection, keyed by name.
func slotSavers(modules []*Module) map[string]metric.Saver {
	list := map[string]metric.Saver{}
	for _, m := range modules {
		for _, l := range limitsOf(m.required()) {
			list[m.Name+"."+l.Name()] = l.LastUse()
		}
		for _, f := range m.required() {
			if f, ok := f.(metric.Retiring); ok {
				list[f.Def().Name] = f.Retired()
			}
		}
	}
	return list
}

// limitsOf returns the label limits of the families.
func limitsOf(families []metric.Family) (list []*metric.LabelLimit) {
	for _, f := range families {
		if f, ok := f.(interface{ Limits() []*metric.LabelLimit }); ok {
			for _, l := range f.Limits() {
				if !slices.Contains(list, l) {
					list = append(list, l)
				}
			}
		}
	}
	return list
}
