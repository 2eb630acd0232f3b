package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// maxTableRows is the number of rows that a Table has at most. CSV and JSON contain all rows.
const maxTableRows = 200

// Table is a breakdown with several columns, such as the views and ratings of each AI agent. It
// covers the whole period. Its rows are sorted by the main numeric column, largest first, unless they
// have a natural order, as scores do, or WorstFirst is set.
type Table struct {
	Module, Title, Note string
	Remark              string // see collectors.Breakdown.Remark
	Columns             []TableColumn
	Rows                [][]Cell
	WorstFirst          bool      // the rows are sorted by a rate, worst first
	Outliers            []Outlier // in the order of the rows; nil unless WorstFirst is set
	unranked            bool      // WorstFirst is set, but no rate is known, so the largest row comes first
	allRows             int       // the number of rows before the table was cut to maxTableRows
	fixedOrder          bool      // readers cannot sort the rows, as in a table that mixes units
	ofBots              bool      // the first column holds the names of bots

	hasShortNames bool           // the names in the first column are already truncated
	changes       []columnChange // shown only on the page
	items         []string       // the label values of each row, encoded by joinLabels; nil unless the table shows a breakdown
	download      string         // see collectors.Breakdown.Download
	rowIDs        []string       // the element ID of each row; nil unless "What got worse" can link to the rows
}

// TableColumn describes a column of a Table.
type TableColumn struct {
	Name   string
	IsText bool // the column holds names rather than numbers
}

// Cell is one value of a Table.
type Cell struct {
	Text  string  // the value as it is shown
	Value float64 // the value for sorting and for bars; NaN if it is unknown or the column is text
}

func textCell(text string) Cell { return Cell{text, math.NaN()} }

// unlistedColumns returns, for each module, the KPIs that only its breakdowns have.
func unlistedColumns(catalog []*collectors.Module) (list []*collectors.Module) {
	for _, module := range catalog {
		columns := &collectors.Module{Title: module.Title}
		for n := range module.Breakdowns {
			b := &module.Breakdowns[n]
			for i := range b.Columns {
				if c := &b.Columns[i]; !c.Listed {
					columns.KPIs = append(columns.KPIs, c.KPI)
				}
			}
		}
		list = append(list, columns)
	}
	return list
}

// buildTableQuery sets b.query to request all columns of all breakdowns for the whole period. A report with charts, which is
// shown as a page, also needs the previous period.
func (b *builder) buildTableQuery(o Options, catalog []*collectors.Module) {
	columns := &collectors.Module{}
	for _, module := range catalog {
		for n := range module.Breakdowns {
			breakdown := &module.Breakdowns[n]
			for i := range breakdown.Columns {
				columns.KPIs = append(columns.KPIs, breakdown.Columns[i].KPI)
			}
		}
	}
	isPage := o.ChartStep != ""
	o.ChartStep = ""
	b.buildQuery(o, []*collectors.Module{columns})
	b.query.Spans = b.spans
	if isPage {
		b.query.Spans = append(b.query.Spans, b.query.Previous)
	}
}

// tables arranges the result of buildTableQuery. It omits the breakdowns that have no data.
func (b *builder) tables(catalog []*collectors.Module) (list []Table, heatmap *[7][24]float64) {
	groups := make([][]string, len(b.query.KPIs))
	for kpi := range groups {
		groups[kpi] = b.result.Values.groups(kpi)
	}
	kpi := 0
	for _, module := range catalog {
		for i := range module.Breakdowns {
			breakdown := &module.Breakdowns[i]
			g := b.grid(breakdown, kpi, groups[kpi:kpi+len(breakdown.Columns)])
			switch {
			case !slices.ContainsFunc(g.rows, gridRow.hasData):
			case breakdown.Layout == collectors.WeekHeatmap:
				heatmap = g.heatmap()
			default:
				t := g.table(module.Title)
				t.changes = b.columnChanges(g, kpi)
				list = append(list, t)
			}
			kpi += len(breakdown.Columns)
		}
	}
	return list, heatmap
}

// grid holds the values of a breakdown before they are sorted and formatted.
type grid struct {
	*collectors.Breakdown
	labels  []metric.Label // the labels of the dimensions
	columns []gridColumn
	rows    []gridRow
}

