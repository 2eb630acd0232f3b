// Package lint explains why package event rejects a message, and points out likely mistakes in
// messages that it accepts. It helps developers who are integrating a bot.
//
// Findings quote values from the message, which may be personal data, so they must never be written
// to logs or metrics.
package lint

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// Finding is an error or a hint about a message.
type Finding struct {
	Reason  event.Reason // why the message is rejected; 0 for a hint
	Field   string       // path of the field, such as data.bot; empty if no field is at fault
	Text    string       // the explanation: one sentence without the final period
	Refused uint64       // number of events that the HTTP receiver rejected, if the message is its report of them
	// Strict marks a hint that makes "check --strict" fail. Only the hints of release 0.4.0 have it. Leave it unset on a new
	// hint, which would otherwise fail the CI jobs of users whose events have not changed.
	Strict bool
}

func (f Finding) String() string {
	kind := "hint"
	if f.Reason != 0 {
		kind = f.Reason.String()
	}
	if f.Field == "" {
		return kind + ": " + f.Text
	}
	return kind + ": " + f.Field + " " + f.Text
}

// Linter checks a sequence of messages. It is not safe for concurrent use.
type Linter struct {
	cfg     event.Config
	decoder *event.Decoder
	seen    map[string]firstSeen // keyed by event source and ID
	// cleanShapes caches the sets of JSON keys (see Decoder.Shape) in which no key was misspelled
	// or misplaced.
	cleanShapes map[string]bool
	shape       []byte
}

// firstSeen describes the first event that had a given source and ID.
type firstSeen struct {
	location string
	kind     event.Kind
	time     int64
}

// maxSeen limits the number of event IDs that a Linter remembers.
const maxSeen = 1_000_000

// New returns a Linter that decodes messages with cfg.
func New(cfg event.Config) *Linter {
	return &Linter{cfg: cfg, decoder: event.NewDecoder(cfg), seen: map[string]firstSeen{}, cleanShapes: map[string]bool{}}
}

// Message decodes a message and returns the event and any findings. The event is valid if no
// finding has a Reason. The location argument says where the message came from, such as "line 3".
// It appears in the hint for a later message with the same source and ID. The header is a
// nats.Header or nil.
func (x *Linter) Message(location string, header map[string][]string, payload []byte) (event.Event, []Finding) {
	var e event.Event
	var reject *event.Reject
	if errors.As(x.decoder.Decode(header, payload, &e), &reject) {
		if reject.ReceiverRejected > 0 {
			return e, []Finding{deadLetterFinding(reject)}
		}
		m := parseMessage(header, payload)
		if list := m.eventListKey(); list != "" {
			return e, []Finding{{Reason: reject.Reason, Text: fmt.Sprintf("the events are wrapped in an object under the key %q; send "+
				"the array without the wrapper, or send one event per message", list)}}
		}
		findings := []Finding{{Reason: reject.Reason, Field: reject.Field, Text: x.explain(reject, m, payload)}}
		return e, append(findings, m.ignoredFields(reject.Kind)...)
	}
	if e.IsTick() {
		return e, nil
	}
	hints := append(x.ignoredFields(e.Kind, header, payload), suspiciousValues(&e)...)
	hints = append(hints, x.segmentHints(&e)...)
	previous, ok := x.seen[e.MessageID()]
	switch {
	case !ok && len(x.seen) < maxSeen:
		x.seen[e.MessageID()] = firstSeen{location, e.Kind, e.Time}
	case ok && (previous.kind != e.Kind || previous.time != e.Time):
		hints = append(hints, Finding{Field: "id", Text: fmt.Sprintf("and source are the same as in %s, but the type or time differs, "+
			"so only one of the two events is counted; give each event a unique id", previous.location), Strict: true})
	case ok:
		hints = append(hints, Finding{Field: "id", Text: fmt.Sprintf("and source are the same as in %s, so this event is a duplicate "+
			"and is counted only once", previous.location), Strict: true})
	}
	return e, hints
}

