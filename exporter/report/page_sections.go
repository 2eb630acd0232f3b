package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// pageBuilder converts a report to the input of the page's templates.
type pageBuilder struct {
	*Report
	controls *htmlpage.Form
	compared bool           // the page shows previous values and changes
	kpis     [][]Row        // the rows of each KPI
	traffic  *weeklyTraffic // nil if there are no messages
	tables   int            // the number of tables so far, for their IDs
}

func newPageBuilder(r *Report, controls *htmlpage.Form) *pageBuilder {
	return &pageBuilder{Report: r, controls: controls, compared: r.isCompared(), kpis: r.rowsByKPI(), traffic: r.weeklyTraffic()}
}

const maxStackedFigures = 2

var notInID = regexp.MustCompile(`[^a-z0-9]+`)

// anchor returns the element ID for the name of a module or a KPI.
func anchor(name string) string {
	return strings.Trim(notInID.ReplaceAllString(strings.ToLower(name), "-"), "-")
}

func kpiAnchor(name string) string { return "kpi-" + anchor(name) }

// sections returns a section for each module that has data.
func (b *pageBuilder) sections() (list []htmlpage.Section) {
	for _, m := range b.catalog {
		kpis := kpisOfModule(b.kpis, m.Title)
		kpis = slices.DeleteFunc(kpis, func(rows []Row) bool { return b.isDuplicateKPI(&rows[0]) })
		hasTable := slices.ContainsFunc(b.Tables, func(t Table) bool { return t.Module == m.Title })
		hasContent := len(kpis) > 0 || hasTable
		if hasContent && !b.isEmptyModule(m.Title) {
			list = append(list, b.section(m.Title, kpis))
		}
	}
	return list
}

func (b *pageBuilder) section(module string, kpis [][]Row) htmlpage.Section {
	s := htmlpage.Section{ID: anchor(module), Title: module, Compared: b.compared, Omissions: omissionNotes(kpis)}
	s.Warnings = b.warningsBeside(module)
	for _, rows := range kpis {
		first := &rows[0]
		if first.description != "" && !first.unknown() {
			s.Definitions = append(s.Definitions, htmlpage.Definition{Name: first.KPI, Text: first.description})
		}
		switch {
		case hasNoValues(rows):
		case b.inHeatmap(first):
			s.Heatmap = newHeatmap(b.traffic)
		case first.Item == "":
			s.Figures = append(s.Figures, b.figures(rows)...)
			if k := b.kpiOf(first); k != nil && k.Remark != "" && !first.unknown() {
				s.Remarks = append(s.Remarks, htmlpage.Definition{Name: first.KPI, Text: k.Remark})
			}
		case !b.inTable(first, b.Tables):
			s.Tables = append(s.Tables, b.listTable(rows))
		}
	}
	for i := range b.Tables {
		t := b.Tables[i] // a copy, because its note changes
		if t.Module != module || len(t.Rows) == 0 || b.isDuplicateTable(i) {
			continue
		}
		// The note of a table that may be truncated must stay visible, unless the table gets its own notes about its ranking.
		mustShowNote := len(t.Rows) >= maxTableRows && !t.WorstFirst
		if t.Note != "" && !mustShowNote {
			if !slices.ContainsFunc(s.Definitions, func(d htmlpage.Definition) bool { return d.Text == t.Note }) {
				s.Definitions = append(s.Definitions, htmlpage.Definition{Name: t.Title, Text: t.Note})
			}
			t.Note = ""
		}
		if t.WorstFirst {
			t.Note = strings.Join(t.rankingNotes(len(t.Rows)), " ")
		}
		t.Note = strings.TrimSpace(t.Remark + " " + t.Note)
		view := b.table(t, len(t.Columns))
		b.linkToChats(&view, &t)
		if module == "Topics" { // A phone shows only the first columns, and CSV and JSON must keep the declared order.
			view.StartWith("Containment rate")
		}
		s.Tables = append(s.Tables, view)
	}
	s.Export = b.chatsExport(kpis)
	// Below a short list of figures, the chart leaves room for a table next to it.
	s.Stacked = len(s.Tables) > 0 && s.Tables[0].Width != "full" && len(s.Figures) > 0 && len(s.Figures) <= maxStackedFigures
	s.Chart = cmp.Or(b.causeChart(module), b.leadChart(kpis))
	return s
}

