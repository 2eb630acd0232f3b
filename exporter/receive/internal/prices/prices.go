// Package prices computes the cost of LLM calls in USD, for the receiver to add to events that have
// no cost. It reads price lists in the format of model_prices_and_context_window.json from
// github.com/BerriAI/litellm, and its results must match LiteLLM's.
//
// Model names are matched loosely, but a model whose entry is invalid must stay unpriced rather
// than get the price of a similar name. Unlike in LiteLLM, a missing price never makes tokens free.
package prices

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// List maps lowercase model names to their prices.
type List map[string]*Model

// Model holds the token prices of one model.
type Model struct {
	rates
	// longContext holds the prices that apply to all tokens of a call whose input exceeds a
	// threshold. If an entry does not set a price, the price from below the threshold applies.
	longContext []priceStep
	// tiers holds LiteLLM's tiered_pricing, which also depends on the input length. A missing cache
	// price defaults to the tier's input price.
	tiers []priceStep

	// freeOutput is set if output tokens need no price, as for an embedding model.
	freeOutput bool

	// skipped says why the model's prices cannot be used. A skipped model stays in its List, so that Find does not match
	// its name to another model.
	skipped error
}

// priceStep holds the prices for calls that have more than a given number of input tokens.
type priceStep struct {
	above float64
	rates
}

// Read parses a price list. It omits models without token prices and top-level values that are not
// objects, such as comments. Models with a malformed or implausibly high price, or with prices in
// another currency, are marked as skipped (see [List.Warnings]). Read fails if the JSON is invalid,
// or if every model has malformed prices or no token prices.
func Read(in io.Reader) (List, error) {
	text, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	text = blankTrailingCommas(text)
	var all map[string]jsontext.Value
	if err := json.Unmarshal(text, &all, jsontext.AllowDuplicateNames(true)); err != nil {
		if syntax := (*jsontext.SyntacticError)(nil); errors.As(err, &syntax) {
			err = fmt.Errorf("line %d: %w", 1+bytes.Count(text[:min(int(syntax.ByteOffset), len(text))], []byte("\n")), syntax.Err)
		}
		return nil, fmt.Errorf("expected JSON in LiteLLM's price list format: %w", err)
	}
	list := List{}
	wellFormed := false
	listCurrency := currencyOf(all)
	var malformed error
	for _, name := range slices.Sorted(maps.Keys(all)) {
		var fields map[string]jsontext.Value
		if json.Unmarshal(all[name], &fields, jsontext.AllowDuplicateNames(true)) != nil {
			continue
		}
		m, err := newModel(fields, listCurrency)
		switch {
		case err != nil:
			m = &Model{skipped: err}
		case m.input == nil && m.output == nil && m.tiers == nil:
			continue
		}
		list[strings.ToLower(name)] = m
		if err == nil || errors.Is(err, errImplausible) || errors.Is(err, errCurrency) {
			wellFormed = true
		} else if malformed == nil {
			malformed = fmt.Errorf("%s: %w", name, err)
		}
	}
	if !wellFormed {
		return nil, cmp.Or(malformed, errors.New("no token prices found; expected at least one model with input_cost_per_token"))
	}
	return list, nil
}

// newModel reads the fields of one model, in a fixed order so that the same list always gives the same error.
func newModel(fields map[string]jsontext.Value, listCurrency string) (*Model, error) {
	m := &Model{}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if err := m.set(field, fields[field]); err != nil {
			return nil, err
		}
	}
	for field, price := range map[string]**rate{inputField: &m.input, outputField: &m.output} {
		if *price == nil && fields[field].Kind() == 'n' {
			*price = &rate{err: fmt.Errorf("%s is null; set it to a price, or to 0 if the tokens are free", field)}
		}
	}
	currency := cmp.Or(currencyOf(fields), listCurrency, event.DefaultCurrency)
	hasPrices := m.input != nil || m.output != nil || m.tiers != nil
	if hasPrices && currency != event.DefaultCurrency {
		return nil, fmt.Errorf("currency is %.20s; %w", currency, errCurrency)
	}
	m.freeOutput = hasFreeOutput(m, fields)
	slices.SortFunc(m.longContext, byTokens)
	slices.SortFunc(m.tiers, byTokens)
	return m, nil
}

var errCurrency = errors.New("expected prices in USD, so convert the prices and remove the currency")

// currencyOf returns the currency that a model or a whole list declares, in uppercase, or "".
func currencyOf(fields map[string]jsontext.Value) string {
	var currency string
	for _, key := range []string{"currency", "Currency", "CURRENCY", "_currency"} {
		if fields[key] != nil && json.Unmarshal(fields[key], &currency) == nil && currency != "" {
			return strings.Replace(strings.ToUpper(strings.TrimSpace(currency)), "$", event.DefaultCurrency, 1)
		}
	}
	return ""
}

// hasFreeOutput reports whether an entry needs no output price, because the model generates no text
// or because the entry consists of an input price of 0.
func hasFreeOutput(m *Model, fields map[string]jsontext.Value) bool {
	if slices.Contains([]string{`"embedding"`, `"rerank"`, `"moderation"`}, string(fields["mode"])) {
		return true
	}
	for field := range fields {
		isPrice := strings.Contains(field, "cost") || strings.Contains(field, "price")
		if isPrice && field != inputField {
			return false
		}
	}
	return m.input != nil && *m.input == rate{}
}

// maxListedModels limits how many skipped models a warning names.
const maxListedModels = 20

