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

// addModules adds the rows of all KPIs in b.query, which has the KPIs of the three arguments in that order.
//
// Readers get the KPIs of the catalog, with the users of the period in place of the users of a rolling window. CSV and
// JSON have the rows of all three, because scripts depend on the rolling windows and on the order of the rows.
func (b *builder) addModules(catalog, columns, periodUsers []*collectors.Module) {
	b.groups = b.findGroups()
	type kpiID struct{ module, name string }
	rowsOf := map[kpiID][]Row{}
	kpi := 0
	for _, module := range slices.Concat(catalog, columns, periodUsers) {
		for i := range module.KPIs {
			b.Rows = nil
			b.addKPI(module.Title, kpi)
			b.exportedRows = append(b.exportedRows, b.Rows...)
			rowsOf[kpiID{module.Title, module.KPIs[i].Name}] = b.Rows
			kpi++
		}
	}
	b.exportedRows = append(b.exportedRows, b.dataWarningRows()...)
	b.Rows = nil
	for _, module := range catalog {
		first := len(b.Rows)
		for i := range module.KPIs {
			b.Rows = append(b.Rows, rowsOf[kpiID{module.Title, module.KPIs[i].Name}]...)
		}
		dropRepeatedDescriptions(b.Rows[first:])
		b.noteEmptyModule(module)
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
func (b *builder) findGroups() []string {
	by := len(b.query.By)
	if by == 0 {
		return []string{""}
	}
	all := map[string]bool{}
	for c := range b.result.values {
		all[joinLabels(splitLabels(c.group, by+1)[:by])] = true
	}
	return slices.Sorted(maps.Keys(all))
}

// addKPI appends the report rows for the KPI with the given index in b.query.KPIs.
func (b *builder) addKPI(module string, kpi int) {
	k := &b.query.KPIs[kpi]
	row := Row{Module: module, KPI: k.Name, Key: k.Key(), Unit: k.Unit, primary: k.Primary, rolling: isRolling(k)}
	row.KPI += b.query.windowSuffix(k)
	row.Key += b.query.windowSuffix(k)
	if k.Windowed() && !row.rolling {
		row.Key += periodKeySuffix
	}
	if k.Description != k.Name+"." { // a description that only repeats the name is omitted
		row.description = k.Description
	}
	// Show the description only once per KPI. After this KPI's rows have been added, clear the
	// description in all but the first of them.
	defer func(first int) {
		for i := first + 1; i < len(b.Rows); i++ {
			b.Rows[i].description = ""
		}
		b.explainUnknown(k, b.Rows[first:])
		b.explainShortHistory(k, b.Rows[first:])
	}(len(b.Rows))
	if len(k.GroupBy) == 0 {
		b.addRows(row, kpi, b.groups, "")
		return
	}
	for i, item := range b.items(kpi) {
		row.Item = k.ItemName(splitLabels(item.values, len(k.GroupBy)))
		row.rank = i
		if !k.FreeForm() {
			row.rank = 0
		}
		b.addRows(row, kpi, item.groups, item.values)
	}
}

// pairOf returns the filter that selects the bots and channels of a group.
func (b *builder) pairOf(group string) (p Pair) {
	for i, value := range splitLabels(group, len(b.query.By)) {
		if b.query.By[i].Name == metric.Bot.Name {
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
func (b *builder) addRows(row Row, kpi int, groups []string, item string) {
	first := len(b.Rows)
	k := &b.query.KPIs[kpi]
	for _, group := range groups {
		key := cell{kpi: kpi, group: group}
		if len(k.GroupBy) > 0 {
			key.group = joinLabels(append(splitLabels(group, len(b.query.By)), item))
		}
		missing := b.missingForItem(k, item, b.pairOf(group))
		number := func(span int) float64 {
			key.span = span
			return b.number(key, math.NaN(), missing)
		}
		row.ChartValues = nil
		for i := range b.ChartSpans {
			if hasChartValues(k) {
				row.ChartValues = append(row.ChartValues, number(2*len(b.spans)+i))
			}
		}
		for i, s := range b.spans {
			row.Group = b.groupColumns(s, splitLabels(group, len(b.query.By)))
			row.Value = number(len(b.spans) + i)
			row.Previous = number(i)
			if b.startsWithFile() || !b.comparable(s, b.query.Spans[i]) || b.result.expired.isPartial(k, b.query.Spans[i], b.window) {
				row.Previous = math.NaN()
			}
			row.missing = missing
			if b.result.expired.isWrong(k, s, b.window) {
				row.missing = b.expiredEvents()
			}
			b.Rows = append(b.Rows, row)
		}
	}
	slices.SortStableFunc(b.Rows[first:], func(x, y Row) int { return slices.Compare(x.Group, y.Group) })
}

// number returns the value to report for a cell, which is NaN if the input cannot support it. The
// argument absent is the value of a cell for which nothing was counted, and missing is the signal that
// the cell lacks, if any.
func (b *builder) number(c cell, absent float64, missing *collectors.Signal) float64 {
	v, ok := b.result.values[c]
	if !ok {
		v = absent
	}
	switch {
	case b.result.expired.isWrong(&b.query.KPIs[c.kpi], b.query.Spans[c.span], b.window):
		return math.NaN()
	case isRolling(&b.query.KPIs[c.kpi]) && b.result.windows.lacks(b.query.UserWindow, b.query.Spans[c.span]):
		b.missingWindow = b.query.UserWindow
		return math.NaN()
	case missing != nil:
		return b.result.file.withoutSignal(v, b.query.KPIs[c.kpi].Unit)
	default:
		return v
	}
}

// comparable reports whether the data is complete enough in all the given time spans to compare
// them. If not, it records the gap in b.gaps, so that the report can mention it.
func (b *builder) comparable(spans ...timetext.TimeRange) bool {
	for _, s := range spans {
		if gap, ok := b.result.gap(s); ok {
			if !slices.Contains(b.gaps, gap) {
				b.gaps = append(b.gaps, gap)
			}
			return false
		}
	}
	return true
}

// groupColumns returns the cells that identify a row, such as its date and bot, in the order of
// b.By.
func (b *builder) groupColumns(s timetext.TimeRange, labels []string) []string {
	var list []string
	for _, by := range b.By {
		if by == string(b.groupStep) {
			list = append(list, s.From.Format(time.DateOnly))
		} else {
			list = append(list, labels[0])
			labels = labels[1:]
		}
	}
	return list
}
