package span

import (
	"bufio"
	"bytes"
	"encoding/json/jsontext"
	"io"
	"sync"
	"unicode/utf8"
)

const (
	largeRecord = 256 << 10
	maxRecord   = 4 << 20 // maximum size of a span or log record after truncation
)

// recordLimiter is a reader that limits the size of the spans and log records in an OTLP/JSON request.
// It shortens their strings to about maxText bytes, and to much less once a record exceeds largeRecord bytes.
type recordLimiter struct {
	*stringTruncator
	recordBytes int // bytes that have been read of the current span or log record, after truncation
}

func newRecordLimiter(in io.Reader) *recordLimiter {
	texts := newStringTruncator(in, maxText)
	texts.outlines = true
	return &recordLimiter{stringTruncator: texts}
}

func (r *recordLimiter) Read(p []byte) (int, error) {
	r.limit = maxText
	if r.recordBytes > largeRecord {
		r.limit = maxText / 64
	}
	n, err := r.stringTruncator.Read(p)
	r.recordBytes += n
	if r.recordBytes > maxRecord {
		return 0, malformed("a span or log record exceeds the limit of %d bytes, even after truncating long strings; send fewer "+
			"attributes or span events", maxRecord)
	}
	return n, err
}

// stringTruncator is a reader that truncates the strings in a JSON stream.
type stringTruncator struct {
	in       *bufio.Reader
	limit    int  // approximate length in bytes to which strings are truncated
	outlines bool // a long string that contains JSON is replaced with its outline instead
	err      error

	out     bytes.Buffer // output that has not been read yet
	content []byte       // a part of the current string, still escaped
}

var stringTruncators = sync.Pool{New: func() any { return &stringTruncator{in: bufio.NewReaderSize(nil, 16<<10)} }}

func newStringTruncator(in io.Reader, limit int) *stringTruncator {
	s, _ := stringTruncators.Get().(*stringTruncator)
	s.in.Reset(in)
	s.out.Reset()
	s.limit = limit
	s.outlines = false
	s.err = nil
	return s
}

func (s *stringTruncator) release() {
	s.in.Reset(nil)
	stringTruncators.Put(s)
}

func (s *stringTruncator) Read(p []byte) (int, error) {
	for s.out.Len() == 0 && s.err == nil {
		s.copyNext()
	}
	for s.out.Len() < min(len(p), s.in.Size()) && s.in.Buffered() > 0 {
		s.copyNext()
	}
	if s.out.Len() == 0 {
		return 0, s.err
	}
	return s.out.Read(p)
}

// buffered returns the next bytes of the input without consuming them. The result is empty after an error.
func (s *stringTruncator) buffered() []byte {
	if s.err == nil {
		_, s.err = s.in.Peek(1)
	}
	next, _ := s.in.Peek(s.in.Buffered())
	return next
}

func (s *stringTruncator) consume(n int) {
	_, _ = s.in.Discard(n) // cannot fail, because the bytes are buffered
}

// copyNext copies the buffered input up to the next string, and then that string.
func (s *stringTruncator) copyNext() {
	before, _, hasString := bytes.Cut(s.buffered(), []byte{'"'})
	s.out.Write(before)
	s.consume(len(before))
	if hasString {
		s.consume(1)
		s.copyString()
	}
}

// copyString copies the string whose opening quote has just been consumed.
func (s *stringTruncator) copyString() {
	start := s.out.Len()
	closed := s.readContent(s.limit)
	s.out.Write(s.content)
	if closed {
		return
	}
	rest := &stringReader{from: s}
	var short string
	if s.outlines && mayBeJSON(s.content[1:]) {
		rest.unescape()
		short = outlineJSON(rest, s.limit)
	}
	for !rest.closed && s.err == nil {
		rest.closed = s.readContent(s.in.Size())
	}
	if short != "" {
		s.out.Truncate(start)
		quoted, _ := jsontext.AppendQuote(s.out.AvailableBuffer(), short) // replaces invalid UTF-8
		s.out.Write(quoted)
	}
	if !rest.closed { // the input has ended, so the output must not look complete
		s.out.Truncate(s.out.Len() - 1)
	}
}

// readContent reads about limit bytes of the current string, and stores them in s.content between
// quotes. It never stops within a character or an escape sequence. The result is true at the end of the string.
func (s *stringTruncator) readContent(limit int) (closed bool) {
	s.content = append(s.content[:0], '"')
	escape := 0 // remaining hex digits of a \u escape, or -1 directly after a backslash
	for next := s.buffered(); len(next) > 0; next = s.buffered() {
		room := limit + 1 - len(s.content)
		for i, c := range next {
			switch {
			case escape < 0 && c == 'u':
				escape = 4
			case escape < 0:
				escape = 0
			case escape > 0:
				escape--
			case c == '"':
				s.endContent(next[:i])
				s.consume(1)
				return true
			case i >= room && utf8.RuneStart(c), i >= room+utf8.UTFMax:
				s.endContent(next[:i])
				return false
			case c == '\\':
				escape = -1
			}
		}
		s.content = append(s.content, next...)
		s.consume(len(next))
	}
	s.endContent(nil)
	return false
}

func (s *stringTruncator) endContent(last []byte) {
	s.content = append(s.content, last...)
	s.content = append(s.content, '"')
	s.consume(len(last))
}

// stringReader reads the unescaped content of a [stringTruncator]'s current string.
type stringReader struct {
	from      *stringTruncator
	closed    bool // the end of the string has been consumed
	unescaped bytes.Buffer
}

func (r *stringReader) Read(p []byte) (int, error) {
	for r.unescaped.Len() == 0 && !r.closed && r.from.err == nil {
		r.closed = r.from.readContent(r.from.in.Size())
		r.unescape()
	}
	return r.unescaped.Read(p)
}

func (r *stringReader) unescape() {
	r.unescaped.Reset()
	text, _ := jsontext.AppendUnquote(r.unescaped.AvailableBuffer(), r.from.content) // replaces invalid UTF-8
	r.unescaped.Write(text)
}
