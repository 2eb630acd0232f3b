package rows

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatlog/exports"
)

const (
	chatPrefix = "chat."
	// ChatNumber is the column that numbers the chats of a table with nested messages.
	ChatNumber = chatPrefix + "#"
	// maxNestedColumns is the number of columns from which new nested keys are ignored. Metadata that uses IDs as keys would otherwise
	// add columns without end.
	maxNestedColumns = MaxColumns / 2
	maxNameBytes     = 512 // longer keys are data rather than names, and are ignored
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

// pendingRow is a message in the current record that has not been returned yet.
type pendingRow struct {
	message int32
	chat    int32 // -1 for a row that is not nested
	replies int32 // the list of replies in the message, or -1
	wrapped bool  // the parent of the message has further values about it
	isReply bool
	opening *exports.Opening // set if the message is stored in the chat itself
}

// span locates a cell in jsonReader.values.
type span struct{ column, start, end int }

// startsWithJSON reports whether text starts with a JSON object or array, rather than with a title or a column name in brackets.
func startsWithJSON(text []byte) bool {
	text = bytes.TrimSpace(text)
	for len(text) > 0 && startsComment(text[0]) {
		_, text = cutLine(text)
		text = bytes.TrimSpace(text)
	}
	rest := bytes.TrimLeft(text, "[ \t\r\n")
	if len(rest) == 0 {
		return len(text) > 0
	}
	isInArray := len(rest) < len(text)
	return rest[0] == '{' || isInArray && startsWithEither(rest, ']', '"')
}

func newJSONReader(t *table, sample []byte, in io.Reader) (*jsonReader, error) {
	j := &jsonReader{table: t, index: map[string]int{}}
	rest := &repairer{in: in}
	rest.repair(sample)
	j.stream.input.in = io.MultiReader(bytes.NewReader(sample), rest)
	j.stream.skipped = t.skipped
	j.stream.decoder = jsontext.NewDecoder(&j.stream.input, lenient...)
	t.hasHeader = true
	err := j.detect(sample)
	if t.nested {
		j.path = append(j.path[:0], ChatNumber...)
		j.column(false)
	}
	return j, err
}

// detect finds the records in the sample, and decides whether they are rows or chats.
func (j *jsonReader) detect(sample []byte) error {
	intact, isLines := intactLines(sample)
	j.reset(intact)
	var roots []int32
	for len(roots) < sampleRecords {
		root := j.size()
		err := j.parse()
		if j.size() > root {
			roots = append(roots, root)
		}
		if err != nil { // the stream reports errors when it reaches them
			break
		}
	}
	j.format = "JSON lines"
	if len(roots) == 0 {
		return nil
	}
	if j.isColumnar(roots[0]) {
		return errors.New("the JSON has one list per column or row; export one object per message, such as with orient=\"records\" in pandas")
	}
	list := j.records(roots[0])
	switch c := j.find(roots[0]); {
	case c.chats && len(roots) == 1 && len(sample) >= sampleBytes-len(byteOrderMark):
		list = c.list // a large export is streamed even if it has an ID of its own
	case !c.chats && len(roots) > 1 && j.traitsOf(roots[0]).has(timeKey):
		list = -1 // lines with their own times are records, whatever lists they contain
	}
	if list >= 0 || len(roots) == 1 || bytes.IndexByte(j.raw(roots[0]), '\n') >= 0 {
		j.format = "JSON"
	}
	j.stream.wrapped = list >= 0 && j.kind(roots[0]) == '{'
	if j.stream.wrapped {
		for n := roots[0]; n != list; {
			n = j.childToward(n, list)
			j.stream.path = append(j.stream.path, string(j.key(n)))
		}
	}
	j.stream.lines = isLines && !j.stream.wrapped
	records := roots
	if list >= 0 {
		records = nil
		for record := range j.children(list) {
			records = append(records, record)
		}
	}
	records = records[:min(len(records), sampleRecords)]
	chats, rows := 0, 0
	for _, record := range records {
		_, hasOpening := j.opening(record)
		if hasOpening || j.isChat(record) {
			chats++
		} else if j.traitsOf(record).isRow() {
			rows++
		}
	}
	j.nested = chats > rows
	if j.nested {
		j.format += " with nested messages"
	}
	j.stream.signature = j.findSignature(records)
	return nil
}

// intactLines reports whether most of the first lines are JSON objects, and if so returns those lines. Otherwise, it returns the sample.
func intactLines(sample []byte) (text []byte, isLines bool) {
	good, bad := 0, 0
	for line := range bytes.Lines(sample) {
		switch value := jsontext.Value(bytes.TrimSpace(line)); {
		case len(value) == 0:
		case value[0] == '{' && value.IsValid(lenient...):
			text = append(text, line...)
			good++
		default:
			bad++
		}
		if good+bad == sampleRecords {
			break
		}
	}
	if good <= bad || good < 2 {
		return sample, false
	}
	return text, true
}

// isColumnar reports whether n is a table whose values are not grouped by row, as pandas writes by default.
func (j *jsonReader) isColumnar(n int32) bool {
	isSeries := func(n int32) bool {
		return !j.some(n, j.hasChildren) && (j.kind(n) == '[' || j.member(n, "0") >= 0)
	}
	return j.every(n, isSeries) && !j.some(n, func(child int32) bool { return !j.hasChildren(child) })
}

func (j *jsonReader) next() (Row, error) {
	for j.returned == len(j.pending) {
		j.pending = j.pending[:0]
		j.returned = 0
		record, line, err := j.stream.next()
		if err != nil {
			return Row{}, err
		}
		j.reset(record)
		if j.parse() != nil {
			return Row{}, fmt.Errorf("line %d: %w", line, errTooManyValues) // the stream has already checked the syntax
		}
		j.line = line
		j.lineOffset = 0
		j.chat = -1
		j.queueRecord(0)
		if j.nested {
			j.countUnread()
		}
	}
	p := j.pending[j.returned]
	j.returned++
	return j.row(p)
}

// queueRecord queues a row, or the messages of a chat.
func (j *jsonReader) queueRecord(record int32) {
	switch {
	case j.nested && (j.hasChildren(record) || j.kind(record) == '['):
		j.queueChat(record)
	case j.kind(record) == '{':
		j.queueMessage(pendingRow{message: record, chat: -1})
	default:
		j.skipped[skipNotObject]++
	}
}

// queueChat queues the messages of a chat, or of all the chats in an object such as a user.
func (j *jsonReader) queueChat(chat int32) {
	before := len(j.pending)
	if p, ok := j.opening(chat); ok {
		j.queueMessage(p)
	}
	if c := j.find(chat); c.confidence != notMessages {
		for element := range j.children(c.list) {
			switch {
			case c.chats:
				j.queueChat(element)
			case j.kind(element) != '{':
				j.skipped[skipNotObject]++
			default:
				if message := j.unwrap(element); j.hasChildren(message) {
					j.queueMessage(pendingRow{message: message, chat: chat, wrapped: message != element})
				}
			}
		}
	} else if len(j.pending) == before {
		j.skipped[skipEmptyChat]++
	}
}

// opening returns the first message of a chat if a known export stores it outside the list of messages.
func (j *jsonReader) opening(chat int32) (p pendingRow, ok bool) {
	for i := range exports.Known {
		rule := exports.Known[i].Opening
		if rule == nil || j.member(chat, rule.ListKey) < 0 {
			continue
		}
		for _, key := range rule.Keys {
			message := j.member(chat, key)
			if message >= 0 && j.member(message, rule.AuthorKey) >= 0 {
				return pendingRow{message: message, chat: chat, opening: rule}, true
			}
		}
	}
	return p, false
}

func (j *jsonReader) row(p pendingRow) (Row, error) {
	j.moveTo(int(j.nodes[p.message].start))
	if p.chat != j.chat {
		j.startChat(p.chat)
	}
	j.path = j.path[:0]
	j.addMembers(p.message, p.replies, false)
	if p.wrapped {
		j.addWrapper(p.message)
	}
	if rule := p.opening; rule != nil {
		if created := j.member(p.chat, rule.TimeKey); created >= 0 {
			j.addText(rule.TimeKey, string(j.appendCell(nil, created)))
		}
		j.addText(rule.KindKey, rule.Kind)
	}
	j.cells = j.flush(append(j.cells[:0], j.chatCells...))
	return Row{Line: j.line, Cells: j.cells, IsReply: p.isReply}, j.err
}

// addWrapper adds the values next to a wrapped message, such as its rating.
func (j *jsonReader) addWrapper(message int32) {
	j.path = append(j.path[:0], "wrapper."...)
	j.addMembers(j.nodes[message].parent, message, false)
}

// moveTo updates j.line for a position in the current record.
func (j *jsonReader) moveTo(offset int) {
	if offset >= j.lineOffset {
		j.line += bytes.Count(j.text[j.lineOffset:offset], []byte("\n"))
	} else {
		j.line -= bytes.Count(j.text[offset:j.lineOffset], []byte("\n"))
	}
	j.lineOffset = offset
}

// startChat computes the cells that the messages of a chat share.
func (j *jsonReader) startChat(chat int32) {
	j.chat = chat
	j.chats++
	j.addText(ChatNumber, strconv.Itoa(j.chats))
	// The first value of a column wins, so the keys of the chat precede the keys of the objects inside and around it.
	end := chat + 1
	if c := j.find(chat); c.confidence != notMessages {
		end = c.list
	}
	j.addEnclosing(chat, end)
	if chat == 0 {
		j.addText(chatPrefix+"id", string(j.stream.key))
	} else {
		j.addText(chatPrefix+"id", string(j.key(chat)))
		j.addOuter(chat)
	}
	j.chatCells = j.flush(j.chatCells[:0])
}

// addEnclosing adds the members of n, and of the objects between n and its descendant list, as columns of the chat.
func (j *jsonReader) addEnclosing(n, list int32) {
	for n != list {
		next := j.childToward(n, list)
		if j.kind(n) == '{' {
			j.path = append(j.path[:0], chatPrefix...)
			if j.find(n).confidence == notMessages {
				next = -1
			}
			j.addMembers(n, next, false)
		}
		if next < 0 {
			return
		}
		n = next
	}
}

// addOuter adds the first scalar members of the objects that contain a chat, such as the ID of its user.
func (j *jsonReader) addOuter(chat int32) {
	for n := int32(0); n < chat; {
		c := j.find(n)
		if n != c.list {
			j.some(n, func(member int32) bool {
				if !j.hasChildren(member) && j.nodes[member].end-j.nodes[member].keyStart <= maxNameBytes {
					j.path = append(j.path[:0], chatPrefix...)
					if string(j.key(member)) == "id" {
						j.path = append(j.path, "parent."...)
					}
					j.path = append(j.path, j.key(member)...)
					j.addValue(member, false)
				}
				return false
			})
		}
		n = j.childToward(c.list, chat)
	}
}

// addMembers adds a cell for each member of an object but one. j.path holds the prefix of their columns.
func (j *jsonReader) addMembers(object, except int32, nested bool) {
	prefix := len(j.path)
	for member := range j.children(object) {
		j.path = append(j.path[:prefix], j.key(member)...)
		switch {
		case member == except, len(j.path) > maxNameBytes:
		case except >= 0 && j.hasChildren(member) && j.isChat(member): // another copy of the messages
		case j.untyped(member) != member:
			j.addValue(j.untyped(member), nested)
		case j.kind(member) == '{' && j.hasChildren(member):
			j.path = append(j.path, '.')
			j.addMembers(member, except, true)
		default:
			j.addValue(member, nested)
		}
	}
}

// untyped returns the value inside MongoDB's type wrappers, such as {"$date": {"$numberLong": "1"}}, or else n.
func (j *jsonReader) untyped(n int32) int32 {
	for j.kind(n) == '{' && j.hasChildren(n) && j.nodes[n+1].after == j.nodes[n].after {
		switch string(j.key(n + 1)) {
		case "$oid", "$uuid", "$date", "$numberLong", "$numberInt", "$numberDouble", "$numberDecimal":
			n++
		default:
			return n
		}
	}
	return n
}

// addValue adds n as the cell of the column named j.path.
func (j *jsonReader) addValue(n int32, nested bool) {
	if column := j.column(nested); column >= 0 {
		start := len(j.values)
		j.values = j.appendCell(j.values, n)
		j.spans = append(j.spans, span{column, start, len(j.values)})
	}
}

func (j *jsonReader) addText(name, text string) {
	if text == "" {
		return
	}
	j.path = append(j.path[:0], name...)
	if column := j.column(false); column >= 0 {
		j.spans = append(j.spans, span{column, len(j.values), len(j.values) + len(text)})
		j.values = append(j.values, text...)
	}
}

// column returns the position of the column named j.path, which it adds if necessary, or -1 if there are too many columns.
func (j *jsonReader) column(nested bool) int {
	column, ok := j.index[string(j.path)]
	switch {
	case ok:
		return column
	case nested && len(j.columns) >= maxNestedColumns:
		return -1
	case len(j.columns) >= MaxColumns:
		j.err = tooManyColumnsError(j.line)
		return -1
	}
	name := string(j.path)
	j.index[name] = len(j.columns)
	j.columns = append(j.columns, toUTF8(name))
	return len(j.columns) - 1
}

// flush moves the added cells into the empty positions of cells. It allocates once for all of them.
func (j *jsonReader) flush(cells []string) []string {
	text := string(j.values)
	for _, s := range j.spans {
		for len(cells) <= s.column {
			cells = append(cells, "")
		}
		if cells[s.column] == "" {
			cells[s.column] = strings.TrimSpace(toUTF8(text[s.start:s.end]))
		}
	}
	j.values = j.values[:0]
	j.spans = j.spans[:0]
	return cells
}
