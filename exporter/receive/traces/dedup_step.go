package traces

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// mergedStep is a classified span together with its relations to other spans, such as its parent and its duplicates.
type mergedStep struct {
	*classifiedStep
	idDigest, parentDigest digest

	parentStep *mergedStep   // the parent span's step, if it is in the same request
	duplicate  bool          // another step is counted instead of this step
	inner      []*mergedStep // steps in the same request that are counted instead of this step
	outer      *mergedStep   // the enclosing span that reports the same activity, or nil
	twins      []*mergedStep // duplicates from other instrumentations that do not enclose this step
	usageTwin  digest        // ID of the usage record of this call, or of the call of this usage record
	reported   bool          // an earlier request already produced the event for this call or agent run
	called     bool          // the agent's LLM calls have their own spans, so its token total must not be counted again
	sumOf      *mergedStep   // an earlier LLM call whose tokens are included in this step's counts
	depth      int           // nesting depth, counting only LLM calls, tool calls and agent runs
	walk       int           // for cycle detection: which walk of breakCycles first visited this step; 0 if none has

	segment      segmentName // from the span or its nearest ancestor that has a segment
	segmentKnown bool        // segmentMemory.inherit has visited the step
}

// alone returns a step that has neither a parent nor duplicates.
func alone(s *classifiedStep) *mergedStep { return &mergedStep{classifiedStep: s} }

// duplicateOf returns the step of the same request that is counted instead of s, or nil.
func (s *mergedStep) duplicateOf() *mergedStep {
	if !s.duplicate || len(s.inner) == 0 {
		return nil
	}
	return s.inner[0]
}

// hasOwnEvent reports whether the span is an LLM call, tool call or agent run that is counted
// rather than dropped as a duplicate. Evaluations are not considered.
func (s *mergedStep) hasOwnEvent() bool {
	for o := s; o != nil; o = o.outer {
		if o.reported {
			return false
		}
	}
	return s.isActivity() && !s.duplicate
}

// hasOwnCalls reports whether an agent's token counts come from LLM calls that have no spans.
func (s *mergedStep) hasOwnCalls() bool {
	for o := s; o != nil; o = o.outer {
		if o.called {
			return false
		}
	}
	return mayHaveOwnCalls(s)
}

// text returns the value of a field as a string. If the step's own span lacks the field, it looks
// in the spans that duplicate it.
func (s *mergedStep) text(f field) string {
	if text := s.classifiedStep.text(f); text != "" {
		return text
	}
	for _, t := range s.twins {
		if text := t.text(f); text != "" {
			return text
		}
	}
	if s.isLastWithin(s.outer) {
		return s.outer.text(f)
	}
	return ""
}

// inherited returns the value of a field as a string. If the step lacks the field, it uses the
// nearest ancestor that has it.
func (s *mergedStep) inherited(f field) string {
	o := s
	for range maxLevels {
		if o == nil {
			break
		}
		if text := o.text(f); text != "" {
			return text
		}
		o = o.parentStep
	}
	return ""
}

// amount returns the value of a numeric field, such as a token count. If the step's own span lacks the field, it looks in the
// spans that duplicate it. An enclosing span may hold the total of several inner calls, such as
// retries. To count that total once, only the last inner call takes it, and only if no inner call
// has its own value.
func (s *mergedStep) amount(f field) (float64, bool) {
	if n, ok := s.classifiedStep.amount(f); ok {
		return n, true
	}
	for _, t := range s.twins {
		if n, ok := t.amount(f); ok {
			return n, true
		}
	}
	hasOwnValue := func(inner *mergedStep) bool {
		_, ok := inner.classifiedStep.amount(f)
		return ok
	}
	if !s.isLastWithin(s.outer) || slices.ContainsFunc(s.outer.inner, hasOwnValue) {
		return 0, false
	}
	return s.outer.amount(f)
}

func (s *mergedStep) isLastWithin(o *mergedStep) bool {
	return o != nil && o.inner[len(o.inner)-1] == s
}

// minHangTime is how long a canceled LLM call must have gone without a response to count as failed.
const minHangTime = 10 * time.Second

// hasHung reports whether an LLM call was canceled after a long wait without any response. Some SDKs,
// such as OpenAI's for JavaScript, report a timeout in the same words as a user's stop.
func (s *mergedStep) hasHung() bool {
	if s.kind != event.LLMCalled || !s.wasCanceled() || s.duration() < minHangTime {
		return false
	}
	return !s.hasResponse()
}

// hasResponse reports whether the span, or a nested span for the same call, shows that the provider has begun to respond.
func (s *mergedStep) hasResponse() bool {
	return hasOutput(s) || s.text(responseID) != "" || slices.ContainsFunc(s.inner, (*mergedStep).hasResponse)
}

// reportedError returns the error for the step's event. An LLM call without tokens or an error takes
// the error of a span that duplicates it, because some frameworks, such as BeeAI, mark only the
// outer of two spans as failed. If the call has tokens, the model responded and the error is the
// framework's own.
func (s *mergedStep) reportedError() string {
	if s.hasHung() {
		return "timeout"
	}
	if s.errorName != "" || s.controlFlow || s.kind != event.LLMCalled || hasTokens(s) || !s.isLastWithin(s.outer) {
		return s.errorName
	}
	return s.outer.reportedError()
}