type gridColumn struct {
	heading string
	unit    collectors.Unit
}

type gridRow struct {
	item   string    // the values of the dimensions, encoded by joinLabels
	values []float64 // one for each column; NaN if unknown
}

func (r gridRow) hasData() bool {
	return slices.ContainsFunc(r.values, func(v float64) bool { return v > 0 })
}

// grid returns the values of a breakdown whose first column is the KPI with the given index in
// b.query.KPIs. groups lists the label values that each of its columns has a value for.
func (b *builder) grid(breakdown *collectors.Breakdown, firstKPI int, groups [][]string) *grid {
	g := &grid{Breakdown: breakdown}
	n := len(breakdown.Dimensions)
	for _, d := range breakdown.Dimensions {
		g.labels = append(g.labels, d.Label)
	}
	items := map[string]bool{}
	for _, group := range slices.Concat(groups...) {
		items[joinLabels(splitLabels(group, n)[:n])] = true
	}
	for _, item := range slices.Sorted(maps.Keys(items)) {
		g.rows = append(g.rows, gridRow{item: item})
	}
	for i := range breakdown.Columns {
		c := &breakdown.Columns[i]
		if c.KPI.Name == "Topic outcomes, Contained" { // It adds up three outcomes under the name of one, but CSV and JSON must keep it.
			continue
		}
		absent := math.NaN()
		if c.KPI.Unit == collectors.UnitCount && !c.Optional {
			absent = 0
		}
		heading := c.Heading + b.query.windowSuffix(&c.KPI)
		for _, suffix := range furtherLabelValues(groups[i], n, len(c.KPI.GroupBy)) {
			g.columns = append(g.columns, gridColumn{heading + strings.Join(splitLabels(suffix, 1), " "), c.KPI.Unit})
			for r := range g.rows {
				row := &g.rows[r]
				key := cell{kpi: firstKPI + i, group: row.item + suffix}
				row.values = append(row.values, b.number(key, absent, b.missingForItem(&c.KPI, row.item, Pair{})))
			}
		}
	}
	g.rows = slices.DeleteFunc(g.rows, func(r gridRow) bool { return !slices.ContainsFunc(r.values, isKnown) })
	if breakdown.Columns[0].KPI.FreeForm() {
		g.rows = slices.DeleteFunc(g.rows, func(r gridRow) bool { return !r.hasData() })
	}
	return g
}

// furtherLabelValues returns the different endings that groups have after the values of the
// dimensions, such as a separator and a currency. If the dimensions are all the labels, the only
// ending is "".
func furtherLabelValues(groups []string, dimensions, labels int) []string {
	if dimensions == labels {
		return []string{""}
	}
	endings := map[string]bool{}
	for _, group := range groups {
		endings[strings.TrimPrefix(group, joinLabels(splitLabels(group, labels)[:dimensions]))] = true
	}
	return slices.Sorted(maps.Keys(endings))
}

func (g *grid) heatmap() *[7][24]float64 {
	var h [7][24]float64
	for _, row := range g.rows {
		values := splitLabels(row.item, len(g.labels))
		day := slices.Index(g.labels[0].Values, values[0])
		hour := slices.Index(g.labels[1].Values, values[1])
		if day >= 0 && hour >= 0 {
			h[day][hour] = row.values[0]
		}
	}
	return &h
}

