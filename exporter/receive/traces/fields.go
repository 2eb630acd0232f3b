package traces

import "github.com/bot-exporter/bot-exporter/collectors/event"

// field is a piece of information that different conventions store under different attribute names.
type field uint8

const (
	chat field = iota
	provider
	model         // the requested model
	responseModel // the model that responded, whose name changes with each dated version
	input
	output
	cacheRead
	cacheWrite
	reasoning
	firstChunk
	firstChunkMillis
	cost
	tool
	agentID
	agentName
	graphNode // node in a graph of agents
	entity    // name of the tool or agent, for conventions that use one attribute for both
	errorType
	environment
	total      // total number of tokens
	audioInput // audio tokens, which are also part of the input and output counts
	audioOutput
	audioCacheRead // audio tokens that are part of both audioInput and cacheRead
	responseID     // ID of the LLM response
	user
	language // the user's language
	version  // the bot's version
	segment  // the customer, plan or region
	numFields
)

// fieldSet has one bit for each field.
type fieldSet uint32

const _ fieldSet = 1 << (numFields - 1) // fails to compile if there are too many fields

// allows reports whether an event can hold the value of a numeric field.
func (f field) allows(n float64) bool {
	switch {
	case n < 0:
		return false
	case f == cost:
		return n <= event.MaxCost
	case f == firstChunk:
		return n <= event.MaxSeconds
	case f == firstChunkMillis:
		return n <= event.MaxSeconds*1000
	}
	return isTokenCount(n)
}

// text returns the value of a field as a string, or "" if the span lacks the field.
func (s *Span) text(f field) string { return s.attrs.field(f) }

// amount returns the value of a numeric field. It ignores values that an event cannot hold.
func (s *Span) amount(f field) (float64, bool) {
	for _, name := range s.attrs.namesOf(f) {
		n, ok := s.attrs.number(name)
		if ok && f.allows(n) {
			return n, true
		}
	}
	return 0, false
}

// field returns the first non-empty value among the attributes that can provide a field.
func (attrs attributes) field(f field) string {
	for _, name := range attrs.namesOf(f) {
		if text := attrs.text(name); text != "" {
			return text
		}
	}
	return ""
}
