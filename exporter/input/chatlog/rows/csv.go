package rows

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// A table is refused if more than toleratedBadRows rows, and more than one row in badRowShare, cannot be split into its columns. The
// share is checked at the end, and from earlyVerdictRows bad rows on.
const (
	toleratedBadRows = 2
	badRowShare      = 20
	earlyVerdictRows = 1000
)

func tooManyBadRows(bad, good int) bool {
	exceedsShare := bad*badRowShare > bad+good
	areFew := bad <= toleratedBadRows && bad < good
	return exceedsShare && !areFew
}

// csvReader reads delimited text.
type csvReader struct {
	*table
	layout
	in    io.Reader
	buf   []byte
	data  []byte // unread part of buf
	atEOF bool
	line  int // line on which data starts

	record, trial record
	row, other    []string

	rows, badRows, firstBadLine int
	headerLines                 []int // the first line, and the lines that repeat the header
}

func newCSVReader(t *table, sample []byte, complete bool, in io.Reader) (*csvReader, error) {
	l := detectLayout(sample, complete)
	line := 1 + countLineBreaks(sample[:l.offset])
	switch {
	case l.width == 0:
		return nil, errors.New("the input has no columns; expected CSV with commas, semicolons, tabs or vertical bars, or JSON")
	case l.width > MaxColumns:
		return nil, tooManyColumnsError(max(1, line-1))
	}
	t.format = cmp.Or(separatorFormats[l.separator], fmt.Sprintf("CSV with the separator %q", l.separator))
	t.columns = l.columnNames()
	t.hasHeader = l.header != nil
	t.delimiter = l.separator
	r := record{maxCells: min(2*l.width+8, MaxColumns)}
	// A separator at the end of the header adds no column, so that a row with an unquoted separator in its text is still noticed.
	if t.hasHeader {
		l.header = trimEmpty(l.header)
		l.width = len(l.header)
		t.columns = t.columns[:len(l.header)]
	}
	return &csvReader{
		table: t, layout: l, in: in, buf: sample, data: sample[l.offset:], atEOF: complete, line: line, record: r, trial: r,
		headerLines: []int{1},
	}, nil
}

func (c *csvReader) next() (Row, error) {
	for {
		if len(c.data) < sampleBytes/8 { // look ahead, because judging a stray quote takes the following line
			if err := c.fill(); err != nil {
				return Row{}, err
			}
		}
		if len(c.data) == 0 {
			return Row{}, cmp.Or(c.checkBadRows(), io.EOF)
		}
		line := c.line
		balanced, err := c.readRecord()
		if err != nil {
			return Row{}, err
		}
		c.data = c.data[c.record.size:]
		c.line = line + c.record.breaks + 1
		c.row = c.record.cells(c.row[:0])
		cells := trimEmpty(c.row)
		switch {
		case isRule(cells):
		case c.isHeader(cells):
			c.skipped[skipRepeatedHeader]++
			c.headerLines = append(c.headerLines, line)
		case c.isNote(cells):
			c.skipped[skipNote]++
		case !balanced:
			err = c.skipBadRow(skipBrokenQuotes, line)
		case len(cells) > c.width:
			err = c.skipBadRow(skipExtraCells, line)
		default:
			c.rows++
			return Row{Line: line, Cells: c.row[:min(len(c.row), c.width)]}, nil
		}
		if err != nil {
			return Row{}, err
		}
	}
}

// fill reads more input, and at least doubles the unread data unless the input ends.
func (c *csvReader) fill() error {
	if c.atEOF {
		return nil
	}
	if size := max(sampleBytes, 2*len(c.data)); len(c.buf) < size {
		c.buf = make([]byte, size)
	}
	n := copy(c.buf, c.data)
	for n < len(c.buf) && !c.atEOF { // io.ReadFull would hide the io.ErrUnexpectedEOF of a truncated gzip file
		read, err := c.in.Read(c.buf[n:])
		n += read
		c.atEOF = errors.Is(err, io.EOF)
		if err != nil && !c.atEOF {
			return err
		}
	}
	c.data = c.buf[:n]
	return nil
}

// split parses the next record into r, and reads more input as needed. The outcome is incomplete if the record exceeds the limit.
func (c *csvReader) split(r *record, q quoting) (outcome, error) {
	for {
		result := r.split(c.data[:min(len(c.data), MaxRowBytes)], c.atEOF && len(c.data) <= MaxRowBytes, c.separator, q)
		continuesPastLimit := len(c.data) == MaxRowBytes && !c.atEOF
		isTooLarge := len(c.data) > MaxRowBytes || continuesPastLimit
		if result != incomplete || isTooLarge {
			return result, nil
		}
		if err := c.fill(); err != nil {
			return result, err
		}
	}
}

