package lint

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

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

// IncompleteFinding describes a result of [event.Event.Incomplete]. It contains no values from the event.
func IncompleteFinding(r *event.Reject) Finding {
	f := Finding{Reason: r.Reason, Field: strings.TrimPrefix(r.Field, "data.")}
	f.Text = "is absent, and the event has no chat to inherit it from; set either field"
	if r.NotInherited {
		f.Text = "is absent, and no earlier event of the chat is known to have it; set it in each chat's first event, and use the same " +
			"chat ID in all events"
	}
	return f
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
	fitsKind := func(f event.Field) bool { return f.On(k) || k == event.None }
	i := slices.IndexFunc(all, func(f event.Field) bool { return f.Path() == path && fitsKind(f) })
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
