package span

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"fmt"
	"io"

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
	pass := func(record *logs.LogRecord, attrs attributes, scope string, from *Resource, encode func(dst, id []byte) []byte) error {
		if cmp.Or(record.EventName, attrs.text("event.name")) != evaluationEvent {
			return nil
		}
		s := from.newSpan(scope)
		s.name = evaluationEvent
		s.attrs = attrs
		s.end = cmp.Or(record.TimeUnixNano, record.ObservedTimeUnixNano)
		s.parent = idOf(record.TraceId, record.SpanId, encode)
		same := contentHash(s)
		of := string(encode(nil, record.TraceId))
		s.id = ShortenID(cmp.Or(of, hex.EncodeToString(same[8:24])) + "/" + hex.EncodeToString(same[:8]))
		return each(s)
	}
	if !isJSON {
		return notOTLP(d.eachInProtobuf(in, false, func(r *protoReader, scope string, from *Resource) error {
			record, attrs := r.logRecord()
			if r.err != nil {
				return nil
			}
			return pass(record, attrs, scope, from, hex.AppendEncode)
		}))
	}
	keys := listKeys{"resourceLogs", "scopeLogs", "logRecords"}
	return notOTLP(d.eachInJSON(in, keys, func(v jsontext.Value, scope string, from *Resource) error {
		var record logs.LogRecord
		if err := unmarshal(v, &record); err != nil {
			return err
		}
		return pass(&record, d.attributesOf(record.Attributes, scope), scope, from, hexOfJSON)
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
