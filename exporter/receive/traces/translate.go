package traces

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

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
	buffer            []byte
	source, sourceBot string
}

// prepare allocates the reused fields, unless they exist.
func (t *Translator) prepare() {
	if t.decoder == nil {
		t.decoder = event.NewDecoder(t.Config)
		t.buffer = make([]byte, 0, 1<<10)
	}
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
	given := event.Event{Kind: event.EvaluationGiven, Evaluator: e.Name(), Label: e.Label()}
	given.Grade, given.HasGrade = billionths(e.Score())
	return t.writeStepEvent(s, fmt.Sprintf("/evaluation/%d", i), s.End(), &given)
}

// writeActivity emits the events for an LLM call, tool call or agent run, and reports whether they
// were valid.
func (t *Translator) writeActivity(s *Step) bool {
	var e event.Event
	switch s.Kind() {
	case event.AgentFinished:
		return t.writeAgentRun(s)
	case event.LLMCalled:
		s.fillLLMCall(&e)
	case event.ToolCalled:
		s.fillToolCall(&e)
	}
	return t.writeStepEvent(s, "", cmp.Or(s.End(), s.Start()), &e)
}

func (t *Translator) writeAgentRun(s *Step) bool {
	name := span.AgentOf(s)
	agent := event.Agent{ID: span.ShortenID(cmp.Or(s.Text(span.AgentID), name)), Name: name, Kind: s.AgentKind()}
	if !t.writeStepEvent(s, "/start", s.Start(), &event.Event{Kind: event.AgentTriggered, Agent: agent}) {
		return false // the remaining events would be invalid for the same reason
	}
	if s.HasOwnCalls() {
		var call event.Event
		s.fillLLMCall(&call)
		t.writeStepEvent(s, "/call", s.End(), &call)
	}
	finished := event.Event{Kind: event.AgentFinished, Agent: agent, Result: event.Success}
	if s.runFailed() {
		finished.Result = event.Failed
	}
	return t.writeStepEvent(s, "", cmp.Or(s.End(), s.Start()), &finished)
}

// writeStepEvent emits an event about a step and reports whether it was valid. The event's ID is the span's ID with the suffix.
func (t *Translator) writeStepEvent(s *Step, suffix string, at uint64, e *event.Event) bool {
	e.Bot = s.Bot()
	e.Env = s.environment()
	e.Channel = cmp.Or(s.Channel(), "web")
	e.Chat = s.chatID()
	e.Segment = s.eventSegment()
	if s.InTurn() {
		at = s.turn.Corrected(at)
		origin := s.turn.Origin()
		e.Channel = origin.Channel
		if origin.Bot == e.Bot {
			e.Version = origin.Version
		}
	}
	if e.Version == "" && e.Kind != event.EvaluationGiven { // an evaluator is often a service with its own version
		e.Version = s.BotVersion()
	}
	if e.Kind == event.AgentTriggered || e.Kind == event.AgentFinished { // agent events require a chat
		e.Chat = cmp.Or(e.Chat, s.Trace())
	}
	if s.ID() != "" { // an empty ID must stay empty so that validation rejects it
		e.ID = s.ID() + suffix
	}
	return t.writeEvent(s, at, e)
}

// writeEvent encodes and validates an event, passes it to Emit or Reject, and reports whether it
// was valid.
func (t *Translator) writeEvent(s *Step, at uint64, e *event.Event) bool {
	t.prepare()
	if t.source == "" || t.sourceBot != e.Bot {
		t.source = span.ShortenID("/opentelemetry/" + e.Bot)
		t.sourceBot = e.Bot
	}
	t.event = *e // encoding a copy keeps e on the caller's stack
	t.event.Source = t.source
	t.event.Time = int64(at)
	t.event.HasTime = at != 0
	t.buffer = t.event.AppendJSON(t.buffer[:0], t.TypePrefix)
	payload := bytes.Clone(t.buffer)

	t.event = event.Event{}
	reject, invalid := errors.AsType[*event.Reject](t.decoder.Decode(nil, payload, &t.event))
	if !invalid {
		t.Emit(s, &t.event, payload)
		return true
	}
	t.Reject(s, reject, fmt.Sprintf("span %q: %s", s.Name(), lint.New(t.Config).Summary(nil, payload)))
	return false
}
