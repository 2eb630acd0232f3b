package rows

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"io"
)

// jsonReader turns JSON records into rows.
type jsonReader struct {
	*table
	shapes
	stream jsonStream
	index  map[string]int // position of each column

	line, lineOffset int // a position in the current record, and its line
	pending          []pendingRow
	returned         int // number of pending rows that have been returned
	chats            int
	chat             int32    // the chat to which chatCells belong
	chatCells        []string // cells that all messages of the chat share

	path   []byte // name of the column that is being added
	values []byte // text of the cells that are being added
	spans  []span
	cells  []string
	err    error
}

func newJSONReader(t *table, sample []byte, in io.Reader, asChats bool) (*jsonReader, error) {
	j := &jsonReader{table: t, index: map[string]int{}}
	rest := &repairer{in: in}
	rest.repair(sample)
	j.stream.input.in = io.MultiReader(bytes.NewReader(sample), rest)
	j.stream.skipped = t.skipped
	j.stream.decoder = jsontext.NewDecoder(&j.stream.input, lenient...)
	t.hasHeader = true
	err := j.detect(sample, asChats)
	return j, err
}

func (j *jsonReader) next() (Row, error) {
	for !j.hasPending() {
		record, line, err := j.stream.next()
		if err != nil {
			return Row{}, err
		}
		if err := j.startRecord(record, line); err != nil {
			return Row{}, err
		}
		j.queueRecord(0)
		if j.nested {
			j.countUnread()
		}
	}
	return j.nextPending()
}

// startRecord parses a record whose syntax has already been checked.
func (j *jsonReader) startRecord(record []byte, line int) error {
	j.pending = j.pending[:0]
	j.returned = 0
	j.line = line
	j.lineOffset = 0
	j.chat = -1
	j.reset(record)
	if j.parse() != nil {
		return fmt.Errorf("line %d: %w", line, errTooManyValues)
	}
	return nil
}

func (j *jsonReader) hasPending() bool { return j.returned < len(j.pending) }

func (j *jsonReader) nextPending() (Row, error) {
	p := j.pending[j.returned]
	j.returned++
	return j.row(p)
}
