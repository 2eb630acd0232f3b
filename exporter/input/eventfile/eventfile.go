// Package eventfile reads event files for the offline analysis commands. It accepts NDJSON with one CloudEvent per line,
// pretty-printed JSON, arrays of events, and messages with headers as the JetStream API returns them. Blank lines are ignored.
//
// Malformed input must not hide the events that follow it, so it is passed on as a message for the decoder to reject. Reading must
// take linear time for any input.
package eventfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"sync/atomic"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/util/prefetch"
)

// Message is one message in a file. It is valid only until the callback that receives it returns.
type Message struct {
	Line int // line on which the message starts, counted from 1
	// Stored is the time at which the message was stored, in Unix nanoseconds, or 0 if unknown. For
	// a plain event, it comes from the storedtime attribute or else from the time attribute. For a
	// message with headers, it comes from the envelope.
	Stored        int64
	HasStoredTime bool // Stored comes from the storedtime attribute or from the envelope
	Header        map[string][]string
	Payload       []byte // invalid JSON is passed through unchanged
	decoded       bool
}

// byteOrderMark starts many files, so it can also appear between events if files were concatenated.
const byteOrderMark = "\uFEFF"

// separators are the bytes that may appear between values: whitespace, array punctuation, and the
// NUL bytes that the nats CLI writes with --dump=-.
const separators = " \t\r\n,[]\x00"

// maxValueBytes limits the size of a value that spans several lines. A larger value is not an
// event, but the result of an unbalanced brace.
const maxValueBytes = 16 << 20

// Read calls f with each message in a file, in order. It returns the first error from f or from
// reading. Invalid JSON is not an error. It is passed to f as a message that ends at the end of its
// line.
func Read(in io.Reader, f func(Message) error) error {
	return newScanner(in).each(f)
}

// Decoded is a decoded message. It is valid only until the callback that receives it returns.
type Decoded struct {
	Stored        int64 // see [Clock.Stored]
	HasStoredTime bool  // the file records when the message was stored
	Event         event.Event
	Reject        *event.Reject // nil if the event is valid
}

// Decode is like Read, but calls f with each decoded message. It reads ahead on
// another goroutine and parses each NDJSON line only once, so it takes a third of the time.
func Decode(in io.Reader, d *event.Decoder, clock *Clock, f func(*Decoded) error) error {
	s := newScanner(in)
	var end, failed error
	var stop atomic.Bool
	err := prefetch.Each(func(c *chunk) error {
		if stop.Load() {
			return io.EOF
		}
		c.text = c.text[:0]
		c.len = 0
		s.decodeLine = func(text []byte) (m Message, ok bool) {
			text = c.copyText(text)
			e := c.nextEvent()
			m.Payload = text
			m.Stored, ok = storedTime(text)
			if !ok || d.Decode(nil, text, e) != nil || e.IsTick() {
				return m, false
			}
			m.HasStoredTime = m.Stored != 0
			if !m.HasStoredTime && e.HasTime {
				m.Stored = e.Time
			}
			m.decoded = true
			return m, true
		}
		for end == nil && c.len < chunkMessages && len(c.text) < chunkBytes {
			var m Message
			m, end = s.next()
			if len(m.Payload) == 0 {
				continue
			}
			e := c.nextEvent()
			var reject *event.Reject
			if !m.decoded {
				errors.As(d.Decode(m.Header, c.copyText(m.Payload), e), &reject)
			}
			next := &c.messages[c.len]
			next.Stored = clock.Stored(m, e, reject)
			next.HasStoredTime = m.HasStoredTime
			next.Reject = reject
			c.len++
		}
		if c.len == 0 {
			return end
		}
		return nil
	}, func(c *chunk) {
		for i := 0; i < c.len && failed == nil; i++ {
			failed = f(&c.messages[i])
		}
		stop.Store(failed != nil)
	})
	if failed != nil || errors.Is(err, io.EOF) {
		return failed
	}
	return err
}

