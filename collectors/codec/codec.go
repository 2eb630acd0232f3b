// Package codec implements the binary encoding of checkpointed state: unsigned and signed varints,
// fixed 64-bit words and length-prefixed strings, written in sequence without field names or
// padding.
//
// The encoding is deterministic, so equal state produces equal bytes. It is not self-describing, so
// callers must read values in the order in which they were written. Each [Section] has its own
// format version.
package codec

import (
	"encoding/binary"
	"errors"
	"io"
)

// Section is a named, versioned part of a checkpoint. Write may run concurrently with event
// processing, so it must write a snapshot taken when the Section was created.
type Section struct {
	Name    string
	Version uint64
	Write   func(*Writer)
}

// Writer encodes values to an io.Writer. It remembers the first write error, which Flush returns.
type Writer struct {
	w   io.Writer
	buf []byte
	err error
}

const flushThreshold = 1 << 16

// NewWriter returns a Writer that writes to w. If w is nil, the output stays in memory and is
// available from Bytes.
func NewWriter(w io.Writer) *Writer { return &Writer{w: w} }

// Uint appends an unsigned varint.
func (w *Writer) Uint(v uint64) { w.buf = binary.AppendUvarint(w.buf, v); w.flushIfFull() }

// Int appends a signed varint.
func (w *Writer) Int(v int64) { w.buf = binary.AppendVarint(w.buf, v); w.flushIfFull() }

// Word appends eight bytes, little-endian.
func (w *Writer) Word(v uint64) { w.buf = binary.LittleEndian.AppendUint64(w.buf, v); w.flushIfFull() }

// Bool appends one byte, 0 or 1.
func (w *Writer) Bool(v bool) {
	if v {
		w.Uint(1)
	} else {
		w.Uint(0)
	}
}

// Flags appends two booleans as one number. It can replace [Writer.Bool] for the first without a new version of a section.
func (w *Writer) Flags(first, second bool) {
	var bits uint64
	if first {
		bits |= 1
	}
	if second {
		bits |= 2
	}
	w.Uint(bits)
}

// String appends the length and the bytes of s.
func (w *Writer) String(s string) {
	w.Uint(uint64(len(s)))
	w.buf = append(w.buf, s...)
	w.flushIfFull()
}

// Raw appends b without a length prefix.
func (w *Writer) Raw(b []byte) { w.buf = append(w.buf, b...); w.flushIfFull() }

// Bytes returns the bytes that have not been flushed. If the Writer has no io.Writer, that is the
// entire output.
func (w *Writer) Bytes() []byte { return w.buf }

// Reset discards the buffered bytes, and keeps their memory for reuse.
func (w *Writer) Reset() { w.buf = w.buf[:0] }

func (w *Writer) flushIfFull() {
	if w.w != nil && len(w.buf) >= flushThreshold {
		_ = w.Flush()
	}
}

// Flush writes the buffered bytes to the io.Writer and returns the first error from any write.
func (w *Writer) Flush() error {
	if w.err == nil && w.w != nil {
		_, w.err = w.w.Write(w.buf)
	}
	if w.w != nil {
		w.buf = w.buf[:0]
	}
	return w.err
}

// ErrCorrupt indicates that a section is truncated or contains invalid data.
var ErrCorrupt = errors.New("corrupt or truncated section")

// ErrMissingSection indicates that a checkpoint lacks a section.
var ErrMissingSection = errors.New("missing")

// Reader decodes the output of a Writer. After the first error, every read returns a zero value and
// Err returns the error.
type Reader struct {
	Version uint64 // format version of the section, which determines the fields that it contains
	b       []byte
	err     error
}

// NewReader returns a Reader that decodes b without modifying it.
func NewReader(b []byte) *Reader { return &Reader{b: b} }

// NewVersionReader returns a Reader for a section with the given format version.
func NewVersionReader(version uint64, b []byte) *Reader { return &Reader{Version: version, b: b} }

// Err returns ErrCorrupt if a read has failed or Fail was called.
func (r *Reader) Err() error { return r.err }

// Close returns an error if a read failed or if unread bytes remain.
func (r *Reader) Close() error {
	if r.err == nil && len(r.b) > 0 {
		r.err = ErrCorrupt
	}
	return r.err
}

// More reports whether unread bytes remain. Callers use it to detect trailing fields that newer
// versions append.
func (r *Reader) More() bool { return len(r.b) > 0 }

// Fail marks the section as corrupt. Callers use it when a decoded value is invalid.
func (r *Reader) Fail() {
	r.b = nil
	r.err = ErrCorrupt
}

// Uint reads an unsigned varint.
func (r *Reader) Uint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.Fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

// Int reads a signed varint.
func (r *Reader) Int() int64 {
	v, n := binary.Varint(r.b)
	if n <= 0 {
		r.Fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

// Word reads eight bytes.
func (r *Reader) Word() uint64 {
	if len(r.b) < 8 {
		r.Fail()
		return 0
	}
	v := binary.LittleEndian.Uint64(r.b)
	r.b = r.b[8:]
	return v
}

// Bool reads one byte.
func (r *Reader) Bool() bool { return r.Uint() == 1 }

// Flags reads the output of [Writer.Flags].
func (r *Reader) Flags(first, second *bool) {
	bits := r.Uint()
	*first = bits&1 != 0
	*second = bits&2 != 0
}

// Len reads the length of a list. The size argument is the minimum number of bytes per element. Len
// fails if the remaining bytes cannot hold the list, so that a corrupt length cannot cause a huge
// allocation.
func (r *Reader) Len(size int) int {
	n := r.Uint()
	if n > uint64(len(r.b)/max(size, 1)) {
		r.Fail()
		return 0
	}
	return int(n)
}

// String reads a string.
func (r *Reader) String() string { return string(r.Bytes()) }

// Bytes reads a string without copying it. The result shares memory with the Reader's input.
func (r *Reader) Bytes() []byte {
	n := r.Len(1)
	b := r.b[:n:n]
	r.b = r.b[n:]
	return b
}
