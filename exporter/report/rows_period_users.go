package report

import (
	"slices"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// The KPIs of unique users read gauges with rolling windows. A source that can count the users of each span answers
// them for the additional window periodWindow.
const (
	periodWindow    = "period"
	periodKeySuffix = " (in period)" // follows the key of such a KPI in CSV and JSON
)

// countsPeriod reports whether s selects the users of each span.
func countsPeriod(s collectors.Series) bool {
	return slices.ContainsFunc(s.Where, func(m collectors.Match) bool { return m.Label.Name == collectors.Window.Name })
}

// isRolling reports whether k counts the users in a rolling window.
func isRolling(k *collectors.KPI) bool { return k.Windowed() && !countsPeriod(k.Numerator.Series[0]) }

// withPeriodUsers returns a copy of the modules in which the KPIs of unique users count the users of each span.
func withPeriodUsers(modules []*collectors.Module) (list []*collectors.Module) {
	convert := func(k *collectors.KPI) {
		if k.Windowed() {
			*k = k.Where(collectors.Window, periodWindow)
		}
	}
	for _, original := range modules {
		m := *original
		m.KPIs = slices.Clone(m.KPIs)
		m.Breakdowns = slices.Clone(m.Breakdowns)
		for i := range m.KPIs {
			convert(&m.KPIs[i])
		}
		for i := range m.Breakdowns {
			b := &m.Breakdowns[i]
			b.Columns = slices.Clone(b.Columns)
			for c := range b.Columns {
				convert(&b.Columns[c].KPI)
			}
		}
		list = append(list, &m)
	}
	return list
}

// onlyPeriodUsers removes all other KPIs from the result of withPeriodUsers.
func onlyPeriodUsers(modules []*collectors.Module) []*collectors.Module {
	for _, m := range modules {
		m.KPIs = slices.DeleteFunc(m.KPIs, func(k collectors.KPI) bool { return !k.Windowed() })
	}
	return modules
}

// showsRollingUsers reports whether the text and HTML reports count users in a rolling window.
func (r *Report) showsRollingUsers() bool {
	return slices.ContainsFunc(r.Rows, func(row Row) bool { return row.rolling })
}

// userNote explains why the report cannot count the users of its period. It returns "" if it can.
func (r *Report) userNote() string {
	const rolling = "Unique users are counted in a rolling window at the end of the period, because "
	retention := r.result.userRetention
	switch {
	case !r.showsRollingUsers():
		if retention == 0 || r.Period.Since(r.result.Coverage[0].From).Length() <= retention {
			return ""
		}
		return "A user who returns after more than " + model.Duration(retention).String() + " is counted again."
	case r.result.Estimated:
		return rolling + "Prometheus has only fixed windows."
	case !isMidnight(r.Period.From):
		return rolling + "the period does not start at midnight."
	default:
		return rolling + "the events were counted in another time zone."
	}
}
