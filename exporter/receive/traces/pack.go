package traces

import (
	"bytes"
	"encoding/hex"
	"math"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Pack writes spans as a request of OTLP in protobuf, with no more than is read of them.
func Pack(spans []*Span) []byte {
	var all []byte
	for len(spans) > 0 {
		n := 1
		for n < len(spans) && spans[n].from == spans[0].from {
			n++
		}
		all = message(all, 1, packProcess(spans[:n]))
		spans = spans[n:]
	}
	return all
}

// Unpack returns the spans that Pack wrote.
func Unpack(packed []byte) (spans []*Span, err error) {
	err = spansInWire(bytes.NewReader(packed), true, func(s *Span) error {
		spans = append(spans, s)
		return nil
	})
	return spans, err
}

func packProcess(spans []*Span) (b []byte) {
	b = message(b, 1, packAttributes(nil, 1, spans[0].from.is))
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
	trace1, span := bytesOf(s.id)
	_, parent := bytesOf(s.parent)
	b = text(b, 1, trace1)
	b = text(b, 2, span)
	b = text(b, 4, parent)
	b = text(b, 5, s.name)
	b = varint(b, 6, uint64(s.role))
	b = fixed64(b, 7, s.start)
	b = fixed64(b, 8, s.end)
	b = packAttributes(b, 9, s.is)
	for _, e := range s.events {
		b = message(b, 11, packAttributes(text(fixed64(nil, 1, e.at), 2, e.name), 3, e.is))
	}
	for _, id := range s.links {
		of, span := bytesOf(id)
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

// bytesOf returns the ids of a trace and a span in it as protobuf has them.
func bytesOf(id string) (of, span string) {
	of, span, _ = strings.Cut(id, "/")
	first, err := hex.DecodeString(of)
	second, wrong := hex.DecodeString(span)
	if err != nil || wrong != nil { // they are no ids of OTLP, which are shorter
		return "", ""
	}
	return string(first), string(second)
}

func packAttributes(b []byte, n protowire.Number, is attributes) []byte {
	for i := range is {
		var v []byte
		switch a := &is[i]; a.kind {
		case isText:
			v = protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), a.text)
		case isBool:
			v = protowire.AppendVarint(protowire.AppendTag(nil, 2, protowire.VarintType), uint64(a.whole))
		case isWhole:
			v = protowire.AppendVarint(protowire.AppendTag(nil, 3, protowire.VarintType), uint64(a.whole))
		case isNumber:
			v = protowire.AppendFixed64(protowire.AppendTag(nil, 4, protowire.Fixed64Type), math.Float64bits(a.number))
		}
		b = message(b, n, message(text(nil, 1, is[i].name), 2, v))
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
