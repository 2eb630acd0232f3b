package span

import (
	"bytes"
	"encoding/hex"
	"io"
	"math"
	"sync"

	logs "go.opentelemetry.io/proto/otlp/logs/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protowire"
)

var scratchPool = sync.Pool{New: func() any { return new(scratch) }}

// eachInProtobuf calls the callback for every span or log record of a protobuf request, with the
// reader positioned at the record.
//
// Trace and log requests have the same structure. Each top-level entry has a resource in field 1
// and scope entries in field 2. Each scope entry has the scope in field 1 and records in field 2.
func (d *Decoder) eachInProtobuf(in io.Reader, packed bool, each func(w *protoReader, scope string, from *Resource) error) error {
	memory, _ := scratchPool.Get().(*scratch)
	defer scratchPool.Put(memory)
	w := &protoReader{scratch: memory, decoder: d, in: in, end: unbounded, packed: packed}
	q := recordQueue{total: &d.heldBytes, decode: func(record []byte, scope string, from *Resource) error {
		memory, _ := scratchPool.Get().(*scratch)
		defer scratchPool.Put(memory)
		held := &protoReader{scratch: memory, decoder: d, in: bytes.NewReader(record), end: unbounded, kind: protowire.BytesType}
		held.fail(each(held, scope, from))
		return held.err
	}}
	defer q.discard()
	record := func() {
		if !packed && q.mustWait() && w.holdRecord(&q) {
			return
		}
		w.fail(each(w, *q.scope, q.from))
	}
	w.fields(func(n protowire.Number) {
		if n != 1 {
			return
		}
		q.startResource()
		w.message(func(n protowire.Number) {
			switch n {
			case 1:
				q.mergeResource(w.resourceAttributes())
			case 2:
				w.scopeEntry(&q, record)
			}
		})
		if w.err == nil {
			w.err = q.flush()
		}
	})
	return w.err
}

// resourceAttributes decodes a Resource.
func (w *protoReader) resourceAttributes() attributes {
	selector := attributeSelector{Decoder: w.decoder}
	w.message(func(n protowire.Number) {
		if n == 1 {
			w.attribute(&selector)
		}
	})
	return selector.finish()
}

// scopeEntry decodes a ScopeSpans or ScopeLogs, and calls the callback with the reader positioned at each record.
func (w *protoReader) scopeEntry(q *recordQueue, record func()) {
	q.startScope()
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			w.message(func(n protowire.Number) {
				if n == 1 {
					*q.scope = w.text()
				}
			})
		case 2:
			record()
		}
	})
	if w.err == nil {
		w.err = q.endScope()
	}
}

// holdRecord moves the current record to the queue, and reports whether the queue had room for it.
func (w *protoReader) holdRecord(q *recordQueue) bool {
	ok, err := q.reserve(w.peekSize())
	w.fail(err)
	if ok {
		q.hold(w.copyField())
	}
	return ok
}

