package traces

import (
	"cmp"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// fillCall sets the event fields that LLM calls and tool calls have in common.
func (s *Step) fillCall(e *event.Event) {
	e.Error = event.ErrorType(s.ReportedError())
	e.Agent = s.actingAgent()
	timed := s.TimedSpan()
	hasTimes := timed != nil && timed.Start() != 0 && timed.Start() <= timed.End()
	if hasTimes && timed.Duration() <= event.MaxSeconds*time.Second {
		e.Duration = uint64(timed.Duration())
		e.HasDuration = true
	}
}

func (s *Step) fillToolCall(e *event.Event) {
	s.fillCall(e)
	e.Kind = event.ToolCalled
	e.Tool = span.ToolOf(s)
}

func (s *Step) fillLLMCall(e *event.Event) {
	s.fillCall(e)
	e.Kind = event.LLMCalled
	e.Operation = s.Operation()
	e.Model = cmp.Or(span.TruncateModel(span.ModelOf(s)), "unknown")
	e.Provider = span.ProviderOf(s, e.Model)
	e.Tokens = s.Usage()
	e.Cost, e.HasCost = billionths(s.cost())
	e.FirstChunk, e.HasFirstChunk = billionths(span.SecondsToFirstChunk(s))
}

// cost returns the cost of an LLM call. A cost of zero means that the sender does not know the price, unless the call has
// failed without using tokens.
func (s *Step) cost() (float64, bool) {
	cost, ok := s.Amount(span.Cost)
	if ok && cost == 0 {
		return 0, s.ErrorName() != "" && !span.HasTokens(s)
	}
	return cost, ok
}

// billionths converts an optional number to the unit in which events hold costs, scores and seconds.
func billionths(n float64, ok bool) (uint64, bool) {
	return uint64(math.Round(n * 1e9)), ok
}

// actingAgent returns the step's own agent, or else the nearest enclosing agent. The result is empty if there is none.
func (s *Step) actingAgent() event.Agent {
	o := s.Step
	for level := 0; level < span.MaxLevels && o != nil; level++ {
		id := span.ShortenID(o.Text(span.AgentID))
		name := span.TruncateName(o.Text(span.AgentName))
		if o.IsAgent() && o.AgentKind() == event.KindAgent {
			name = span.AgentOf(o)
		}
		if name != "" || id != "" {
			return event.Agent{ID: cmp.Or(id, name), Name: cmp.Or(name, id)}
		}
		o = o.Parent()
	}
	return event.Agent{}
}
