package span

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"

	"github.com/go-json-experiment/json/jsontext"
	logs "go.opentelemetry.io/proto/otlp/logs/v1"
)

// evaluationEvent is the event name of the log records in which the GenAI conventions report
// evaluations.
const evaluationEvent = "gen_ai.evaluation.result"

// ReadEvaluations is the [Reader] for log requests with only the built-in attribute names.
func ReadEvaluations(in io.Reader, isJSON bool, each func(*Span) error) error {
	return defaultDecoder.Evaluations(in, isJSON, each)
}

// Evaluations is the [Reader] for log requests. It converts each evaluation record into a span that
// has no start time and is a child of the evaluated span. It skips all other records.
func (d *Decoder) Evaluations(in io.Reader, isJSON bool, each func(*Span) error) error {
	pass := func(r *logs.LogRecord, attrs attributes, scope string, from *Resource, encode func(dst, id []byte) []byte) error {
		if cmp.Or(r.EventName, attrs.text("event.name")) != evaluationEvent {
			return nil
		}
		s := from.newSpan(scope)
		s.name = evaluationEvent
		s.attrs = attrs
		s.end = cmp.Or(r.TimeUnixNano, r.ObservedTimeUnixNano)
		s.parent = idOf(r.TraceId, r.SpanId, encode)
		same := contentHash(s)
		of := string(encode(nil, r.TraceId))
		s.id = ShortenID(cmp.Or(of, hex.EncodeToString(same[8:24])) + "/" + hex.EncodeToString(same[:8]))
		return each(s)
	}
	if !isJSON {
		return notOTLP(d.eachInProtobuf(in, false, func(w *protoReader, scope string, from *Resource) error {
			r, attrs := w.logRecord()
			if w.err != nil {
				return nil
			}
			return pass(r, attrs, scope, from, hex.AppendEncode)
		}))
	}
	keys := listKeys{"resourceLogs", "scopeLogs", "logRecords"}
	return notOTLP(d.eachInJSON(in, keys, func(v jsontext.Value, scope string, from *Resource) error {
		var r logs.LogRecord
		if err := unmarshal(v, &r); err != nil {
			return err
		}
		return pass(&r, d.attributesOf(r.Attributes, scope), scope, from, hexOfJSON)
	}))
}

// contentHash identifies a log record, which has no ID, so that a retried record is counted once.
// The hashed text must not change, because a retry may reach a receiver of another version.
func contentHash(s *Span) [sha256.Size]byte {
	attrs := make([]string, len(s.attrs))
	for i, a := range s.attrs {
		attrs[i] = fmt.Sprintf("{%s %s %v %d %d}", a.name, a.text, a.number, a.integer, a.kind)
	}
	return sha256.Sum256(fmt.Append(nil, s.end, s.parent, attrs))
}
