package report

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// addModules adds the rows of all KPIs in m.query, which has the KPIs of the three arguments in that order.
//
// Readers get the KPIs of the catalog, with the users of the period in place of the users of a rolling window. CSV and
// JSON have the rows of all three, because scripts depend on the rolling windows and on the order of the rows.
func (m *builder) addModules(catalog, columns, periodUsers []*collectors.Module) {
	m.groups = m.findGroups()
	type kpiID struct{ module, name string }
	rowsOf := map[kpiID][]Row{}
	kpi := 0
	for _, module := range slices.Concat(catalog, columns, periodUsers) {
		for i := range module.KPIs {
			m.Rows = nil
			m.addKPI(module.Title, kpi)
			m.exportedRows = append(m.exportedRows, m.Rows...)
			rowsOf[kpiID{module.Title, module.KPIs[i].Name}] = m.Rows
			kpi++
		}
	}
	m.exportedRows = append(m.exportedRows, m.dataWarningRows()...)
	m.Rows = nil
	for _, module := range catalog {
		first := len(m.Rows)
		for i := range module.KPIs {
			m.Rows = append(m.Rows, rowsOf[kpiID{module.Title, module.KPIs[i].Name}]...)
		}
		dropRepeatedDescriptions(m.Rows[first:])
		m.noteEmptyModule(module)
	}
}

// dropRepeatedDescriptions keeps only the first row's copy of each description. A total and its breakdown often have
// the same description.
func dropRepeatedDescriptions(rows []Row) {
	seen := map[string]bool{}
	for i := range rows {
		row := &rows[i]
		if seen[row.description] && !row.unknown() {
			row.description = ""
		}
		seen[row.description] = true
	}
}

// findGroups returns the bots, channels or (bot, channel) pairs for which at least one KPI has a
// value, depending on the report's grouping. An ungrouped report has the single group "".
func (m *builder) findGroups() []string {
	by := len(m.query.By)
	if by == 0 {
		return []string{""}
	}
	all := map[string]bool{}
	for c := range m.result.values {
		all[joinLabels(splitLabels(c.group, by+1)[:by])] = true
	}
	return slices.Sorted(maps.Keys(all))
}

// addKPI appends the report rows for the KPI with the given index in m.query.KPIs.
func (m *builder) addKPI(module string, kpi int) {
	k := &m.query.KPIs[kpi]
	row := Row{Module: module, KPI: k.Name, Key: k.Key(), Unit: k.Unit, primary: k.Primary, rolling: isRolling(k)}
	row.KPI += m.query.windowSuffix(k)
	row.Key += m.query.windowSuffix(k)
	if k.Windowed() && !row.rolling {
		row.Key += periodKeySuffix
	}
	if k.Description != k.Name+"." { // a description that only repeats the name is omitted
		row.description = k.Description
	}
	// Show the description only once per KPI. After this KPI's rows have been added, clear the
	// description in all but the first of them.
	defer func(first int) {
		for i := first + 1; i < len(m.Rows); i++ {
			m.Rows[i].description = ""
		}
		m.explainUnknown(k, m.Rows[first:])
		m.explainShortHistory(k, m.Rows[first:])
	}(len(m.Rows))
	if len(k.GroupBy) == 0 {
		m.addRows(row, kpi, m.groups, "")
		return
	}
	for i, item := range m.items(kpi) {
		row.Item = k.ItemName(splitLabels(item.values, len(k.GroupBy)))
		row.rank = i
		if !k.FreeForm() {
			row.rank = 0
		}
		m.addRows(row, kpi, item.groups, item.values)
	}
}

// pairOf returns the filter that selects the bots and channels of a group.
func (m *builder) pairOf(group string) (p Pair) {
	for i, value := range splitLabels(group, len(m.query.By)) {
		if m.query.By[i].Name == metric.Bot.Name {
			p.Bot = value
		} else {
			p.Channel = value
		}
	}
	return p
}

// addRows appends the report rows for one KPI, or for one item of a KPI that is a list. It copies
// the given row once for each combination of group (such as a bot) and time span, and fills in the
// values.
func (m *builder) addRows(row Row, kpi int, groups []string, item string) {
	first := len(m.Rows)
	k := &m.query.KPIs[kpi]
	for _, group := range groups {
		key := cell{kpi: kpi, group: group}
		if len(k.GroupBy) > 0 {
			key.group = joinLabels(append(splitLabels(group, len(m.query.By)), item))
		}
		missing := m.missingForItem(k, item, m.pairOf(group))
		number := func(span int) float64 {
			key.span = span
			return m.number(key, math.NaN(), missing)
		}
		row.ChartValues = nil
		for i := range m.ChartSpans {
			if hasChartValues(k) {
				row.ChartValues = append(row.ChartValues, number(2*len(m.spans)+i))
			}
		}
		for i, s := range m.spans {
			row.Group = m.groupColumns(s, splitLabels(group, len(m.query.By)))
			row.Value = number(len(m.spans) + i)
			row.Previous = number(i)
			if m.startsWithFile() || !m.comparable(s, m.query.Spans[i]) || m.result.expired.isPartial(k, m.query.Spans[i], m.window) {
				row.Previous = math.NaN()
			}
			row.missing = missing
			if m.result.expired.isWrong(k, s, m.window) {
				row.missing = m.expiredEvents()
			}
			m.Rows = append(m.Rows, row)
		}
	}
	slices.SortStableFunc(m.Rows[first:], func(a, b Row) int { return slices.Compare(a.Group, b.Group) })
}

// number returns the value to report for a cell, which is NaN if the input cannot support it. The
// argument absent is the value of a cell for which nothing was counted, and missing is the signal that
// the cell lacks, if any.
func (m *builder) number(c cell, absent float64, missing *collectors.Signal) float64 {
	v, ok := m.result.values[c]
	if !ok {
		v = absent
	}
	switch {
	case m.result.expired.isWrong(&m.query.KPIs[c.kpi], m.query.Spans[c.span], m.window):
		return math.NaN()
	case isRolling(&m.query.KPIs[c.kpi]) && m.result.windows.lacks(m.query.UserWindow, m.query.Spans[c.span]):
		m.missingWindow = m.query.UserWindow
		return math.NaN()
	case missing != nil:
		return m.result.file.withoutSignal(v, m.query.KPIs[c.kpi].Unit)
	default:
		return v
	}
}

// comparable reports whether the data is complete enough in all the given time spans to compare
// them. If not, it records the gap in m.gaps, so that the report can mention it.
func (m *builder) comparable(spans ...timetext.TimeRange) bool {
	for _, s := range spans {
		if gap, ok := m.result.gap(s); ok {
			if !slices.Contains(m.gaps, gap) {
				m.gaps = append(m.gaps, gap)
			}
			return false
		}
	}
	return true
}

// groupColumns returns the cells that identify a row, such as its date and bot, in the order of
// m.By.
func (m *builder) groupColumns(s timetext.TimeRange, labels []string) []string {
	var list []string
	for _, by := range m.By {
		if by == string(m.groupStep) {
			list = append(list, s.From.Format(time.DateOnly))
		} else {
			list = append(list, labels[0])
			labels = labels[1:]
		}
	}
	return list
}
