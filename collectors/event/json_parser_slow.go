package event

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
)

// maxDepth is the maximum nesting depth of objects and arrays, including the top-level value.
const maxDepth = 64

var errSyntax = errors.New("event: malformed JSON")

// slowParser parses arbitrary payloads with the encoding/json/v2 tokenizer, which rejects invalid
// UTF-8, lone surrogates and duplicate keys at any depth. A payload is malformed if and only if
// slowParser rejects it.
type slowParser struct {
	in     bytes.Buffer
	tokens *jsontext.Decoder
	r      *rawMessage
	arena  []byte // backing storage for the parsed strings
}

// parse parses payload into r and reports whether it is well-formed. The strings in r do not alias
// the payload.
func (p *slowParser) parse(payload []byte, scope *nameTable, r *rawMessage) bool {
	// Allocate new storage for the strings, because an event from an earlier call may still refer
	// to the old storage.
	p.arena = make([]byte, 0, len(payload))
	p.r = r
	p.in = *bytes.NewBuffer(payload)
	if p.tokens == nil {
		p.tokens = new(jsontext.Decoder)
	}
	p.tokens.Reset(&p.in)
	r.root = p.tokens.PeekKind()
	if err := p.value(fUnknown, scope); err != nil {
		return false
	}
	_, err := p.tokens.ReadToken()
	return errors.Is(err, io.EOF)
}

// value reads the next JSON value and stores it as field f, an index into the fields table. If the
// value is an object, the scope table lists its known keys.
func (p *slowParser) value(f uint8, scope *nameTable) error {
	v := rawValue{kind: p.tokens.PeekKind()}
	switch v.kind {
	case '{', '[':
		if !p.store(f, v) {
			return errSyntax
		}
		if v.kind == '{' && scope != nil {
			return p.object(scope)
		}
		return p.skip()
	}
	b, err := p.tokens.ReadValue()
	if err != nil {
		return err
	}
	switch v.kind {
	case '"':
		v.s = p.unquote(b)
		v.maybeSpace = true
	case '0':
		v.s = p.copy(b)
	}
	if !p.store(f, v) {
		return errSyntax
	}
	return nil
}

func (p *slowParser) object(scope *nameTable) error {
	if _, err := p.tokens.ReadToken(); err != nil {
		return err
	}
	for p.tokens.PeekKind() != '}' {
		b, err := p.tokens.ReadValue() // also returns any error that PeekKind encountered
		if err != nil {
			return err
		}
		key := p.unquote(b)
		f := scope.find(key)
		if f == fUnknown {
			p.r.unknown = append(p.r.unknown, unknownKey{scope, key})
		}
		if err := p.value(f, nestedNames(f)); err != nil {
			return err
		}
	}
	_, err := p.tokens.ReadToken()
	return err
}

// skip consumes an unneeded value, checking only its syntax and depth.
func (p *slowParser) skip() error {
	for depth := p.tokens.StackDepth(); ; {
		if _, err := p.tokens.ReadToken(); err != nil {
			return err
		}
		switch d := p.tokens.StackDepth(); {
		case d > maxDepth:
			return errSyntax
		case d == depth:
			return nil
		}
	}
}

func (p *slowParser) store(f uint8, v rawValue) bool { return f == fUnknown || p.r.put(f, v) }

// unquote returns the content of a JSON string. It never reallocates p.arena, because unescaping
// cannot make a string longer.
func (p *slowParser) unquote(b []byte) string {
	from := len(p.arena)
	p.arena, _ = jsontext.AppendUnquote(p.arena, b)
	return alias(p.arena[from:])
}

func (p *slowParser) copy(b []byte) string {
	from := len(p.arena)
	p.arena = append(p.arena, b...)
	return alias(p.arena[from:])
}
