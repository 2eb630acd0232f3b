package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

const (
	longestBar  = 90  // percent of a cell, so that a bar does not touch the adjacent column
	visibleRows = 6   // the rows that a long table shows until it is expanded
	maxListRows = 200 // the rows that a table has at most, which limits the size of the page

	maxNarrowColumns = 4 // see htmlpage.Table.Width
	maxWideColumns   = 6
)

// table returns the view of a table whose columns up to the index lastRanked hold values that readers compare between rows. The first
// numeric column among them gets bars. A row that has the largest value of such a column is never folded away, unless the table lists
// the worst rows first. Such a table keeps its outliers instead.
func (b *pageBuilder) table(t Table, lastRanked int) htmlpage.Table {
	b.tables++
	rows := t.Rows[:min(len(t.Rows), maxListRows)]
	v := htmlpage.Table{ID: "table-" + strconv.Itoa(b.tables), Title: t.Title, Sortable: len(rows) > 1 && !t.fixedOrder,
		Note: strings.TrimSpace(t.Note + " " + truncationNote("first rows", len(rows), len(t.Rows)))}
	for _, c := range t.Columns {
		v.Columns = append(v.Columns, htmlpage.Column{Name: c.Name, IsText: c.IsText})
	}
	largest := make([]float64, len(t.Columns))
	leaders := map[int]bool{}
	for column := range min(lastRanked+1, len(t.Columns)) {
		leader := 0
		for i, row := range rows {
			if value := zeroIfUnknown(row[column].Value); value > largest[column] {
				largest[column] = value
				leader = i
			}
		}
		leaders[leader] = true
	}
	if t.WorstFirst {
		clear(leaders)
	}
	for _, o := range t.Outliers {
		leaders[o.Row] = true
	}
	barColumn := slices.IndexFunc(t.Columns, func(c TableColumn) bool { return !c.IsText })
	for i, row := range rows {
		// The control that expands a table takes as much room as a row, so it never hides a single row.
		view := htmlpage.Row{Folded: i >= visibleRows && len(rows) > visibleRows+1 && !leaders[i]}
		if t.rowIDs != nil {
			view.ID = t.rowIDs[i]
			view.Named = b.isLocation(&t, t.items[i])
			view.Folded = view.Folded && !view.Named
		}
		for column, cell := range row {
			c := htmlpage.Cell{Text: cell.Text, IsText: t.Columns[column].IsText}
			if !t.fixedOrder {
				c.Value = formatPlain(cell.Value)
			}
			if column == barColumn && len(rows) > 1 && largest[column] > 0 {
				c.Bar = roundToTenth(longestBar * max(0, zeroIfUnknown(cell.Value)) / largest[column])
			}
			view.Cells = append(view.Cells, c)
		}
		v.Rows = append(v.Rows, view)
		v.Expandable = v.Expandable || view.Folded
	}
	for _, o := range t.Outliers {
		v.Rows[o.Row].Cells[o.Column].Worse = true
	}
	for _, c := range t.changes {
		name := "Change"
		if len(t.changes) > 1 {
			name = c.column + " change"
		}
		addChangeColumn(&v, name, c)
	}
	switch {
	case len(v.Columns) > maxWideColumns:
		v.Width = "full"
	case len(v.Columns) > maxNarrowColumns:
		v.Width = "wide"
	}
	return v
}

// inTable reports whether one of the tables shows the list to which the row belongs. Tables are never grouped, so they do
// not replace the lists of a grouped report.
func (r *Report) inTable(row *Row, tables []Table) bool {
	module := r.moduleOf(row)
	k := r.kpiOf(row)
	if k == nil || len(r.By) > 0 {
		return false
	}
	return slices.ContainsFunc(module.Breakdowns, func(d collectors.Breakdown) bool {
		return replacesList(module, &d, k) &&
			slices.ContainsFunc(tables, func(t Table) bool { return t.Module == module.Title && t.Title == d.Title })
	})
}

// replacesList reports whether a breakdown has a column with the values of a list. A breakdown that crosses two lists, such as devices
// and browsers, replaces neither, because the reader would have to add up its rows.
func replacesList(module *collectors.Module, d *collectors.Breakdown, list *collectors.KPI) bool {
	startsList := func(dimension collectors.Dimension) bool {
		return slices.ContainsFunc(module.KPIs, func(k collectors.KPI) bool {
			return len(k.GroupBy) > 0 && k.GroupBy[0].Name == dimension.Label.Name
		})
	}
	return list.GroupBy[0].Name == d.Dimensions[0].Label.Name && !slices.ContainsFunc(d.Dimensions[1:], startsList) &&
		slices.ContainsFunc(d.Columns, func(c collectors.Column) bool { return c.KPI.Description == list.Description })
}

// addChangeColumn inserts a column after the column that changed, unless no change is known.
func addChangeColumn(v *htmlpage.Table, name string, c columnChange) {
	after := slices.IndexFunc(v.Columns, func(column htmlpage.Column) bool { return column.Name == c.column })
	if after < 0 || !slices.ContainsFunc(c.rows, func(row Row) bool { return row.change() != "" }) {
		return
	}
	column := htmlpage.Column{Name: name, IsMinor: c.rows[0].Unit == collectors.UnitCount}
	v.Columns = slices.Insert(slices.Clone(v.Columns), after+1, column)
	for i := range v.Rows {
		row := &c.rows[i]
		change := htmlpage.Cell{Text: row.change(), Value: formatPlain(row.difference().amount), Previous: FormatValue(row.Unit, row.Previous)}
		change.Worse = slices.Contains(c.worse, i)
		if slices.Contains(c.usual, i) {
			change.Previous = "the usual " + change.Previous
		}
		if change.Text != "" && row.Item != "" {
			change.Text += " in " + row.Item
		}
		v.Rows[i].Cells = slices.Insert(v.Rows[i].Cells, after+1, change)
	}
}
