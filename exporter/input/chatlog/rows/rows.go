// Package rows reads a table of messages as rows of text cells. It accepts CSV and TSV as spreadsheets and databases save them, JSON
// arrays, JSON lines, and chats with nested messages. It detects the layout from the start of the input.
//
// Reading takes linear time and holds one row or chat in memory. Errors never quote a cell, because cells contain message text.
package rows

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
)

const (
	// MaxRowBytes limits the size of one row, or of one chat with nested messages.
	MaxRowBytes = 32 << 20
	// MaxColumns limits the number of columns.
	MaxColumns = 2000

	sampleBytes   = 2 << 20 // how much of the input determines the layout
	byteOrderMark = "\uFEFF"
)

// Reasons for skipping a row, as reported by [Reader.Skipped]. Empty rows are not counted.
const (
	skipExtraCells     = "more cells than the header"
	skipBrokenQuotes   = "unbalanced quotes"
	skipRepeatedHeader = "repeated header"
	skipNote           = "title, comment or footer"
	skipNotObject      = "not a JSON object"
	skipInvalidJSON    = "invalid JSON"
	skipNoList         = "JSON object without the list of rows"
	skipEmptyChat      = "chat without messages"

	// SkipUnreadList is the reason for a JSON object that looks like a message, but is outside the lists that were read.
	SkipUnreadList = "in another list of the JSON"
)

// IsLoss reports whether the rows that a Reader skipped for a reason may have been messages, given the number of rows that were used.
func IsLoss(reason string, skipped, used int) bool {
	if reason == skipEmptyChat {
		return skipped > used // then messages were probably taken for chats
	}
	return slices.Contains([]string{skipExtraCells, skipBrokenQuotes, skipNotObject, skipInvalidJSON, skipNoList, SkipUnreadList}, reason)
}

// Row is one row of a table.
type Row struct {
	Line int // line on which the row starts, counted from 1
	// Cells[i] belongs to Columns()[i]. The slice may be shorter than Columns, and is valid until the next call of Next. The cells are
	// valid UTF-8. They share the memory of the whole row, so clone a cell to keep it for long.
	Cells []string
	// IsReply is set for a message that is nested in an earlier row. It belongs to the same chat as the previous row.
	IsReply bool
}

// Reader reads the rows of a table.
type Reader struct {
	table
	next func() (Row, error)
	err  error
}

// table is the description of the input, which the reader of each format fills in.
type table struct {
	format    string
	delimiter byte
	columns   []string
	hasHeader bool
	nested    bool
	skipped   map[string]int
	starts    func() []int // see Reader.FileStarts
	responses io.Reader    // the whole input, if its top-level objects each wrap a list of messages
}

// NewReader detects the layout of in, which must already be decompressed and converted from UTF-16. Text that is not valid UTF-8 is
// read as Windows-1252.
func NewReader(in io.Reader) (*Reader, error) { return newReader(in, false) }

// newReader is like NewReader. If asChats is set, each top-level JSON object is a chat.
func newReader(in io.Reader, asChats bool) (*Reader, error) {
	sample, err := io.ReadAll(io.LimitReader(in, sampleBytes))
	if err != nil {
		return nil, err
	}
	complete := len(sample) < sampleBytes
	if complete {
		in = bytes.NewReader(nil) // a terminal would block if it were read again
	}
	sample = bytes.TrimPrefix(sample, []byte(byteOrderMark))
	if len(bytes.TrimSpace(sample)) == 0 && complete {
		return nil, errors.New("the table is empty")
	}
	r := &Reader{table: table{skipped: map[string]int{}}}
	if startsWithJSON(sample) {
		j, err := newJSONReader(&r.table, sample, in, asChats)
		r.next = j.next
		r.starts = func() []int { return j.stream.listLines }
		return r, err
	}
	c, err := newCSVReader(&r.table, sample, complete, in)
	if err != nil {
		return nil, err
	}
	r.next = unpacking(&r.table, c.next)
	r.starts = func() []int { return c.headerLines }
	return r, nil
}

// Next returns the next row, or io.EOF after the last row. After an error, it keeps returning that error.
func (r *Reader) Next() (row Row, err error) {
	if r.err == nil {
		row, r.err = r.next()
	}
	return row, r.err
}

// Columns returns the names of the columns, which are unique. A repeated name gets a suffix such as " (2)", and a column without a name
// is named by its number, counted from 1. Nested JSON keys are joined with ".". The list grows as Next finds new keys.
func (r *Reader) Columns() []string { return r.columns }

// HasHeader reports whether the input names its columns.
func (r *Reader) HasHeader() bool { return r.hasHeader }

// Format describes the input, such as "CSV with semicolons".
func (r *Reader) Format() string { return r.format }

// Separator returns the character between the cells of CSV, or zero for JSON.
func (r *Reader) Separator() byte { return r.delimiter }

// Skipped returns the number of rows skipped so far, by reason.
func (r *Reader) Skipped() map[string]int { return r.skipped }

// FileStarts returns the lines so far at which a file appears to start, if the input consists of concatenated files. These are the first
// line and each repeated header, or the start of each JSON list of rows.
func (r *Reader) FileStarts() []int { return r.starts() }

// Nested reports whether the rows are messages nested in chats. If so, the keys of the enclosing objects are columns with the prefix
// "chat.", and the column "chat.#" is the number of the chat in the file.
func (r *Reader) Nested() bool { return r.nested }

// HasResponses reports whether the input consists of API responses for which ChooseRecords makes a choice.
func (r *Reader) HasResponses() bool { return r.responses != nil }

func tooLargeError(what string, line int) error {
	return fmt.Errorf("line %d: the %s is larger than the limit of %d MiB", line, what, MaxRowBytes>>20)
}

func tooManyColumnsError(line int) error {
	return fmt.Errorf("line %d: the table has more than %d columns; export only the columns that describe the messages", line, MaxColumns)
}

// resemblesTime reports whether a cell could be a date, a time of day or a Unix time. It only has to tell values from column names and
// prose, so it also accepts long numbers.
func resemblesTime(cell string) bool {
	if len(cell) > 64 {
		return false
	}
	digits := 0
	letters := 0
	clock := false
	for i := range len(cell) {
		switch c := cell[i]; {
		case isDigit(c):
			digits++
			isMinutes := i >= 2 && cell[i-1] == ':' && isDigit(cell[i-2])
			clock = clock || isMinutes
		case c >= 'A':
			letters++
		}
	}
	hasTimeOfDay := clock && (digits >= 7 || letters <= 2)
	isDateOrNumber := digits >= 5 && letters <= 3
	return hasTimeOfDay || isDateOrNumber
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
