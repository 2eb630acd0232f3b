package rows

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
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

// span locates a cell in jsonReader.values.
type span struct{ column, start, end int }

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
	var envelopes []span // come last, so that the status of a response does not hide the status of its chat
	for n >= 0 && n != list {
		next := j.childToward(n, list)
		start := len(j.spans)
		if j.kind(n) == '{' {
			j.path = append(j.path[:0], chatPrefix...)
			if j.find(n).confidence == notMessages {
				next = -1
			}
			j.addMembers(n, next, false)
		}
		isEnvelope := next >= 0 && next != list && j.keyTraits(next).has(listKey|answerKey)
		if isEnvelope && (!j.traitsOf(n).has(ownIDKey|chatIDKey) || j.traitsOf(next).has(ownIDKey)) {
			envelopes = slices.Concat(j.spans[start:], envelopes)
			j.spans = j.spans[:start]
		}
		n = next
	}
	j.spans = append(j.spans, envelopes...)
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
