package rows

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// sampleRecords is the number of records that determine the separator and the header.
const sampleRecords = 200

var separatorFormats = map[byte]string{',': "CSV", ';': "CSV with semicolons", '\t': "TSV", '|': "CSV with vertical bars"}

// layout describes delimited text.
type layout struct {
	separator byte
	header    []string // nil if there is none
	width     int      // number of columns; 0 if the text is not a table
	offset    int      // position of the first row
	records   int      // number of sampled records from the first row on
	timed     bool     // whether any sampled cell resembles a time
	score     float64  // how well the separator explains the sample; above 1 if most records have the same number of cells
}

// sampled is a non-empty record in the sample.
type sampled struct {
	cells      []string
	start, end int
}

// detectLayout finds the separator and the header of the text that starts with sample.
func detectLayout(sample []byte, complete bool) (best layout) {
	separators := []byte(",;\t|")
	offset := 0
	first, _ := cutLine(sample)
	if hint := bytes.Trim(first, "\"\r\n"); len(hint) > 4 && bytes.EqualFold(hint[:4], []byte("sep=")) && hint[4] != '"' {
		// Excel's way to declare the separator
		separators = hint[4:5]
		offset = len(first)
	}
	for _, separator := range separators {
		l := layoutWith(separator, sampleWith(separator, sample, offset, complete))
		if l.width > 0 && cmp.Or(cmp.Compare(l.score, best.score), cmp.Compare(l.width, best.width)) > 0 {
			best = l
		}
	}
	return best
}

func sampleWith(separator byte, sample []byte, offset int, complete bool) (list []sampled) {
	r := record{maxCells: MaxColumns}
	for offset < len(sample) && len(list) < sampleRecords {
		data := sample[offset:]
		if r.split(data, complete, separator, doubled) != wellFormed && r.split(data, complete, separator, backslashed) != wellFormed {
			r.split(data, true, separator, literal)
		}
		if len(r.text) > 0 {
			if cells := r.cells(nil); filled(cells) > 0 && !isRule(cells) {
				list = append(list, sampled{cells, offset, offset + r.size})
			}
		}
		offset += r.size
	}
	return list
}

func layoutWith(separator byte, records []sampled) layout {
	l := layout{separator: separator}
	counts := map[int]int{}
	usual := 0
	separated := 0
	for _, r := range records {
		if n := len(r.cells); n > 1 {
			separated++
			counts[n]++
			if cmp.Or(cmp.Compare(counts[n], counts[usual]), cmp.Compare(n, usual)) > 0 {
				usual = n
			}
			l.timed = l.timed || hasTime(r.cells)
		}
	}
	if separated == 0 {
		return l
	}
	first := findHeader(records, usual)
	if first >= 0 {
		l.header = records[first].cells
		l.offset = records[first].end
		l.width = len(l.header)
		l.records = len(records) - first - 1
		if l.width == usual {
			l.score = 0.25
		}
	} else {
		first = slices.IndexFunc(records, func(r sampled) bool { return len(r.cells) == usual })
		l.width = usual
		l.offset = records[first].start
		l.records = len(records) - first
		// Rows that omit their last cells may precede the first full row.
		if i := slices.IndexFunc(records[:first], func(r sampled) bool { return 2*len(r.cells) > usual && hasTime(r.cells) }); i >= 0 {
			l.offset = records[i].start
		}
	}
	l.score += float64(separated+counts[usual]) / float64(2*len(records)) * 1.5
	return l
}

// findHeader returns the index of the header, or -1. The header is the record of names above the data that ranks highest. Titles and
// comments lose because they have fewer familiar names, fewer cells, or not the usual number of cells.
func findHeader(records []sampled, usual int) int {
	best := -1
	dataRows := 0
	widestData := 0
	var bestRank []int
	for i := 0; i < len(records) && dataRows < 3; i++ { // the first rows with a time may still be titles
		cells := records[i].cells
		n := filled(cells)
		if hasTime(cells) {
			if len(cells) >= usual && n > min(2, usual-1) {
				dataRows++
				widestData = max(widestData, n)
			}
			continue
		}
		familiar := count(cells, func(name string) bool { return nameTraits([]byte(name)) != 0 })
		switch {
		case n < 2, n == 2 && usual > 4 && len(cells) != usual, 2*count(cells, isNumber) >= n:
			continue
		case n <= widestData && familiar < 2: // a row that lacks its time
			continue
		}
		rank := []int{oneIf(familiar >= 2 && !isComment(cells)), oneIf(len(cells) == usual), oneIf(!isComment(cells)), n, familiar}
		if slices.Compare(rank, bestRank) > 0 {
			best = i
			bestRank = rank
			if familiar >= 2 && 2*n > usual && 2*familiar >= n && !isComment(cells) {
				break // whatever follows such a convincing header is data
			}
		}
	}
	return best
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

// columnNames returns a unique name for each column.
func (l *layout) columnNames() []string {
	names := make([]string, l.width)
	uses := map[string]int{}
	copy(names, l.header)
	for i, name := range names {
		if i == 0 && isComment(names) {
			name = strings.TrimSpace(name[1:])
		}
		name = cmp.Or(name, strconv.Itoa(i+1))
		names[i] = name
		for uses[names[i]] > 0 {
			uses[name]++
			names[i] = name + " (" + strconv.Itoa(uses[name]) + ")"
		}
		uses[names[i]]++
	}
	return names
}

func count(cells []string, match func(string) bool) (n int) {
	for _, cell := range cells {
		if match(cell) {
			n++
		}
	}
	return n
}

func filled(cells []string) int { return count(cells, func(cell string) bool { return cell != "" }) }

func hasTime(cells []string) bool { return slices.ContainsFunc(cells, resemblesTime) }

func isNumber(cell string) bool { return cell != "" && strings.Trim(cell, "0123456789.,-") == "" }

// isComment reports whether a record starts with "#". A lone "#" is the name of a column of row numbers.
func isComment(cells []string) bool { return len(cells[0]) > 1 && cells[0][0] == '#' }

// isRule reports whether a record is empty or a horizontal line, as SQL clients and Markdown draw below the header.
func isRule(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool {
		if cell == "" {
			return false
		}
		startsWithText := cell[0] > '=' // a fast path, because '=' is the highest character of a rule
		return startsWithText || strings.Trim(cell, "-+=: \x00\x1a") != ""
	})
}
