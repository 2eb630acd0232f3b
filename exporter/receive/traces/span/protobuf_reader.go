package span

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// protoReader decodes protobuf from a stream, field by field, so that a request does not have to
// fit into memory. After an error, its methods return zero values.
type protoReader struct {
	*scratch
	decoder *Decoder
	in      io.Reader
	at      int // buffer[at:full] has not been decoded yet
	full    int
	skipped uint64         // offset of the buffer within the request
	end     uint64         // offset at which the current message ends; unbounded at the top level
	kind    protowire.Type // wire type of the current field
	unread  bool           // the current field's value has not been read or skipped yet
	packed  bool           // the input comes from Pack, so its attributes are kept without further filtering or parsing
	err     error
}

// scratch is the memory that a protoReader reuses for the next request.
type scratch struct {
	buffer  [maxText]byte
	attrs   attributes // collects the attributes of a span, which then gets a copy of the exact size
	strings stringCache
}

const unbounded = math.MaxUint64

var errNotProtobuf = errors.New("malformed protobuf")

// fields passes the number of every field in the current message to the callback, and skips the
// values that the callback does not read.
func (r *protoReader) fields(each func(protowire.Number)) {
	for r.err == nil && r.remaining() > 0 {
		if r.end == unbounded && !r.fill(1) && r.err == nil {
			return
		}
		n, kind := protowire.DecodeTag(r.number())
		if r.err == nil && n < protowire.MinValidNumber {
			r.err = errNotProtobuf
		}
		if r.err != nil {
			return
		}
		r.kind = kind
		r.unread = true
		each(n)
		if r.unread {
			r.skip()
		}
	}
}

// message decodes a nested message by passing the number of every field to the callback.
func (r *protoReader) message(each func(protowire.Number)) {
	size := r.size()
	outer := r.end
	r.end = r.position() + size
	r.fields(each)
	r.end = outer
	r.unread = false
}

func (r *protoReader) skip() {
	switch r.kind {
	case protowire.VarintType:
		r.varint()
	case protowire.Fixed64Type:
		r.fixed64()
	case protowire.Fixed32Type:
		r.fixed32()
	case protowire.BytesType:
		r.discard(r.size())
	default: // the remaining wire types are protobuf groups, which OTLP does not use, or invalid
		r.err = errNotProtobuf
	}
}

// text decodes a string. It replaces invalid UTF-8, because SDKs truncate strings in the middle of
// a character.
func (r *protoReader) text() string { return r.strings.get(r.raw()) }

// attributeText is like text, but returns the outline of JSON that is longer than maxText.
func (r *protoReader) attributeText() string {
	size := r.size()
	if size <= maxText || r.packed {
		return r.strings.get(r.take(size))
	}
	if !r.need(maxText) {
		return ""
	}
	head := r.buffer[r.at : r.at+maxText]
	text := r.strings.get(head)
	field := &fieldReader{r, size}
	if mayBeJSON(head) {
		text = cmp.Or(outlineJSON(field, maxText), text)
	}
	r.discard(field.left)
	return text
}

// fieldReader reads the rest of a length-delimited field.
type fieldReader struct {
	from *protoReader
	left uint64
}

func (f *fieldReader) Read(p []byte) (int, error) {
	if f.left == 0 {
		return 0, io.EOF
	}
	if !f.from.need(1) {
		return 0, f.from.err
	}
	buffered := f.from.buffer[f.from.at:f.from.full]
	n := copy(p, buffered[:min(uint64(len(buffered)), f.left)])
	f.from.at += n
	f.left -= uint64(n)
	return n, nil
}

// raw returns up to maxText bytes of a length-delimited field. The result is valid until the next
// read.
func (r *protoReader) raw() []byte { return r.take(r.size()) }

// take is like raw for a field whose size has been read.
func (r *protoReader) take(size uint64) []byte {
	short := int(min(size, maxText))
	if !r.need(short) {
		return nil
	}
	b := r.buffer[r.at : r.at+short]
	r.at += short
	if size > maxText {
		b = bytes.Clone(b) // copy first, because skipping the rest of the field overwrites the buffer
		r.discard(size - maxText)
	}
	return b
}

func (r *protoReader) varint() uint64 {
	r.begin(protowire.VarintType)
	return r.number()
}