// maxShapes limits the size of Linter.cleanShapes.
const maxShapes = 10_000

// Summary returns all findings for a message on a single line.
func (x *Linter) Summary(header map[string][]string, payload []byte) string {
	_, findings := x.Message("", header, payload)
	texts := make([]string, len(findings))
	for i, f := range findings {
		texts[i] = f.String()
	}
	return strings.Join(texts, "; ")
}

// ignoredFields returns hints about keys in a valid message that the decoder ignores, such as
// misspelled field names. To avoid parsing every message twice, it remembers the sets of keys that
// produced no hints.
func (x *Linter) ignoredFields(k event.Kind, header map[string][]string, payload []byte) []Finding {
	x.shape = x.decoder.Shape(append(x.shape[:0], byte(k)))
	if len(header) == 0 && x.cleanShapes[string(x.shape)] {
		return nil
	}
	hints := parseMessage(header, payload).ignoredFields(k)
	if len(header) == 0 && x.shape != nil && hints == nil && len(x.cleanShapes) < maxShapes {
		x.cleanShapes[string(x.shape)] = true
	}
	return hints
}

// maxPlausibleDuration is the longest LLM or tool call that gets no hint. A longer duration was
// probably sent in milliseconds instead of seconds.
const maxPlausibleDuration = 10 * time.Minute

// successWords are values that bots mistakenly put in data.error to indicate success.
var successWords = []string{"none", "null", "nil", "undefined", "ok", "success", "false", "0"}

// suspiciousValues returns hints about values that are valid but probably not what the sender
// intended.
func suspiciousValues(e *event.Event) (found []Finding) {
	strictHint := func(field, format string, args ...any) {
		found = append(found, Finding{Field: field, Text: fmt.Sprintf(format, args...), Strict: true})
	}
	for _, bad := range AppendBadIDs(nil, e) {
		if bad.Problem == Template { // the template helps to find the faulty code
			found = append(found, bad.quote())
		} else {
			found = append(found, bad.Finding())
		}
	}
	if took := time.Duration(e.Duration); e.HasDuration && took > maxPlausibleDuration {
		strictHint("data.duration", "is %s, which is unusually long for a call; check that the value is in seconds, not milliseconds",
			took.Round(time.Second))
	}
	if e.HasDuration && e.HasFirstChunk && e.FirstChunk > e.Duration {
		strictHint("data.time_to_first_chunk", "is greater than data.duration; measure both in seconds from the start of the call")
	}
	if slices.Contains(successWords, strings.ToLower(e.Error)) {
		strictHint("data.error", "is %q, so the call is counted as failed; omit the field if the call succeeded", e.Error)
	}
	if cached := e.Tokens.CacheRead + e.Tokens.CacheWrite; cached > e.Tokens.Input {
		strictHint("data.input_tokens",
			"is less than the sum of data.cache_read_tokens and data.cache_write_tokens; include cached tokens in data.input_tokens")
	}
	if e.Tokens.Reasoning > e.Tokens.Output {
		strictHint("data.output_tokens", "is less than data.reasoning_tokens; include reasoning tokens in data.output_tokens")
	}
	if !e.IsTest() && strings.HasPrefix(strings.ToLower(e.Env), "test") {
		strictHint("data.env", "is %q, so the event is counted as real traffic; to mark test traffic, use exactly \"test\"", e.Env)
	}
	return found
}

func (x *Linter) prefix() string {
	if x.cfg.TypePrefix == "" {
		return event.DefaultTypePrefix
	}
	return x.cfg.TypePrefix
}

