package span

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"math"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Pack encodes spans as an OTLP protobuf request that contains only the fields and attributes that
// can affect an event.
func Pack(spans []*Span) []byte {
	packed, _ := PackUpTo(spans, math.MaxInt)
	return packed
}

// typicalPackedSpan is a generous guess at the size of a packed span in bytes, to allocate a buffer only once.
const typicalPackedSpan = 320

// PackUpTo is like [Pack], but encodes only the first n spans, which are as many as fit in limit
// bytes. It always encodes the first span, even if that span exceeds the limit.
func PackUpTo(spans []*Span, limit int) (packed []byte, n int) {
	b := make([]byte, 0, min(limit, len(spans)*typicalPackedSpan))
	var m minimizer
	var resourceAt, scopeAt int // offsets of the contents of the current ResourceSpans and ScopeSpans
	for i, s := range spans {
		before := len(b)
		newResource := i == 0 || s.resource != spans[i-1].resource
		if newResource {
			b, resourceAt = openList(b, 1)
			b = nested(b, 1, func(b []byte) []byte { return packAttributes(b, 1, m.filter(s.resource.attrs, isResourceAttribute)) })
		}
		if newResource || s.scope != spans[i-1].scope {
			b, scopeAt = openList(b, 2)
			b = nested(b, 1, func(b []byte) []byte { return text(b, 1, s.scope) })
		}
		b = nested(b, 2, m.minimize(s).pack)
		if len(b) > limit && i > 0 {
			return b[:before], i
		}
		extendList(b, resourceAt)
		extendList(b, scopeAt)
	}
	return b, len(spans)
}

// Unpack decodes the output of [Pack].
func Unpack(packed []byte) (spans []*Span, err error) {
	err = defaultDecoder.spansInProtobuf(bytes.NewReader(packed), true, func(s *Span) error {
		spans = append(spans, s)
		return nil
	})
	return spans, err
}

func (s *Span) pack(b []byte) []byte {
	b = packIDs(b, s.id)
	if s.parent != "" {
		_, parent := splitID(s.parent)
		b = packID(b, 4, parent)
	}
	b = text(b, 5, s.name)
	b = varint(b, 6, uint64(s.spanKind))
	b = fixed64(b, 7, s.start)
	b = fixed64(b, 8, s.end)
	b = packAttributes(b, 9, s.attrs)
	for _, e := range s.events {
		b = nested(b, 11, func(b []byte) []byte { return packAttributes(text(fixed64(b, 1, e.at), 2, e.name), 3, e.attrs) })
	}
	for _, id := range s.links {
		b = nested(b, 13, func(b []byte) []byte { return packIDs(b, id) })
	}
	if s.status != 0 {
		b = nested(b, 15, func(b []byte) []byte { return varint(b, 3, uint64(s.status)) })
	}
	if s.remote {
		b = protowire.AppendFixed32(protowire.AppendTag(b, 16, protowire.Fixed32Type), isRemote)
	}
	return b
}

// packIDs appends the trace ID and the span ID of a span or link.
func packIDs(b []byte, id string) []byte {
	if id == "" {
		return b
	}
	of, span := splitID(id)
	return packID(packID(b, 1, of), 2, span)
}

// splitID returns the two parts of a combined ID. An ID that was too long and has been replaced with
// its hash no longer shows its trace, so all such spans share one trace.
func splitID(id string) (of, span string) {
	if of, span, ok := strings.Cut(id, "/"); ok {
		return of, span
	}
	return "unknown", id
}

// packID appends a trace ID or span ID in binary. If a sender wrote the ID in another encoding than
// hex, packID appends a hash instead, so that the span still finds its trace and its parent.
func packID(b []byte, n protowire.Number, id string) []byte {
	return nested(b, n, func(b []byte) []byte {
		if decoded, err := hex.AppendDecode(b, []byte(id)); err == nil && id != "" {
			return decoded
		}
		sum := sha256.Sum256([]byte(id))
		return append(b, sum[:16]...)
	})
}

func packAttributes(b []byte, n protowire.Number, attrs attributes) []byte {
	for i := range attrs {
		b = nested(b, n, func(b []byte) []byte { return nested(text(b, 1, attrs[i].name), 2, attrs[i].packValue) })
	}
	return b
}

func (a *attribute) packValue(b []byte) []byte {
	switch a.kind {
	case isText:
		return text(b, 1, a.text)
	case isBool:
		return varint(b, 2, uint64(a.integer))
	case isInteger:
		return varint(b, 3, uint64(a.integer))
	}
	return fixed64(b, 4, math.Float64bits(a.number))
}

// nested appends a length-delimited field whose content the callback appends. It moves the content
// only if the length needs more than one byte.
func nested(b []byte, n protowire.Number, content func([]byte) []byte) []byte {
	b = append(protowire.AppendTag(b, n, protowire.BytesType), 0)
	begin := len(b)
	b = content(b)
	if size := len(b) - begin; size < 0x80 {
		b[begin-1] = byte(size)
		return b
	}
	var storage [binary.MaxVarintLen64]byte
	return slices.Replace(b, begin-1, begin, protowire.AppendVarint(storage[:0], uint64(len(b)-begin))...)
}

// listLengthBytes is the width of the length of a message that holds a list of spans. Protobuf
// allows a varint to be padded, so the length can be updated in place after each span.
const listLengthBytes = 5

// openList starts a message that grows with extendList, and returns the offset of its content.
func openList(b []byte, n protowire.Number) (extended []byte, begin int) {
	b = append(protowire.AppendTag(b, n, protowire.BytesType), make([]byte, listLengthBytes)...)
	return b, len(b)
}

// extendList sets the length of the message whose content starts at begin, so that it ends where b ends.
func extendList(b []byte, begin int) {
	size := len(b) - begin
	for i := range listLengthBytes {
		b[begin-listLengthBytes+i] = byte(size>>(7*i)) | 0x80
	}
	b[begin-1] &^= 0x80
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
