package rows

import (
	"encoding/json/jsontext"
	"io"
	"maps"
	"slices"
	"strings"
)

// ResemblesJSON reports whether a cell starts like a JSON object or a list of objects.
func ResemblesJSON(cell string) bool {
	members, isObject := strings.CutPrefix(strings.TrimLeft(cell, "[ \t\r\n"), "{")
	return isObject && strings.HasPrefix(strings.TrimSpace(members), `"`)
}

// Expand returns a reader that treats the JSON text in the given columns as nested JSON. It starts with the sample, which must hold the
// rows that r has returned so far, and then reads the rest of r.
func (r *Reader) Expand(columns []int, sample []Row) *Reader {
	expanded := &Reader{table: r.table}
	expanded.columns = nil
	x := &expander{source: r, sample: sample, columns: columns, json: jsonReader{table: &expanded.table, index: map[string]int{}}}
	if !r.nested {
		x.detectChats()
	}
	if !x.hasChats {
		// The columns keep their numbers.
		expanded.columns = slices.Clone(r.columns)
		for i, name := range r.columns {
			x.json.index[name] = i
		}
	}
	expanded.next = x.next
	return expanded
}

// ExpandSample is like Expand, but ends after the sample and leaves r unchanged.
func (r *Reader) ExpandSample(columns []int, sample []Row) *Reader {
	ended := &Reader{table: r.table, err: io.EOF}
	ended.skipped = maps.Clone(r.skipped)
	return ended.Expand(columns, sample)
}

// An expander rewrites each row of a table as a JSON object, and reads it like a record of a JSON file.
type expander struct {
	source   *Reader
	sample   []Row // the rows that precede the rest of the source
	columns  []int // the columns with JSON text
	hasChats bool  // each row of the source is a chat with a list of messages

	json   jsonReader
	row    Row // the current row of the source
	record []byte
}

func (x *expander) detectChats() {
	var text []byte
	for i := 0; i < min(len(x.sample), sampleRecords) && len(text) < sampleBytes; i++ {
		text, _ = x.appendRecord(text, x.sample[i])
	}
	x.json.skipped = map[string]int{} // detectNesting resets the counts
	x.json.detectNesting(x.json.parseRoots(text))
	x.json.skipped = x.source.skipped
	x.hasChats = x.json.nested
}

// appendRecord appends a row as a JSON object. A cell with damaged JSON stays a string.
func (x *expander) appendRecord(text []byte, row Row) (_ []byte, damaged bool) {
	text = append(text, '{')
	for i, cell := range row.Cells {
		if i > 0 {
			text = append(text, ',')
		}
		text, _ = jsontext.AppendQuote(text, x.source.columns[i]) // names and cells are valid UTF-8
		text = append(text, ':')
		isJSON := ResemblesJSON(cell) && slices.Contains(x.columns, i)
		if isJSON && jsontext.Value(cell).IsValid(lenient...) {
			text = append(text, cell...)
			continue
		}
		damaged = damaged || isJSON
		text, _ = jsontext.AppendQuote(text, cell)
	}
	return append(text, '}'), damaged
}

func (x *expander) next() (Row, error) {
	for !x.json.hasPending() {
		if err := x.queueRow(); err != nil {
			return Row{}, err
		}
	}
	row, err := x.json.nextPending()
	row.Line = x.row.Line
	row.IsReply = row.IsReply || x.row.IsReply
	return row, err
}

// queueRow queues the messages in the next row of the source.
func (x *expander) queueRow() (err error) {
	if x.row, err = x.readRow(); err != nil {
		return err
	}
	var damaged bool
	x.record, damaged = x.appendRecord(x.record[:0], x.row)
	j := &x.json
	if err := j.startRecord(x.record, x.row.Line); err != nil {
		return err
	}
	switch {
	case !x.hasChats:
		j.queueMessage(pendingRow{chat: -1})
	case damaged && !j.isChat(0):
		j.skipped[skipInvalidJSON]++
	default:
		j.queueChat(0)
		j.countUnread()
	}
	return nil
}

func (x *expander) readRow() (Row, error) {
	if len(x.sample) == 0 {
		return x.source.Next()
	}
	row := x.sample[0]
	x.sample = x.sample[1:]
	return row, nil
}
