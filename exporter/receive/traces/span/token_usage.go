package span

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// UsageOf returns the step's token counts, corrected for providers that leave cached tokens out of
// the input count or reasoning tokens out of the output count. Cached tokens are added to the input
// in three cases: the span's total shows that they are missing, they exceed the input, or
// the instrumentation is known to exclude them. Otherwise, if the total exceeds input plus output,
// the difference is added to the output as reasoning tokens. For embeddings, the total stands in for
// a missing input count.
func UsageOf(v View) event.Tokens {
	s := v.step()
	in, knowsIn := v.Amount(InputTokens)
	out, knowsOut := v.Amount(OutputTokens)
	read, _ := v.Amount(CacheRead)
	written, _ := v.Amount(CacheWrite)
	thoughts, _ := v.Amount(Reasoning)
	if !knowsIn && !knowsOut && s.operation == event.OperationEmbeddings {
		in, knowsIn = v.Amount(TotalTokens)
	}
	cached := read + written
	missing := s.total() - in - out
	switch {
	case cached > 0 && thoughts > 0 && missing == cached+thoughts:
		in += cached
		out += thoughts
	case missing > 0 && missing == cached, cached > in, s.inputExcludesCache(v.Text(Provider)):
		in += cached
	case missing > 0 && knowsIn && knowsOut:
		out += missing
		thoughts = max(thoughts, missing)
	}
	return event.Tokens{
		Input:      uint64(min(in, event.MaxTokens)),
		Output:     uint64(min(out, event.MaxTokens)),
		CacheRead:  uint64(read),
		CacheWrite: uint64(written),
		Reasoning:  uint64(thoughts),
	}
}

// adoptEventUsage copies token counts from the events of an LLM call to its span, if the span has
// none. A stream may report a running total in several events, so the highest value is used. The
// decoders call adoptEventUsage, because [Pack] does not store these events.
func (s *Span) adoptEventUsage() {
	var found attributes
	for _, e := range s.events {
		for _, a := range e.attrs {
			// An evaluation may report the tokens of the model that made it.
			if a.fields == 0 || !strings.HasPrefix(a.name, "gen_ai.usage.") || e.attrs.get("gen_ai.evaluation.name") != nil {
				continue
			}
			found.keepHighest(a)
		}
	}
	if found != nil && s.mayBeCallWithoutTokens() {
		s.attrs = slices.Concat(s.attrs, found)
	}
}

// keepHighest adds a numeric attribute, unless the list has a higher value for its name.
func (attrs *attributes) keepHighest(a attribute) {
	n, isNumeric := attributes{a}.number(a.name)
	switch highest, known := attrs.number(a.name); {
	case !isNumeric:
	case !known:
		*attrs = append(*attrs, a)
	case n > highest:
		*attrs.get(a.name) = a
	}
}

// mayBeCallWithoutTokens reports whether a span that has not been classified yet has no token counts,
// and either has the operation of an LLM call or names a model and no other operation.
func (s *Span) mayBeCallWithoutTokens() bool {
	step := &Step{Span: s}
	if HasTokens(step) {
		return false
	}
	operation := genAI.activities[s.attrs.text(genAI.attribute)]
	if operation.known {
		return operation.kind == event.LLMCalled
	}
	return ModelOf(step) != ""
}

// total returns the span's total token count if the span also has input and output counts, and 0
// otherwise.
func (s *Step) total() float64 {
	all, ok := s.Amount(TotalTokens)
	_, in := s.Amount(InputTokens)
	_, out := s.Amount(OutputTokens)
	if !ok || !in || !out {
		return 0
	}
	return all
}

// inputExcludesCache reports whether the instrumentation is known to exclude cached tokens from the
// input count, as Anthropic's API does.
func (s *Step) inputExcludesCache(provider string) bool {
	maker := NormalizeProvider(provider)
	switch {
	case strings.HasPrefix(s.scope, "openlit.") && strings.HasSuffix(s.scope, ".anthropic"):
		return true
	case s.scope == springBoot:
		return maker == "anthropic"
	// Vercel's AI SDK includes cached tokens only since version 6, which is also the first to send
	// the inputTokenDetails attributes.
	case s.attrs.get(vercel.attribute) != nil:
		if maker != "anthropic" && maker != "aws.bedrock" {
			return false
		}
		return s.attrs.get("ai.usage.inputTokenDetails.noCacheTokens") == nil &&
			s.attrs.get("ai.usage.inputTokenDetails.cacheReadTokens") == nil
	}
	return false
}

// PricingDetails holds the information that affects an LLM call's price but is not part of its
// event.
type PricingDetails struct {
	ResponseModel           string // the model that responded; the requested model may be a deployment or router name
	AudioInput, AudioOutput uint64 // audio tokens, which are included in the input and output counts
	AudioCacheRead          uint64 // the part of AudioInput that was read from the cache
}

// PricingOf returns the pricing details of an LLM call.
func PricingOf(v View) PricingDetails {
	in, _ := v.Amount(AudioInput)
	out, _ := v.Amount(AudioOutput)
	cached, _ := v.Amount(AudioCacheRead)
	name := cmp.Or(v.step().attrs.text(liteLLMProviderModel), v.Text(ResponseModel))
	return PricingDetails{name, uint64(in), uint64(out), uint64(cached)}
}
