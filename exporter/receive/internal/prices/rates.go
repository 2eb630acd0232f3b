package prices

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// rate is the price of one kind of token.
type rate struct {
	usd float64 // per token
	err error   // why the price is unusable; tokens of this kind must then not get a default price either
}

// rates holds the price of each kind of token. A nil price is not set.
type rates struct{ input, output, cacheRead, cacheWrite, reasoning, audioInput, audioCacheRead, audioOutput *rate }

const (
	inputField          = "input_cost_per_token"
	outputField         = "output_cost_per_token"
	cacheReadField      = "cache_read_input_token_cost"
	cacheWriteField     = "cache_creation_input_token_cost"
	reasoningField      = "output_cost_per_reasoning_token"
	audioInputField     = "input_cost_per_audio_token"
	audioCacheReadField = "cache_read_input_audio_token_cost"
	audioOutputField    = "output_cost_per_audio_token"
)

var priceFields = []string{
	inputField, outputField, cacheReadField, cacheWriteField, reasoningField, audioInputField, audioCacheReadField, audioOutputField,
}

func (r *rates) field(field string) **rate {
	switch field {
	case inputField:
		return &r.input
	case outputField:
		return &r.output
	case cacheReadField:
		return &r.cacheRead
	case cacheWriteField:
		return &r.cacheWrite
	case reasoningField:
		return &r.reasoning
	case audioInputField:
		return &r.audioInput
	case audioCacheReadField:
		return &r.audioCacheRead
	case audioOutputField:
		return &r.audioOutput
	}
	return nil
}

// maxPlausiblePrice is the limit for a price in USD per token. A price at or above it was most
// likely entered per million tokens by mistake. The most expensive text models cost a tenth of the
// limit.
const maxPlausiblePrice = 0.005

var errImplausible = errors.New("expected a price per token, so divide a price per million tokens by 1000000")

// set parses a price field. It ignores null values and fields that are not token prices. A misspelled
// field makes the price unusable, unless the entry also has the correct field.
func (r *rates) set(field string, v jsontext.Value) error {
	target := r.field(field)
	if target == nil {
		if meant := intendedField(field); meant != "" && *r.field(meant) == nil {
			*r.field(meant) = &rate{err: fmt.Errorf("%s is not a known field; rename it to %s", field, meant)}
		}
		return nil
	}
	if v.Kind() == 'n' {
		return nil
	}
	price, err := strconv.ParseFloat(strings.Trim(string(v), `"`), 64) // users also write prices as strings, such as "3e-7"
	if err != nil || !(price >= 0) || math.IsInf(price, 0) {
		return fmt.Errorf("%s is %s; expected a non-negative price in USD per token", field, v)
	}
	if price >= maxPlausiblePrice {
		return fmt.Errorf("%s is %s, which is %.0f USD per million tokens; %w", field, v, price*1e6, errImplausible)
	}
	*target = &rate{usd: price}
	return nil
}

var synonyms = strings.NewReplacer("tokens", "token", "costs", "cost", "price", "cost", "write", "creation")

// intendedField returns the price field that an unknown field is a misspelling of, or "".
func intendedField(field string) string {
	// Two cheap tests spare most fields of a long list the comparisons. One typo cannot destroy all of these words.
	field = strings.ToLower(field)
	if !slices.ContainsFunc([]string{"cost", "price", "per", "cache"}, func(word string) bool { return strings.Contains(field, word) }) {
		return ""
	}
	const maxLengthDifference = 5 // allows for missing underscores
	field = synonyms.Replace(field)
	for _, known := range priceFields {
		if d := len(field) - len(known); max(d, -d) <= maxLengthDifference && spelling.Similar(field, known) {
			return known
		}
	}
	return ""
}
