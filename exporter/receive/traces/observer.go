package traces

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// Observer follows the processing of spans for diagnostics. It must not modify or keep its arguments.
type Observer interface {
	// Received is called with decoded spans. The argument "chats" says whether they go to a [turns.Assembler].
	Received(spans []*span.Span, path span.Path, chats bool)
	// Translated is called after spans were converted into events.
	Translated(*Outcome)
	// Waiting is called with the result of [turns.Assembler.Waits].
	Waiting(map[string]turns.Wait)
}

// Outcome is the result of one translation.
type Outcome struct {
	Steps  []*Step
	Turns  []turns.Summary
	Events []Emitted
}

// Emitted holds the parts of an event that diagnostics need.
type Emitted struct {
	Step                      *Step
	Bot                       string // the bot of a turn can differ from the bot of its steps
	Name                      string // the model or the tool
	InputTokens, OutputTokens uint64
	Kind                      event.Kind
	Operation                 event.Operation
	Priced, HasChat           bool
}

// Add records an event from [Translator.Emit]. The argument "costAdded" says whether a price list has provided its cost.
func (o *Outcome) Add(s *Step, e *event.Event, costAdded bool) {
	name := e.Model
	if e.Kind == event.ToolCalled {
		name = e.Tool
	}
	o.Events = append(o.Events, Emitted{
		Step: s, Bot: e.Bot, Name: name, InputTokens: e.Tokens.Input, OutputTokens: e.Tokens.Output,
		Kind: e.Kind, Operation: e.Operation, Priced: e.HasCost || costAdded, HasChat: e.Chat != "",
	})
}
