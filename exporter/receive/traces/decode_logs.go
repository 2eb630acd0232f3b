package traces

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

// Evaluations is the [Reader] for log requests. It converts each evaluation record into a span that
// has no start time and is a child of the evaluated span. It skips all other records.
func Evaluations(in io.Reader, isJSON bool, each func(*Span) error) error {
	pass := func(r *logs.LogRecord, attrs attributes, scope string, from *Resource, encode func(dst, id []byte) []byte) error {
		if cmp.Or(r.EventName, attrs.text("event.name")) != evaluationEvent {
			return nil
		}
		s := &Span{name: evaluationEvent, scope: scope, resource: from, attrs: attrs, end: cmp.Or(r.TimeUnixNano, r.ObservedTimeUnixNano)}
		s.parent = idOf(r.TraceId, r.SpanId, encode)
		// Log records have no IDs. Hashing the content gives a retried record the same ID.
		same := sha256.Sum256(fmt.Append(nil, s.end, s.parent, s.attrs))
		of := string(encode(nil, r.TraceId))
		s.id = shortenID(cmp.Or(of, hex.EncodeToString(same[8:24])) + "/" + hex.EncodeToString(same[:8]))
		return each(s)
	}
	if !isJSON {
		return notOTLP(eachInProtobuf(in, false, func(w *protoReader, scope string, from *Resource) error {
			var attrs attributes
			r := w.logRecord(&attrs)
			if w.err != nil {
				return nil
			}
			return pass(r, attrs, scope, from, hex.AppendEncode)
		}))
	}
	keys := listKeys{"resourceLogs", "scopeLogs", "logRecords"}
	return notOTLP(eachInJSON(in, keys, func(v jsontext.Value, scope string, from *Resource) error {
		var r logs.LogRecord
		if err := unmarshal(v, &r); err != nil {
			return err
		}
		return pass(&r, attributesOf(r.Attributes, scope), scope, from, hexOfJSON)
	}))
}
