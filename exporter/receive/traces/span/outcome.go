package span

import (
	"cmp"
	"slices"
	"strings"
	"time"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// This file decides whether a span failed, or ended because of control flow (see control_flow.go).

// outcome describes how a span ended.
type outcome struct {
	errorName   string // type of the error that ended the span; never an error message
	exception   string // type of the first recorded exception, which may have been caught
	raised      bool   // the span has an exception event, with or without a type, and did not end by control flow
	raisedAtEnd bool   // the span ended directly after such an exception
	controlFlow bool   // the span ended with an exception that is not a failure
	cause       cause
}

// readOutcome derives the outcome from the span's error.type, its exceptions and its status. If there
// are several exceptions, the last decides whether the span ended by control flow, because the
// earlier exceptions were caught.
func (s *Step) readOutcome() {
	var lastType string
	var lastCause cause
	for _, e := range s.events {
		class := TruncateName(e.attrs.text(exceptionType))
		if class == "" && e.name != exceptionEvent {
			continue
		}
		lastType = class
		lastCause = causeOf(class, e.attrs)
		if !lastCause.isControlFlow() {
			s.exception = cmp.Or(s.exception, class)
			s.raised = s.raised || e.name == exceptionEvent
			s.raisedAtEnd = s.raised && s.end <= e.at+UnwindTime
		}
	}
	s.errorName = TruncateName(s.Text(ErrorType))
	if class, ok := strings.CutPrefix(s.errorName, "<class '"); ok { // Python's representation of a class
		s.errorName = strings.TrimSuffix(class, "'>")
	}
	s.cause = causeOf(s.errorName, s.attrs)
	switch {
	case s.cause == timedOut && lastCause == canceled: // the runtime has implemented the timeout by cancellation
		s.exception = cmp.Or(s.exception, lastType)
	case isVague(s.errorName), s.errorName == lastType, s.cause == canceled && lastCause == timedOut:
		s.cause = cmp.Or(lastCause, s.cause) // the exception has a message, so it says more than error.type
	}
	switch {
	case s.cause.isControlFlow():
		s.endByControlFlow(s.cause)
	case s.errorName == "" && s.status == trace.Status_STATUS_CODE_ERROR:
		s.errorName = cmp.Or(s.exception, event.OtherError)
	}
}

func (s *Step) endByControlFlow(c cause) { s.outcome = outcome{controlFlow: true, cause: c} }

// failedWithoutStatus reports whether the span of a call has an exception, and nothing shows that the call then succeeded, as
// it does after a retry. A tool has no tokens or output to show, so it has succeeded if it went on running.
func (s *Step) failedWithoutStatus() bool {
	hasResponse := HasTokens(s) || s.HasFinalAnswer() || s.WantsTool()
	if !s.raised || s.HasStatusOK() || hasResponse {
		return false
	}
	mayHaveRecovered := s.kind == event.ToolCalled || HasOutput(s)
	return s.raisedAtEnd || !mayHaveRecovered
}

// hasUnexplainedError reports whether the span has failed without saying why: it has only a status, or says only that it was aborted.
func (s *Step) hasUnexplainedError() bool {
	if s.cause == aborted {
		return s.errorName != ""
	}
	return s.errorName == event.OtherError && !s.raised && s.cause == ""
}

// UnwindTime is the longest time that an exception takes to pass from a span to the enclosing spans.
const UnwindTime = uint64(time.Second)

func endTogether(a, b *Step) bool { return max(a.end, b.end)-min(a.end, b.end) <= UnwindTime }

// ReconcileOutcomes corrects the outcomes that a span alone does not reveal, using the spans that
// ended together with it:
//
//   - A canceled span has failed if an enclosing span timed out.
//   - An unexplained error is control flow if an enclosing span was canceled.
//   - An unexplained error is control flow if a nested span ended by control flow, and no nested span failed later.
func ReconcileOutcomes(steps []*Step) {
	if !slices.ContainsFunc(steps, func(s *Step) bool { return s.controlFlow }) {
		return
	}
	byID := make(map[string]*Step, len(steps))
	for _, s := range steps {
		if s.id != "" {
			byID[s.id] = s
		}
	}
	// ancestors returns the enclosing spans that ended together with s, from the inside out.
	var buffer []*Step
	ancestors := func(s *Step) []*Step {
		buffer = buffer[:0]
		for o := byID[s.parent]; o != nil && len(buffer) < MaxLevels && endTogether(s, o); o = byID[o.parent] {
			buffer = append(buffer, o)
		}
		return buffer
	}
	for _, s := range steps {
		if s.hasUnexplainedError() && slices.ContainsFunc(ancestors(s), func(o *Step) bool { return o.cause == canceled }) {
			s.endByControlFlow(canceled)
		}
	}
	for _, s := range steps {
		if s.cause != canceled {
			continue
		}
		for _, o := range ancestors(s) {
			if o.cause == timedOut && o.errorName != "" {
				s.outcome = outcome{errorName: o.errorName, cause: timedOut}
				break
			}
		}
	}
	lastNested := map[*Step]*Step{} // for each unexplained error, the last nested span that could explain it
	for _, s := range steps {
		if !s.canExplainError() {
			continue
		}
		for _, o := range ancestors(s) {
			if o.hasUnexplainedError() && s.explainsBetterThan(lastNested[o]) {
				lastNested[o] = s
			}
		}
	}
	for _, s := range steps {
		if nested := lastNested[s]; nested != nil && nested.controlFlow {
			s.endByControlFlow(nested.cause)
		}
	}
}

// Succeeded reports whether the step ran to its end, without an error and without being canceled or interrupted.
func (s *Step) Succeeded() bool { return s.errorName == "" && !s.controlFlow }

// EndedWithError reports whether the span itself records a failure.
func (s *Step) EndedWithError() bool {
	raisedInLangSmith := s.raised && s.attrs.text(langSmith.attribute) != "" // LangSmith always sets the status to OK
	return s.errorName != "" || raisedInLangSmith
}

// WasCanceled reports whether the span ended because the user pressed stop or disconnected.
func (s *Step) WasCanceled() bool { return s.cause == canceled }

// HasStatusOK reports whether the sender has set the span's status to OK.
func (s *Span) HasStatusOK() bool { return s.status == trace.Status_STATUS_CODE_OK }

// canExplainError reports whether the way in which the span ended can be the reason for an error in an enclosing span.
func (s *Step) canExplainError() bool {
	if s.hasUnexplainedError() {
		return s.kind == event.LLMCalled
	}
	return !s.Succeeded()
}

// explainsBetterThan reports whether s ended after the other span, which may be nil. In a tie, a failure prevails.
func (s *Step) explainsBetterThan(other *Step) bool {
	if other == nil {
		return true
	}
	if s.end == other.end {
		return other.controlFlow
	}
	return s.end > other.end
}
