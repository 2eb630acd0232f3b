package span

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// logfire covers the attributes that Logfire adds to the GenAI conventions for streamed responses
// and user feedback: github.com/pydantic/logfire.
var logfire = convention{attribute: "logfire.span_type"}

// logfireFeedback is the instrumentation scope of Logfire's user feedback. In these spans,
// logfire.feedback.name contains the name of the attribute that holds the feedback value.
const logfireFeedback = "logfire.feedback"

const (
	logfireFeedbackName = "logfire.feedback.name"
	logfireScopes       = "logfire." // prefix of all instrumentation scopes of Logfire
)

func logfireVote(attrs attributes) []Evaluation {
	name := attrs.text(logfireFeedbackName)
	a := attrs.get(name)
	if name == "" || a == nil {
		return nil
	}
	e := Evaluation{name: TruncateName(name), byUser: true}
	e.readRange(attrs, evaluationPrefix) // from the argument "extra" of record_feedback
	e.value, e.hasValue = attrs.number(name)
	if !e.hasValue {
		e.label = TruncateName(a.text)
		if a.kind == isBool {
			e.setBoolean(a.integer == 1)
		}
	}
	return []Evaluation{e}
}

// detectLogfireStream handles streamed responses, which Logfire reports as two spans. The first
// span ends when the stream starts and is ignored. The second has zero length, is sent when the
// stream ends, and has the duration in an attribute.
func detectLogfireStream(s *Step) {
	if !strings.HasPrefix(s.scope, logfireScopes) || s.kind != event.LLMCalled {
		return
	}
	if took, ok := s.attrs.number("duration"); ok && s.attrs.text("logfire.span_type") == "log" {
		s.start = s.end - min(s.end, uint64(max(0, took)*1e9))
	} else if !HasTokens(s) && s.Succeeded() && s.Text(ResponseID) == "" {
		s.activity = ignored
	}
}
