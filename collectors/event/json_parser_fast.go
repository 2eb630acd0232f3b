package event

import (
	"bytes"
	"encoding/binary"
	"encoding/json/jsontext"
	"math/bits"
	"unicode/utf8"
	"unsafe"
)

// parseFast parses a typical payload into r, looking up its top-level keys in scope. It does not
// support escape sequences, nested values other than the known objects, or more than maxUnknown
// unknown keys per object. For those payloads and for malformed JSON, it returns false, and the
// caller falls back to slowParser.
//
// parseFast may give up on any input, but slowParser must accept every payload that parseFast
// accepts and produce the same values. FuzzDecode checks this.
//
// The strings in r alias the payload.
func parseFast(payload []byte, scope *nameTable, r *rawMessage) bool {
	s := scanner{b: payload, r: r}
	if s.peek() != '{' || bytes.IndexByte(payload, del) >= 0 {
		return false
	}
	r.root = '{'
	s.i++
	if !s.object(scope) || s.peek() != 0 || s.i != len(s.b) {
		return false
	}
	return s.nonASCII == 0 || utf8.Valid(payload) // validate UTF-8 only if a string had a non-ASCII byte
}

const maxUnknown = 8

const del = 0x7f // DEL, the only ASCII control character that JSON allows unescaped

type scanner struct {
	b        []byte
	i        int    // index of the next byte
	nonASCII uint64 // nonzero if any string so far contained a non-ASCII byte
	r        *rawMessage
}

// peek skips whitespace and returns the next byte, or 0 at the end of the input.
func (s *scanner) peek() byte {
	for s.i < len(s.b) {
		c := s.b[s.i]
		if c > ' ' { // the usual case needs only one comparison
			return c
		}
		if c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c
		}
		s.i++
	}
	return 0
}

// object reads an object whose opening brace has already been consumed.
func (s *scanner) object(scope *nameTable) bool {
	var unknown [maxUnknown]string
	n := 0
	c := s.peek()
	if c == '}' {
		s.i++
		return true
	}
	for {
		if c != '"' {
			return false
		}
		key, _, ok := s.readString()
		if !ok || s.peek() != ':' {
			return false
		}
		s.i++
		f := scope.find(key)
		if f == fUnknown {
			for _, u := range unknown[:n] {
				if u == key {
					return false
				}
			}
			if n == maxUnknown {
				return false
			}
			unknown[n] = key
			n++
			s.r.unknown = append(s.r.unknown, unknownKey{scope, key})
		}
		if !s.value(f) {
			return false
		}
		switch s.peek() {
		case ',':
			s.i++
			c = s.peek()
		case '}':
			s.i++
			return true
		default:
			return false
		}
	}
}

// value reads the value of field f into r.
func (s *scanner) value(f uint8) bool {
	v := rawValue{}
	ok := false
	c := s.peek()
	switch c {
	case '"':
		v.s, v.maybeSpace, ok = s.readString()
	case 't':
		ok = s.literal("true")
	case 'f':
		ok = s.literal("false")
	case 'n':
		ok = s.literal("null")
	case '{':
		scope := nestedNames(f)
		if scope == nil {
			return false
		}
		s.i++
		return s.r.put(f, rawValue{kind: '{'}) && s.object(scope)
	default:
		v.s, ok = s.number()
		c = '0'
	}
	v.kind = jsontext.Kind(c)
	if !ok {
		return false
	}
	return f == fUnknown || s.r.put(f, v)
}

func (s *scanner) literal(l string) bool {
	if len(s.b)-s.i < len(l) || string(s.b[s.i:s.i+len(l)]) != l {
		return false
	}
	s.i += len(l)
	return true
}

// number reads a JSON number literal. It does not reject trailing garbage, so the caller must check
// the next byte. For example, it reads only the 0 of the invalid literal 01.
func (s *scanner) number() (string, bool) {
	from := s.i
	if s.at('-') {
		s.i++
	}
	if s.at('0') {
		s.i++
	} else if !s.digits() {
		return "", false
	}
	if s.at('.') {
		s.i++
		if !s.digits() {
			return "", false
		}
	}
	if s.at('e') || s.at('E') {
		s.i++
		if s.at('-') || s.at('+') {
			s.i++
		}
		if !s.digits() {
			return "", false
		}
	}
	return alias(s.b[from:s.i]), true
}

func (s *scanner) at(c byte) bool { return s.i < len(s.b) && s.b[s.i] == c }

func (s *scanner) digits() bool {
	from := s.i
	for s.i < len(s.b) && s.b[s.i]-'0' < 10 {
		s.i++
	}
	return s.i > from
}

const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
)

// readString reads a quoted string, eight bytes at a time. It sets maybeSpace if the string
// contains a space or a non-ASCII byte, and so may need to be normalized.
func (s *scanner) readString() (text string, maybeSpace, ok bool) {
	b := s.b
	from := s.i + 1
	special := uint64(0) // nonzero once the string has a space (sets bit 0) or a non-ASCII byte (sets a bit of highs)
	for i := from; ; {
		if len(b)-i < 8 {
			s.nonASCII |= special & highs
			return s.readStringTail(from, i, special != 0)
		}
		x := binary.LittleEndian.Uint64(b[i:])
		// Find the first of these eight bytes that needs attention: a quote, backslash, space, '!'
		// or control character. The expression sets the high bit of each byte that is a backslash
		// or is less than '#'. The subtraction can also mark bytes after the first match, which is
		// harmless because only the first match is used.
		stop := ((x - ones*'#') | ((x ^ ones*'\\') - ones)) &^ x & highs
		if stop == 0 {
			special |= x & highs
			i += 8
			continue
		}
		special |= x & highs & (stop&-stop - 1)
		i += bits.TrailingZeros64(stop) / 8
		if b[i] == '"' {
			s.i = i + 1
			s.nonASCII |= special & highs
			return alias(b[from:i]), special != 0, true
		}
		if b[i] == ' ' {
			special |= 1
		} else if b[i] != '!' {
			return "", false, false
		}
		i++
	}
}

// readStringTail continues readString byte by byte from index i, when fewer than eight bytes of the
// payload remain.
func (s *scanner) readStringTail(from, i int, maybeSpace bool) (string, bool, bool) {
	for ; i < len(s.b); i++ {
		switch c := s.b[i]; {
		case c == '"':
			s.i = i + 1
			return alias(s.b[from:i]), maybeSpace, true
		case c < ' ' || c == '\\':
			return "", false, false
		case c >= utf8.RuneSelf:
			s.nonASCII = 1
			maybeSpace = true
		case c == ' ':
			maybeSpace = true
		}
	}
	return "", false, false
}

// alias returns a string that shares b's memory. The caller must not modify b while the string is
// in use.
func alias(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) } //nolint:gosec // callers keep b unchanged
