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
	var lines, descriptions [][]string
	module := ""
	tables := slices.DeleteFunc(slices.Clone(r.Tables), func(t Table) bool { return !t.WorstFirst })
	rows := slices.Concat(r.rowsByKPI()...)
	for i := range rows {
		row := &rows[i]
		if row.rank >= maxListItems || r.isEmptyModule(row.Module) || row.Item != "" && r.inTable(row, tables) {
			continue
		}
		if row.Module != module {
			module = row.Module
			lines, descriptions = append(lines, descriptions...), nil
			lines = append(lines, nil, r.line(strings.ToUpper(module), r.By, "value", "previous", "change"))
		}
		lines = append(lines, r.line("  "+truncateName(row.Name()), row.Group,
			FormatValue(row.Unit, row.Value), FormatValue(row.Unit, row.Previous), row.change()))
		if row.description != "" {
			descriptions = append(descriptions, []string{"  " + row.KPI + ": " + row.description})
		}
	}
	lines = append(lines, descriptions...)
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, r.title())
	conventions := r.conventionsNote(fmt.Sprintf("Long lists show only the %d largest items.", maxListItems))
	for _, note := range append([]string{r.comparisonNote(), r.HistoryNote(), conventions}, r.notes()...) {
		if note != "" {
			fmt.Fprintln(out, note)
		}
	}
	for _, b := range r.summary() {
		page := [][]string{nil, append([]string{strings.ToUpper(b.Title)}, b.Columns[min(1, len(b.Columns)):]...)}
		for _, l := range b.Lines {
			page = append(page, append([]string{"  " + truncateName(l[0])}, l[1:]...))
		}
		if b.Note != "" {
			page = append(page, []string{"  " + b.Note})
		}
		align(out, page, 1)
	}
	for i := range tables {
		align(out, tables[i].textLines(), 1)
	}
	align(out, lines, 1+len(r.By))
	return out.Flush()
}

// textLines returns the headings, the first rows and the notes of a WorstFirst table.
func (t *Table) textLines() [][]string {
	headings := []string{strings.ToUpper(t.Title)}
	for _, c := range t.Columns[1:] {
		headings = append(headings, c.Name)
	}
	lines, shown := [][]string{nil, headings}, min(len(t.Rows), maxListItems)
	for _, row := range t.Rows[:shown] {
		line := []string{"  " + truncateName(row[0].Text)}
		for _, c := range row[1:] {
			line = append(line, c.Text)
		}
		lines = append(lines, line)
	}
	for _, note := range append(t.rankingNotes(shown), t.Note) {
		lines = append(lines, []string{"  " + note})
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

func (r *Report) line(name string, group []string, value, previous, change string) []string {
	labels := make([]string, len(r.By)) // the single row of an unknown KPI has no group
	copy(labels, group)
	return slices.Concat([]string{name}, labels, r.columns(value, previous, change))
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