func (g *grid) table(module string) Table {
	t := Table{Module: module, Title: g.Title, Note: g.Description, Remark: g.Remark, allRows: len(g.rows), download: g.Download}
	t.WorstFirst = isWorstFirst(*g.Breakdown)
	if t.WorstFirst {
		g.sortWorstFirst()
		_, ranked := g.totals()
		t.unranked = ranked == 0
		shown := min(len(g.rows), maxTableRows)
		t.Outliers = g.outliers(shown)
		g.rows = g.rows[:shown]
	}
	if g.Share.Heading != "" {
		g.addShare()
	}
	if len(g.rows) > maxTableRows {
		g.keepLargest(maxTableRows)
		t.Note = strings.TrimSpace(fmt.Sprintf("%s The table shows %d of %s rows, chosen to include the largest counts of each column. "+
			"The CSV and JSON reports have all rows.", t.Note, maxTableRows, formatInteger(float64(t.allRows))))
	}
	switch g.Layout {
	case collectors.LabelOrder:
		slices.SortFunc(g.rows, func(a, b gridRow) int { return compareInLabelOrder(g.labels, a.item, b.item) })
	case collectors.LargestFirst:
		sortByColumn(g.rows, 0)
	}
	g.dropEmptyColumns() // The outliers keep their positions, because the columns up to their rate have values.
	for _, d := range g.Dimensions {
		t.Columns = append(t.Columns, TableColumn{Name: d.Heading, IsText: true})
	}
	for _, c := range g.columns {
		t.Columns = append(t.Columns, TableColumn{Name: c.heading})
	}
	for _, row := range g.rows {
		var cells []Cell
		for i, value := range splitLabels(row.item, len(g.labels)) {
			name := collectors.KPI{GroupBy: g.labels[i : i+1]}.ItemName([]string{value})
			cells = append(cells, textCell(cmp.Or(name, None)))
		}
		for i, v := range row.values {
			text := FormatValue(g.columns[i].unit, v)
			if g.columns[i].heading == g.Share.Heading && g.excludesFromShare(row) {
				text = "excluded"
			}
			cells = append(cells, Cell{Text: text, Value: v})
		}
		t.Rows = append(t.Rows, cells)
		t.items = append(t.items, row.item)
		if g.Splits != nil {
			t.rowIDs = append(t.rowIDs, rowAnchor(g.Title, row.item))
		}
	}
	return t
}

// dropEmptyColumns removes the columns in which no row has a value.
func (g *grid) dropEmptyColumns() {
	for column := len(g.columns) - 1; column >= 0; column-- {
		if slices.ContainsFunc(g.rows, func(r gridRow) bool { return isKnown(r.values[column]) }) {
			continue
		}
		g.columns = slices.Delete(g.columns, column, column+1)
		for i := range g.rows {
			g.rows[i].values = slices.Delete(g.rows[i].values, column, column+1)
		}
	}
}

func (g *grid) excludesFromShare(row gridRow) bool {
	return g.Share.Except != "" && splitLabels(row.item, len(g.labels))[0] == g.Share.Except
}

// addShare inserts a column after the main column, with each row's share of the main column's total.
func (g *grid) addShare() {
	parts := make([]float64, len(g.rows))
	total := 0.0
	for i, row := range g.rows {
		parts[i] = row.values[0]
		if g.excludesFromShare(row) {
			parts[i] = math.NaN()
		}
		total += zeroIfUnknown(parts[i])
	}
	g.columns = slices.Insert(g.columns, 1, gridColumn{g.Share.Heading, collectors.UnitRatio})
	for i := range g.rows {
		row := &g.rows[i]
		row.values = slices.Insert(row.values, 1, parts[i]/total)
	}
}

// keepLargest reduces the grid to limit rows. The columns that hold counts or money take turns in
// choosing their largest row, because the AI agent with the most thumbs down can have few views.
func (g *grid) keepLargest(limit int) {
	var rankings [][]gridRow
	for i, c := range g.columns {
		if c.unit == collectors.UnitCount || c.unit == collectors.UnitMoney {
			rankings = append(rankings, slices.Clone(g.rows))
			sortByColumn(rankings[len(rankings)-1], i)
		}
	}
	kept := map[string]bool{}
	for rank := range limit {
		for _, rows := range rankings {
			if len(kept) < limit {
				kept[rows[rank].item] = true
			}
		}
	}
	g.rows = slices.DeleteFunc(g.rows, func(r gridRow) bool { return !kept[r.item] })
}

// sortByColumn sorts rows by a column, with the largest value first and unknown values last. Ties are
// broken by the main column and then by name.
func sortByColumn(rows []gridRow, column int) {
	slices.SortFunc(rows, func(a, b gridRow) int {
		return cmp.Or(cmp.Compare(b.values[column], a.values[column]), cmp.Compare(b.values[0], a.values[0]), strings.Compare(a.item, b.item))
	})
}