// causeChart returns the chart of the first KPI that got worse in a row of the module's tables, or nil. The link to that row leads here.
func (b *pageBuilder) causeChart(module string) *htmlpage.Chart {
	for i := range b.findings.worse.changes {
		c := &b.findings.worse.changes[i]
		isCause := func(t Table) bool { return t.Module == module && c.location.isIn(&t) }
		if slices.ContainsFunc(b.Tables, isCause) {
			return b.chartOf(b.rowsOf(c.KPI))
		}
	}
	return nil
}

// leadChart returns the chart of a section's main KPI. That is its first primary KPI, or else its first rate or score, because
// counts mostly follow the traffic. It skips the KPIs that have nothing to draw.
func (b *pageBuilder) leadChart(kpis [][]Row) *htmlpage.Chart {
	primary := slices.DeleteFunc(slices.Clone(kpis), func(rows []Row) bool { return !rows[0].primary })
	rates := slices.DeleteFunc(slices.Clone(kpis), func(rows []Row) bool { return !rows[0].isRateOrScore() })
	for _, rows := range slices.Concat(primary, rates, kpis) {
		if c := b.chartOf(rows); c != nil {
			return c
		}
	}
	return nil
}

// chartOf returns the trend chart of a KPI. It returns nil if there is nothing to draw, or if the KPI is a list or has several rows.
func (b *pageBuilder) chartOf(rows []Row) *htmlpage.Chart {
	if len(rows) != 1 || rows[0].Item != "" {
		return nil
	}
	return b.chart(&rows[0])
}

// figures returns a figure for each row of a KPI.
func (b *pageBuilder) figures(rows []Row) []htmlpage.Figure {
	list := make([]htmlpage.Figure, len(rows))
	for i := range rows {
		row := &rows[i]
		mark := b.markOf(row)
		list[i] = htmlpage.Figure{Name: row.KPI, Label: row.label(), Hint: rows[0].description, Sparkline: b.sparkline(row),
			Value: FormatValue(row.Unit, row.Value), Previous: FormatValue(row.Unit, row.Previous),
			Change: htmlpage.Change{Text: row.change(), Verdict: mark.verdict}}
		if mark.isFromUsual {
			list[i].Change.Text = ""
		}
	}
	list[0].ID = kpiAnchor(rows[0].KPI)
	list[0].Note = rows[0].exclusion
	if len(rows) == 1 && rows[0].unknown() {
		list[0].Hint = ""
		list[0].Note = rows[0].description
	}
	return list
}

// listTable returns the table of a KPI that is a list, ordered by group. Items without a natural order are sorted by size.
func (b *pageBuilder) listTable(rows []Row) htmlpage.Table {
	t := comparisonTable(rows[0].KPI, b.compared)
	rows = slices.Clone(rows)
	ranked := slices.ContainsFunc(rows, func(row Row) bool { return row.rank > 0 })
	slices.SortStableFunc(rows, func(x, y Row) int {
		if by := slices.Compare(x.Group, y.Group); by != 0 || !ranked {
			return by
		}
		return cmp.Compare(y.Value, x.Value)
	})
	for i := range rows {
		t.addComparison(rows[i].label(), &rows[i])
	}
	return b.table(t, 1)
}

// notes returns the remarks at the end of the page.
func (b *pageBuilder) notes() []string {
	list := append(nonEmpty([]string{b.downloadsNote(), b.changeNote()}), b.Report.notes()...)
	if _, missing := b.comparisonGap(); !missing && b.compared {
		list = append(list, `A change is marked "better" or "worse" only if it is statistically significant, which is checked `+
			`for most rates, scores, waiting times and lost chats. It is not checked for rates of users, because both periods have many `+
			`of the same users, or for the service level, the missed handover rate, the average evaluation score, `+
			`CSAT without a human agent and CSAT with a human agent.`)
	}
	if len(b.ChartSpans) > 1 {
		list = append(list, fmt.Sprintf("Each bar or point in a chart represents one %s. Bars start at 0, whereas the axis of a line "+
			"can start at any value. A pale bar or a hollow point is incomplete, or has few cases.", b.chartStep))
	}
	return list
}