// explain describes the value that caused a rejection, and the values that are allowed.
func (x *Linter) explain(r *event.Reject, m message, payload []byte) string {
	switch r.Reason {
	case event.TooLarge:
		limit := x.cfg.MaxSize
		if limit <= 0 {
			limit = event.DefaultMaxSize
		}
		return fmt.Sprintf("the payload is %d bytes, which exceeds the limit of %d bytes; send a smaller event, or increase "+
			"events.max_bytes", len(payload), limit)
	case event.Malformed:
		return explainMalformed(payload)
	case event.UnknownType:
		return x.explainUnknownType(m)
	case event.NotCloudEvent:
		if r.Field == "" {
			if jsontext.Value(payload).Kind() == '{' {
				return "the Content-Type header indicates a batch, which is not supported over NATS; send one CloudEvent per message"
			}
			return fmt.Sprintf("the message is %s, but a JSON object is expected; send one CloudEvent per message",
				describeJSONKind(payload))
		}
	}
	f := lookupField(r.Kind, r.Field)
	if f.Path() == "data.label" && r.Reason == event.MissingField {
		return "and data.score are both absent; set at least one of them"
	}
	if _, encoded := m.value("data_base64").(string); encoded && f.Path() == "data" && r.Reason == event.MissingField {
		return "is absent, and data_base64 is ignored because datacontenttype is " +
			m.formatValue("datacontenttype") + "; datacontenttype must be " + AllowedValues(lookupField(event.None, "datacontenttype"))
	}
	text := "is " + m.formatValue(r.Field) + "; it must be " + AllowedValues(f)
	if advice := RejectionAdvice(r); advice != "" {
		text += "; " + advice
	}
	return text
}

// deadLetterFinding describes the events that the HTTP receiver rejected, as reported by its dead
// letter message. The finding cannot quote the invalid values, because the receiver includes them
// only in its HTTP response to the sender.
func deadLetterFinding(r *event.Reject) Finding {
	f := Finding{Reason: r.Reason, Field: r.Field, Refused: r.ReceiverRejected}
	events := fmt.Sprintf("%d events", r.ReceiverRejected)
	if r.ReceiverRejected == 1 {
		events = "1 event"
	}
	if r.Kind != event.None {
		events += " of type " + r.Kind.String()
	}
	f.Text = "the receiver rejected " + events
	if r.Field != "" {
		f.Text = "is missing or invalid in " + events + " that the receiver rejected"
		if field := lookupField(r.Kind, r.Field); field.Type != event.TypeKind {
			f.Text += "; it must be " + AllowedValues(field)
		}
	}
	if r.Field == "id" {
		f.Text += ", and unique for each event"
	}
	if r.Field == "id" && r.Reason == event.InvalidValue {
		// The dead letter does not say whether the ID was malformed or reused.
		f.Text += "; the sender gets status 400 for a malformed ID, but 202 for an ID that a different event has already used"
	} else {
		f.Text += "; the receiver's HTTP response to the sender has the details"
	}
	if advice := RejectionAdvice(r); advice != "" {
		f.Text += "; " + advice
	}
	return f
}

func (x *Linter) explainUnknownType(m message) string {
	var all []string
	for _, k := range event.Kinds() {
		all = append(all, x.prefix()+k.String())
	}
	got, _ := m.value("type").(string)
	if why, ok := m.value("data.error").(string); ok && got == event.DeadLetter {
		return "is " + event.DeadLetter + ", which means that a bridge failed to convert a message to an event: " + why
	}
	for _, name := range all {
		if spelling.Similar(got, name) || got == strings.TrimPrefix(name, x.prefix()) {
			return fmt.Sprintf("is %s; did you mean %s?", m.formatValue("type"), name)
		}
	}
	return fmt.Sprintf("is %s; it must be one of %s", m.formatValue("type"), strings.Join(all, ", "))
}

// explainMalformed describes why payload is malformed. For a syntax error, it includes the line and
// column.
func explainMalformed(payload []byte) string {
	values := jsontext.NewDecoder(bytes.NewReader(payload))
	if _, err := values.ReadValue(); err == nil {
		if _, err := values.ReadValue(); err == nil {
			return "the message has more than one JSON value; send one CloudEvent per message"
		}
	}
	var v jsontext.Value
	if err := json.Unmarshal(payload, &v); err != nil {
		return explainSyntaxError(payload, err)
	}
	return "the payload is nested too deeply; the limit is 64 levels"
}

