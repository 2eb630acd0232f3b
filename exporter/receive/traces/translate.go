package traces

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Translator converts spans into events. It calls Emit for each valid event and Reject for each
// event that fails validation. The event that Emit gets is valid only during the call.
type Translator struct {
	event.Config
	span.Path
	Emit   func(s *Step, e *event.Event, payload []byte)
	Reject func(s *Step, why *event.Reject, text string)

	// These fields are reused between events.
	decoder           *event.Decoder
	event             event.Event
	source, sourceBot string
}

// Memory holds what a receiver has learned from earlier requests. The zero value is ready to use, and it is safe for concurrent use.
type Memory struct {
	dedup.Deduplicator
	scales span.ScoreScales
}

// Translate converts the spans of one request into events. It classifies each span as an LLM call,
// tool call, agent run or none of these. It then drops duplicates, including those of spans in
// earlier requests, and emits the events.
func (t *Translator) Translate(spans []*span.Span, memory *Memory, from *dedup.Delivery) []*Step {
	classified := span.ClassifyAll(spans, t.Path)
	span.ReconcileOutcomes(classified)
	memory.scales.Decide(classified)

	steps := make([]*Step, len(spans))
	storage := make([]Step, len(spans))
	for i, merged := range memory.Request(classified, from) {
		storage[i].Step = merged
		steps[i] = &storage[i]
		t.write(steps[i])
	}
	return steps
}

func (t *Translator) write(s *Step) {
	if s.HasOwnEvent() && !t.writeActivity(s) {
		return
	}
	rejected := false
	for i := range s.Evaluations() {
		switch e := &s.Evaluations()[i]; {
		case e.ByUser() && s.InChats(): // writeVote handles user feedback
		case e.Problem() != "": // the span's other evaluations still count, and the span is rejected only once
			rejected = rejected || !t.writeEvaluation(s, i)
		case !t.writeEvaluation(s, i):
			return
		}
	}
}

func (t *Translator) writeEvaluation(s *Step, i int) bool {
	e := &s.Evaluations()[i]
	if problem := e.Problem(); problem != "" {
		why := &event.Reject{Reason: event.InvalidValue, Kind: event.EvaluationGiven, Field: "data.score"}
		t.Reject(s, why, fmt.Sprintf("span %q: %s", s.Name(), problem))
		return false
	}
	d := eventData{evaluator: e.Name(), label: e.Label(), score: e.Score()}
	return t.writeStepEvent(s, event.EvaluationGiven, fmt.Sprintf("/evaluation/%d", i), s.End(), d)
}

// writeActivity emits the events for an LLM call, tool call or agent run, and reports whether they
// were valid.
func (t *Translator) writeActivity(s *Step) bool {
	d := eventData{err: s.ReportedError(), duration: s.seconds(), agent: s.actingAgent()}
	switch s.Kind() {
	case event.LLMCalled:
		s.addLLMFields(&d)
	case event.ToolCalled:
		d.tool = span.ToolOf(s)
	case event.AgentFinished:
		agent := &agentRef{span.ShortenID(cmp.Or(s.Text(span.AgentID), span.AgentOf(s))), span.AgentOf(s), s.AgentKind().String()}
		if !t.writeStepEvent(s, event.AgentTriggered, "/start", s.Start(), eventData{agent: agent}) {
			return false // the remaining events would be invalid for the same reason
		}
		if s.HasOwnCalls() {
			s.addLLMFields(&d)
			d.operation = event.OperationChat.String()
			t.writeStepEvent(s, event.LLMCalled, "/call", s.End(), d)
		}
		d = eventData{agent: agent, result: event.Success.String()}
		if s.ErrorName() != "" {
			d.result = event.Failed.String()
		}
	}
	return t.writeStepEvent(s, s.Kind(), "", cmp.Or(s.End(), s.Start()), d)
}

// actingAgent returns the step's own agent, or else the nearest enclosing agent. It returns nil if
// there is none.
func (s *Step) actingAgent() *agentRef {
	o := s.Step
	for range span.MaxLevels {
		name, id := span.TruncateName(o.Text(span.AgentName)), span.ShortenID(o.Text(span.AgentID))
		if o.Kind() == event.AgentFinished && o.AgentKind() == event.KindAgent {
			name = span.AgentOf(o)
		}
		if name+id != "" {
			return &agentRef{id: cmp.Or(id, name), name: cmp.Or(name, id)}
		}
		if o = o.Parent(); o == nil {
			break
		}
	}
	return nil
}

// addLLMFields fills in the event fields that describe an LLM call.
func (s *Step) addLLMFields(d *eventData) {
	d.operation = s.Operation().String()
	d.model = cmp.Or(span.TruncateModel(span.ModelOf(s)), "unknown")
	d.provider = span.ProviderOf(s, d.model)
	u := s.Usage()
	d.inputTokens, d.outputTokens, d.cacheRead, d.cacheWrite, d.reasoning = u.Input, u.Output, u.CacheRead, u.CacheWrite, u.Reasoning
	if d.cost = optional(s.Amount(span.Cost)); d.cost != nil && *d.cost == 0 && (span.HasTokens(s) || s.ErrorName() == "") {
		d.cost = nil // a zero cost means that the sender does not know the price
	}
	d.firstChunk = optional(s.Amount(span.FirstChunk))
	if ms, ok := s.Amount(span.FirstChunkMillis); ok {
		d.firstChunk = &[]float64{ms / 1000}[0]
	}
}

// seconds returns the step's duration, or nil if a timestamp is missing or the duration exceeds the
// event schema's limit.
func (s *Step) seconds() *float64 {
	d := s.Duration().Seconds()
	return optional(d, s.Start() != 0 && s.Start() <= s.End() && d <= event.MaxSeconds)
}

// writeStepEvent emits an event about a step and reports whether it was valid.
func (t *Translator) writeStepEvent(s *Step, kind event.Kind, suffix string, at uint64, d eventData) bool {
	d.bot, d.env, d.channel, d.chat = s.Bot(), s.environment(), cmp.Or(s.Channel(), "web"), s.chatID()
	if s.turn != nil {
		d.channel = s.turn.Origin().Channel
		at = s.turn.Corrected(at)
	}
	if s.turn != nil && s.turn.Origin().Bot == s.Bot() {
		d.version = s.turn.Origin().Version
	}
	if d.version == "" && kind != event.EvaluationGiven { // an evaluator is often a service with its own version
		d.version = s.BotVersion()
	}
	if d.chat == "" && (kind == event.AgentTriggered || kind == event.AgentFinished) { // agent events require a chat, so use the trace ID
		d.chat, _, _ = strings.Cut(s.ID(), "/")
	}
	d.segment = s.eventSegment()
	id := s.ID()
	if id != "" { // an empty ID must stay empty so that validation rejects it
		id += suffix
	}
	return t.writeEvent(s, kind, id, at, d)
}

// writeEvent encodes and validates an event, passes it to Emit or Reject, and reports whether it
// was valid.
func (t *Translator) writeEvent(s *Step, kind event.Kind, id string, at uint64, d eventData) bool {
	if t.source == "" || t.sourceBot != d.bot {
		t.source, t.sourceBot = span.ShortenID("/opentelemetry/"+d.bot), d.bot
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
	t.Reject(s, reject, fmt.Sprintf("span %q: %s", s.Name(), lint.New(t.Config).Summary(nil, payload)))
	return false
}
