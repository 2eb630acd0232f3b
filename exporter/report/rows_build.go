package report

import (
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// addModules adds the rows of all KPIs in b.query, which has the KPIs of the three arguments in that order.
//
// Readers get the KPIs of the catalog, with the users of the period in place of the users of a rolling window. CSV and
// JSON have the rows of all three, because scripts depend on the rolling windows and on the order of the rows. In the
// page's CSV file, the users of the period replace the rolling windows.
func (b *builder) addModules(catalog, columns, periodUsers []*collectors.Module) {
	b.groups = b.findGroups()
	type kpiID struct{ module, name string }
	var moduleTitles []string // for each KPI
	var all, ofPage []int     // indexes of KPIs
	rowsOf := map[kpiID][]Row{}
	indexOf := map[kpiID]int{}
	for _, module := range slices.Concat(catalog, columns, periodUsers) {
		for i := range module.KPIs {
			id := kpiID{module.Title, module.KPIs[i].Name}
			kpi := len(moduleTitles)
			rowsOf[id] = b.shownRows(module.Title, kpi)
			moduleTitles = append(moduleTitles, module.Title)
			all = append(all, kpi)
			if rolling, ok := indexOf[id]; ok {
				ofPage[rolling] = kpi
			} else {
				indexOf[id] = len(ofPage)
				ofPage = append(ofPage, kpi)
			}
		}
	}
	var shown [][]Row
	for _, module := range catalog {
		first := len(shown)
		for i := range module.KPIs {
			shown = append(shown, rowsOf[kpiID{module.Title, module.KPIs[i].Name}])
		}
		dropRepeatedDescriptions(shown[first:])
	}
	b.Rows = slices.Concat(shown...)
	for _, module := range catalog {
		b.noteEmptyModule(module)
	}
	b.exportedRows = b.allRows(b.chosenPeriodRow(b.windowNote(periodUsers != nil)), all, moduleTitles)
	b.rowsInPageOrder = b.allRows(b.chosenPeriodRow(""), ofPage, moduleTitles)
}

// allRows yields the rows of a file that has the KPIs with the given indexes.
func (b *builder) allRows(first Row, kpis []int, moduleTitles []string) iter.Seq[[]Row] {
	return func(yield func([]Row) bool) {
		if !yield([]Row{first}) {
			return
		}
		for _, kpi := range kpis {
			for rows := range b.rowsByItem(moduleTitles[kpi], kpi) {
				if !yield(rows) {
					return
				}
			}
		}
		yield(slices.Concat(b.previousPeriodRows(), b.warningRows()))
	}
}

// dropRepeatedDescriptions keeps only the first KPI's copy of each description. A total and its breakdown often have
// the same description.
func dropRepeatedDescriptions(kpis [][]Row) {
	seen := map[string]bool{}
	for _, rows := range kpis {
		if len(rows) == 0 {
			continue
		}
		row := &rows[0]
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
	for _, groups := range b.result.Values {
		for group := range groups {
			all[joinLabels(splitLabels(group, by+1)[:by])] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// shownRows returns the rows that readers get for the KPI with the given index in b.query.KPIs. The first row has the
// description. In a report by day, week or month, a long list has only the items that the text table shows.
func (b *builder) shownRows(module string, kpi int) []Row {
	var items [][]Row
	for rows := range b.rowsByItem(module, kpi) {
		if b.groupStep != "" && len(rows) > 0 && rows[0].rank >= maxListItems {
			break
		}
		items = append(items, rows)
	}
	rows := slices.Concat(items...)
	k := &b.query.KPIs[kpi]
	if len(rows) > 0 && k.Description != k.Name+"." { // a description that only repeats the name is omitted
		rows[0].description = k.Description
	}
	b.explainUnknown(k, rows)
	b.explainShortHistory(k, rows)
	return rows
}

// rowsByItem yields the rows of each item of a KPI. A KPI that is not a list has one item.
func (b *builder) rowsByItem(module string, kpi int) iter.Seq[[]Row] {
	k := &b.query.KPIs[kpi]
	row := Row{Module: module, KPI: k.Name, Key: k.Key(), Unit: k.Unit, primary: k.Primary, rolling: isRolling(k)}
	row.KPI += b.query.windowSuffix(k)
	row.Key += b.query.windowSuffix(k)
	if k.Windowed() && !row.rolling {
		row.Key += periodKeySuffix
	}
	items := []item{{groups: b.groups}}
	if len(k.GroupBy) > 0 {
		items = b.items(kpi)
	}
	return func(yield func([]Row) bool) {
		for i, item := range items {
			row.Item = k.ItemName(splitLabels(item.values, len(k.GroupBy)))
			if k.FreeForm() {
				row.rank = i
			}
			if !yield(b.itemRows(row, kpi, item.groups, item.values)) {
				return
			}
		}
	}
}

// pairOf returns the filter that selects the bots and channels of a group, which may be followed by a list item.
func (b *builder) pairOf(group string) (p Pair) {
	for i, value := range splitLabels(group, len(b.query.By))[:len(b.query.By)] {
		if b.query.By[i].Name == metric.Bot.Name {
			p.Bot = value
		} else {
			p.Channel = value
		}
	}
	return p
}

// itemRows returns the report rows for one KPI, or for one item of a KPI that is a list. It copies
// the given row once for each combination of group (such as a bot) and time span, and fills in the
// values.
func (b *builder) itemRows(row Row, kpi int, groups []string, item string) []Row {
	rows := make([]Row, 0, len(groups)*len(b.spans))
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
		row.sample = b.chartSample(key, group)
		columns := b.columnsOf(group)
		for i, s := range b.spans {
			row.Group = columns[i]
			row.Value = number(len(b.spans) + i)
			row.Previous = number(i)
			if b.startsWithFile() || !b.comparable(s, b.query.Spans[i]) || b.result.expired.isPartial(k, b.query.Spans[i], b.window) {
				row.Previous = math.NaN()
			}
			row.missing = missing
			if missing == nil {
				row.missing = b.missingOutcomes(cell{kpi, len(b.spans) + i, key.group})
			}
			if unrecorded := b.result.unrecorded[cell{kpi, len(b.spans) + i, key.group}]; unrecorded != nil {
				row.missing = unrecorded
			}
			if b.result.expired.isWrong(k, s, b.window) {
				row.missing = b.expiredEvents()
			}
			if uncounted := b.uncountedSignal(k, s); uncounted != nil {
				row.missing = uncounted
			}
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(x, y Row) int { return slices.Compare(x.Group, y.Group) })
	return rows
}

// number returns the value to report for a cell, which is NaN if the input cannot support it. The
// argument absent is the value of a cell for which nothing was counted, and missing is the signal that
// the cell lacks, if any.
func (b *builder) number(c cell, absent float64, missing *collectors.Signal) float64 {
	v := b.result.Values.at(c)
	if math.IsNaN(v) {
		v = absent
	}
	switch {
	case b.result.expired.isWrong(&b.query.KPIs[c.kpi], b.query.Spans[c.span], b.window):
		return math.NaN()
	case b.uncountedSignal(&b.query.KPIs[c.kpi], b.query.Spans[c.span]) != nil, b.missingOutcomes(c) != nil:
		return math.NaN()
	case isRolling(&b.query.KPIs[c.kpi]) && b.result.windows.lacks(b.query.UserWindow, b.query.Spans[c.span]):
		b.missingWindow = b.query.UserWindow
		return math.NaN()
	case missing != nil && b.result.file != nil:
		return b.result.file.withoutSignal(v, b.query.KPIs[c.kpi].Unit)
	case missing != nil:
		return math.NaN()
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

// columnsOf returns the groupColumns of a group for each span. All rows of the group share them.
func (b *builder) columnsOf(group string) [][]string {
	if b.columns[group] == nil {
		for _, s := range b.spans {
			b.columns[group] = append(b.columns[group], b.groupColumns(s, splitLabels(group, len(b.query.By))))
		}
	}
	return b.columns[group]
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
