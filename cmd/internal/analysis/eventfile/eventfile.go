// Package eventfile reads messages from files that people have at hand: NDJSON, one CloudEvent in a line; JSON that is
// spread over several lines; arrays of events; and messages with headers as the API of JetStream returns them. Blank
// lines are left out.
package eventfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/prefetch"
)

// Message is one message of a file. It is valid until the function that got it returns.
type Message struct {
	Line int // on which it begins, from 1
	// Stored is when it was stored, in Unix nanoseconds: the attribute storedtime of an event, else its time; of a message
	// with headers, the time beside them. It is 0 where there is none.
	Stored  int64
	Header  map[string][]string
	Payload []byte // what is no JSON stands here as it is
	decoded bool
}

// byteOrderMark begins many a file, and so stands between the events of two that were joined.
const byteOrderMark = "\uFEFF"

// blanks may stand between values: white space, what makes an array, and the zeros of the nats CLI's --dump=-.
const blanks = " \t\r\n,[]\x00"

// maxValue is how many bytes of lines a value may have; more is no event, and a file with one brace too many.
const maxValue = 16 << 20

// Read calls f with each message of a file, in order. It returns the error of f, or of reading. Bad JSON is no error but
// a message that ends with its line.
func Read(in io.Reader, f func(Message) error) error {
	return newScanner(in).each(f)
}

// Decode is Read with what a decoder makes of each message, and when it counts as stored. It reads ahead on another goroutine, and
// parses a line of NDJSON once: that takes a third of the time.
func Decode(in io.Reader, d *event.Decoder, clock *Clock, f func(stored int64, e *event.Event, reject *event.Reject)) error {
	s := newScanner(in)
	var end error
	err := prefetch.Each(func(c *chunk) error {
		c.text, c.messages = c.text[:0], c.messages[:0]
		s.whole = func(text []byte) (m Message, ok bool) {
			text, e := c.keep(text), c.next()
			m.Payload = text
			if m.Stored, ok = storedTime(text); !ok || d.Decode(nil, text, e) != nil || e.IsTick() {
				return m, false
			}
			if m.Stored == 0 && e.HasTime {
				m.Stored = e.Time
			}
			m.decoded = true
			return m, true
		}
		for end == nil && len(c.messages) < chunkMessages && len(c.text) < chunkBytes {
			var m Message
			if m, end = s.next(); len(m.Payload) == 0 {
				continue
			}
			e := c.next()
			var reject *event.Reject
			if !m.decoded {
				errors.As(d.Decode(m.Header, c.keep(m.Payload), e), &reject)
			}
			c.messages = append(c.messages, decoded{clock.Stored(m, e, reject), reject})
		}
		if len(c.messages) == 0 {
			return end
		}
		return nil
	}, func(c *chunk) {
		for i, m := range c.messages {
			f(m.stored, &c.events[i], m.reject)
		}
	})
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// A chunk of a file is read ahead: so many messages, or bytes and one message.
const (
	chunkMessages = 512
	chunkBytes    = 1 << 20
)

type chunk struct {
	text     []byte // of its messages
	messages []decoded
	events   [chunkMessages]event.Event
}

type decoded struct {
	stored int64
	reject *event.Reject
}

// next is where the next event goes.
func (c *chunk) next() *event.Event { return &c.events[len(c.messages)] }

// keep copies what lies in the buffer of the reader.
func (c *chunk) keep(text []byte) []byte {
	c.text = append(c.text, text...)
	return c.text[len(c.text)-len(text):]
}

// storedTime returns the attribute storedtime where it ends an event, and 0 for an event that does not have it. It reports
// false for what takes a parser to tell.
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

// scanner finds where values end. It does not judge them.
type scanner struct {
	in    *bufio.Reader
	line  int
	long  int                                    // the line that has more than one value, or a part of one: it is not looked through for each
	whole func(text []byte) (m Message, ok bool) // reads what may be an event that fills a line; nil if that is not tried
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

// next returns the next message, and io.EOF with the last one or after it.
func (s *scanner) next() (Message, error) {
	first, err := s.skip()
	if err != nil {
		return Message{}, err
	}
	line := s.line
	if first == '{' && s.long != line {
		if m, ok := s.wholeLine(); ok {
			m.Line = line
			return m, nil
		}
		s.long = line
	}
	text, err := s.value(first)
	m, ok := read(text)
	if !ok {
		m.Payload = text
	}
	m.Line = line
	return m, err
}

// wholeLine reads a value that ends with its line, as all do in NDJSON, without a copy. Of others it reads nothing. The
// brace has been read.
func (s *scanner) wholeLine() (m Message, ok bool) {
	_ = s.in.UnreadByte()
	line := s.peekLine()
	if text := bytes.TrimRight(line, blanks); text[len(text)-1] == '}' {
		if s.whole != nil {
			m, ok = s.whole(text)
		}
		if !ok {
			m, ok = read(text)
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

// peekLine returns what is left of the line with its line feed, or as much as the buffer holds.
func (s *scanner) peekLine() []byte {
	for seen := 0; ; {
		text, _ := s.in.Peek(s.in.Buffered())
		if i := bytes.IndexByte(text[seen:], '\n'); i >= 0 {
			return text[:seen+i+1]
		}
		seen = len(text)
		// One more byte takes one read: a pipe does not have to fill the buffer. It may move what text pointed to.
		if text, err := s.in.Peek(seen + 1); err != nil {
			return text
		}
	}
}

// value reads a value byte by byte, of which the first has been read.
func (s *scanner) value(first byte) ([]byte, error) {
	text := []byte{first}
	if first != '{' {
		rest, err := s.in.ReadBytes('\n')
		s.line++
		return bytes.TrimRight(append(text, rest...), blanks), err
	}
	depth, inString, escaped := 1, false, false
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
				inString, escaped = c != '"', c == '\\'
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
			_, _ = s.in.ReadByte() // the line feed
			s.line++
			if inString || len(text) > maxValue || s.cutOff(text) { // the value was cut off
				return bytes.TrimSpace(text), nil
			}
			text = append(text, '\n')
		}
	}
	return text, nil
}

// skip passes over blanks between values, and over what makes them an array. It returns the first byte after it.
func (s *scanner) skip() (byte, error) {
	for {
		switch c, err := s.in.ReadByte(); {
		case err != nil:
			return 0, err
		case c == '\n':
			s.line++
		case c == byteOrderMark[0] && s.discard(byteOrderMark[1:]):
		case strings.IndexByte(blanks, c) < 0:
			return c, nil
		}
	}
}

// discard passes over a text if it comes next.
func (s *scanner) discard(text string) bool {
	next, _ := s.in.Peek(len(text))
	if string(next) != text {
		return false
	}
	_, _ = s.in.Discard(len(text)) // it has been read
	return true
}

// cutOff reports whether the next line begins another value than the one that text begins: within a value, an object
// follows only a comma, colon or bracket, and a whole event follows nothing.
func (s *scanner) cutOff(text []byte) bool {
	next := bytes.TrimSpace(s.peekLine())
	if len(next) == 0 || next[0] != '{' { // text may end in any number of blank lines, which are looked at once
		return false
	}
	text = bytes.TrimSpace(text)
	return bytes.IndexByte([]byte(",:["), text[len(text)-1]) < 0 ||
		bytes.HasPrefix(next, []byte(`{"specversion"`)) || bytes.Contains(next, []byte(`"specversion"`)) && next[len(next)-1] == '}'
}
