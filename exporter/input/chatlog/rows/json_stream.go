package rows

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
)

// jsonStream yields the records in JSON text one at a time. A record is a row or a chat.
type jsonStream struct {
	input   jsonInput
	decoder *jsontext.Decoder
	skipped map[string]int
	wrapped bool     // whether top-level objects hold lists of records, rather than being records
	path    []string // keys that lead from such an object to its list
	inList  int      // depth of the list that is being read, or 0
	entered bool     // whether the current top-level value had such a list
	keyed   bool     // whether that list is an object
	key     []byte   // key of the current record in such a list

	signature signature
	listLines []int // lines on which a list of records starts

	lines             bool  // whether each line is a record, so that a damaged line can be skipped
	start             int64 // offset in the input at which the decoder started
	records, badLines int
	firstBadLine      int
}

// next returns the next record and its line. The record is valid until the next call.
func (s *jsonStream) next() (jsontext.Value, int, error) {
	for {
		value, err := s.nextValue()
		switch {
		case err == nil:
			s.records++
			return value, s.input.lineAt(s.offset() - int64(len(value))), nil
		case errors.Is(err, io.EOF):
			return nil, 0, cmp.Or(s.checkBadLines(), err)
		case !s.lines || !errors.As(err, new(*jsontext.SyntacticError)):
			return nil, 0, s.explain(err)
		}
		if err := s.skipBadLine(); err != nil {
			return nil, 0, err
		}
	}
}

// offset returns the position of the decoder in the input.
func (s *jsonStream) offset() int64 { return s.start + s.decoder.InputOffset() }

// skipBadLine counts the line on which the invalid record starts, and restarts the decoder on the next line.
func (s *jsonStream) skipBadLine() error {
	s.skipped[skipInvalidJSON]++
	s.badLines++
	s.firstBadLine = cmp.Or(s.firstBadLine, s.input.lineAt(s.input.offset+int64(leadingSpace(s.input.pending))))
	if err := s.input.skipLine(); err != nil {
		return s.explain(err)
	}
	s.start = s.input.offset
	s.inList = 0
	s.decoder.Reset(&s.input, lenient...)
	if s.badLines < earlyVerdictRows {
		return nil
	}
	return s.checkBadLines()
}

func (s *jsonStream) checkBadLines() error {
	if !tooManyBadRows(s.badLines, s.records) {
		return nil
	}
	return fmt.Errorf("line %d: invalid JSON in %d of %d lines; correct the syntax, or export the table again",
		s.firstBadLine, s.badLines, s.badLines+s.records)
}

func (s *jsonStream) nextValue() (jsontext.Value, error) {
	d := s.decoder
	for {
		s.input.lineAt(s.offset())
		var err error
		kind := d.PeekKind()
		depth := d.StackDepth()
		switch {
		case kind == '}' || kind == ']':
			s.inList = 0
			_, err = d.ReadToken()
			if depth == 1 && !s.entered {
				s.skipped[skipNoList]++
			}
		case s.inList > 0:
			if s.keyed {
				key, err := d.ReadValue()
				if err != nil {
					return nil, err
				}
				s.key = appendUnquoted(s.key[:0], key)
			}
			return d.ReadValue()
		case depth > 0:
			err = s.readMember(s.path[depth-1])
		case kind == '[', kind == '{' && s.wrapped:
			s.entered = false
			err = s.enter()
		default:
			return d.ReadValue()
		}
		if err != nil {
			return nil, err
		}
	}
}

// enter reads the start of a list of records, or of an object on the way to it.
func (s *jsonStream) enter() error {
	token, err := s.decoder.ReadToken()
	if depth := s.decoder.StackDepth(); token.Kind() == '[' || depth > len(s.path) {
		s.inList = depth
		s.keyed = token.Kind() == '{'
		s.key = s.key[:0]
		s.entered = true
		s.listLines = append(s.listLines, s.input.lineAt(s.offset()))
	}
	return err
}

// readMember enters the next member of a wrapper if it has the wanted key, and otherwise skips it.
func (s *jsonStream) readMember(wanted string) error {
	d := s.decoder
	key, err := d.ReadToken()
	if err != nil {
		return err
	}
	if key.String() == wanted && (d.PeekKind() == '[' || d.PeekKind() == '{') {
		return s.enter()
	}
	return s.skipValue()
}

// explain replaces the decoder's errors, which quote the input.
func (s *jsonStream) explain(err error) error {
	var syntax *jsontext.SyntacticError
	switch {
	case errors.Is(err, errRecordTooLarge):
		return tooLargeError("row or chat", s.input.lineAt(s.input.offset+int64(leadingSpace(s.input.pending))))
	case !errors.As(err, &syntax):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("line %d: the JSON ends in the middle of a value, so the file is truncated; export or copy it again",
			s.input.lineAt(s.start+syntax.ByteOffset))
	}
	return fmt.Errorf("line %d: invalid JSON at byte %d of the file; correct the syntax, or export the table again",
		s.input.lineAt(s.start+syntax.ByteOffset), s.start+syntax.ByteOffset+1)
}

func leadingSpace(text []byte) int { return len(text) - len(bytes.TrimLeft(text, " \t\r\n,")) }

var errRecordTooLarge = errors.New("record too large")

// jsonInput feeds the decoder. It counts lines, and keeps the decoder from buffering more than one record of the maximum size.
type jsonInput struct {
	in      io.Reader
	buf     []byte
	pending []byte // end of buf: the input from offset on
	offset  int64
	breaks  int // line breaks before offset
	reread  int // number of bytes at the end of pending that Read returns again
}

func (j *jsonInput) Read(p []byte) (int, error) {
	if j.reread > 0 {
		n := copy(p[:min(len(p), rereadBytes)], j.pending[len(j.pending)-j.reread:])
		j.reread -= n
		return n, nil
	}
	room := MaxRowBytes - len(j.pending)
	if room <= 0 {
		return 0, errRecordTooLarge
	}
	n, err := j.in.Read(p[:min(len(p), room)])
	kept := len(j.pending)
	if kept < len(j.buf) {
		j.buf = append(j.buf[:0], j.pending...)
	}
	j.buf = append(j.buf, p[:n]...)
	j.pending = j.buf
	return n, err
}

// lineAt returns the line of the given offset, and forgets the input before it.
func (j *jsonInput) lineAt(offset int64) int {
	n := min(max(offset-j.offset, 0), int64(len(j.pending)))
	j.breaks += bytes.Count(j.pending[:n], []byte("\n"))
	j.pending = j.pending[n:]
	j.offset += n
	return j.breaks + 1
}

// rereadBytes limits how much is copied at a time after a damaged line, so that many such lines still take linear time.
const rereadBytes = 4096

// skipLine forgets the input up to the next line break, and makes Read continue from there.
func (j *jsonInput) skipLine() error {
	j.reread = 0
	var buf [rereadBytes]byte
	for atEOF := false; !atEOF; {
		if i := bytes.IndexByte(j.pending, '\n'); i >= 0 {
			j.lineAt(j.offset + int64(i))
			break
		}
		j.lineAt(j.offset + int64(len(j.pending)))
		n, err := j.Read(buf[:])
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		atEOF = n == 0 && err != nil
	}
	j.reread = len(j.pending)
	return nil
}
