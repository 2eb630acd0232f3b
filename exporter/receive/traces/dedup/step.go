package dedup

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// classified names the embedded result of classification.
type classified = span.Step

// Step is a classified span together with its relations to other spans, such as its parent and its duplicates.
type Step struct {
	*classified
	idDigest, parentDigest digest

	parentStep *Step   // the parent span's step, if it is in the same request
	duplicate  bool    // another step is counted instead of this step
	inner      []*Step // steps in the same request that are counted instead of this step
	outer      *Step   // the enclosing span that reports the same activity, or nil
	twins      []*Step // duplicates from other instrumentations that do not enclose this step
	usageTwin  digest  // ID of the usage record of this call, or of the call of this usage record
	reported   bool    // an earlier request already produced the event for this call or agent run
	called     bool    // the agent's LLM calls have their own spans, so its token total must not be counted again
	sumOf      *Step   // an earlier LLM call whose tokens are included in this step's counts
	depth      int     // nesting depth, counting only LLM calls, tool calls and agent runs
	walk       int     // for cycle detection: which walk of breakCycles first visited this step; 0 if none has

	work workOutcome // the outcomes of the nested LLM calls and agent runs

	segment      Segment // from the span or its nearest ancestor that has a segment
	segmentKnown bool    // segmentMemory.inherit has visited the step
}

// Alone returns a step that has neither a parent nor duplicates.
func Alone(s *span.Step) *Step { return &Step{classified: s} }

// DuplicateOf returns the step of the same request that is counted instead of s, or nil.
func (s *Step) DuplicateOf() *Step {
	if !s.duplicate || len(s.inner) == 0 {
		return nil
	}
	return s.inner[0]
}

// HasOwnEvent reports whether the span is an LLM call, tool call or agent run that is counted
// rather than dropped as a duplicate. Evaluations are not considered.
func (s *Step) HasOwnEvent() bool {
	for o := s; o != nil; o = o.outer {
		if o.reported {
			return false
		}
	}
	return s.IsActivity() && !s.duplicate
}

// HasOwnCalls reports whether an agent's token counts come from LLM calls that have no spans.
func (s *Step) HasOwnCalls() bool {
	for o := s; o != nil; o = o.outer {
		if o.called {
			return false
		}
	}
	return span.MayHaveOwnCalls(s)
}

// Text returns the value of a field as a string. If the step's own span lacks the field, it looks
// in the spans that duplicate it.
func (s *Step) Text(f span.Field) string {
	if text := s.classified.Text(f); text != "" {
		return text
	}
	for _, t := range s.twins {
		if text := t.Text(f); text != "" {
			return text
		}
	}
	if s.isLastWithin(s.outer) {
		return s.outer.Text(f)
	}
	return ""
}

// Inherited returns the value of a field as a string. If the step lacks the field, it uses the
// nearest ancestor that has it.
func (s *Step) Inherited(f span.Field) string {
	o := s
	for range span.MaxLevels {
		if o == nil {
			break
		}
		if text := o.Text(f); text != "" {
			return text
		}
		o = o.parentStep
	}
	return ""
}

// Amount returns the value of a numeric field, such as a token count. If the step's own span lacks the field, it looks in the
// spans that duplicate it. An enclosing span may hold the total of several inner calls, such as
// retries. To count that total once, only the last inner call takes it, and only if no inner call
// has its own value.
func (s *Step) Amount(f span.Field) (float64, bool) {
	if n, ok := s.classified.Amount(f); ok {
		return n, true
	}
	for _, t := range s.twins {
		if n, ok := t.Amount(f); ok {
			return n, true
		}
	}
	hasOwnValue := func(inner *Step) bool {
		_, ok := inner.classified.Amount(f)
		return ok
	}
	if !s.isLastWithin(s.outer) || slices.ContainsFunc(s.outer.inner, hasOwnValue) {
		return 0, false
	}
	return s.outer.Amount(f)
}

func (s *Step) isLastWithin(o *Step) bool {
	return o != nil && o.inner[len(o.inner)-1] == s
}

// clockRounding is how much two measurements of the same time can differ, because some SDKs count in milliseconds.
const clockRounding = 5 * time.Millisecond

// TimedSpan returns the span that provides the duration of a call, or nil. A span that is shorter than the time to the first
// chunk covers only a part of the call, such as the creation of the stream, so a duplicate takes its place.
func (s *Step) TimedSpan() *Step {
	firstChunk, _ := span.SecondsToFirstChunk(s)
	for o := s; o != nil; o = o.outer {
		for _, timed := range append([]*Step{o}, o.twins...) {
			if timed.Duration().Seconds() >= firstChunk-clockRounding.Seconds() {
				return timed
			}
		}
	}
	return nil
}

// minHangTime is how long a canceled LLM call must have gone without a response to count as failed.
const minHangTime = 10 * time.Second

// hasHung reports whether an LLM call was canceled after a long wait without any response. Some SDKs,
// such as OpenAI's for JavaScript, report a timeout in the same words as a user's stop.
func (s *Step) hasHung() bool {
	if s.Kind() != event.LLMCalled || !s.WasCanceled() || s.Duration() < minHangTime {
		return false
	}
	return !s.hasResponse()
}

// hasResponse reports whether the span, or a nested span for the same call, shows that the provider has begun to respond.
func (s *Step) hasResponse() bool {
	return span.HasOutput(s) || s.Text(span.ResponseID) != "" || slices.ContainsFunc(s.inner, (*Step).hasResponse)
}

// ReportedError returns the error for the step's event. An LLM call without tokens or an error takes
// the error of a span that duplicates it, because some frameworks, such as BeeAI, mark only the
// outer of two spans as failed. If the call has tokens, the model responded and the error is the
// framework's own.
func (s *Step) ReportedError() string {
	if s.hasHung() {
		return "timeout"
	}
	if s.ErrorName() != "" || s.EndedByControlFlow() || s.Kind() != event.LLMCalled || span.HasTokens(s) || !s.isLastWithin(s.outer) {
		return s.ErrorName()
	}
	return s.outer.ReportedError()
}

// Parent returns the parent span's step if it is in the same request, and nil otherwise.
func (s *Step) Parent() *Step { return s.parentStep }

// NearestSegment returns the segment of the span or of its nearest ancestor that has a segment.
func (s *Step) NearestSegment() Segment { return s.segment }
