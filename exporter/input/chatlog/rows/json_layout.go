package rows

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
)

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
	isEmptyOrStringArray := isInArray && startsWithEither(rest, ']', '"')
	return rest[0] == '{' || isEmptyOrStringArray
}

// detect finds the records in the sample, and decides whether they are rows or chats.
func (j *jsonReader) detect(sample []byte, asChats bool) error {
	intact, isLines := intactLines(sample)
	roots := j.parseRoots(intact)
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
	case !c.chats && list > roots[0] && list == c.list:
		j.responses = j.stream.input.in
		if asChats {
			list = -1
		}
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
	j.detectNesting(records[:min(len(records), sampleRecords)])
	return nil
}

// parseRoots starts a tree with the first top-level values in text, and returns them.
func (j *jsonReader) parseRoots(text []byte) []int32 {
	j.reset(text)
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
	return roots
}

// detectNesting decides whether the records are rows or chats.
func (j *jsonReader) detectNesting(records []int32) {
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
		j.path = append(j.path[:0], ChatNumber...)
		j.column(false)
	}
	j.stream.signature = j.findSignature(records)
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
		if j.some(n, j.hasChildren) {
			return false
		}
		return j.kind(n) == '[' || j.member(n, "0") >= 0
	}
	return j.every(n, isSeries) && !j.some(n, func(child int32) bool { return !j.hasChildren(child) })
}
