package mapping

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Result is a decoded event, or the reason for its rejection.
type Result struct {
	Reject   *event.Reject    // nil for a valid event
	Misnamed []event.Misnamed // well-known wrong field names in the event
	Bots     []uint32         // see event.Decoder.RejectedBots
	Event    event.Event      // last, so that the small fields share a cache line
}

// Decoder decodes the events of messages, with or without a mapping. It is not safe for concurrent use.
type Decoder struct {
	events     *event.Decoder
	translator *Translator // nil if the messages are events
	results    []Result
}

// NewDecoder returns a Decoder. If p is nil, each message must be an event.
func NewDecoder(p *Program, cfg event.Config) *Decoder {
	cfg.Mapped = p != nil
	d := &Decoder{events: event.NewDecoder(cfg)}
	if p != nil {
		d.translator = NewTranslator(p, cfg)
	}
	return d
}

// Reset lets the Decoder reuse the memory of all results that it has returned.
func (d *Decoder) Reset() {
	d.results = d.results[:0]
	if d.translator != nil {
		d.translator.Reset()
	}
}

// Limits at which a Decoder is full.
const (
	fullResults = 4096
	fullBytes   = 4 << 20
)

// IsFull reports whether the results since the last Reset are so large that the caller should use them before it decodes more messages.
func (d *Decoder) IsFull() bool {
	return len(d.results) >= fullResults || d.translator != nil && len(d.translator.encoder.text) >= fullBytes
}

// Decode returns at least one result for a message. A message that the program ignores becomes a mapped tick, so that it still
// advances the clock. The results are valid until Reset, and may share memory with the message.
func (d *Decoder) Decode(m *stream.Message) []Result {
	start := len(d.results)
	if d.translator == nil || isTick(m) {
		d.decodeEvent(m.Header, m.Data)
		return d.results[start:]
	}
	outputs := d.translator.Translate(m)
	for i := range outputs {
		out := &outputs[i]
		if out.Failure != nil {
			*d.add() = Result{Reject: new(out.Failure.Reject)} // a copy, so that Raised can be freed
			continue
		}
		d.decodeEvent(nil, out.Payload)
		out.Complete(&d.results[len(d.results)-1].Event)
	}
	if len(outputs) == 0 {
		d.add().Event = event.Event{Mapped: true}
	}
	return d.results[start:]
}

// KindsOf returns the kinds of events that a message yields. It invalidates the earlier results.
func (d *Decoder) KindsOf(m *stream.Message) (kinds stream.Kinds) {
	d.Reset()
	results := d.Decode(m)
	for i := range results {
		r := &results[i]
		if r.Reject == nil && r.Event.Kind != event.None {
			kinds |= stream.KindsOf(r.Event.Kind)
		}
	}
	return kinds
}

// ZoneWarnings is like [Translator.ZoneWarnings].
func (d *Decoder) ZoneWarnings() []string {
	if d.translator == nil {
		return nil
	}
	return d.translator.ZoneWarnings()
}

func (d *Decoder) decodeEvent(header map[string][]string, payload []byte) {
	result := d.add()
	if err := d.events.Decode(header, payload, &result.Event); err != nil {
		result.Reject = err.(*event.Reject) //nolint:errorlint,errcheck // Decode only returns *event.Reject
	}
	result.Bots = d.events.RejectedBots()
	kind := result.Event.Kind
	if result.Reject != nil {
		kind = result.Reject.Kind
	}
	result.Misnamed = d.events.AppendMisnamed(result.Misnamed, kind)
}

// add appends a result. The caller must overwrite its event.
func (d *Decoder) add() *Result {
	d.results = slices.Grow(d.results, 1)[:len(d.results)+1]
	result := &d.results[len(d.results)-1]
	result.Reject = nil
	result.Bots = nil
	clear(result.Misnamed) // the keys refer to an earlier payload
	result.Misnamed = result.Misnamed[:0]
	return result
}
