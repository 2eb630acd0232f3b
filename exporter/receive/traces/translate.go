package traces

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
)

// Translator converts spans into events. It calls Emit for each valid event and Reject for each
// event that fails validation. The event that Emit gets is valid only during the call.
type Translator struct {
	event.Config
	Path
	Emit   func(s *Step, e *event.Event, payload []byte)
	Reject func(s *Step, why *event.Reject, text string)

	// These fields are reused between events.
	decoder           *event.Decoder
	event             event.Event
	source, sourceBot string
}

// Memory holds what a receiver has learned from earlier requests. The zero value is ready to use, and it is safe for concurrent use.
type Memory struct {
	Deduplicator
	scales scoreScales
}

// Translate converts the spans of one request into events. It classifies each span as an LLM call,
// tool call, agent run or none of these. It then drops duplicates, including those of spans in
// earlier requests, and emits the events.
func (t *Translator) Translate(spans []*Span, memory *Memory, from *Delivery) []*Step {
	classified := classifyAll(spans, t.Path)
	reconcileOutcomes(classified)
	memory.scales.decide(classified)

	steps := make([]*Step, len(spans))
	storage := make([]Step, len(spans))
	for i, merged := range memory.request(classified, from) {
		storage[i].mergedStep = merged
		steps[i] = &storage[i]
		t.write(steps[i])
	}
	return steps
}

func (t *Translator) write(s *Step) {
	if s.hasOwnEvent() && !t.writeActivity(s) {
		return
	}
	rejected := false
	for i := range s.evaluations {
		switch e := &s.evaluations[i]; {
		case e.byUser && s.InChats(): // writeVote handles user feedback
		case e.problem() != "": // the span's other evaluations still count, and the span is rejected only once
			rejected = rejected || !t.writeEvaluation(s, i)
		case !t.writeEvaluation(s, i):
			return
		}
	}
}

func (t *Translator) writeEvaluation(s *Step, i int) bool {
	e := &s.evaluations[i]
	if problem := e.problem(); problem != "" {
		why := &event.Reject{Reason: event.InvalidValue, Kind: event.EvaluationGiven, Field: "data.score"}
		t.Reject(s, why, fmt.Sprintf("span %q: %s", s.name, problem))
		return false
	}
	d := eventData{evaluator: e.name, label: e.label, score: e.score()}
	return t.writeStepEvent(s, event.EvaluationGiven, fmt.Sprintf("/evaluation/%d", i), s.end, d)
}

// writeActivity emits the events for an LLM call, tool call or agent run, and reports whether they
// were valid.
func (t *Translator) writeActivity(s *Step) bool {
	d := eventData{err: s.reportedError(), duration: s.seconds(), agent: s.actingAgent()}
	switch s.kind {
	case event.LLMCalled:
		s.addLLMFields(&d)
	case event.ToolCalled:
		d.tool = toolOf(s)
	case event.AgentFinished:
		agent := &agentRef{shortenID(cmp.Or(s.text(agentID), agentOf(s))), agentOf(s), s.agent.String()}
		if !t.writeStepEvent(s, event.AgentTriggered, "/start", s.start, eventData{agent: agent}) {
			return false // the remaining events would be invalid for the same reason
		}
		if s.hasOwnCalls() {
			s.addLLMFields(&d)
			d.operation = event.OperationChat.String()
			t.writeStepEvent(s, event.LLMCalled, "/call", s.end, d)
		}
		d = eventData{agent: agent, result: event.Success.String()}
		if s.errorName != "" {
			d.result = event.Failed.String()
		}
	}
	return t.writeStepEvent(s, s.kind, "", cmp.Or(s.end, s.start), d)
}

// actingAgent returns the step's own agent, or else the nearest enclosing agent. It returns nil if
// there is none.
func (s *Step) actingAgent() *agentRef {
	o := s.mergedStep
	for range maxLevels {
		name, id := TruncateName(o.text(agentName)), shortenID(o.text(agentID))
		if o.kind == event.AgentFinished && o.agent == event.KindAgent {
			name = agentOf(o)
		}
		if name+id != "" {
			return &agentRef{id: cmp.Or(id, name), name: cmp.Or(name, id)}
		}
		if o = o.parentStep; o == nil {
			break
		}
	}
	return nil
}

// addLLMFields fills in the event fields that describe an LLM call.
func (s *Step) addLLMFields(d *eventData) {
	d.operation = s.operation.String()
	d.model = cmp.Or(truncateModel(modelOf(s)), "unknown")
	d.provider = providerOf(s, d.model)
	u := s.usage()
	d.inputTokens, d.outputTokens, d.cacheRead, d.cacheWrite, d.reasoning = u.input, u.output, u.cacheRead, u.cacheWrite, u.reasoning
	if d.cost = optional(s.amount(cost)); d.cost != nil && *d.cost == 0 && (hasTokens(s) || s.errorName == "") {
		d.cost = nil // a zero cost means that the sender does not know the price
	}
	d.firstChunk = optional(s.amount(firstChunk))
	if ms, ok := s.amount(firstChunkMillis); ok {
		d.firstChunk = &[]float64{ms / 1000}[0]
	}
}

// seconds returns the step's duration, or nil if a timestamp is missing or the duration exceeds the
// event schema's limit.
func (s *Step) seconds() *float64 {
	d := s.duration().Seconds()
	return optional(d, s.start != 0 && s.start <= s.end && d <= event.MaxSeconds)
}

// writeStepEvent emits an event about a step and reports whether it was valid.
func (t *Translator) writeStepEvent(s *Step, kind event.Kind, suffix string, at uint64, d eventData) bool {
	d.bot, d.env, d.channel, d.chat = s.bot, s.environment(), cmp.Or(s.channel, "web"), s.chatID()
	if s.turn != nil {
		d.channel = s.turn.source().channel
		at = s.turn.corrected(at)
	}
	if s.turn != nil && s.turn.source().bot == s.bot {
		d.version = s.turn.source().version
	}
	if d.version == "" && kind != event.EvaluationGiven { // an evaluator is often a service with its own version
		d.version = s.botVersion()
	}
	if d.chat == "" && (kind == event.AgentTriggered || kind == event.AgentFinished) { // agent events require a chat, so use the trace ID
		d.chat, _, _ = strings.Cut(s.id, "/")
	}
	d.segment = s.eventSegment()
	id := s.id
	if id != "" { // an empty ID must stay empty so that validation rejects it
		id += suffix
	}
	return t.writeEvent(s, kind, id, at, d)
}

// writeEvent encodes and validates an event, passes it to Emit or Reject, and reports whether it
// was valid.
func (t *Translator) writeEvent(s *Step, kind event.Kind, id string, at uint64, d eventData) bool {
	if t.source == "" || t.sourceBot != d.bot {
		t.source, t.sourceBot = shortenID("/opentelemetry/"+d.bot), d.bot
	}
	payload := d.marshal(id, t.source, cmp.Or(t.TypePrefix, event.DefaultTypePrefix)+kind.String(), at)
	if t.decoder == nil {
		t.decoder = event.NewDecoder(t.Config)
	}
	t.event = event.Event{}
	reject, invalid := errors.AsType[*event.Reject](t.decoder.Decode(nil, payload, &t.event))
	if !invalid {
		t.Emit(s, &t.event, payload)
		return true
	}
	t.Reject(s, reject, fmt.Sprintf("span %q: %s", s.name, lint.New(t.Config).Summary(nil, payload)))
	return false
}
