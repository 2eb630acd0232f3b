package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// overview is the first part of the page.
type overview struct {
	Cards       []card
	Changes     []changeList
	Highlights  []highlight
	Charts      []*chart
	WorseCharts []*chart    // the charts to which "What got worse" links, except those in Charts
	Releases    string      // the legend of the release marks
	Tables      []tableView // the tables of the summary, such as the alerts and the bots
}

// card shows a main KPI. It has several figures if the KPI is a list or the report is grouped.
type card struct {
	Name, Hint, Target string
	Figures            []figure
	More               int // the number of figures that only the KPI's section shows
}

// highlight names the largest item of a list, or the worst row of a table.
type highlight struct {
	Name, Item, Value, Target string
	Worse                     bool
}

const (
	maxCardFigures    = 3
	maxOverviewCharts = 6
)

func (b *pageBuilder) overview() *overview {
	o := &overview{Highlights: append(b.outlierHighlights(), b.highlights()...), Releases: b.releaseLegend()}
	for _, rows := range b.kpis {
		if !rows[0].primary {
			continue
		}
		o.Cards = append(o.Cards, b.card(rows))
		if c := b.chartOf(rows); c != nil {
			c.ID = chartAnchor(rows[0].KPI)
			o.Charts = append(o.Charts, c)
		}
	}
	summary := b.summary()
	o.Changes = b.changeLists(&summary)
	for i := range summary.tables {
		o.Tables = append(o.Tables, b.summaryTable(&summary.tables[i]))
	}
	// The remaining charts show when the most significant changes happened.
	changed := b.changeCharts(slices.Concat(summary.worse.changes, summary.better.changes), o.Charts)
	room := max(0, maxOverviewCharts-len(o.Charts))
	o.Charts = append(o.Charts, changed[:min(len(changed), room)]...)
	if b.controls == nil || b.filter.Bot != "" { // Otherwise, the links lead to the page of a bot.
		o.WorseCharts = b.changeCharts(summary.worse.changes, o.Charts)
	}
	return o
}

// rowsOf returns the rows of the KPI with the given name.
func (b *pageBuilder) rowsOf(name string) []Row {
	for _, rows := range b.kpis {
		if rows[0].isOf(name) {
			return rows
		}
	}
	return nil
}

func (b *pageBuilder) card(rows []Row) card {
	figures := b.figures(rows)
	shown := min(len(figures), maxCardFigures)
	c := card{Name: rows[0].KPI, Hint: rows[0].description, Figures: figures[:shown], More: len(figures) - shown}
	if !b.isEmptyModule(rows[0].Module) {
		c.Target = anchor(rows[0].Module)
	}
	return c
}

// summaryTable returns the view of a table of the summary. On a served page, the name of a bot links to its own page.
func (b *pageBuilder) summaryTable(t *Table) tableView {
	v := b.table(*t, 0)
	if t.ofBots && b.controls != nil {
		for i := range v.Rows {
			name := &v.Rows[i].Cells[0]
			name.URL = b.controls.urlOfBot(name.Text)
		}
	}
	return v
}

// outlierHighlights returns the worst row of each table that has outliers.
func (b *pageBuilder) outlierHighlights() (list []highlight) {
	for i := range b.Tables {
		t := &b.Tables[i]
		if len(t.Outliers) == 0 {
			continue
		}
		o := t.Outliers[0]
		list = append(list, highlight{Name: "Worst " + strings.ToLower(t.Columns[0].Name), Item: truncateName(t.Rows[o.Row][0].Text),
			Value: t.Rows[o.Row][o.Column].Text + " " + strings.ToLower(t.Columns[o.Column].Name), Target: anchor(t.Module), Worse: true})
	}
	return list
}

// highlights returns the busiest hour and the largest items of the lists that readers ask about most.
func (b *pageBuilder) highlights() (list []highlight) {
	for _, of := range []struct{ name, kpi, one, many string }{
		{"Top device", collectors.UsersOfDevices.Name, "user", "users"},
		{"Top browser", collectors.UsersOfBrowsers.Name, "user", "users"},
		{"Busiest hour", collectors.MessagesByHour.Name, "message", "messages"},
		{"Top topic", "Chats by topic", "chat", "chats"}, // spelled out, so that this package compiles without the topics module
		{"Most clicked button", collectors.ClicksByElement.Name, "click", "clicks"},
		{"Agent with most thumbs down", collectors.DislikesByAgent.Name, "thumb down", "thumbs down"},
	} {
		rows := b.rowsOf(of.kpi)
		if rows == nil || len(b.By) > 0 || b.isEmptyModule(rows[0].Module) {
			continue
		}
		top := slices.MaxFunc(rows, func(x, y Row) int { return cmp.Compare(x.Value, y.Value) })
		if top.Item == "" || !(top.Value > 0) {
			continue
		}
		unit := of.many
		if top.Value == 1 {
			unit = of.one
		}
		h := highlight{Name: of.name, Item: top.Item, Value: FormatValue(top.Unit, top.Value) + " " + unit, Target: anchor(top.Module)}
		for i := range b.Tables { // A table has the title of a button without its type and destination.
			if t := &b.Tables[i]; t.Module == top.Module && len(t.Rows) > 0 && strings.HasPrefix(top.Item, t.Rows[0][0].Text+", ") {
				h.Item = t.Rows[0][0].Text
			}
		}
		if slices.ContainsFunc(rows, func(row Row) bool { return row.Value == top.Value && row.Item != top.Item }) {
			h.Item += " (tied)"
		}
		list = append(list, h)
	}
	return list
}
