package simulate

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// model describes an LLM that bots call. The prices are only accurate to an order of magnitude.
type model struct {
	provider, name string
	operation      event.Operation
	speed          float64 // output tokens per second
	input, output  float64 // price per input and per output token, in millionths of the currency unit
	currency       string
	standby        *model // another provider's model, called if this model fails
}

// Each bot uses a different provider, so that one provider's outage does not affect both bots.
var (
	gemini  = model{"gcp.gemini", "gemini-2.5-flash", event.OperationGenerateContent, 180, 0.3, 2.5, "USD", nil}
	mistral = model{"mistral_ai", "mistral-medium", event.OperationChat, 90, 0.4, 2, "EUR", nil}

	shopModel   = model{"openai", "gpt-5-mini", event.OperationChat, 110, 0.25, 2, "USD", &gemini}
	shopAdvisor = model{"openai", "gpt-5", event.OperationChat, 70, 1.25, 10, "USD", &gemini}
	bankModel   = model{"anthropic", "claude-haiku-4-5", event.OperationChat, 130, 1, 5, "USD", &mistral}
	bankAdvisor = model{"anthropic", "claude-sonnet-4-5", event.OperationChat, 70, 3, 15, "USD", &mistral}

	embedder    = model{"openai", "text-embedding-3-small", event.OperationEmbeddings, 0, 0.02, 0, "USD", nil} // semantic search
	transcriber = model{"openai", "whisper-1", event.OperationOther, 0, 0, 0, "USD", nil}                      // speech to text
	// summarizer summarizes a chat for the human agent who takes over.
	summarizer = model{"mistral_ai", "mistral-small", event.OperationTextCompletion, 110, 0.1, 0.3, "EUR", nil}
)

// The error types of failed calls, and their relative frequencies.
var (
	failures       = [...]string{"rate_limit_exceeded", "timeout", "503", "context_length_exceeded"}
	failureWeights = weights(45, 25, 25, 5)
)

// call returns an llm.called event for the model. The took argument is the call's duration in
// nanoseconds.
func (m *model) call(took int64) event.Event {
	return event.Event{
		Kind: event.LLMCalled, Provider: m.provider, Model: m.name, Operation: m.operation, Currency: m.currency,
		HasDuration: true, Duration: uint64(took),
	}
}

func (m *model) failedCall(d rng, took int64) event.Event {
	e := m.call(took)
	e.Error = failures[d.pick(failureWeights)]
	return e
}

// successfulCall returns an llm.called event with token counts and a cost that fit its duration.
func (m *model) successfulCall(d rng, took int64) event.Event {
	e := m.call(took)
	t := &e.Tokens
	switch {
	case m.operation == event.OperationOther: // not billed by tokens
	case m.speed == 0:
		t.Input = 8 + uint64(20*d.ExpFloat64())
	default:
		first := int64(float64(took) * (0.15 + 0.25*d.Float64()))
		e.HasFirstChunk = true
		e.FirstChunk = uint64(first)
		t.Output = 1 + uint64(m.speed*float64(took-first)/float64(second))
		t.Input = 700 + uint64(900*math.Exp(0.6*d.NormFloat64()))
		instructions := t.Input * 6 / 10
		switch d.pickOfThree(0.6, 0.1) { // the system prompt repeats, so it is often cached
		case 0:
			t.CacheRead = instructions
		case 1:
			t.CacheWrite = instructions
		}
		if m.output > 5 { // expensive models use reasoning tokens
			t.Reasoning = t.Output / 3
		}
	}
	e.HasCost = true
	e.Cost = uint64(math.Round(1000 * (m.input*(float64(t.Input)-0.9*float64(t.CacheRead)) + m.output*float64(t.Output))))
	return e
}
