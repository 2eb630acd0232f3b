package htmlpage

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Table is the input of the template "table".
type Table struct {
	ID, Title, Note string
	Columns         []Column
	Rows            []Row
	Sortable        bool
	Expandable      bool   // some rows are hidden until the table is expanded
	Width           string // "wide" if the table needs two thirds of a large screen, "full" if it needs all of it, and "" otherwise
}

// Column is the heading of a column.
type Column struct {
	Name    string
	IsText  bool
	IsMinor bool // a phone hides the column
}

// Row is a row of a Table.
type Row struct {
	ID     string
	Named  bool // "What got worse" names the row
	Cells  []Cell
	Folded bool // the row is hidden until the table is expanded
}

// Cell is a cell of a Table.
type Cell struct {
	Text, URL string
	IsText    bool
	Worse     bool    // the value is significantly worse than in the other rows
	Value     string  // the number to sort by; empty if it is unknown
	Previous  string  // the previous value, if the cell holds a change
	Bar       float64 // the length of the bar, in percent of the cell's width
}

const maxUnbrokenWord = 24 // characters

var upToSeparator = regexp.MustCompile(`[^/_]*[/_]+|[^/_]+`)

// Pieces splits the text at the best places for a line break, if it has a word that would make the table too wide for a phone.
// Otherwise, it returns nil, and no word is broken.
func (c Cell) Pieces() []string {
	if !slices.ContainsFunc(strings.Fields(c.Text), func(word string) bool { return utf8.RuneCountInString(word) > maxUnbrokenWord }) {
		return nil
	}
	return upToSeparator.FindAllString(c.Text, -1)
}

// StartWith moves a column, together with the columns after it, right behind the names of the rows.
func (v *Table) StartWith(column string) {
	at := slices.Index(v.Columns, Column{Name: column})
	if at < 0 {
		return
	}
	v.Columns = slices.Concat(v.Columns[:1], v.Columns[at:], v.Columns[1:at])
	for i := range v.Rows {
		cells := v.Rows[i].Cells
		v.Rows[i].Cells = slices.Concat(cells[:1], cells[at:], cells[1:at])
	}
}
