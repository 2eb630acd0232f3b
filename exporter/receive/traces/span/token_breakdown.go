package span

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// breakdown interprets a usage object whose keys are chosen by providers, frameworks and users. Such
// an object often describes the same tokens several times: under two names, by service tier, by
// modality or by cache lifetime.
type breakdown struct {
	input, output                    direction
	cacheRead, cacheWrite, reasoning subtotal
	cachedAudio, total               float64
	// openAIStyle is set if a key suggests that the input count includes cached tokens. Anthropic's
	// input count excludes them.
	openAIStyle bool
}

// direction holds the counts of either the input or the output.
type direction struct {
	known bool
	base  float64 // the count under a plain name such as "input", which may or may not include the details
	other float64 // the sum of the details other than cached and reasoning tokens
	audio float64
	// LangChain splits all tokens of a call with a service tier into cache reads or reasoning
	// (tierDetail) and the rest (tierRest).
	tierRest, tierDetail float64
}

// subtotal is a count that may be reported as a whole, in parts, or both.
type subtotal struct {
	known        bool
	whole, parts float64
}

func (s *subtotal) add(n float64, isPart bool) {
	s.known = true
	if isPart {
		s.parts += n
	} else {
		s.whole = max(s.whole, n)
	}
}

func (s subtotal) value() float64 { return max(s.whole, s.parts) }

// keyNoise removes the parts of a key that do not distinguish one count from another.
var keyNoise = strings.NewReplacer("_", "", "-", "", ".", "", "tokens", "", "token", "", "count", "")

// addAll adds the counts of a JSON object, as if each key began with the prefix.
func (b *breakdown) addAll(prefix, object string) {
	for key, n := range numbersIn(object) {
		if isTokenCount(n) {
			b.add(prefix+strings.ToLower(key), n)
		}
	}
}

func isTokenCount(n float64) bool { return 0 <= n && n <= event.MaxTokens && n == float64(int64(n)) }

// add classifies a count by the words in its lowercase key.
func (b *breakdown) add(key string, n float64) {
	name := keyNoise.Replace(key)
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
	}
	isReasoning := has("reason", "thought", "thinking")
	isPart := has("ephemeral", "modality", "audio", "text", "image", "video")
	isOutput := isReasoning || has("output", "completion", "candidates", "prediction")
	d := &b.input
	if isOutput {
		d = &b.output
	}
	inTier := has("priority", "flex")
	switch {
	case has("cost", "time", "latency", "duration", "requests", "cachemiss"): // not tokens, or a repetition of the uncached input
		return
	case name == "total":
		b.total = max(b.total, n)
		return
	case slices.Contains([]string{"input", "prompt", "output", "completion", "candidates"}, name):
		d.base = max(d.base, n)
		b.openAIStyle = b.openAIStyle || name == "prompt"
	case has("ephemeral"), has("cache") && has("creat", "write"):
		b.cacheWrite.add(n, isPart)
		if n > 0 && !strings.HasPrefix(name, "cache") {
			b.openAIStyle = true
		}
	case has("cache"):
		b.cacheRead.add(n, isPart)
		if n > 0 && name != "cachereadinput" {
			b.openAIStyle = true
		}
		if has("audio") {
			b.cachedAudio = max(b.cachedAudio, n)
		}
		if inTier {
			d.tierDetail = max(d.tierDetail, n)
		}
	case isReasoning:
		b.reasoning.add(n, isPart)
		if inTier {
			d.tierDetail = max(d.tierDetail, n)
		}
	case inTier:
		d.tierRest = max(d.tierRest, n)
	case has("total"), !isOutput && !has("input", "prompt") && !strings.Contains(key, "token"): // a subtotal, or another unit
		return
	default:
		d.other += n
		if has("audio") {
			d.audio = max(d.audio, n)
		}
	}
	d.known = true
}

// readings returns the possible token counts of a direction, given its cached or reasoning tokens.
// The first reading assumes that no counts overlap, and the last that the base includes all details.
func (d direction) readings(detail float64) []float64 {
	if d.tierRest+d.tierDetail > 0 { // the tier's counts cover all other details
		return []float64{max(d.base, d.tierRest+d.tierDetail), d.base}
	}
	return []float64{d.base + detail + d.other, d.base + max(detail, d.other), d.base + detail, d.base + d.other, d.base}
}

// sums returns the input and output tokens. It adds the details to the base counts as far as the
// reported total allows. Only cached tokens that the total evidently excludes can exceed it.
func (b *breakdown) sums() (in, out float64) {
	cached := b.cacheRead.value() + b.cacheWrite.value()
	ins := b.input.readings(cached)
	outs := b.output.readings(b.reasoning.value())
	in = ins[0]
	out = outs[0]
	switch {
	case b.total == 0:
		return in, out
	case in+out <= b.total:
		// Langfuse subtracts every detail from the base and stops at 0, so overlapping details erase the base.
		if b.input.base == 0 && in > 0 && b.output.known {
			in = b.total - out
		}
		return in, out
	}
	for _, uncached := range b.input.readings(0) {
		mayExcludeCache := !b.openAIStyle || cached > uncached
		if mayExcludeCache && slices.Contains(outs, b.total-uncached) {
			return uncached + cached, b.total - uncached
		}
	}
	for _, in := range ins {
		if slices.Contains(outs, b.total-in) && in >= cached {
			return in, b.total - in
		}
	}
	// No reading matches, so drop the excess from the input details first and then from the output details.
	in = max(b.input.base, cached, b.total-out)
	return in, max(b.output.base, min(out, b.total-in))
}

// adoptDetails raises the cached, reasoning and audio tokens to the counts in another breakdown of the same call.
func (b *breakdown) adoptDetails(from *breakdown) {
	for _, pair := range [][2]*subtotal{{&b.cacheRead, &from.cacheRead}, {&b.cacheWrite, &from.cacheWrite}, {&b.reasoning, &from.reasoning}} {
		if n := pair[1].value(); n > 0 {
			pair[0].add(n, false)
		}
	}
	b.input.audio = max(b.input.audio, from.input.audio)
	b.output.audio = max(b.output.audio, from.output.audio)
}

// detailNames holds the names of the attributes in which a convention stores the details of a breakdown.
type detailNames map[Field]string

// addTo adds the names to the other attribute names of a convention.
func (d detailNames) addTo(names map[Field][]string) map[Field][]string {
	for f, name := range d {
		names[f] = append(names[f], name)
	}
	return names
}

// addDetails adds the cached, reasoning and audio tokens to found, under the given attribute names.
func (b *breakdown) addDetails(names detailNames, found *attributes) {
	add := func(f Field, n float64, known bool) {
		if known {
			found.add(names[f], n)
		}
	}
	add(CacheRead, b.cacheRead.value(), b.cacheRead.known)
	add(CacheWrite, b.cacheWrite.value(), b.cacheWrite.known)
	add(Reasoning, b.reasoning.value(), b.reasoning.known)
	add(AudioInput, b.input.audio+b.cachedAudio, b.input.audio+b.cachedAudio > 0)
	add(AudioCacheRead, b.cachedAudio, b.cachedAudio > 0)
	add(AudioOutput, b.output.audio, b.output.audio > 0)
}
