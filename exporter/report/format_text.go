package report

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Table writes the report as plain text for a terminal. It starts with the summary and the tables that
// list the worst row first. Each module then has a section with its values and their descriptions.
func (r *Report) Table(w io.Writer) error {
	var lines [][]string
	tables := slices.DeleteFunc(slices.Clone(r.Tables), func(t Table) bool { return !t.WorstFirst })
	kpis := r.rowsByKPI()
	for _, m := range r.catalog {
		if !r.isEmptyModule(m.Title) {
			lines = append(lines, r.moduleLines(m.Title, kpisOfModule(kpis, m.Title), tables)...)
		}
	}
	out := bufio.NewWriter(w)
	align(out, r.warningLines(), 1)
	fmt.Fprintln(out, r.title())
	conventions := strings.TrimSpace(fmt.Sprintf("Dates and times are in the %s time zone. Long lists show only the %d largest items. %s",
		r.Period.From.Location(), maxListItems, r.changeNote()))
	for _, note := range append([]string{r.comparisonNote(), conventions}, r.notes()...) {
		if note != "" {
			fmt.Fprintln(out, note)
		}
	}
	summary := r.summary()
	sections := summary.asTables()
	for i := range sections {
		align(out, sections[i].textLines(len(sections[i].Rows), nil), 1)
	}
	for i := range tables {
		shown := min(len(tables[i].Rows), maxListItems)
		align(out, tables[i].textLines(shown, tables[i].rankingNotes(shown)), 1)
	}
	align(out, lines, 1+len(r.By))
	return out.Flush()
}

// warningLines returns the section with the warnings, or nil if there are none.
func (r *Report) warningLines() [][]string {
	if len(r.Warnings) == 0 {
		return nil
	}
	lines := [][]string{{strings.ToUpper(warningsTitle)}}
	for _, text := range r.Warnings {
		lines = append(lines, []string{"  " + text})
	}
	return append(lines, nil)
}

// moduleLines returns the section of a module, without the lists that the given tables show. It returns nil if nothing remains.
func (r *Report) moduleLines(title string, kpis [][]Row, tables []Table) [][]string {
	var values, notes [][]string
	compared := r.isCompared()
	withValues := slices.DeleteFunc(slices.Clone(kpis), hasNoValues)
	for row := range eachRow(slices.Values(withValues)) {
		if row.rank >= maxListItems {
			continue
		}
		if row.Item != "" && r.inTable(row, tables) {
			continue
		}
		values = append(values, r.line("  "+truncateName(row.Name()), row.Group, compared,
			FormatValue(row.Unit, row.Value), FormatValue(row.Unit, row.Previous), row.change()))
		if row.description != "" {
			notes = append(notes, []string{"  " + row.KPI + ": " + row.description})
		}
	}
	for _, note := range slices.Concat(omissionNotes(kpis), r.warningsBeside(title)) {
		notes = append(notes, []string{"  " + note})
	}
	if values == nil && notes == nil {
		return nil
	}
	heading := r.line(strings.ToUpper(title), r.By, compared, "value", "previous", "change")
	return slices.Concat([][]string{nil, heading}, values, notes)
}

// asTables returns all sections of the summary as tables, in the order of the text report.
func (s *summary) asTables() (list []Table) {
	add := func(title string, group changeGroup) {
		if len(group.changes) == 0 {
			return
		}
		t := Table{Title: title, Columns: []TableColumn{{Name: "Name", IsText: true}, {Name: "Value"}, {Name: "Usual"}, {Name: "Change"}}}
		t.Note = group.note
		t.fixedOrder = true
		t.hasShortNames = true
		for i := range group.changes {
			c := &group.changes[i]
			t.addComparison(strings.TrimSpace(truncateName(c.name())+" "+c.when), &c.Row)
			if l := c.location; l != nil {
				t.addComparison("  mostly in "+truncateName(l.describe())+l.measure(), &l.Row)
			}
		}
		list = append(list, t)
	}
	add("Significantly worse", s.worse)
	add("Significantly better", s.better)
	add("Significantly changed evaluation scores", s.evaluators)
	if s.recoveryNote != "" {
		list = append(list, Table{Title: "Back to usual", Note: s.recoveryNote})
	}
	if s.noChangeNote != "" {
		list = append(list, Table{Title: "Significant changes", Note: s.noChangeNote})
	}
	return append(list, s.tables...)
}

// textLines returns the headings and the first rows of a table, followed by the given notes and the table's own note.
func (t *Table) textLines(shown int, notes []string) [][]string {
	headings := []string{strings.ToUpper(t.Title)}
	for _, c := range t.Columns[min(1, len(t.Columns)):] {
		if t.fixedOrder { // The headings of such a table are not the names of KPIs.
			c.Name = strings.ToLower(c.Name)
		}
		headings = append(headings, c.Name)
	}
	lines := [][]string{nil, headings}
	for _, row := range t.Rows[:shown] {
		name := row[0].Text
		if !t.hasShortNames {
			name = truncateName(name)
		}
		line := []string{"  " + name}
		for _, c := range row[1:] {
			line = append(line, c.Text)
		}
		lines = append(lines, line)
	}
	for _, note := range append(notes, t.Note) {
		if note != "" {
			lines = append(lines, []string{"  " + note})
		}
	}
	return lines
}

// truncateName shortens a name that would push the values off the screen.
func truncateName(name string) string {
	const maxRunes = 60
	if runes := []rune(name); len(runes) > maxRunes {
		return string(runes[:maxRunes-1]) + "…"
	}
	return name
}

// line returns the cells of a line in a module's section. It omits the last two unless compared is set.
func (r *Report) line(name string, group []string, compared bool, value, previous, change string) []string {
	labels := make([]string, len(r.By)) // the single row of an unknown KPI has no group
	copy(labels, group)
	cells := slices.Concat([]string{name}, labels, []string{value})
	if compared {
		cells = append(cells, previous, change)
	}
	return cells
}

// align writes lines as a table with aligned columns. The last argument is the number of leading
// columns to left-align, and the other columns are right-aligned. Lines with a single cell do not
// affect the column widths.
func align(out io.Writer, lines [][]string, left int) {
	widths := map[int]int{}
	for _, l := range lines {
		if len(l) == 1 {
			continue // free text rather than a table row
		}
		for i, text := range l {
			widths[i] = max(widths[i], utf8.RuneCountInString(text))
		}
	}
	for _, l := range lines {
		var b strings.Builder
		for i, text := range l {
			text = strings.Map(metric.Printable, text)
			space := strings.Repeat(" ", max(0, widths[i]-utf8.RuneCountInString(text)))
			if i < left {
				b.WriteString(text + space + "  ")
			} else {
				b.WriteString(space + text + "  ")
			}
		}
		fmt.Fprintln(out, strings.TrimRight(b.String(), " "))
	}
}
