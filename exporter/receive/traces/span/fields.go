package span

import "github.com/bot-exporter/bot-exporter/collectors/event"

// Field is a piece of information that different conventions store under different attribute names.
type Field uint8

// These are the fields.
const (
	Chat Field = iota
	Provider
	Model         // the requested model
	ResponseModel // the model that responded, whose name changes with each dated version
	InputTokens
	OutputTokens
	CacheRead
	CacheWrite
	Reasoning
	FirstChunk
	FirstChunkMillis
	Cost
	Tool
	AgentID
	AgentName
	GraphNode // node in a graph of agents
	Entity    // name of the tool or agent, for conventions that use one attribute for both
	ErrorType
	Environment
	TotalTokens // total number of tokens
	AudioInput  // audio tokens, which are also part of the input and output counts
	AudioOutput
	AudioCacheRead // audio tokens that are part of both AudioInput and CacheRead
	ResponseID     // ID of the LLM response
	User
	Language // the user's language
	Version  // the bot's version
	Segment  // the customer, plan or region
	numFields
)

// fieldSet has one bit for each field.
type fieldSet uint32

const _ fieldSet = 1 << (numFields - 1) // fails to compile if there are too many fields

// allows reports whether an event can hold the value of a numeric field.
func (f Field) allows(n float64) bool {
	switch {
	case n < 0:
		return false
	case f == Cost:
		return n <= event.MaxCost
	case f == FirstChunk:
		return n <= event.MaxSeconds
	case f == FirstChunkMillis:
		return n <= event.MaxSeconds*1000
	}
	return isTokenCount(n)
}

// Text returns the value of a field as a string, or "" if the span lacks the field.
func (s *Span) Text(f Field) string { return s.attrs.field(f) }

// Amount returns the value of a numeric field. It ignores values that an event cannot hold.
func (s *Span) Amount(f Field) (float64, bool) {
	for _, name := range s.attrs.namesOf(f) {
		n, ok := s.attrs.number(name)
		if ok && f.allows(n) {
			return n, true
		}
	}
	return 0, false
}

// field returns the first non-empty value among the attributes that can provide a field.
func (attrs attributes) field(f Field) string {
	for _, name := range attrs.namesOf(f) {
		if text := attrs.text(name); text != "" {
			return text
		}
	}
	return ""
}
