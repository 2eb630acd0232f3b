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
func (d *Decoder) eachInProtobuf(in io.Reader, packed bool, each func(r *protoReader, scope string, from *Resource) error) error {
	memory, _ := scratchPool.Get().(*scratch)
	defer scratchPool.Put(memory)
	r := &protoReader{scratch: memory, decoder: d, in: in, end: unbounded, packed: packed}
	q := recordQueue{total: &d.heldBytes, decode: func(record []byte, scope string, from *Resource) error {
		memory, _ := scratchPool.Get().(*scratch)
		defer scratchPool.Put(memory)
		held := &protoReader{scratch: memory, decoder: d, in: bytes.NewReader(record), end: unbounded, kind: protowire.BytesType}
		held.fail(each(held, scope, from))
		return held.err
	}}
	defer q.discard()
	record := func() {
		if !packed && q.mustWait() && r.holdRecord(&q) {
			return
		}
		r.fail(each(r, *q.scope, q.from))
	}
	r.fields(func(n protowire.Number) {
		if n != 1 {
			return
		}
		q.startResource()
		r.message(func(n protowire.Number) {
			switch n {
			case 1:
				q.mergeResource(r.resourceAttributes())
			case 2:
				r.scopeEntry(&q, record)
			}
		})
		if r.err == nil {
			r.err = q.flush()
		}
	})
	return r.err
}

// resourceAttributes decodes a Resource.
func (r *protoReader) resourceAttributes() attributes {
	selector := attributeSelector{Decoder: r.decoder}
	r.message(func(n protowire.Number) {
		if n == 1 {
			r.attribute(&selector)
		}
	})
	return selector.finish()
}

// scopeEntry decodes a ScopeSpans or ScopeLogs, and calls the callback with the reader positioned at each record.
func (r *protoReader) scopeEntry(q *recordQueue, record func()) {
	q.startScope()
	r.message(func(n protowire.Number) {
		switch n {
		case 1:
			r.message(func(n protowire.Number) {
				if n == 1 {
					*q.scope = r.text()
				}
			})
		case 2:
			record()
		}
	})
	if r.err == nil {
		r.err = q.endScope()
	}
}

// holdRecord moves the current record to the queue, and reports whether the queue had room for it.
func (r *protoReader) holdRecord(q *recordQueue) bool {
	ok, err := q.reserve(r.peekSize())
	r.fail(err)
	if ok {
		q.hold(r.copyField())
	}
	return ok
}

func (r *protoReader) span(scope string, from *Resource) *Span {
	s := from.newSpan(scope)
	selector := r.decoder.forSpan(s, r.attrs[:0])
	var storage [3][16]byte // IDs must be copied because the buffer is reused
	traceID := storage[0][:0]
	spanID := storage[1][:0]
	parentID := storage[2][:0]
	var traceState, statusMessage string
	r.message(func(n protowire.Number) {
		switch n {
		case 1:
			traceID = append(traceID[:0], r.raw()...)
			if !r.packed && isMetricName(traceID) {
				r.fail(errWrongSignal)
			}
		case 2:
			spanID = append(spanID[:0], r.raw()...)
		case 3:
			traceState = r.text()
		case 4:
			parentID = append(parentID[:0], r.raw()...)
		case 5:
			s.name = r.text()
		case 6:
			s.spanKind = trace.Span_SpanKind(r.varint())
		case 7:
			s.start = r.fixed64()
		case 8:
			s.end = r.fixed64()
		case 9:
			r.attribute(&selector)
		case 11:
			var e spanEvent
			ofEvent := attributeSelector{Decoder: r.decoder, anyName: selector.anyName}
			r.message(func(n protowire.Number) {
				switch n {
				case 1:
					e.at = r.fixed64()
				case 2:
					e.name = r.text()
				case 3:
					r.attribute(&ofEvent)
				}
			})
			e.attrs = ofEvent.finish()
			if r.packed {
				s.events = append(s.events, e)
			} else {
				s.addEvent(e)
			}
		case 13:
			var of, span []byte
			r.message(func(n protowire.Number) {
				switch n {
				case 1:
					of = bytes.Clone(r.raw())
				case 2:
					span = bytes.Clone(r.raw())
				}
			})
			s.addLink(binaryID(of, span))
		case 15:
			r.message(func(n protowire.Number) {
				switch n {
				case 2:
					statusMessage = r.text()
				case 3:
					s.status = trace.Status_StatusCode(r.varint())
				}
			})
		case 16:
			s.remote = r.fixed32()&isRemote != 0
		}
	})
	s.id = binaryID(traceID, spanID)
	s.parent = binaryID(traceID, parentID)
	r.attrs = selector.finish()
	s.attrs = append(s.attrs, r.attrs...)
	clear(r.attrs) // the pool must not keep long values in memory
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
	hasLengthOfID := len(id) == 16 || len(id) == 32
	if len(id) == 0 || hasLengthOfID {
		return false
	}
	isUnprintable := func(c rune) bool { return c < ' ' || c > '~' }
	return !bytes.ContainsFunc(id, isUnprintable)
}

// logRecord decodes an OTLP LogRecord. It returns the record's attributes separately.
func (r *protoReader) logRecord() (*logs.LogRecord, attributes) {
	record := &logs.LogRecord{}
	selector := attributeSelector{Decoder: r.decoder}
	r.message(func(n protowire.Number) {
		switch n {
		case 1:
			record.TimeUnixNano = r.fixed64()
		case 6:
			r.attribute(&selector)
		case 9:
			record.TraceId = bytes.Clone(r.raw())
		case 10:
			record.SpanId = bytes.Clone(r.raw())
		case 11:
			record.ObservedTimeUnixNano = r.fixed64()
		case 12:
			record.EventName = r.text()
		}
	})
	return record, selector.finish()
}

// attribute decodes a KeyValue and passes it to the selector.
func (r *protoReader) attribute(selector *attributeSelector) {
	var a attribute
	use := attributeUse{keep: true} // protobuf allows the value to come before the key, so assume at first that it is needed
	r.message(func(n protowire.Number) {
		switch {
		case n == 1 && r.packed:
			a.setName(r.raw(), &r.strings)
		case n == 1:
			use = selector.selectName(&a, r.raw())
		case n == 2 && use.needsValue(): // skip unused values such as prompts and responses, which are most of a request
			r.value(&a)
		}
	})
	selector.add(a, use)
}

// value decodes an AnyValue. Of an array, it decodes only the first element, as a string. It
// ignores maps and byte strings.
func (r *protoReader) value(a *attribute) {
	r.message(func(n protowire.Number) {
		switch n {
		case 1:
			a.text = r.attributeText()
			a.kind = isText
		case 2:
			a.integer = int64(min(r.varint(), 1))
			a.kind = isBool
		case 3:
			a.integer = int64(r.varint())
			a.kind = isInteger
		case 4:
			a.number = math.Float64frombits(r.fixed64())
			a.kind = isNumber
		case 5:
			r.message(func(n protowire.Number) {
				if n == 1 && !a.isList {
					a.text = r.stringValue()
					a.kind = isText
					a.isList = true
				}
			})
		}
	})
}

// stringValue decodes an AnyValue that holds a string, and returns "" for any other value.
func (r *protoReader) stringValue() (text string) {
	r.message(func(n protowire.Number) {
		if n == 1 {
			text = r.attributeText()
		}
	})
	return text
}
