package prices

import (
	"cmp"
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Audio holds the number of audio tokens in a call. They are included in the call's input and
// output tokens. CacheRead is included in both Input and the call's cache reads.
type Audio struct{ Input, Output, CacheRead uint64 }

// Cost returns the cost of a call in USD, computed in the same way as in LiteLLM. It fails if the
// call has tokens for which the model has no usable price.
func (m *Model) Cost(t event.Tokens, audio Audio) (float64, error) {
	r := m.ratesFor(t.Input)
	lacksOutputPrice := r.output == nil || r.output.err != nil
	if m.freeOutput && lacksOutputPrice {
		r.output = &rate{}
	}
	uncached := t.Input - min(t.Input, t.CacheRead+t.CacheWrite)
	visible := t.Output - min(t.Output, t.Reasoning)
	audioCached := min(audio.CacheRead, t.CacheRead)
	audioIn := min(audio.Input-min(audio.Input, audioCached), uncached)
	audioOut := min(audio.Output, visible)
	var usd float64
	for _, item := range [...]struct {
		tokens uint64
		price  *rate
		field  string // the field that supplies the price if there is no specific price
	}{
		{uncached - audioIn, r.input, inputField},
		{audioIn, cmp.Or(r.audioInput, r.input), inputField},
		{t.CacheRead - audioCached, cmp.Or(r.cacheRead, r.input), inputField},
		{audioCached, cmp.Or(r.audioCacheRead, r.cacheRead, r.audioInput, r.input), inputField},
		{t.CacheWrite, cmp.Or(r.cacheWrite, r.input), inputField},
		{visible - audioOut, r.output, outputField},
		{audioOut, cmp.Or(r.audioOutput, r.output), outputField},
		{t.Reasoning, cmp.Or(r.reasoning, r.output), outputField},
	} {
		switch {
		case item.tokens == 0:
		case item.price == nil:
			return 0, fmt.Errorf("%s is missing; set it to a price, or to 0 if the tokens are free", item.field)
		case item.price.err != nil:
			return 0, item.price.err
		default:
			usd += float64(item.tokens) * item.price.usd
		}
	}
	return usd, nil
}

// WithOptionalOutputPrice returns a copy of the model whose output tokens are free unless they have a price.
func (m *Model) WithOptionalOutputPrice() *Model {
	optional := *m
	optional.freeOutput = true
	return &optional
}

// ratesFor returns the prices for a call with the given number of input tokens.
func (m *Model) ratesFor(inputTokens uint64) rates {
	r := m.rates
	input := float64(inputTokens)
	for _, s := range m.longContext {
		if input > s.above {
			r.input = cmp.Or(s.input, r.input)
			r.output = cmp.Or(s.output, r.output)
			r.cacheRead = cmp.Or(s.cacheRead, r.cacheRead)
			r.cacheWrite = cmp.Or(s.cacheWrite, r.cacheWrite)
		}
	}
	for _, s := range m.tiers {
		if input <= s.above || s.input == nil {
			continue
		}
		r.input = s.input
		r.output = cmp.Or(s.output, m.output)
		r.reasoning = cmp.Or(s.reasoning, s.output, m.reasoning)
		r.cacheRead = s.cacheRead
		r.cacheWrite = s.cacheWrite
	}
	return r
}