func (r *protoReader) fixed64() uint64 {
	r.begin(protowire.Fixed64Type)
	if !r.need(8) {
		return 0
	}
	r.at += 8
	return binary.LittleEndian.Uint64(r.buffer[r.at-8:])
}

func (r *protoReader) fixed32() uint32 {
	r.begin(protowire.Fixed32Type)
	if !r.need(4) {
		return 0
	}
	r.at += 4
	return binary.LittleEndian.Uint32(r.buffer[r.at-4:])
}

// size starts reading a length-delimited field and returns its length.
func (r *protoReader) size() uint64 {
	r.begin(protowire.BytesType)
	n := r.number()
	if n > r.remaining() {
		r.fail(errNotProtobuf)
	}
	if r.err != nil {
		return 0
	}
	return n
}

// peekSize returns the length of a length-delimited field without reading it, or 0 if the length is invalid.
func (r *protoReader) peekSize() uint64 {
	r.fill(int(min(binary.MaxVarintLen64, r.remaining())))
	size, _ := protowire.ConsumeVarint(r.buffer[r.at:r.full])
	return size
}

// copyField returns a copy of a length-delimited field, including its length.
func (r *protoReader) copyField() []byte {
	size := r.size()
	// The copy grows as the data arrives, because the sender may have lied about the length.
	field := protowire.AppendVarint(make([]byte, 0, min(size, maxText)+binary.MaxVarintLen32), size)
	for size > 0 {
		some := int(min(size, maxText))
		if !r.need(some) {
			return nil
		}
		field = append(field, r.buffer[r.at:r.at+some]...)
		r.at += some
		size -= uint64(some)
	}
	return field
}

// begin starts reading the value of the current field. An unexpected wire type means that the
// request was sent to the wrong endpoint, for example metrics to /v1/traces.
func (r *protoReader) begin(kind protowire.Type) {
	r.unread = false
	if r.kind != kind {
		r.fail(errWrongSignal)
	}
}

// number decodes a varint.
func (r *protoReader) number() (n uint64) {
	if r.at < r.full && r.buffer[r.at] < 0x80 && r.remaining() > 0 && r.err == nil { // most tags and lengths have one byte
		r.at++
		return uint64(r.buffer[r.at-1])
	}
	for shift := 0; shift < 64 && r.need(1); shift += 7 {
		b := r.buffer[r.at]
		r.at++
		if b < 0x80 {
			if shift == 63 && b > 1 {
				break
			}
			return n | uint64(b)<<shift
		}
		n |= uint64(b&0x7f) << shift
	}
	r.fail(errNotProtobuf)
	return 0
}

func (r *protoReader) position() uint64 { return r.skipped + uint64(r.at) }

// remaining returns the number of unread bytes in the current message.
func (r *protoReader) remaining() uint64 { return r.end - r.position() }

// need loads the next n bytes of the current message into the buffer, and reports whether it
// succeeded.
func (r *protoReader) need(n int) bool {
	if r.err == nil && uint64(n) > r.remaining() {
		r.err = errNotProtobuf
	}
	if r.err == nil && !r.fill(n) {
		r.fail(io.ErrUnexpectedEOF)
	}
	return r.err == nil
}

// fill reads until the buffer holds n unread bytes, and reports whether it succeeded.
func (r *protoReader) fill(n int) bool {
	if r.full-r.at >= n {
		return true
	}
	r.skipped += uint64(r.at)
	r.full = copy(r.buffer[:], r.buffer[r.at:r.full])
	r.at = 0
	for idle := 0; r.full < n; {
		some, err := r.in.Read(r.buffer[r.full:])
		r.full += some
		idle++
		if some > 0 {
			idle = 0
		}
		switch {
		case errors.Is(err, io.EOF):
			return r.full >= n
		case err != nil || idle > 100:
			r.fail(cmp.Or(err, io.ErrNoProgress))
			return false
		}
	}
	return true
}

func (r *protoReader) discard(n uint64) {
	if n > r.remaining() {
		r.fail(errNotProtobuf)
	}
	for n > 0 && r.err == nil {
		some := int(min(n, uint64(len(r.buffer))))
		if !r.need(some) {
			return
		}
		r.at += some
		n -= uint64(some)
	}
}

func (r *protoReader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}