// Limits on a chunk of messages that is read ahead. The last message of a chunk may take it past
// chunkBytes.
const (
	chunkMessages = 512
	chunkBytes    = 1 << 20
)

type chunk struct {
	text     []byte // payloads of the messages
	messages [chunkMessages]Decoded
	len      int // number of messages in use
}

// nextEvent returns the slot for the next decoded event.
func (c *chunk) nextEvent() *event.Event { return &c.messages[c.len].Event }

// copyText copies text out of the reader's buffer into the chunk, and returns the copy.
func (c *chunk) copyText(text []byte) []byte {
	c.text = append(c.text, text...)
	return c.text[len(c.text)-len(text):]
}

// storedTime extracts an event's storedtime attribute without parsing the JSON. This shortcut works
// only if storedtime is the last attribute. The result is (0, true) if the attribute is absent, and
// (0, false) if the caller must parse the event in full.
func storedTime(text []byte) (int64, bool) {
	const name = `"storedtime"`
	at := bytes.Index(text, []byte(name))
	if at < 0 {
		return 0, true
	}
	value, ends := bytes.CutSuffix(text[at+len(name):], []byte(`"}`))
	value, begins := bytes.CutPrefix(value, []byte(`:"`))
	if !begins || !ends {
		return 0, false
	}
	return event.ParseTime(string(value))
}

// scanner splits its input into JSON values without validating them.
type scanner struct {
	in   *bufio.Reader
	line int
	// slowLine is the number of the last line on which the wholeLine fast path failed. It prevents
	// retrying the fast path for each JSON value on that line.
	slowLine   int
	decodeLine func(text []byte) (m Message, ok bool) // optional fast path for an event that fills a whole line
	foreign    bool                                   // the values are the bots' own messages, so they are passed on unchanged
	inArray    bool                                   // the last value was an element of the array that enterArray has opened
}

func newScanner(in io.Reader) *scanner {
	return &scanner{in: bufio.NewReaderSize(in, 1<<20), line: 1}
}

