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

// Failure says why a whole message was rejected. It contains no values from the message.
type Failure struct {
	event.Reject
	Text string // a phrase that follows the field's name, or a sentence if there is no field
}

func notJSON() *Failure {
	return &Failure{Reject: event.Reject{Reason: event.Malformed}, Text: "the message is not valid JSON"}
}

func programFailure(reason event.Reason, format string, args ...any) *Failure {
	return &Failure{Reject: event.Reject{Reason: reason, Field: FailedField}, Text: fmt.Sprintf(format, args...)}
}

// firstValue matches a jq error from its first quoted value onward. jq truncates long values, so their end cannot be found reliably.
var firstValue = regexp.MustCompile(`(?s) *(["(\[{]| [-\d]).*`)

// undefinedFormat starts the only jq error that has an unquoted value.
const undefinedFormat = "format not defined"

// describe converts an error of the program.
func (p *Program) describe(err error, input any) *Failure {
	if errors.Is(err, errOutOfSteps) {
		return programFailure(event.TooLarge, "exceeded its limit of %d steps, plus %d for each byte of the message; look for a loop",
			baseSteps, stepsPerByte)
	}
	if raised, ok := errors.AsType[gojq.ValueError](err); ok {
		// Programs call error for the messages that they do not know.
		return programFailure(event.UnknownType, "called error%s", p.ownWords(raised.Value()))
	}
	text := strings.TrimSuffix(firstValue.ReplaceAllString(err.Error(), ""), ":")
	if strings.HasPrefix(text, undefinedFormat) {
		text = undefinedFormat
	}
	if isOnlyAFunctionName := !strings.Contains(text, " "); isOnlyAFunctionName {
		text += " cannot be applied to its input"
	}
	if _, isArray := input.([]any); isArray && strings.HasSuffix(text, "object but got: array") {
		text += "; to read each element of a batch, start the program with .[] |"
	}
	return programFailure(event.InvalidValue, "failed: %s", text)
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
