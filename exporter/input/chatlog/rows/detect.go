package rows

import (
	"bytes"
	"encoding/base64"
	"regexp"
)

// eventMarks matches text that occurs in CloudEvents, NATS envelopes and OTLP files, even if they are damaged or escaped.
var eventMarks = regexp.MustCompile(`(?i)spec_?version\\*["']\s*:|"(ce-[a-z]+|hdrs|resource_?(spans|logs|metrics)|scope_?spans)"\s*:`)

// quotedAuthor matches the key for the author of a message in JSON that is quoted in a CSV cell or in a JSON string.
var quotedAuthor = regexp.MustCompile(`[\\"]"(role|sender|author|speaker)[\\"]"\s*:`)

// maxFailures limits the attempts to parse damaged JSON, each of which may scan the rest of the prefix.
const maxFailures = 20

// IsTable reports whether the input that starts with prefix is a table rather than an event file. In doubt it reports false, so that
// the reader of events can explain what is wrong with a damaged event file.
func IsTable(prefix []byte) bool {
	prefix = bytes.TrimPrefix(prefix, []byte(byteOrderMark))
	if eventMarks.Match(prefix) {
		return false
	}
	var s shapes
	table := false
	failures := 0
	// Events may follow any amount of garbage, so look at every line that starts an object.
	for rest := prefix; len(rest) > 0 && failures < maxFailures; {
		if start := bytes.TrimLeft(rest, " \t,\x00"); startsWithEither(start, '{', '[') {
			s.reset(start)
			if s.parse() != nil { // the tree is still useful, and the prefix may end anywhere
				failures++
			}
			if s.hasEvent() {
				return false
			}
			table = table || s.hasMessage()
			rest = start[s.nodes[0].end:]
		} else {
			_, rest = cutLine(rest)
		}
	}
	if quotedAuthor.Match(prefix) {
		return true
	}
	if startsWithJSON(prefix) {
		return table
	}
	l := detectLayout(prefix, true)
	if l.header == nil {
		return l.width >= 3 && l.records > 1 && l.timed && l.score > 1
	}
	isRegular := l.width >= 3 && l.score > 0.75
	hasTimedRows := l.timed && l.records > 0
	return isRegular || hasTimedRows
}

// hasEvent reports whether the value in the tree is an event or an envelope, or an array that contains one.
func (s *shapes) hasEvent() bool {
	if s.kind(0) == '{' {
		return s.isEvent(0)
	}
	for element := range s.children(0) {
		if s.isEvent(element) {
			return true
		}
	}
	return false
}

// eventType matches the type of a CloudEvent, which has several parts, unlike the type of a message.
var eventType = regexp.MustCompile(`^"[\w-]+(\.[\w-]+)+"$`)

// speakerType matches the type of a LangChain message, which has the keys "type" and "data" like an event.
var speakerType = regexp.MustCompile(`^"(human|ai|system|tool)"$`)

// isEvent reports whether n is meant to be an event, although it lacks the marks of one, or is an envelope without headers.
func (s *shapes) isEvent(n int32) bool {
	if s.kind(n) != '{' {
		return false
	}
	attributes, others := 0, 0
	for member := range s.children(n) {
		switch string(bytes.ToLower(s.key(member))) {
		case "specversion":
			return true
		case "type":
			if eventType.Match(s.raw(member)) && !s.traitsOf(n).has(speakerKey) && !s.isChat(n) {
				return true
			}
			if speakerType.Match(s.raw(member)) {
				return false
			}
			attributes++
		case "data":
			text := s.appendCell(nil, member)
			decoded, _ := base64.StdEncoding.AppendDecode(nil, text) // a damaged end does not matter
			if eventMarks.Match(decoded) {
				return true
			}
			if s.kind(member) == '[' || s.isChat(member) {
				others++ // an API response
			} else {
				attributes++
			}
		case "message":
			if s.isEvent(member) {
				return true
			}
			others++
		case "id", "source", "subject", "time", "storedtime", "datacontenttype", "dataschema", "header", "headers", "reply", "seq":
			attributes++
		default:
			others++
		}
	}
	hasData := s.member(n, "data") >= 0 || s.member(n, "Data") >= 0
	hasOnlyAttributes := attributes > 1 && others == 0
	hasMostlyAttributes := hasData && attributes >= 4 && attributes > others
	return hasOnlyAttributes || hasMostlyAttributes
}

// hasMessage reports whether any object in the tree could be a row of a table of messages.
func (s *shapes) hasMessage() bool {
	for n := range s.size() {
		if s.kind(n) != '{' {
			continue
		}
		t := s.traitsOf(n)
		isLogLine := s.member(n, "level") >= 0 && !t.isRow()
		members := 0
		for range s.children(n) {
			members++
		}
		isPair := t.isTurn() && t.has(questionKey|answerKey)
		isTimedRecord := t.has(timeKey) && members >= 3 && !isLogLine
		if t.isMessage() || isPair || isTimedRecord {
			return true
		}
	}
	return false
}
