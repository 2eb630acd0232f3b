// Package prices computes what calls of models cost, by a price list in the format of LiteLLM: model_prices_and_context_window.json
// in github.com/BerriAI/litellm. Prices are in USD.
package prices

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// List holds the prices of models by their names, in lower case.
type List map[string]*Model

// Model has what a token costs.
type Model struct {
	rates
	long  []step // for all tokens of a call that reads many; what a step lacks is as before
	tiers []step // the same, but what a tier lacks costs as its input

	// skipped says why the model's prices cannot be used. A skipped model stays in its List, so that Find does not match
	// its name to another model.
	skipped error
}

// step holds for calls that read more than some tokens.
type step struct {
	above float64
	rates
}

// rates are prices of a token in USD, or nil.
type rates struct{ input, output, cacheRead, cacheWrite, reasoning, audioInput, audioOutput *float64 }

func (r *rates) of(field string) **float64 {
	switch field {
	case "input_cost_per_token":
		return &r.input
	case "output_cost_per_token":
		return &r.output
	case "cache_read_input_token_cost":
		return &r.cacheRead
	case "cache_creation_input_token_cost":
		return &r.cacheWrite
	case "output_cost_per_reasoning_token":
		return &r.reasoning
	case "input_cost_per_audio_token":
		return &r.audioInput
	case "output_cost_per_audio_token":
		return &r.audioOutput
	}
	return nil
}

// tooDear is a price of a token that only a price of a million can be: the dearest models of text cost a tenth of it.
const tooDear = 0.005

var errImplausible = errors.New("prices are per token, so divide a price per million tokens by 1000000")

// set takes a field of the list, unless it is about something else.
func (r *rates) set(field string, v jsontext.Value) error {
	to := r.of(field)
	if to == nil || v.Kind() == 'n' {
		return nil
	}
	price, err := strconv.ParseFloat(strings.Trim(string(v), `"`), 64) // people write 3e-7 as text, too
	if err != nil || !(price >= 0) || math.IsInf(price, 0) {
		return fmt.Errorf("%s is %s; it must be a price in USD", field, v)
	}
	if price >= tooDear {
		return fmt.Errorf("%s is %s, which is %.0f USD per million tokens; %w", field, v, price*1e6, errImplausible)
	}
	*to = &price
	return nil
}

// Read reads a list. It leaves out models without token prices, and skips models with a malformed or implausible price: see
// List.Warnings. A malformed price is an error only if the list has no model whose prices are well-formed.
func Read(in io.Reader) (List, error) {
	text, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	text = withoutLastCommas(text)
	var all map[string]map[string]jsontext.Value
	if err := json.Unmarshal(text, &all, jsontext.AllowDuplicateNames(true)); err != nil {
		if syntax := (*jsontext.SyntacticError)(nil); errors.As(err, &syntax) {
			err = fmt.Errorf("line %d: %w", 1+bytes.Count(text[:min(int(syntax.ByteOffset), len(text))], []byte("\n")), syntax.Err)
		}
		return nil, fmt.Errorf("it is no price list in the format of LiteLLM: %w", err)
	}
	list, wellFormed := List{}, false
	var malformed error
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m, err := newModel(all[name])
		switch {
		case err != nil:
			m = &Model{skipped: err}
		case m.input == nil && m.output == nil && m.tiers == nil:
			continue
		}
		list[strings.ToLower(name)] = m
		if err == nil || errors.Is(err, errImplausible) {
			wellFormed = true
		} else if malformed == nil {
			malformed = fmt.Errorf("%s: %w", name, err)
		}
	}
	if !wellFormed {
		return nil, cmp.Or(malformed, errors.New("it has no model with an input_cost_per_token"))
	}
	return list, nil
}

// newModel reads the fields of one model, in a fixed order so that the same list always gives the same error.
func newModel(fields map[string]jsontext.Value) (*Model, error) {
	m := &Model{}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if err := m.set(field, fields[field]); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(m.long, byTokens)
	slices.SortFunc(m.tiers, byTokens)
	return m, nil
}

// maxListedModels limits how many skipped models a warning names.
const maxListedModels = 20

// Warnings returns one warning of bounded length that lists the skipped models, or nil if there are none.
func (l List) Warnings() []string {
	var names []string
	for name, m := range l {
		if m.skipped != nil {
			names = append(names, name)
		}
	}
	if names == nil {
		return nil
	}
	slices.Sort(names)
	var listed []string
	for _, name := range names[:min(len(names), maxListedModels)] {
		listed = append(listed, fmt.Sprintf("%.80s", name))
	}
	if more := len(names) - len(listed); more > 0 {
		listed = append(listed, fmt.Sprintf("and %d more", more))
	}
	return []string{fmt.Sprintf("skipped %d of %d models because of an implausible or malformed price, so their calls count as unpriced: %s. "+
		"Correct the prices of the models that you use. For %s, %.300s",
		len(names), len(l), strings.Join(listed, ", "), listed[0], l[names[0]].skipped)}
}

// withoutLastCommas blanks commas after the last item of an object or array, which people leave there.
func withoutLastCommas(text []byte) []byte {
	comma, quoted := -1, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			comma, quoted = -1, !quoted
		case quoted, c == ' ', c == '\t', c == '\r', c == '\n':
		case c == ',':
			comma = i
		default:
			if comma >= 0 && (c == '}' || c == ']') {
				text[comma] = ' '
			}
			comma = -1
		}
	}
	return text
}

