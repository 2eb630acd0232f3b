package mapping

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// FailedField is the value of event.Reject.Field if the program has failed.
const FailedField = "mapping"

// Failure says why a message, or an entry of a batch, was rejected. Only Raised can contain values from the message.
type Failure struct {
	event.Reject
	Text string // a phrase that follows the field's name, or a sentence if there is no field
	// Raised is the string or number that the program has passed to error. Only the check command may show it.
	Raised string
}

func notJSON() *Failure {
	return &Failure{Reject: event.Reject{Reason: event.Malformed}, Text: "the message is not valid JSON"}
}

func programFailure(reason event.Reason, format string, args ...any) *Failure {
	return &Failure{Reject: event.Reject{Reason: reason, Field: FailedField}, Text: fmt.Sprintf(format, args...)}
}

// describe converts an error of the program.
func (p *Program) describe(err error, input any) *Failure {
	if errors.Is(err, errOutOfSteps) {
		return programFailure(event.TooLarge, "exceeded its limit of %d steps, plus %d for each byte of the message; look for a loop",
			baseSteps, stepsPerByte)
	}
	if raised, ok := errors.AsType[gojq.ValueError](err); ok {
		// Programs call error for the messages that they do not know.
		failure := programFailure(event.UnknownType, "called error%s", p.ownWords(raised.Value()))
		failure.Raised, _ = scalarText(raised.Value())
		return failure
	}
	text := withoutValues(err.Error())
	if _, isArray := input.([]any); isArray && strings.HasSuffix(text, "object but got: array") {
		text += "; to read each element of a batch, start the program with .[] |"
	}
	return programFailure(event.InvalidValue, "failed: %s", text)
}

var (
	// firstValue matches a jq error from its first value onward. jq truncates long values, so their end cannot be found reliably.
	firstValue = regexp.MustCompile(`(?s) *(["(\[{]| [-\d]).*`)
	// laterType matches the type of a further value, as in `cannot add: string ("7") and number (1)`.
	laterType = regexp.MustCompile(`\)( and| by:| cannot be applied to:) (null|boolean|number|string|array|object)\b`)
)

// withoutValues returns the words of a jq error, including the types of its values.
func withoutValues(message string) string {
	const undefinedFormat = "format not defined" // the only error whose value has no quotes
	if strings.HasPrefix(message, undefinedFormat) {
		return undefinedFormat
	}
	text := strings.TrimSuffix(firstValue.ReplaceAllString(message, ""), ":")
	switch later := laterType.FindString(message); {
	case later != "":
		return text + later[1:]
	case strings.HasSuffix(text, " applied to"):
		return text + " its input"
	case !strings.Contains(text, " "): // the name of a function with arguments
		return text + " cannot be applied to its input"
	}
	return text
}

// ownWords formats the start of an error's value that is a string literal in the program. The rest may come from the message.
func (p *Program) ownWords(value any) string {
	text, _ := value.(string)
	words := ""
	for _, literal := range p.literals {
		if len(literal) > len(words) && strings.HasPrefix(text, literal) {
			words = literal
		}
	}
	switch words {
	case "":
		return ""
	case text:
		return fmt.Sprintf("(%q)", words)
	}
	return fmt.Sprintf("(%q)", words+"…")
}