func (w *protoReader) span(scope string, from *Resource) *Span {
	s := from.newSpan(scope)
	selector := w.decoder.forSpan(s, w.attrs[:0])
	var storage [3][16]byte // IDs must be copied because the buffer is reused
	traceID := storage[0][:0]
	spanID := storage[1][:0]
	parentID := storage[2][:0]
	var traceState, statusMessage string
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			traceID = append(traceID[:0], w.raw()...)
			if !w.packed && isMetricName(traceID) {
				w.fail(errWrongSignal)
			}
		case 2:
			spanID = append(spanID[:0], w.raw()...)
		case 3:
			traceState = w.text()
		case 4:
			parentID = append(parentID[:0], w.raw()...)
		case 5:
			s.name = w.text()
		case 6:
			s.spanKind = trace.Span_SpanKind(w.varint())
		case 7:
			s.start = w.fixed64()
		case 8:
			s.end = w.fixed64()
		case 9:
			w.attribute(&selector)
		case 11:
			var e spanEvent
			ofEvent := attributeSelector{Decoder: w.decoder, anyName: selector.anyName}
			w.message(func(n protowire.Number) {
				switch n {
				case 1:
					e.at = w.fixed64()
				case 2:
					e.name = w.text()
				case 3:
					w.attribute(&ofEvent)
				}
			})
			e.attrs = ofEvent.finish()
			if w.packed {
				s.events = append(s.events, e)
			} else {
				s.addEvent(e)
			}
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
			s.addLink(binaryID(of, span))
		case 15:
			w.message(func(n protowire.Number) {
				switch n {
				case 2:
					statusMessage = w.text()
				case 3:
					s.status = trace.Status_StatusCode(w.varint())
				}
			})
		case 16:
			s.remote = w.fixed32()&isRemote != 0
		}
	})
	s.id = binaryID(traceID, spanID)
	s.parent = binaryID(traceID, parentID)
	w.attrs = selector.finish()
	s.attrs = append(s.attrs, w.attrs...)
	clear(w.attrs) // the pool must not keep long values in memory
	s.noteTraceState(traceState)
	s.noteStatusMessage(statusMessage)
	s.adoptEventUsage()
	return s
}

// binaryID is like idOf for the IDs of a protobuf request. It allocates less, because it calls no function value.
func binaryID(traceID, spanID []byte) string {
	if len(traceID) == 0 || len(spanID) == 0 {
		return ""
	}
	var storage [64]byte
	return ShortenID(string(hex.AppendEncode(append(hex.AppendEncode(storage[:0], traceID), '/'), spanID)))
}

// isMetricName reports whether field 1 of a record holds a metric name rather than a trace ID. This
// detects metrics that were sent to the traces endpoint.
func isMetricName(id []byte) bool {
	return len(id) > 0 && len(id) != 16 && len(id) != 32 && !bytes.ContainsFunc(id, func(c rune) bool { return c < ' ' || c > '~' })
}

// logRecord decodes an OTLP LogRecord. It returns the record's attributes separately.
func (w *protoReader) logRecord() (*logs.LogRecord, attributes) {
	r := &logs.LogRecord{}
	selector := attributeSelector{Decoder: w.decoder}
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			r.TimeUnixNano = w.fixed64()
		case 6:
			w.attribute(&selector)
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
	return r, selector.finish()
}

// attribute decodes a KeyValue and passes it to the selector.
func (w *protoReader) attribute(selector *attributeSelector) {
	var a attribute
	use := attributeUse{keep: true} // protobuf allows the value to come before the key, so assume at first that it is needed
	w.message(func(n protowire.Number) {
		switch {
		case n == 1 && w.packed:
			a.setName(w.raw(), &w.strings)
		case n == 1:
			use = selector.selectName(&a, w.raw())
		case n == 2 && use.needsValue(): // skip unused values such as prompts and responses, which are most of a request
			w.value(&a)
		}
	})
	selector.add(a, use)
}

// value decodes an AnyValue. Of an array, it decodes only the first element, as a string. It
// ignores maps and byte strings.
func (w *protoReader) value(a *attribute) {
	w.message(func(n protowire.Number) {
		switch n {
		case 1:
			a.text = w.attributeText()
			a.kind = isText
		case 2:
			a.integer = int64(min(w.varint(), 1))
			a.kind = isBool
		case 3:
			a.integer = int64(w.varint())
			a.kind = isInteger
		case 4:
			a.number = math.Float64frombits(w.fixed64())
			a.kind = isNumber
		case 5:
			w.message(func(n protowire.Number) {
				if n == 1 && !a.isList {
					a.text = w.stringValue()
					a.kind = isText
					a.isList = true
				}
			})
		}
	})
}

// stringValue decodes an AnyValue that holds a string, and returns "" for any other value.
func (w *protoReader) stringValue() (text string) {
	w.message(func(n protowire.Number) {
		if n == 1 {
			text = w.attributeText()
		}
	})
	return text
}
