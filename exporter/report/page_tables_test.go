package report

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// risingTable returns a table whose last row has the largest values.
func risingTable(rows, columns int) Table {
	table := Table{Columns: make([]TableColumn, columns)}
	for i := range rows {
		table.Rows = append(table.Rows, slices.Repeat([]Cell{{Value: float64(i)}}, columns))
	}
	return table
}

func TestTableViewFollowsTheSizeOfTheTable(t *testing.T) {
	var b pageBuilder
	for columns, want := range map[int]string{4: "", 5: "wide", 6: "wide", 7: "full"} {
		assert.Equal(t, want, b.table(risingTable(2, columns), 0).Width)
	}
	assert.Empty(t, b.table(risingTable(200, 1), 0).Note)
	assert.Equal(t, "Showing the 200 first rows out of 201.", b.table(risingTable(201, 1), 0).Note)
	assert.False(t, b.table(risingTable(7, 1), -1).Expandable)
	assert.True(t, b.table(risingTable(8, 1), 0).Expandable)
}

func TestWorstFirstTableKeepsOnlyItsOutliersVisible(t *testing.T) {
	table := risingTable(9, 2)
	table.WorstFirst = true
	table.Outliers = []Outlier{{Row: 7, Column: 1}}
	rows := new(pageBuilder).table(table, 2).Rows
	assert.Equal(t, htmlpage.Row{Cells: []htmlpage.Cell{{Value: "7", Bar: 78.8}, {Value: "7", Worse: true}}}, rows[7])
	assert.True(t, rows[8].Folded)
}

func TestCardShowsThreeFigures(t *testing.T) {
	c := newPageBuilder(weekReport(&Result{}), nil).card(make([]Row, 5))
	require.Equal(t, []int{3, 2}, []int{len(c.Figures), c.More})
}

func TestCardLinksToItsModuleUnlessTheModuleIsEmpty(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a")
	b := newPageBuilder(l.report(t, charted), nil)
	assert.Equal(t, "chats", b.card(b.rowsOf("Containment rate")).Target)
	assert.Empty(t, b.card(b.rowsOf("CSAT score")).Target)
}

func TestHighlightNamesTheLargestItem(t *testing.T) {
	for _, c := range []struct {
		rows        []Row
		item, value string
	}{
		{[]Row{{Item: "a", Value: 1}}, "a", "1 chat"},
		{[]Row{{Item: "a", Value: 1}, {Item: "b", Value: 2}, {Item: "c", Value: 2}}, "b (tied)", "2 chats"},
		{[]Row{{Item: "a", Value: 1}, {Item: "unknown", Value: 2}}, "unknown", "2 chats"},
		{[]Row{{Item: "unknown", Value: 2}}, "", ""},
		{[]Row{{Item: "a"}}, "", ""},
	} {
		h := newPageBuilder(&Report{Sheet: Sheet{Rows: c.rows}}, nil).largestItem("Top", c.rows, "chat", "chats")
		assert.Equal(t, []string{c.item, c.value}, []string{h.Item, h.Value})
	}
}

func TestCountsAndCostsTakeTurnsInKeepingRows(t *testing.T) {
	rows := []gridRow{
		{"most calls", []float64{9, 0, 1}}, {"highest cost", []float64{1, 0, 9}},
		{"many calls", []float64{8, 0, 8}}, {"highest rate", []float64{2, 1, 2}},
	}
	g := grid{rows: slices.Clone(rows)}
	g.columns = []gridColumn{{unit: collectors.UnitCount}, {unit: collectors.UnitRatio}, {unit: collectors.UnitMoney}}
	g.keepLargest(2)
	require.Equal(t, rows[:2], g.rows)
}

func TestReasonForAnUnknownFigureIsAlwaysVisible(t *testing.T) {
	f := newPageBuilder(weekReport(&Result{}), nil).figures([]Row{{Value: nan, missing: anyHandovers, description: "Reason."}})[0]
	assert.Equal(t, "Reason.", f.Note)
	assert.Empty(t, f.Hint)
}

func TestColumnsOfATableHaveDifferentNames(t *testing.T) {
	p := simulatedPage(t).page(nil)
	tables := p.Overview.Tables
	for _, s := range p.Sections {
		tables = append(tables, s.Tables...)
	}
	for _, table := range tables {
		var names []string
		for _, column := range table.Columns {
			assert.NotContains(t, names, column.Name, table.Title)
			names = append(names, column.Name)
		}
	}
}

func TestTableOfBotsShowsTheChangeInContainment(t *testing.T) {
	r := chartedReport(t, fixedSource{
		"Chats":                     {"large": {1000, 1000}, "small": {10, 10}},
		"Containment rate":          {"large": {0.8, 0.6}, "small": {0.8, 0.5}},
		"cases of Containment rate": {"large": {1000, 1000}, "small": {10, 10}},
	}, "2026-12-07", "2026-12-09", "bot")
	bots := r.page(nil).Overview.Tables[0]
	column := slices.Index(bots.Columns, htmlpage.Column{Name: "Containment rate change"})
	require.Positive(t, column)
	assert.Equal(t, htmlpage.Cell{Text: "-20.0\u202fpp", Value: "-20", Previous: "80.0%", Worse: true}, bots.Rows[0].Cells[column])
	assert.Equal(t, htmlpage.Cell{Text: "-30.0\u202fpp", Value: "-30", Previous: "80.0%"}, bots.Rows[1].Cells[column])
}

func TestOnlyVeryLongWordsMayBeBroken(t *testing.T) {
	for text, want := range map[string][]string{
		"appointment_booked":                    nil,
		"Talk to an operator about my order":    nil,
		"https://shop.example/account/my_order": {"https://", "shop.example/", "account/", "my_", "order"},
	} {
		assert.Equal(t, want, htmlpage.Cell{Text: text}.Pieces(), text)
	}
}
