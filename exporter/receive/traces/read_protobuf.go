package traces

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"math"
	"strings"
	"sync"

	logs "go.opentelemetry.io/proto/otlp/logs/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protowire"
)

// wire reads protobuf from a stream, field by field, so that a request need not fit into memory. After an error, all that it
// returns is empty.
type wire struct {
	in      io.Reader
	buffer  []byte // of which at to full are to be read
	at      int
	full    int
	skipped uint64         // bytes of the request before the buffer
	end     uint64         // position in the request at which the message ends that is read; endless for the request
	kind    protowire.Type // of the field that is read
	open    bool           // it still is to be read, or skipped
	packed  bool           // it holds what Pack wrote
	err     error
}

const endless = math.MaxUint64

var errWire = errors.New("it is no protobuf")

var buffers = sync.Pool{New: func() any { return new([maxText]byte) }}

// eachInWire hands on each record of a request, to be read. Requests of all kinds have the same form: resources with their
// attributes in field 1 and scopes in 2, and these with their name in 1 and records in 2.
func eachInWire(in io.Reader, packed bool, each func(w *wire, scope string, from *Process) error) error {
	buffer, _ := buffers.Get().(*[maxText]byte)
	defer buffers.Put(buffer)
	w := &wire{in: in, buffer: buffer[:], end: endless, packed: packed}
	w.fields(func(n protowire.Number) {
		if n != 1 {
			return
		}
		from := newProcess(nil)
		w.message(func(n protowire.Number) {
			switch n {
			case 1:
				var is attributes
				w.message(func(n protowire.Number) {
					if n == 1 {
						w.attribute(&is, "")
					}
				})
				*from = *newProcess(is) // of spans, too, that came before it
			case 2:
				scope := ""
				w.message(func(n protowire.Number) {
					switch n {
					case 1:
						w.message(func(n protowire.Number) {
							if n == 1 {
								scope = w.text()
							}
						})
					case 2:
						if err := each(w, scope, from); w.err == nil {
							w.err = err
						}
					}
				})
			}
		})
	})
	return w.err
}

func (w *wire) span(scope string, from *Process) *Span {
	s := &Span{scope: scope, from: from}
	var room [3][16]byte // ids are copied, as the buffer moves on
	traceID, spanID, parentID := room[0][:0], room[1][:0], room[2][:0]
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			if traceID = append(traceID[:0], w.raw()...); isName(traceID) {
				w.fail(errOther)
			}
		case 2:
			spanID = append(spanID[:0], w.raw()...)
		case 4:
			parentID = append(parentID[:0], w.raw()...)
		case 5:
			s.name = w.text()
		case 6:
			s.role = trace.Span_SpanKind(w.varint())
		case 7:
			s.start = w.fixed64()
		case 8:
			s.end = w.fixed64()
		case 9:
			w.attribute(&s.is, scope)
		case 11:
			var e spanEvent
			w.message(func(n protowire.Number) {
				switch n {
				case 1:
					e.at = w.fixed64()
				case 2:
					e.name = w.text()
				case 3:
					w.attribute(&e.is, scope)
				}
			})
			s.happened(e)
		case 13:
			var of, span []byte
			w.message(func(n protowire.Number) {
				switch n {
				case 1:
					of = bytes.Clone(w.raw())
				case 2:
					span = bytes.Clone(w.raw())
				}
			})
			s.linked(idOf(of, span, hex.AppendEncode))
		case 15:
			s.status = 0
			w.message(func(n protowire.Number) {
				if n == 3 {
					s.status = trace.Status_StatusCode(w.varint())
				}
			})
		case 16:
			s.remote = w.fixed32()&isRemote != 0
		}
	})
	s.id, s.parent = idOf(traceID, spanID, hex.AppendEncode), idOf(traceID, parentID, hex.AppendEncode)
	return s
}

// isName tells the name of a metric from the id of a trace, which has the same place, and 16 bytes of any kind.
func isName(id []byte) bool {
	return len(id) > 0 && len(id) != 16 && len(id) != 32 && !bytes.ContainsFunc(id, func(c rune) bool { return c < ' ' || c > '~' })
}

// logRecord reads one, but for its attributes.
func (w *wire) logRecord(is *attributes) *logs.LogRecord {
	r := &logs.LogRecord{}
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			r.TimeUnixNano = w.fixed64()
		case 6:
			w.attribute(is, "")
		case 9:
			r.TraceId = bytes.Clone(w.raw())
		case 10:
			r.SpanId = bytes.Clone(w.raw())
		case 11:
			r.ObservedTimeUnixNano = w.fixed64()
		case 12:
			r.EventName = w.text()
		}
	})
	return r
}

