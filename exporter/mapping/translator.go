package mapping

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// The limits on the events of one message.
const (
	maxEvents      = 10_000
	maxOutputBytes = 16 << 20
)

// Output is an event that a program has yielded. It has not been validated.
type Output struct {
	Payload        []byte // a CloudEvent in structured mode
	UnreadableTime bool   // the field time was left out, because it is not a time
	HasOwnID       bool   // the program has set the field id
}

// Translator runs a program on messages. It is not safe for concurrent use.
type Translator struct {
	program *Program
	jq      *interpreter
	parser  jsonParser
	encoder encoder
	outputs []Output
	start   int // where the events of the current message begin in encoder.text
}

// NewTranslator returns a Translator whose events have the type prefix of cfg.
func NewTranslator(p *Program, cfg event.Config) *Translator {
	return &Translator{program: p, jq: newInterpreter(p), encoder: newEncoder(cmp.Or(cfg.TypePrefix, event.DefaultTypePrefix))}
}

// Reset lets the Translator reuse the memory of all payloads that it has returned.
func (t *Translator) Reset() { t.encoder.text = t.encoder.text[:0] }

// Translate returns the events of a message, or a failure that applies to the whole message. The list is valid until the next call, and
// its payloads until Reset. A tick yields no events.
func (t *Translator) Translate(m *stream.Message) ([]Output, *Failure) {
	if len(m.Data) == 0 && len(m.Header[event.TickHeader]) > 0 {
		return nil, nil
	}
	t.outputs = t.outputs[:0]
	t.start = len(t.encoder.text)
	if failure := t.translate(m); failure != nil {
		t.jq.stop()
		t.encoder.text = t.encoder.text[:t.start]
		return nil, failure
	}
	return t.outputs, nil
}

func (t *Translator) translate(m *stream.Message) (failure *Failure) {
	defer func() {
		// The stream would deliver the message again after a crash, so a bug in gojq could stop all counting.
		if recover() != nil {
			failure = programFailure(event.InvalidValue, "crashed the jq interpreter")
		}
	}()
	var subject, header any
	if t.program.calls[subjectVariable] {
		subject = subjectTokens(m.Subject)
	}
	if t.program.calls[headerVariable] {
		header = headerValues(m.Header)
	}
	t.jq.budget.steps = baseSteps + stepsPerByte*len(m.Data)
	t.parser.reset(m.Data)
	for {
		input, err := t.parser.value()
		if err != nil {
			return notJSON()
		}
		t.jq.start(subject, header, input)
		if failure := t.collect(m, input); failure != nil {
			return failure
		}
		if t.parser.atEnd() {
			return nil
		}
	}
}

// collect encodes the results of the program for one input.
func (t *Translator) collect(m *stream.Message, input any) *Failure {
	for {
		result, ok := t.jq.next()
		if !ok {
			return nil
		}
		if err, ok := result.(error); ok {
			return t.program.describe(err, input)
		}
		fields, ok := result.(map[string]any)
		if !ok {
			return programFailure(event.InvalidValue, "yielded a value of type %s, but each output must be an object; to ignore a message, "+
				"yield empty", gojq.TypeOf(result))
		}
		t.outputs = append(t.outputs, t.encoder.encode(fields, m, len(t.outputs)))
		if len(t.outputs) > maxEvents || len(t.encoder.text)-t.start > maxOutputBytes {
			return programFailure(event.TooLarge, "yielded more than %d events or %d MiB for one message", maxEvents, maxOutputBytes>>20)
		}
	}
}

func subjectTokens(subject string) []any {
	if subject == "" {
		return []any{}
	}
	tokens := make([]any, 0, strings.Count(subject, ".")+1)
	for token := range strings.SplitSeq(subject, ".") {
		tokens = append(tokens, token)
	}
	return tokens
}

// headerValues returns the first value of each header by its name in lowercase.
func headerValues(header map[string][]string) map[string]any {
	values := make(map[string]any, len(header))
	// Names can differ only in case, so the order must not be random.
	for _, name := range slices.Sorted(maps.Keys(header)) {
		key := strings.ToLower(name)
		if _, seen := values[key]; !seen && len(header[name]) > 0 {
			values[key] = header[name][0]
		}
	}
	return values
}
