package traces

import (
	"cmp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// view provides the fields of a step. A [classifiedStep] provides only the fields of its own span. After deduplication, a view also
// provides the fields that only a duplicate of the span has.
type view interface {
	text(field) string
	amount(field) (float64, bool)
	step() *classifiedStep
}

func (s *classifiedStep) step() *classifiedStep { return s }

// modelOf returns the requested model. If only the responding model is known, modelOf removes
// its date suffix, so that each model has a single name.
func modelOf(v view) string {
	return cmp.Or(v.text(model), withoutDate(v.text(responseModel)))
}

// toolOf returns the name of the tool that a tool call has used.
func toolOf(v view) string {
	return TruncateName(cmp.Or(v.text(tool), v.text(entity), v.step().defaultName))
}

// agentOf returns the name of the agent in an agent run.
func agentOf(v view) string {
	return TruncateName(cmp.Or(v.text(agentName), v.text(entity), v.text(agentID), v.step().defaultName))
}

// environmentOf returns the deployment environment of the span's process in lower case, or "".
func environmentOf(v view) string {
	return strings.ToLower(cmp.Or(v.text(environment), v.step().resource.attrs.field(environment)))
}

// segmentOf returns the segment that the span names, or "". The user's own attribute on the resource overrides its value.
func segmentOf(v view) string {
	name := v.text(segment)
	if name != "" && v.step().resourceOverrides(customSegment) {
		return v.step().resourceSegment()
	}
	return name
}

// mayHaveOwnCalls reports whether the span is an agent run with token counts that may not appear in
// any LLM call span. If no LLM call span is found under the agent, the tokens are counted as one
// LLM call.
func mayHaveOwnCalls(v view) bool {
	s := v.step()
	return s.kind == event.AgentFinished && !s.sumsChildren && hasTokens(v)
}

// hasTokens reports whether the span has any input or output tokens.
func hasTokens(v view) bool {
	in, _ := v.amount(input)
	out, _ := v.amount(output)
	return in+out > 0
}

// hasOutput reports whether the span shows that a model has produced output. A stream that is
// canceled usually has no token counts, but it may have the time of its first chunk or the text so far.
func hasOutput(v view) bool {
	s := v.step()
	outputTokens, _ := v.amount(output)
	seconds, _ := v.amount(firstChunk)
	milliseconds, _ := v.amount(firstChunkMillis)
	hasFirstChunk := seconds > 0 || milliseconds > 0
	ranToEnd := s.Succeeded() && s.hasFinalAnswer()
	return outputTokens > 0 || hasFirstChunk || ranToEnd || s.attrs.flag(hasReplyAttribute)
}