func (s *scanner) each(f func(Message) error) error {
	for {
		m, err := s.next()
		if len(m.Payload) > 0 {
			if err := f(m); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// next returns the next message. It returns io.EOF either with the last message or on the following
// call.
func (s *scanner) next() (Message, error) {
	first, err := s.skipSeparators()
	if err != nil {
		return Message{}, err
	}
	line := s.line
	if s.foreign {
		text, err := s.value(first)
		return Message{Line: line, Payload: text}, err
	}
	if first == '{' && s.slowLine != line {
		if m, ok := s.wholeLine(); ok {
			m.Line = line
			return m, nil
		}
		s.slowLine = line
	}
	text, err := s.value(first)
	m, ok := parseMessage(text)
	if !ok {
		m.Payload = text
	}
	m.Line = line
	return m, err
}

// wholeLine reads a JSON object that ends at the end of the current line, as in NDJSON, without
// copying it. Call it right after reading the opening brace. If it returns false, the read position
// is unchanged.
func (s *scanner) wholeLine() (m Message, ok bool) {
	_ = s.in.UnreadByte()
	line := s.peekLine()
	if text := bytes.TrimRight(line, separators); text[len(text)-1] == '}' {
		if s.decodeLine != nil {
			m, ok = s.decodeLine(text)
		}
		if !ok {
			m, ok = parseMessage(text)
		}
	}
	if !ok {
		_, _ = s.in.ReadByte()
		return m, false
	}
	s.line += bytes.Count(line[len(line)-1:], []byte("\n"))
	_, _ = s.in.Discard(len(line))
	return m, true
}

// peekLine returns the rest of the current line including its newline, or as much of it as fits in
// the buffer.
func (s *scanner) peekLine() []byte {
	for seen := 0; ; {
		text, _ := s.in.Peek(s.in.Buffered())
		if i := bytes.IndexByte(text[seen:], '\n'); i >= 0 {
			return text[:seen+i+1]
		}
		seen = len(text)
		// Peeking one more byte causes a single read, so a pipe need not fill the buffer. The read
		// may move the buffered data, which invalidates the previous slice.
		if text, err := s.in.Peek(seen + 1); err != nil {
			return text
		}
	}
}

// startsValue reports whether a byte starts a value that may span several lines.
func (s *scanner) startsValue(c byte) bool { return c == '{' || s.foreign && c == '[' }

// value reads one JSON value, which may span several lines, by matching its brackets. The caller
// has already read the first byte. If that byte starts no such value, value returns the rest of the line.
func (s *scanner) value(first byte) ([]byte, error) {
	text := []byte{first}
	if s.inArray && !s.startsValue(first) {
		return s.scalarElement(first)
	}
	if !s.startsValue(first) {
		rest, err := s.in.ReadBytes('\n')
		s.line++
		return bytes.TrimRight(append(text, rest...), separators), err
	}
	depth := 1
	inString := false
	escaped := false
	for depth > 0 {
		if _, err := s.in.Peek(1); err != nil {
			return bytes.TrimSpace(text), err
		}
		next, _ := s.in.Peek(s.in.Buffered())
		n := 0
		for ; n < len(next) && depth > 0 && next[n] != '\n'; n++ {
			switch c := next[n]; {
			case escaped:
				escaped = false
			case inString:
				inString = c != '"'
				escaped = c == '\\'
			case c == '"':
				inString = true
			case c == '{' || c == '[':
				depth++
			case c == '}' || c == ']':
				depth--
			}
		}
		text = append(text, next[:n]...)
		_, _ = s.in.Discard(n)
		if depth > 0 && n < len(next) {
			_, _ = s.in.ReadByte() // the newline
			s.line++
			if inString || len(text) > maxValueBytes || s.isTruncated(text) { // the value is incomplete
				return bytes.TrimSpace(text), nil
			}
			text = append(text, '\n')
		}
	}
	return text, nil
}

// skipSeparators consumes separators and byte order marks, and returns the first byte after them.
func (s *scanner) skipSeparators() (byte, error) {
	for {
		switch c, err := s.in.ReadByte(); {
		case err != nil:
			return 0, err
		case c == '\n':
			s.line++
		case c == ']':
			s.inArray = false
		case c == byteOrderMark[0] && s.discard(byteOrderMark[1:]):
		case s.startsValue(c) || strings.IndexByte(separators, c) < 0:
			return c, nil
		}
	}
}

// discard consumes text if the input continues with it, and reports whether it did.
func (s *scanner) discard(text string) bool {
	next, _ := s.in.Peek(len(text))
	if string(next) != text {
		return false
	}
	_, _ = s.in.Discard(len(text)) // cannot fail after Peek
	return true
}

// isTruncated peeks at the next line to decide whether the unfinished JSON object in text was cut
// off. That is the case if the next line starts a CloudEvent. It is also the case if the next line
// starts with "{" although text does not end in ",", ":" or "[", because JSON allows no object
// there. Finally, one of the bots' own messages ends at a line that starts as the message does.
func (s *scanner) isTruncated(text []byte) bool {
	next := s.peekLine()
	if s.foreign && len(next) > 0 && next[0] == text[0] {
		return true // A nested value would be indented, so this is the next message.
	}
	next = bytes.TrimSpace(next)
	// Look at the next line first. Trimming text for every line would rescan a long run of blank
	// lines each time.
	if len(next) == 0 || next[0] != '{' {
		return false
	}
	text = bytes.TrimSpace(text)
	allowsObject := strings.IndexByte(",:[", text[len(text)-1]) >= 0
	if !allowsObject || bytes.HasPrefix(next, []byte(`{"specversion"`)) {
		return true
	}
	return bytes.Contains(next, []byte(`"specversion"`)) && next[len(next)-1] == '}'
}
