package span

import (
	"cmp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// View provides the fields of a step. A [Step] provides only the fields of its own span. After deduplication, a view also
// provides the fields that only a duplicate of the span has.
type View interface {
	Text(Field) string
	Amount(Field) (float64, bool)
	step() *Step
}

func (s *Step) step() *Step { return s }

// ModelOf returns the requested model. If only the responding model is known, ModelOf removes
// its date suffix, so that each model has a single name.
func ModelOf(v View) string {
	return cmp.Or(v.Text(Model), withoutDate(v.Text(ResponseModel)))
}

// ToolOf returns the name of the tool that a tool call has used.
func ToolOf(v View) string {
	return TruncateName(cmp.Or(v.Text(Tool), v.Text(Entity), v.step().defaultName))
}

// AgentOf returns the name of the agent in an agent run.
func AgentOf(v View) string {
	return TruncateName(cmp.Or(v.Text(AgentName), v.Text(Entity), v.Text(AgentID), v.step().defaultName))
}

// EnvironmentOf returns the deployment environment of the span's process in lower case, or "".
func EnvironmentOf(v View) string {
	return strings.ToLower(cmp.Or(v.Text(Environment), v.step().resource.attrs.field(Environment)))
}

// SegmentOf returns the segment that the span names, or "". The user's own attribute on the resource overrides its value.
func SegmentOf(v View) string {
	name := v.Text(Segment)
	if name != "" && v.step().resourceOverrides(customSegment) {
		return v.step().ResourceSegment()
	}
	return name
}

// MayHaveOwnCalls reports whether the span is an agent run with token counts that may not appear in
// any LLM call span. If no LLM call span is found under the agent, the tokens are counted as one
// LLM call.
func MayHaveOwnCalls(v View) bool {
	s := v.step()
	return s.kind == event.AgentFinished && !s.sumsChildren && HasTokens(v)
}

// HasTokens reports whether the span has any input or output tokens.
func HasTokens(v View) bool {
	in, _ := v.Amount(InputTokens)
	out, _ := v.Amount(OutputTokens)
	return in+out > 0
}

// SecondsToFirstChunk returns the time from the start of an LLM call to the first chunk of its response.
func SecondsToFirstChunk(v View) (float64, bool) {
	if milliseconds, ok := v.Amount(FirstChunkMillis); ok {
		return milliseconds / 1000, true
	}
	return v.Amount(FirstChunk)
}

// HasOutput reports whether the span shows that a model has produced output. A stream that is
// canceled usually has no token counts, but it may have the time of its first chunk or the text so far.
func HasOutput(v View) bool {
	s := v.step()
	outputTokens, _ := v.Amount(OutputTokens)
	firstChunk, _ := SecondsToFirstChunk(v)
	ranToEnd := s.Succeeded() && s.HasFinalAnswer()
	return outputTokens > 0 || firstChunk > 0 || ranToEnd || s.attrs.flag(hasReplyAttribute)
}
