package rows

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// quoting is a convention for quotes in delimited text. This package does not use encoding/csv, which supports only the first
// convention, has no size limit, and with LazyQuotes lets one stray quote swallow the rest of the file.
type quoting uint8

const (
	doubled     quoting = iota // RFC 4180: "say ""hi"""
	backslashed                // MySQL and PHP: "say \"hi\""
	unescaped                  // cells are quoted, but the quotes in them are not escaped: "say "hi""
	literal                    // quotes are ordinary characters
)

// outcome is the result of splitting a record.
type outcome uint8

const (
	wellFormed outcome = iota
	incomplete         // the record continues after the available data
	unclosed           // the input ends in a quoted cell
	malformed          // a quote neither ends its cell nor is escaped
)

// record is one row of delimited text. Its buffers are reused.
type record struct {
	text   []byte // the unquoted cells, concatenated
	ends   []int  // end of each cell in text
	size   int    // bytes of input, including the final line break
	breaks int    // line breaks inside cells
	// maxCells is the number of cells from which a record with line breaks is malformed. Stray quotes can chain all lines into one
	// record, and following that chain again for each line would take quadratic time.
	maxCells int
}

// split parses the record at the start of data. atEOF is true if no input follows data.
func (r *record) split(data []byte, atEOF bool, separator byte, q quoting) outcome {
	r.text = r.text[:0]
	r.ends = r.ends[:0]
	r.breaks = 0
	for i := 0; ; i++ {
		if open := openingQuote(data, i, separator); open >= 0 && q != literal {
			var result outcome
			i, result = r.quotedCell(data, open+1, atEOF, separator, q)
			if result != wellFormed {
				return result
			}
		} else {
			i = r.plainCell(data, i, separator, q)
		}
		if r.breaks > 0 && len(r.ends) > r.maxCells {
			return malformed
		}
		if len(r.ends) <= MaxColumns { // further cells are merged, which bounds the memory for a line of separators
			r.ends = append(r.ends, 0)
		}
		r.ends[len(r.ends)-1] = len(r.text)
		if i < len(data) && data[i] == separator {
			continue
		}
		mayAwaitLF := i == len(data)-1 && data[i] == '\r'
		mayContinue := i == len(data) || mayAwaitLF
		if !atEOF && mayContinue {
			return incomplete
		}
		r.size = i + lineBreakSize(data[i:])
		return wellFormed
	}
}

// openingQuote returns the position of the quote that opens the cell at data[i], or -1. Padding may precede the quote, and so may "=",
// because exports write ="007" to keep spreadsheets from converting the value.
func openingQuote(data []byte, i int, separator byte) int {
	i = skipPadding(data, i, separator)
	if i < len(data) && data[i] == '=' {
		i++
	}
	if i < len(data) && data[i] == '"' {
		return i
	}
	return -1
}

func isBlank(c byte) bool { return c == ' ' || c == '\t' }

func startsWithEither(data []byte, a, b byte) bool {
	return len(data) > 0 && (data[0] == a || data[0] == b)
}

func skipPadding(data []byte, i int, separator byte) int {
	for i < len(data) && isBlank(data[i]) && data[i] != separator {
		i++
	}
	return i
}

// plainCell appends the unquoted cell at data[i] and returns its end.
func (r *record) plainCell(data []byte, i int, separator byte, q quoting) int {
	start := i
	for ; i < len(data); i++ {
		c := data[i]
		if c == separator || c == '\n' || c == '\r' {
			break
		}
		if c == '\\' && q == backslashed && startsWithEither(data[i+1:], separator, '\\') {
			r.text = append(r.text, data[start:i]...)
			i++
			start = i
		}
	}
	r.text = append(r.text, data[start:i]...)
	return i
}

// quotedCell appends the cell whose content starts at data[i] and returns its end.
func (r *record) quotedCell(data []byte, i int, atEOF bool, separator byte, q quoting) (int, outcome) {
	for {
		var n int
		if q == backslashed {
			n = bytes.IndexAny(data[i:], `"\`)
		} else {
			n = bytes.IndexByte(data[i:], '"')
		}
		switch {
		case n < 0 && atEOF:
			return 0, unclosed
		case n < 0:
			return 0, incomplete
		}
		r.text = append(r.text, data[i:i+n]...)
		r.breaks += countLineBreaks(data[i : i+n])
		c := data[i+n]
		i += n + 1
		if q != unescaped && startsWithEither(data[i:], '"', c) {
			r.text = append(r.text, data[i])
			i++
			continue
		}
		if c == '"' {
			if end := skipPadding(data, i, separator); end == len(data) || data[end] == separator || lineBreakSize(data[end:]) > 0 {
				return end, wellFormed
			}
			if q != unescaped {
				return 0, malformed
			}
		}
		r.text = append(r.text, c)
	}
}

// cells appends the record's cells to list, without padding and database nulls. It allocates once for the whole record.
func (r *record) cells(list []string) []string {
	text := string(r.text)
	start := 0
	ascii := isASCII(r.text)
	for _, end := range r.ends {
		cell := text[start:end]
		if !ascii {
			cell = strings.TrimPrefix(toUTF8(cell), byteOrderMark)
		}
		cell = strings.TrimSpace(cell)
		if cell == "NULL" || cell == `\N` {
			cell = ""
		}
		list = append(list, cell)
		start = end
	}
	return list
}

// fits reports whether the record has width cells, apart from empty cells after them.
func (r *record) fits(width int) bool { return len(r.ends) >= width && !r.exceeds(width) }

// exceeds reports whether the record has text after its first width cells.
func (r *record) exceeds(width int) bool {
	return len(r.ends) > width && len(bytes.TrimSpace(r.text[r.ends[width-1]:])) > 0
}

func isASCII(text []byte) bool {
	var all byte
	for _, c := range text {
		all |= c
	}
	return all < utf8.RuneSelf
}

// lineBreakSize returns the length of the LF, CRLF or CR at the start of data, or 0.
func lineBreakSize(data []byte) int {
	switch {
	case !startsWithEither(data, '\n', '\r'):
		return 0
	case data[0] == '\r' && len(data) > 1 && data[1] == '\n':
		return 2
	}
	return 1
}

func countLineBreaks(text []byte) int {
	n := bytes.Count(text, []byte("\n"))
	if returns := bytes.Count(text, []byte("\r")); returns > 0 {
		n += returns - bytes.Count(text, []byte("\r\n"))
	}
	return n
}

// cutLine splits data after its first line break.
func cutLine(data []byte) (line, rest []byte) {
	end := bytes.IndexAny(data, "\r\n")
	if end < 0 {
		return data, nil
	}
	end += lineBreakSize(data[end:])
	return data[:end], data[end:]
}
