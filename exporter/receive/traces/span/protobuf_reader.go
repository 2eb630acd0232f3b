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
func (w *protoReader) fields(each func(protowire.Number)) {
	for w.err == nil && w.remaining() > 0 {
		if w.end == unbounded && !w.fill(1) && w.err == nil {
			return
		}
		n, kind := protowire.DecodeTag(w.number())
		if w.err == nil && n < protowire.MinValidNumber {
			w.err = errNotProtobuf
		}
		if w.err != nil {
			return
		}
		w.kind = kind
		w.unread = true
		each(n)
		if w.unread {
			w.skip()
		}
	}
}

// message decodes a nested message by passing the number of every field to the callback.
func (w *protoReader) message(each func(protowire.Number)) {
	size := w.size()
	outer := w.end
	w.end = w.position() + size
	w.fields(each)
	w.end = outer
	w.unread = false
}

func (w *protoReader) skip() {
	switch w.kind {
	case protowire.VarintType:
		w.varint()
	case protowire.Fixed64Type:
		w.fixed64()
	case protowire.Fixed32Type:
		w.fixed32()
	case protowire.BytesType:
		w.discard(w.size())
	default: // the remaining wire types are protobuf groups, which OTLP does not use, or invalid
		w.err = errNotProtobuf
	}
}

// text decodes a string. It replaces invalid UTF-8, because SDKs truncate strings in the middle of
// a character.
func (w *protoReader) text() string { return w.strings.get(w.raw()) }

// attributeText is like text, but returns the outline of JSON that is longer than maxText.
func (w *protoReader) attributeText() string {
	size := w.size()
	if size <= maxText || w.packed {
		return w.strings.get(w.take(size))
	}
	if !w.need(maxText) {
		return ""
	}
	head := w.buffer[w.at : w.at+maxText]
	text := w.strings.get(head)
	field := &fieldReader{w, size}
	if mayBeJSON(head) {
		text = cmp.Or(outlineJSON(field, maxText), text)
	}
	w.discard(field.left)
	return text
}

// fieldReader reads the rest of a length-delimited field.
type fieldReader struct {
	w    *protoReader
	left uint64
}

func (r *fieldReader) Read(p []byte) (int, error) {
	if r.left == 0 {
		return 0, io.EOF
	}
	if !r.w.need(1) {
		return 0, r.w.err
	}
	buffered := r.w.buffer[r.w.at:r.w.full]
	n := copy(p, buffered[:min(uint64(len(buffered)), r.left)])
	r.w.at += n
	r.left -= uint64(n)
	return n, nil
}

// raw returns up to maxText bytes of a length-delimited field. The result is valid until the next
// read.
func (w *protoReader) raw() []byte { return w.take(w.size()) }

// take is like raw for a field whose size has been read.
func (w *protoReader) take(size uint64) []byte {
	short := int(min(size, maxText))
	if !w.need(short) {
		return nil
	}
	b := w.buffer[w.at : w.at+short]
	w.at += short
	if size > maxText {
		b = bytes.Clone(b) // copy first, because skipping the rest of the field overwrites the buffer
		w.discard(size - maxText)
	}
	return b
}

func (w *protoReader) varint() uint64 {
	w.begin(protowire.VarintType)
	return w.number()
}

func (w *protoReader) fixed64() uint64 {
	w.begin(protowire.Fixed64Type)
	if !w.need(8) {
		return 0
	}
	w.at += 8
	return binary.LittleEndian.Uint64(w.buffer[w.at-8:])
}

func (w *protoReader) fixed32() uint32 {
	w.begin(protowire.Fixed32Type)
	if !w.need(4) {
		return 0
	}
	w.at += 4
	return binary.LittleEndian.Uint32(w.buffer[w.at-4:])
}

// size starts reading a length-delimited field and returns its length.
func (w *protoReader) size() uint64 {
	w.begin(protowire.BytesType)
	n := w.number()
	if n > w.remaining() {
		w.fail(errNotProtobuf)
	}
	if w.err != nil {
		return 0
	}
	return n
}

// peekSize returns the length of a length-delimited field without reading it, or 0 if the length is invalid.
func (w *protoReader) peekSize() uint64 {
	w.fill(int(min(binary.MaxVarintLen64, w.remaining())))
	size, _ := protowire.ConsumeVarint(w.buffer[w.at:w.full])
	return size
}

// copyField returns a copy of a length-delimited field, including its length.
func (w *protoReader) copyField() []byte {
	size := w.size()
	// The copy grows as the data arrives, because the sender may have lied about the length.
	field := protowire.AppendVarint(make([]byte, 0, min(size, maxText)+binary.MaxVarintLen32), size)
	for size > 0 {
		some := int(min(size, maxText))
		if !w.need(some) {
			return nil
		}
		field = append(field, w.buffer[w.at:w.at+some]...)
		w.at += some
		size -= uint64(some)
	}
	return field
}

// begin starts reading the value of the current field. An unexpected wire type means that the
// request was sent to the wrong endpoint, for example metrics to /v1/traces.
func (w *protoReader) begin(kind protowire.Type) {
	w.unread = false
	if w.kind != kind {
		w.fail(errWrongSignal)
	}
}

// number decodes a varint.
func (w *protoReader) number() (n uint64) {
	if w.at < w.full && w.buffer[w.at] < 0x80 && w.remaining() > 0 && w.err == nil { // most tags and lengths have one byte
		w.at++
		return uint64(w.buffer[w.at-1])
	}
	for shift := 0; shift < 64 && w.need(1); shift += 7 {
		b := w.buffer[w.at]
		w.at++
		if b < 0x80 {
			if shift == 63 && b > 1 {
				break
			}
			return n | uint64(b)<<shift
		}
		n |= uint64(b&0x7f) << shift
	}
	w.fail(errNotProtobuf)
	return 0
}

func (w *protoReader) position() uint64 { return w.skipped + uint64(w.at) }

// remaining returns the number of unread bytes in the current message.
func (w *protoReader) remaining() uint64 { return w.end - w.position() }

// need loads the next n bytes of the current message into the buffer, and reports whether it
// succeeded.
func (w *protoReader) need(n int) bool {
	if w.err == nil && uint64(n) > w.remaining() {
		w.err = errNotProtobuf
	}
	if w.err == nil && !w.fill(n) {
		w.fail(io.ErrUnexpectedEOF)
	}
	return w.err == nil
}

// fill reads until the buffer holds n unread bytes, and reports whether it succeeded.
func (w *protoReader) fill(n int) bool {
	if w.full-w.at >= n {
		return true
	}
	w.skipped += uint64(w.at)
	w.full = copy(w.buffer[:], w.buffer[w.at:w.full])
	w.at = 0
	for idle := 0; w.full < n; {
		some, err := w.in.Read(w.buffer[w.full:])
		w.full += some
		idle++
		if some > 0 {
			idle = 0
		}
		switch {
		case errors.Is(err, io.EOF):
			return w.full >= n
		case err != nil || idle > 100:
			w.fail(cmp.Or(err, io.ErrNoProgress))
			return false
		}
	}
	return true
}

func (w *protoReader) discard(n uint64) {
	if n > w.remaining() {
		w.fail(errNotProtobuf)
	}
	for n > 0 && w.err == nil {
		some := int(min(n, uint64(len(w.buffer))))
		if !w.need(some) {
			return
		}
		w.at += some
		n -= uint64(some)
	}
}

func (w *protoReader) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}
