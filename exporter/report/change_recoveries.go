package report

import "strings"

// isBackToUsual reports whether a KPI is clearly better than in the previous period because an incident of that period is over.
// It leaves out traffic, because growth looks like a recovery.
func (t *timeline) isBackToUsual(s *kpiSeries) bool {
	// With few chats, even half of an incident is not significantly worse than usual, so most of the gap must have closed too.
	const minClosedShare = 0.75
	if s.kpi.NoDirection || s.isTraffic() || !s.hasOutlierIn(t.previous) || !s.matters(s.now, s.before) {
		return false
	}
	calm := s.withMinSwing() // The incident itself inflates the estimated swing.
	isBetter := calm.improvement(s.now, s.before) >= outlierDeviations
	isStillWorse := calm.improvement(s.now, s.usual) <= -clearlyWorse
	closedShare := (s.before.value() - s.now.value()) / (s.before.value() - s.usual.value())
	return isBetter && !isStillWorse && closedShare >= minClosedShare
}

// describeRecoveries returns a note that names the KPIs, or "" if there are none.
func describeRecoveries(recovered []change) string {
	if len(recovered) == 0 {
		return ""
	}
	note := "These KPIs have recovered from an incident or a holiday in the previous period"
	shown := leadingChanges(recovered, maxSummaryItems)
	for i := range shown {
		if i > 0 && shown[i].bot() == shown[i-1].bot() {
			note += ", " + shown[i].KPI
		} else {
			note += ". Bot " + shown[i].name()
		}
	}
	return strings.TrimSpace(note + ". " + truncationNote("clearest recoveries", len(shown), len(recovered)))
}
