package collectors

import "slices"

// FactsOnly stops all modules except the stream module, which counts events and rejections. It saves
// time for a caller that uses [Set.OnFact] and reads no KPI. The metrics of the other modules stay
// at their current values.
func (s *Set) FactsOnly() {
	s.StopBaselines()
	for kind, modules := range s.byKind {
		s.byKind[kind] = slices.DeleteFunc(modules, func(m *Module) bool { return m.Name != streamModule })
	}
}