// readRecord parses the next record into c.record. If standard quoting does not produce a row, it tries the other conventions. If none
// of them does either, c.record is one line and balanced is false.
func (c *csvReader) readRecord() (balanced bool, err error) {
	standard, err := c.split(&c.record, doubled)
	if err != nil {
		return false, err
	}
	if standard == wellFormed && c.isOneRow(&c.record) {
		return true, nil
	}
	if standard != wellFormed || !c.record.fits(c.width) {
		result, err := c.split(&c.trial, backslashed)
		if err != nil {
			return false, err
		}
		if result == wellFormed && c.isOneRow(&c.trial) {
			c.record, c.trial = c.trial, c.record
			return true, nil
		}
	}
	if result, err := c.split(&c.trial, literal); err != nil || result == incomplete {
		return false, cmp.Or(err, tooLargeError("row", c.line))
	}
	line, rest := cutLine(c.data)
	swallows := standard != wellFormed || c.record.breaks > 0
	stray := swallows && c.startsWithTwoRows()
	switch {
	case standard == wellFormed && !stray && !c.record.exceeds(c.width):
		return true, nil // the row omits its last cells
	case standard == unclosed && !stray && len(rest) > 0:
		return false, fmt.Errorf("line %d: a quoted cell is never closed; add the closing quote, or export the table again", c.line)
	case standard == incomplete && !stray:
		return false, fmt.Errorf("%w; check for a quote that is never closed", tooLargeError("row", c.line))
	case standard == wellFormed && !stray && c.record.breaks > 0:
		return true, nil
	case c.splitLine(&c.trial, line):
		c.record, c.trial = c.trial, c.record
		return true, nil
	case standard == wellFormed && !stray:
		return true, nil
	}
	c.record.split(line, true, c.separator, literal)
	return false, nil
}

// isOneRow reports whether the next record fits the columns without swallowing another row.
func (c *csvReader) isOneRow(r *record) bool {
	if !r.fits(c.width) {
		return false
	}
	return r.breaks == 0 || !c.startsWithTwoRows()
}

// splitLine parses a single line into r with the first convention that fits the columns, and reports whether there is one.
func (c *csvReader) splitLine(r *record, line []byte) bool {
	for q := doubled; q <= literal; q++ {
		if r.split(line, true, c.separator, q) == wellFormed && r.fits(c.width) {
			return true
		}
	}
	return false
}

// startsWithTwoRows reports whether each of the next two lines is a whole row, with a time in the same column. If so, a quote that is
// open at the end of the first line is part of the text, and does not start a cell with line breaks.
func (c *csvReader) startsWithTwoRows() bool {
	var r record
	first, rest := cutLine(c.data)
	for n := lineBreakSize(rest); n > 0; n = lineBreakSize(rest) {
		rest = rest[n:]
	}
	second, _ := cutLine(rest)
	separator := []byte{c.separator}
	if min(bytes.Count(first, separator), bytes.Count(second, separator)) < c.width-1 || !c.splitLine(&r, first) {
		return false
	}
	c.row = r.cells(c.row[:0])
	if !c.splitLine(&r, second) {
		return false
	}
	c.other = r.cells(c.other[:0])
	for i := range c.width {
		if resemblesTime(c.row[i]) && resemblesTime(c.other[i]) {
			return true
		}
	}
	return false
}

// isHeader reports whether a row repeats the header, as in concatenated files.
func (c *csvReader) isHeader(cells []string) bool {
	// The first name is compared loosely, because a byte-order mark in front of it hides its quotes.
	return len(cells) == len(c.header) && slices.Equal(cells[1:], c.header[1:]) && strings.Trim(cells[0], `"`) == c.header[0]
}

var totalLabels = []string{"total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "totaal", "totale"}

// isNote reports whether a row is a title, a comment, a total, or a footer such as "(42 rows)".
func (c *csvReader) isNote(cells []string) bool {
	if len(cells) == 1 {
		return c.width > 2 || !resemblesTime(cells[0])
	}
	if first := cells[0]; first == "" || isDigit(first[0]) {
		return false
	}
	label := strings.TrimSuffix(cells[0], ":")
	isTotal := slices.ContainsFunc(totalLabels, func(total string) bool {
		return len(total) == len(label) && strings.EqualFold(total, label)
	})
	if isTotal {
		return c.timed && !slices.ContainsFunc(cells, isTimeRatherThanSum)
	}
	return c.timed && isComment(cells) && !hasTime(cells)
}

// isTimeRatherThanSum is like resemblesTime, but requires a time of day or a Unix time.
func isTimeRatherThanSum(cell string) bool {
	if !resemblesTime(cell) {
		return false
	}
	return strings.Contains(cell, ":") || isTimeValue([]byte(cell))
}

func (c *csvReader) skipBadRow(reason string, line int) error {
	c.skipped[reason]++
	c.badRows++
	c.firstBadLine = cmp.Or(c.firstBadLine, line)
	if c.badRows < earlyVerdictRows {
		return nil
	}
	return c.checkBadRows()
}

// checkBadRows returns an error if so many rows were skipped that the rest would give a wrong picture.
func (c *csvReader) checkBadRows() error {
	total := c.rows + c.badRows
	if !tooManyBadRows(c.badRows, c.rows) {
		return nil
	}
	cause := fmt.Sprintf("more cells than the header, which has %d", c.width)
	switch {
	case c.skipped[skipBrokenQuotes] > c.skipped[skipExtraCells]:
		cause = skipBrokenQuotes
	case !c.hasHeader:
		cause = fmt.Sprintf("more cells than the other rows, which have %d", c.width)
	}
	return fmt.Errorf("line %d: %d of %d rows have %s; name every column in the header, and put quotes around text that contains %q",
		c.firstBadLine, c.badRows, total, cause, string(rune(c.separator)))
}

// trimEmpty removes the empty cells at the end of a row.
func trimEmpty(cells []string) []string {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}
