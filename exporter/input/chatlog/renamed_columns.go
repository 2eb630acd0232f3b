package chatlog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

const mergeRemedy = "merge the old and the new column in the file"

// A rowSpan describes the rows in which a column has a value. Rows are numbered from 1.
type rowSpan struct {
	first, last, count int
	roles              uint // one bit for each role of those rows
}

// mayReplace reports whether the rows of a span lie before or after those of another span. They must share a role, because a log
// that is sorted by role also has the columns of each role in one part.
func (s rowSpan) mayReplace(other rowSpan) bool {
	isApart := s.first > other.last || other.first > s.last
	return isApart && (other.count == 0 || s.roles&other.roles != 0)
}

// trackValues adds a row to the spans of the columns that it fills.
func (s *scanner) trackValues(row rows.Row, r role) {
	for i, cell := range row.Cells {
		if c := s.columns[i]; cell != "" && c.cell(row) != "" {
			c.span = rowSpan{cmp.Or(c.span.first, s.rows), s.rows, c.span.count + 1, c.span.roles | 1<<r}
		}
	}
}

// checkRenamedColumns warns if the column for a meaning fills only one part of the table, and an unused column only the other part.
func (r resultCheck) checkRenamedColumns() {
	const minRows, maxNamed = 5, 3
	unused := r.unusedColumns()
	for m := range numMeanings {
		if r.column(m) == nil || r.column(m).span.count < minRows {
			continue
		}
		var others []*column
		for _, c := range unused {
			conflicts := func(used *column) bool { return !c.span.mayReplace(used.span) }
			// Columns with few values can miss each other by chance.
			isDense := c.span.count >= minRows && 3*(c.span.count+r.column(m).span.count) > r.rows
			if isDense && len(others) < maxNamed && !slices.ContainsFunc(r.of[m], conflicts) {
				others = append(others, c)
			}
		}
		if others == nil {
			continue
		}
		remedy := mergeRemedy
		if m.isContent() {
			remedy = "add " + r.flagsToAdd(m) + " with its other name"
		}
		r.warn("Column %s has values in only one part of the log, and the other part has unused columns (%s). If it was renamed, %s.",
			display(r.column(m).name), strings.Join(publicNames(others), ", "), remedy)
	}
}