// FindSyntaxError checks text that holds several JSON values, either one per line or in an array.
// It returns the number of values before the first syntax error and a description of that error.
// The description is empty if the text is valid.
func FindSyntaxError(text []byte) (before int, why string) {
	for d := jsontext.NewDecoder(bytes.NewReader(text)); ; {
		var err error
		switch d.PeekKind() {
		case '[', ']', 0:
			_, err = d.ReadToken()
		default:
			_, err = d.ReadValue()
			if err == nil {
				before++
			}
		}
		switch {
		case errors.Is(err, io.EOF) && d.StackDepth() == 0:
			return before, ""
		case err != nil:
			return before, explainSyntaxError(text, err)
		}
	}
}

func explainSyntaxError(payload []byte, err error) string {
	at := len(payload)
	if syntax := (*jsontext.SyntacticError)(nil); errors.As(err, &syntax) {
		at = min(int(syntax.ByteOffset), at)
		err = syntax.Err
	}
	if strings.Contains(err.Error(), "surrogate") {
		err = fmt.Errorf("%w; a string was probably truncated in the middle of a character", err)
	}
	before := string(payload[:at])
	line := strings.Count(before, "\n") + 1
	column := at - strings.LastIndex(before, "\n")
	return fmt.Sprintf("the payload is not valid JSON at line %d, column %d: %s", line, column,
		strings.TrimPrefix(err.Error(), "jsontext: "))
}

func describeJSONKind(payload []byte) string {
	switch jsontext.Value(payload).Kind() {
	case '[':
		return "an array"
	case '"':
		return "a string"
	case '0':
		return "a number"
	case 't', 'f':
		return "a boolean"
	}
	return "null"
}

// lookupField returns the field with the given path. It needs the event kind because paths are not
// unique. For example, data.score is a different field in csat.submitted than in evaluation.given.
func lookupField(k event.Kind, path string) event.Field {
	all := event.Fields()
	i := slices.IndexFunc(all, func(f event.Field) bool { return f.Path() == path && (f.On(k) || k == event.None) })
	if i < 0 {
		panic("BUG: no field " + path)
	}
	return all[i]
}

// AllowedValues describes the valid values of f for use in error messages.
func AllowedValues(f event.Field) string {
	switch f.Type {
	case event.TypeName:
		return fmt.Sprintf("a string of 1 to %d bytes, not blank", event.MaxName)
	case event.TypeLenient:
		return "a string or a number"
	case event.TypeText:
		return "a string"
	case event.TypeBool:
		return "true or false"
	case event.TypeChoice:
		return "one of " + strings.Join(f.Values, ", ")
	case event.TypeScore:
		return fmt.Sprintf("an integer from 1 to data.scale (default %d); for a survey from 0 to 10, add 1 to the score and set "+
			"data.scale to 11", event.DefaultScale)
	case event.TypeScale:
		return fmt.Sprintf("an integer from 2 to %d", event.MaxScale)
	case event.TypeObject:
		return "an object"
	case event.TypeTime:
		return "an RFC 3339 timestamp with a time zone, such as 2027-01-15T09:30:00Z"
	case event.TypeVersion:
		return `the string "1.0"`
	case event.TypeBase64:
		return "a JSON object encoded in standard base64"
	case event.TypeMedia:
		return "a JSON media type, such as application/json"
	case event.TypeKind:
		return "a string"
	case event.TypeTokens:
		return fmt.Sprintf("an integer from 0 to %d", event.MaxTokens)
	case event.TypeSeconds:
		return fmt.Sprintf("a number of seconds from 0 to %d", event.MaxSeconds)
	case event.TypeCost:
		return fmt.Sprintf("a number from 0 to %d", event.MaxCost)
	case event.TypeGrade:
		return "a number from 0 to 1"
	case event.TypeCurrency:
		return "a currency code of three uppercase letters, such as " + event.DefaultCurrency
	}
	panic("BUG: field of unknown type " + strconv.Itoa(int(f.Type)))
}
