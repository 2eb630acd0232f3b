package traces

import (
	"bytes"
	"encoding/hex"
	"math"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Pack encodes spans as an OTLP protobuf request that contains only the fields and attributes that
// this package uses.
func Pack(spans []*Span) []byte {
	var all []byte
	for len(spans) > 0 {
		n := 1
		for n < len(spans) && spans[n].resource == spans[0].resource {
			n++
		}
		all = message(all, 1, packResource(spans[:n]))
		spans = spans[n:]
	}
	return all
}

// Unpack decodes the output of [Pack].
func Unpack(packed []byte) (spans []*Span, err error) {
	err = spansInProtobuf(bytes.NewReader(packed), true, func(s *Span) error {
		spans = append(spans, s)
		return nil
	})
	return spans, err
}

func packResource(spans []*Span) (b []byte) {
	b = message(b, 1, packAttributes(nil, 1, spans[0].resource.attrs))
	for len(spans) > 0 {
		n := 1
		for n < len(spans) && spans[n].scope == spans[0].scope {
			n++
		}
		scope := message(nil, 1, text(nil, 1, spans[0].scope))
		for _, s := range spans[:n] {
			scope = message(scope, 2, s.pack())
		}
		b = message(b, 2, scope)
		spans = spans[n:]
	}
	return b
}

func (s *Span) pack() (b []byte) {
	trace1, span := rawIDs(s.id)
	_, parent := rawIDs(s.parent)
	b = text(b, 1, trace1)
	b = text(b, 2, span)
	b = text(b, 4, parent)
	b = text(b, 5, s.name)
	b = varint(b, 6, uint64(s.spanKind))
	b = fixed64(b, 7, s.start)
	b = fixed64(b, 8, s.end)
	b = packAttributes(b, 9, s.attrs)
	for _, e := range s.events {
		b = message(b, 11, packAttributes(text(fixed64(nil, 1, e.at), 2, e.name), 3, e.attrs))
	}
	for _, id := range s.links {
		of, span := rawIDs(id)
		b = message(b, 13, text(text(nil, 1, of), 2, span))
	}
	if s.status != 0 {
		b = message(b, 15, varint(nil, 3, uint64(s.status)))
	}
	if s.remote {
		b = protowire.AppendFixed32(protowire.AppendTag(b, 16, protowire.Fixed32Type), isRemote)
	}
	return b
}

// rawIDs splits a combined ID into the binary trace ID and span ID that OTLP uses.
func rawIDs(id string) (of, span string) {
	of, span, _ = strings.Cut(id, "/")
	first, err := hex.DecodeString(of)
	second, spanErr := hex.DecodeString(span)
	if err != nil || spanErr != nil { // the ID was too long for OTLP and has been replaced with a hash
		return "", ""
	}
	return string(first), string(second)
}

func packAttributes(b []byte, n protowire.Number, attrs attributes) []byte {
	for i := range attrs {
		var v []byte
		switch a := &attrs[i]; a.kind {
		case isText:
			v = protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), a.text)
		case isBool:
			v = protowire.AppendVarint(protowire.AppendTag(nil, 2, protowire.VarintType), uint64(a.integer))
		case isInteger:
			v = protowire.AppendVarint(protowire.AppendTag(nil, 3, protowire.VarintType), uint64(a.integer))
		case isNumber:
			v = protowire.AppendFixed64(protowire.AppendTag(nil, 4, protowire.Fixed64Type), math.Float64bits(a.number))
		}
		b = message(b, n, message(text(nil, 1, attrs[i].name), 2, v))
	}
	return b
}

func message(b []byte, n protowire.Number, m []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), m)
}

func text(b []byte, n protowire.Number, v string) []byte {
	if v == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, n, protowire.BytesType), v)
}

func varint(b []byte, n protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, n, protowire.VarintType), v)
}

func fixed64(b []byte, n protowire.Number, v uint64) []byte {
	return protowire.AppendFixed64(protowire.AppendTag(b, n, protowire.Fixed64Type), v)
}
