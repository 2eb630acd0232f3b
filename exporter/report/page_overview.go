package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// overview is the first part of the page.
type overview struct {
	Cards      []card
	Changes    []changeList
	Highlights []highlight
	Charts     []*chart
	Releases   string      // the legend of the release marks
	Tables     []tableView // the other blocks of the summary, such as the alerts and the bots
}

// card shows a main KPI. It has several figures if the KPI is a list or the report is grouped.
type card struct {
	Name, Hint, Target string
	Figures            []figure
	More               int // the number of figures that only the KPI's section shows
}

// changeList lists the significant changes that have the same verdict.
type changeList struct {
	Title, Verdict, Note string
	Figures              []figure // ID is the target of the link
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
	var charted [][]Row
	for _, rows := range b.kpis {
		if rows[0].primary {
			o.Cards, charted = append(o.Cards, b.card(rows)), append(charted, rows)
		}
	}
	for _, block := range b.summary() {
		switch block.Title {
		case "Significantly worse":
			o.Changes = append(o.Changes, b.changeList("What got worse", "worse", block))
		case "Significantly better":
			o.Changes = append(o.Changes, b.changeList("What got better", "better", block))
		case evaluatorChangesTitle:
			o.Changes = append(o.Changes, evaluatorChangeList(block))
		case "Significant changes":
			o.Changes = append(o.Changes, changeList{Title: "What got worse or better", Note: block.Note})
		default:
			o.Tables = append(o.Tables, b.summaryTable(block))
		}
	}
	if len(o.Changes) == 1 && o.Changes[0].Verdict == "better" && o.Changes[0].Note == "" {
		o.Changes = slices.Insert(o.Changes, 0, changeList{Title: "What got worse", Note: "No rate or score got significantly worse."})
	}
	// The remaining charts show when the most significant changes happened.
	for _, list := range o.Changes {
		for i := range list.Figures {
			if rows := b.rowsOf(list.Figures[i].Name); rows != nil {
				charted = append(charted, rows)
			}
		}
	}
	for _, rows := range charted {
		if len(o.Charts) == maxOverviewCharts {
			break
		}
		if c := b.chartOnce(rows); c != nil {
			o.Charts = append(o.Charts, c)
		}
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

// changeList converts a block of significantChanges, whose lines start with "BOT: KPI". If only one step of the chart got worse, a
// phrase such as "on Monday, 7 December" follows.
func (b *pageBuilder) changeList(title, verdict string, from block) changeList {
	list := changeList{Title: title, Verdict: verdict, Note: from.Note}
	for _, line := range from.Lines {
		cut := strings.LastIndex(line[0], ": ") // The name of a bot can contain a colon.
		f := figure{Label: line[0][:cut], Name: line[0][cut+2:], Value: line[1], Previous: line[2], Change: newChangeView(line[3], verdict)}
		name, module := "", ""
		for _, rows := range b.kpis {
			if kpi := rows[0].KPI; len(kpi) > len(name) && strings.HasPrefix(f.Name+" ", kpi+" ") {
				name, module = kpi, rows[0].Module
			}
		}
		if name != "" && !b.isEmptyModule(module) {
			f.ID, f.Name, f.Note = kpiAnchor(name), name, strings.TrimSpace(f.Name[len(name):])
		}
		list.Figures = append(list.Figures, f)
	}
	return list
}

// summaryTable converts a block of the summary. Only the table of bots is sortable, because the other blocks mix units.
func (b *pageBuilder) summaryTable(from block) tableView {
	t := Table{Title: from.Title, Note: from.Note}
	for i, name := range from.Columns {
		name = cmp.Or(name, "name")
		t.Columns = append(t.Columns, TableColumn{Name: strings.ToUpper(name[:1]) + name[1:], IsText: i == 0 || name == "started"})
	}
	bots := from.Title == "Bots"
	for _, line := range from.Lines {
		cells := make([]Cell, len(line))
		for i, text := range line {
			if cells[i] = (Cell{text, math.NaN()}); bots && i > 0 {
				cells[i].Value = leadingNumber(text)
			}
		}
		t.Rows = append(t.Rows, cells)
	}
	v := b.tableWithBars(t, 0)
	v.Sortable = v.Sortable && bots
	if bots && b.controls != nil {
		for i := range v.Rows {
			request := b.controls.request
			request.Bot = v.Rows[i].Cells[0].Text
			v.Rows[i].Cells[0].URL = request.url("")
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