// Warnings returns warnings of bounded length about skipped models and about unusable prices of
// other models, or nil if there are none.
func (l List) Warnings() (warnings []string) {
	if n, names, example := l.problems(func(m *Model) error { return m.skipped }); n > 0 {
		warnings = append(warnings, fmt.Sprintf("skipped %d of %d models because a price is invalid or implausibly high: %s. Calls to "+
			"these models are counted without a cost. If you use any of them, correct their prices. %s", n, len(l), names, example))
	}
	if n, names, example := l.problems((*Model).unusablePrice); n > 0 {
		warnings = append(warnings, fmt.Sprintf("%d of %d models have a price that is null or has a misspelled name: %s. Calls that "+
			"need such a price are counted without a cost. %s", n, len(l), names, example))
	}
	return warnings
}

// problems returns how many models have a problem, the names of the first few, and a sentence about the first.
func (l List) problems(problem func(*Model) error) (n int, list, example string) {
	var names []string
	for name, m := range l {
		if problem(m) != nil {
			names = append(names, name)
		}
	}
	if names == nil {
		return 0, "", ""
	}
	slices.Sort(names)
	var listed []string
	for _, name := range names[:min(len(names), maxListedModels)] {
		listed = append(listed, fmt.Sprintf("%.80s", name))
	}
	if more := len(names) - len(listed); more > 0 {
		listed = append(listed, fmt.Sprintf("and %d more", more))
	}
	return len(names), strings.Join(listed, ", "), fmt.Sprintf("For %s, %.300s", listed[0], problem(l[names[0]]))
}

// unusablePrice returns the error of the model's first unusable price, or nil.
func (m *Model) unusablePrice() error {
	for _, step := range slices.Concat([]priceStep{{rates: m.rates}}, m.longContext, m.tiers) {
		for _, field := range priceFields {
			if price := *step.field(field); price != nil && price.err != nil {
				return price.err
			}
		}
	}
	return nil
}

// blankTrailingCommas replaces trailing commas in JSON objects and arrays with spaces, in place.
// Hand-edited lists often have them.
func blankTrailingCommas(text []byte) []byte {
	comma := -1
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			comma = -1
			quoted = !quoted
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

func byTokens(a, b priceStep) int { return cmp.Compare(a.above, b.above) }

func (m *Model) set(field string, v jsontext.Value) error {
	if field == "tiered_pricing" {
		var tiers []map[string]jsontext.Value
		if err := json.Unmarshal(v, &tiers); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
		for _, tier := range tiers {
			var bounds []float64
			if json.Unmarshal(tier["range"], &bounds) != nil || len(bounds) != 2 {
				continue // this tier does not depend on the token count
			}
			s := priceStep{above: bounds[0]}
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
	// Only token thresholds such as "200k_tokens" are used. Other suffixes denote cache lifetimes,
	// batch prices and so on.
	above, ok = strings.CutSuffix(above, "_tokens")
	thousands, k := strings.CutSuffix(above, "k")
	tokens, err := strconv.ParseFloat(thousands, 64)
	if !ok || err != nil {
		return nil
	}
	if k {
		tokens *= 1000
	}
	s := priceStep{above: tokens} // each price field adds its own priceStep, so several can have the same threshold
	err = s.set(field, v)
	m.longContext = append(m.longContext, s)
	return err
}

// providerPrefixes maps OpenTelemetry provider names to the prefixes of model names in the price
// list, if the two differ.
var providerPrefixes = map[string]string{
	"aws.bedrock": "bedrock", "azure.ai.inference": "azure_ai", "azure.ai.openai": "azure", "fireworks": "fireworks_ai",
	"gcp.gemini": "gemini", "gcp.gen_ai": "gemini", "gcp.vertex_ai": "vertex_ai", "ibm.watsonx.ai": "watsonx",
	"mistral_ai": "mistral", "moonshot_ai": "moonshot", "x_ai": "xai",
}

var (
	regionPrefix  = regexp.MustCompile(`^(us|eu|apac|au|ca|jp|global|us-gov)\.`) // Amazon Bedrock regions
	versionSuffix = regexp.MustCompile(`[-@]\d{3}$`)                             // Vertex AI model versions
	fineTuned     = regexp.MustCompile(`^(ft:[^:]+):.*$`)                        // fine-tuned OpenAI models
)

// ErrNotListed means that a price list has no entry with token prices for a model.
var ErrNotListed = errors.New("the price list has no token prices for the model")

// Find returns the prices of a model. It tries the given names in order, ignoring empty ones, and
// uses the first that is in the list. It returns [ErrNotListed] if no name matches, and the reason if
// the matching entry was skipped.
func (l List) Find(provider string, names ...string) (*Model, error) {
	for _, name := range names {
		if name == "" {
			continue
		}
		if m := l.lookup(provider, name); m != nil {
			if m.skipped != nil {
				return nil, m.skipped
			}
			return m, nil
		}
	}
	return nil, ErrNotListed
}

// lookup returns the entry that best matches a name, or nil. Both the name and the entry may have the provider as a prefix.
func (l List) lookup(provider, name string) *Model {
	provider = strings.ToLower(provider)
	name = strings.ToLower(name)
	provider = cmp.Or(providerPrefixes[provider], provider)
	for {
		plain := fineTuned.ReplaceAllString(versionSuffix.ReplaceAllString(regionPrefix.ReplaceAllString(name, ""), ""), "$1")
		names := []string{provider + "/" + name, name, provider + "/" + plain, plain}
		switch {
		case strings.HasPrefix(name, provider+"/"): // the name already starts with the provider
			names = append([]string{name}, names...)
		case provider == "bedrock": // models on Bedrock's newer endpoint have a different prefix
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