// attribute keeps one that somebody reads.
func (w *wire) attribute(is *attributes, scope string) {
	var a attribute
	wanted := true // until its name says otherwise
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			if name := w.raw(); w.packed {
				a.name = string(name)
			} else {
				a.name, wanted = readName(name, scope)
			}
		case 2:
			if wanted { // most of a request is not: prompts and answers
				w.value(&a)
			}
		}
	})
	switch {
	case w.packed:
		is.keep(a)
	case wanted:
		is.take(a)
	}
}

// value reads an AnyValue. Lists and bytes say nothing here.
func (w *wire) value(a *attribute) {
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			a.text, a.kind = w.text(), isText
		case 2:
			a.whole, a.kind = int64(min(w.varint(), 1)), isBool
		case 3:
			a.whole, a.kind = int64(w.varint()), isWhole
		case 4:
			a.number, a.kind = math.Float64frombits(w.fixed64()), isNumber
		}
	})
}

// fields calls a function for each field of the message that is read.
func (w *wire) fields(each func(protowire.Number)) {
	for w.err == nil && w.left() > 0 {
		if w.end == endless && !w.more(1) && w.err == nil {
			return
		}
		n, kind := protowire.DecodeTag(w.number())
		if w.err == nil && n < protowire.MinValidNumber {
			w.err = errWire
		}
		if w.err != nil {
			return
		}
		w.kind, w.open = kind, true
		if each(n); w.open {
			w.skip()
		}
	}
}

// message reads a message that lies in another.
func (w *wire) message(each func(protowire.Number)) {
	size, outer := w.size(), w.end
	w.end = w.position() + size
	w.fields(each)
	w.end, w.open = outer, false
}

func (w *wire) skip() {
	switch w.kind {
	case protowire.VarintType:
		w.varint()
	case protowire.Fixed64Type:
		w.fixed64()
	case protowire.Fixed32Type:
		w.fixed32()
	case protowire.BytesType:
		w.discard(w.size())
	default: // groups, which OTLP never had
		w.err = errWire
	}
}

// text reads one, and mends what is no UTF-8 in it: SDKs cut texts inside a character.
func (w *wire) text() string { return strings.ToValidUTF8(string(w.raw()), "\uFFFD") }

// raw returns a field of bytes, or the beginning of a long one. It holds until the next read.
func (w *wire) raw() []byte {
	size := w.size()
	short := int(min(size, maxText))
	if !w.need(short) {
		return nil
	}
	b := w.buffer[w.at : w.at+short]
	if w.at += short; size > maxText {
		b = bytes.Clone(b) // the buffer moves on
		w.discard(size - maxText)
	}
	return b
}

func (w *wire) varint() uint64 {
	w.begin(protowire.VarintType)
	return w.number()
}

func (w *wire) fixed64() uint64 {
	w.begin(protowire.Fixed64Type)
	if !w.need(8) {
		return 0
	}
	w.at += 8
	return binary.LittleEndian.Uint64(w.buffer[w.at-8:])
}

func (w *wire) fixed32() uint32 {
	w.begin(protowire.Fixed32Type)
	if !w.need(4) {
		return 0
	}
	w.at += 4
	return binary.LittleEndian.Uint32(w.buffer[w.at-4:])
}

// size begins a field of bytes, and returns how many it has.
func (w *wire) size() uint64 {
	w.begin(protowire.BytesType)
	n := w.number()
	if n > w.left() {
		w.fail(errWire)
	}
	if w.err != nil {
		return 0
	}
	return n
}

// begin begins to read the value of a field. Another type than OTLP has there is one of another kind of message.
func (w *wire) begin(kind protowire.Type) {
	if w.open = false; w.kind != kind {
		w.fail(errOther)
	}
}

// number reads a varint.
func (w *wire) number() (n uint64) {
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
	w.fail(errWire)
	return 0
}

func (w *wire) position() uint64 { return w.skipped + uint64(w.at) }

// left returns how many bytes the message still has that is read.
func (w *wire) left() uint64 { return w.end - w.position() }

// need reports whether the message has so many more bytes, of which the buffer then holds as many as it can.
func (w *wire) need(n int) bool {
	if w.err == nil && uint64(n) > w.left() {
		w.err = errWire
	}
	if w.err == nil && !w.more(n) {
		w.fail(io.ErrUnexpectedEOF)
	}
	return w.err == nil
}

// more reads on until the buffer has so many bytes, and reports whether it does.
func (w *wire) more(n int) bool {
	if w.full-w.at >= n {
		return true
	}
	w.skipped += uint64(w.at)
	w.full, w.at = copy(w.buffer, w.buffer[w.at:w.full]), 0
	for idle := 0; w.full < n; {
		some, err := w.in.Read(w.buffer[w.full:])
		w.full += some
		if idle++; some > 0 {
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

func (w *wire) discard(n uint64) {
	if n > w.left() {
		w.fail(errWire)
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

func (w *wire) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}
