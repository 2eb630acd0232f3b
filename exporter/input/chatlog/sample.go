package chatlog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// Columns are recognized by the first rows of a table, up to these limits.
const (
	maxSampleRows  = 5000
	maxSampleBytes = 16 << 20
)

var errNoRows = errors.New("the table has no usable rows")

// readSample returns the first rows of a table.
func readSample(r *rows.Reader) ([]rows.Row, error) {
	var sample []rows.Row
	for size := 0; len(sample) < maxSampleRows && size < maxSampleBytes; {
		row, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		row.Cells = slices.Clone(row.Cells)
		for i, cell := range row.Cells {
			row.Cells[i] = strings.Clone(cell)
			size += len(cell) + 16 // the size of a string header
		}
		sample = append(sample, row)
	}
	if len(sample) == 0 {
		return nil, fmt.Errorf("%w%s", errNoRows, describeSkipped(r.Skipped()))
	}
	return sample, nil
}

// A column is a column of the table, together with its values in the sample.
type column struct {
	index  int
	name   string
	outer  bool     // the column belongs to the chat in which the messages are nested
	keys   []string // the folded name, followed by its endings: "abc", "bc" and "c" for "a.b.c"
	values []string // the cells that are not empty
	used   bool

	span rowSpan // covers all rows that have been scanned, not only the sample
}

// maxKeyDepth is the largest number of parts that a known name has.
const maxKeyDepth = 4

func newColumn(index int, name string, nested bool, sample []rows.Row) *column {
	c := &column{index: index, name: name}
	if nested {
		name, c.outer = strings.CutPrefix(name, "chat.")
	}
	c.keys = []string{fold(name)}
	parts := strings.Split(name, ".")
	for i := max(1, len(parts)-maxKeyDepth); i < len(parts); i++ {
		c.keys = append(c.keys, fold(strings.Join(parts[i:], "")))
	}
	for _, row := range sample {
		if v := c.cell(row); v != "" {
			c.values = append(c.values, v)
		}
	}
	return c
}

// cell returns the trimmed value of c in row. It is empty if c is nil or the cell stands for a missing value.
func (c *column) cell(row rows.Row) string {
	if c == nil || c.index >= len(row.Cells) {
		return ""
	}
	switch v := strings.TrimSpace(row.Cells[c.index]); v {
	case "null", "NULL", `\N`, "NaN", "nan", "<NA>", "undefined", "[]", "{}", `[""]`, `""`:
		return ""
	default:
		return v
	}
}

// mostly reports whether more than half of the sampled values pass the test.
func (c *column) mostly(test func(string) bool) bool { return isMost(c.count(test), len(c.values)) }

func (c *column) count(test func(string) bool) int {
	n := 0
	for _, v := range c.values {
		if test(v) {
			n++
		}
	}
	return n
}

func (c *column) filled() bool { return len(c.values) > 0 }

// labelWords end the names of columns whose values come from a fixed list.
var labelWords = strings.Fields("role type subtype kind event action intent status state outcome resolution result")

// holdsLabels reports whether a report may quote unknown values of c. Only the heading can tell, because a customer's name looks like
// any other word.
func (c *column) holdsLabels() bool {
	return slices.ContainsFunc(labelWords, func(word string) bool { return strings.HasSuffix(c.keys[0], word) })
}

// varies reports whether the sample has more than one distinct value.
func (c *column) varies() bool {
	return slices.ContainsFunc(c.values, func(v string) bool { return v != c.values[0] })
}

// rank returns how well the name of c matches v; lower is better. A column of the message beats a column of its chat, and a whole name
// beats the end of a nested key.
func (v vocabulary) rank(c *column) (rank int, ok bool) {
	for i, key := range c.keys {
		t, found := v[key]
		matchesOnlyEnd := t.whole && i > 0
		if !found || matchesOnlyEnd {
			continue
		}
		rank = 2*t.rank + min(i, 1)
		if c.outer {
			rank += 1000
		}
		return rank, true
	}
	return 0, false
}

func (v vocabulary) has(c *column) bool {
	_, ok := v.rank(c)
	return ok
}

// hasParentOf reports whether c is a key in an object whose name is in v.
func (v vocabulary) hasParentOf(c *column) bool {
	parent, _, isNested := strings.Cut(c.name, ".")
	_, ok := v[fold(parent)]
	return isNested && ok
}

// best returns the unused columns that pass the test and share the best rank, the fullest first.
func (v vocabulary) best(columns []*column, test func(*column) bool) []*column {
	var found []*column
	bestRank := 0
	for _, c := range columns {
		rank, ok := v.rank(c)
		isWorse := found != nil && rank > bestRank
		if !ok || c.used || isWorse || !test(c) {
			continue
		}
		if rank < bestRank {
			found = nil
		}
		found = append(found, c)
		bestRank = rank
	}
	slices.SortStableFunc(found, func(a, b *column) int { return cmp.Compare(len(b.values), len(a.values)) })
	return found
}

func first(columns []*column) *column {
	if len(columns) == 0 {
		return nil
	}
	return columns[0]
}

// equivalent reports whether two columns divide the rows into the same groups, wherever both have a value.
func equivalent(a, b *column, sample []rows.Row) bool {
	forward := map[string]string{}
	backward := map[string]string{}
	for _, row := range sample {
		x, y := a.cell(row), b.cell(row)
		if x == "" || y == "" {
			continue
		}
		if cmp.Or(forward[x], y) != y || cmp.Or(backward[y], x) != x {
			return false
		}
		forward[x] = y
		backward[y] = x
	}
	return true
}