func byTokens(a, b step) int { return cmp.Compare(a.above, b.above) }

func (m *Model) set(field string, v jsontext.Value) error {
	if field == "tiered_pricing" {
		var tiers []map[string]jsontext.Value
		if err := json.Unmarshal(v, &tiers); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
		for _, tier := range tiers {
			var of []float64
			if json.Unmarshal(tier["range"], &of) != nil || len(of) != 2 {
				continue // it is by something else than tokens
			}
			s := step{above: of[0]}
			for _, field := range slices.Sorted(maps.Keys(tier)) {
				if err := s.set(field, tier[field]); err != nil {
					return err
				}
			}
			m.tiers = append(m.tiers, s)
		}
		return nil
	}
	field, above, ok := strings.Cut(field, "_above_")
	if !ok {
		return m.rates.set(field, v)
	}
	above, ok = strings.CutSuffix(above, "_tokens") // as in 200k_tokens; others are of longer storage, batches and the like
	thousands, k := strings.CutSuffix(above, "k")
	tokens, err := strconv.ParseFloat(thousands, 64)
	if !ok || err != nil {
		return nil
	}
	if k {
		tokens *= 1000
	}
	s := step{above: tokens} // others may be above as many, each with a price of its own
	err = s.set(field, v)
	m.long = append(m.long, s)
	return err
}

// Audio are tokens of sound among those of a call.
type Audio struct{ Input, Output uint64 }

// Cost returns what a call cost, as LiteLLM computes it.
func (m *Model) Cost(t event.Tokens, audio Audio) float64 {
	is, read := m.rates, float64(t.Input)
	for _, s := range m.long {
		if read > s.above {
			is.input, is.output = cmp.Or(s.input, is.input), cmp.Or(s.output, is.output)
			is.cacheRead, is.cacheWrite = cmp.Or(s.cacheRead, is.cacheRead), cmp.Or(s.cacheWrite, is.cacheWrite)
		}
	}
	for _, s := range m.tiers {
		if read > s.above && s.input != nil {
			is.input, is.output, is.reasoning = s.input, cmp.Or(s.output, m.output), cmp.Or(s.reasoning, s.output, m.reasoning)
			is.cacheRead, is.cacheWrite = s.cacheRead, s.cacheWrite
		}
	}
	cost := func(tokens uint64, rates ...*float64) float64 {
		if rate := cmp.Or(rates...); rate != nil {
			return float64(tokens) * *rate
		}
		return 0
	}
	heard, spoken := min(audio.Input, t.Input-min(t.Input, t.CacheRead+t.CacheWrite)), min(audio.Output, t.Output-min(t.Output, t.Reasoning))
	return cost(t.Input-min(t.Input, t.CacheRead+t.CacheWrite)-heard, is.input) + cost(heard, is.audioInput, is.input) +
		cost(t.CacheRead, is.cacheRead, is.input) + cost(t.CacheWrite, is.cacheWrite, is.input) +
		cost(t.Output-min(t.Output, t.Reasoning)-spoken, is.output) + cost(spoken, is.audioOutput, is.output) + cost(t.Reasoning, is.reasoning,
		is.output)
}

// prefixes are what the list has before the models of a provider, by the provider's name in the conventions of OpenTelemetry,
// where both differ.
var prefixes = map[string]string{
	"aws.bedrock": "bedrock", "azure.ai.inference": "azure_ai", "azure.ai.openai": "azure", "fireworks": "fireworks_ai",
	"gcp.gemini": "gemini", "gcp.gen_ai": "gemini", "gcp.vertex_ai": "vertex_ai", "ibm.watsonx.ai": "watsonx",
	"mistral_ai": "mistral", "moonshot_ai": "moonshot", "x_ai": "xai",
}

var (
	region  = regexp.MustCompile(`^(us|eu|apac|au|ca|jp|global|us-gov)\.`) // of Bedrock
	release = regexp.MustCompile(`[-@]\d{3}$`)                             // of Vertex
	tuned   = regexp.MustCompile(`^(ft:[^:]+):.*$`)                        // by OpenAI's users
)

// Find returns the prices for the first of a model's names that is in the list. It returns nil if none is, or if that entry was
// skipped. Empty names are ignored.
func (l List) Find(provider string, names ...string) *Model {
	for _, name := range names {
		if name == "" {
			continue
		}
		if m := l.lookup(provider, name); m != nil {
			if m.skipped != nil {
				return nil
			}
			return m
		}
	}
	return nil
}

// lookup returns the entry that best matches a name, or nil. Both the name and the entry may have the provider as a prefix.
func (l List) lookup(provider, name string) *Model {
	provider, name = strings.ToLower(provider), strings.ToLower(name)
	provider = cmp.Or(prefixes[provider], provider)
	for {
		plain := tuned.ReplaceAllString(release.ReplaceAllString(region.ReplaceAllString(name, ""), ""), "$1")
		names := []string{provider + "/" + name, name, provider + "/" + plain, plain}
		switch {
		case strings.HasPrefix(name, provider+"/"): // it has its provider already
			names = append([]string{name}, names...)
		case provider == "bedrock": // the models of its newer endpoint
			names = append(names, "bedrock_mantle/"+name)
		}
		for _, name := range names {
			if m := l[name]; m != nil {
				return m
			}
		}
		_, rest, more := strings.Cut(name, "/")
		if !more {
			return nil
		}
		name = rest
	}
}
