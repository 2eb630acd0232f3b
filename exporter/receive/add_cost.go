package receive

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/prices"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// pricer adds a cost to LLM call events that have none.
type pricer struct {
	list           *prices.File // nil if no price list is configured
	log            *slog.Logger
	maxSize        int // maximum event size in bytes
	unpriced       *prometheus.CounterVec
	mu             sync.Mutex
	unpricedModels *metric.Limit // limits the cardinality of the model label; guarded by mu
}

// addCost returns the payload of an LLM call event with its cost added. Storing the cost in the
// event keeps it the same on a replay, even if prices have changed. The payload is unchanged if the
// event already has a cost, has no tokens or is not in USD, if any of its tokens have no price, or
// if the result would be too large.
func (p *pricer) addCost(e *event.Event, header map[string][]string, payload []byte, bill span.PricingDetails) []byte {
	if p.list == nil || e.Kind != event.LLMCalled || e.HasCost || e.Tokens.Input+e.Tokens.Output == 0 || e.Currency != event.DefaultCurrency {
		return payload
	}
	cost := "null"
	usd, err := p.cost(e, bill)
	if err == nil {
		cost = strconv.FormatFloat(math.Round(usd*1e9)/1e9, 'f', -1, 64)
	}
	patched, ok := withCost(payload, header == nil, cost)
	if ok && err != nil {
		p.countUnpriced(e, err)
	}
	if !ok || err != nil || len(patched) > p.maxSize {
		return payload
	}
	return patched
}

// cost returns the cost of an LLM call in USD, or the reason why it is unknown.
func (p *pricer) cost(e *event.Event, bill span.PricingDetails) (float64, error) {
	m, err := p.list.List().Find(span.NormalizeProvider(e.Provider), bill.ResponseModel, e.Model)
	if err != nil {
		return 0, err
	}
	if e.Operation == event.OperationEmbeddings { // some instrumentations report output tokens for embeddings
		m = m.WithOptionalOutputPrice()
	}
	return m.Cost(e.Tokens, prices.Audio{Input: bill.AudioInput, Output: bill.AudioOutput, CacheRead: bill.AudioCacheRead})
}

// countUnpriced counts a call that has no price. It logs the reason the first time it sees the
// model, unless the model label has reached its cardinality limit.
func (p *pricer) countUnpriced(e *event.Event, reason error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.unpricedModels.Len()
	p.unpriced.WithLabelValues(p.unpricedModels.Admit(e.Model)).Inc()
	switch {
	case p.unpricedModels.Len() == before:
	case errors.Is(reason, prices.ErrNotListed):
		p.log.Warn("model not found in the price list; its LLM calls are counted without a cost",
			"model", e.Model, "provider", e.Provider)
	default:
		p.log.Warn("missing or invalid price in the price list; LLM calls that need it are counted without a cost",
			"model", e.Model, "provider", e.Provider, "err", fmt.Sprintf("%.300s", reason))
	}
}

// withCost inserts a cost into the data of a valid event. It returns false if the event already has
// a cost, even a cost of 0.
func withCost(payload []byte, structured bool, cost string) ([]byte, bool) {
	d := jsontext.NewDecoder(bytes.NewReader(payload))
	_, _ = d.ReadToken()
	inData := !structured
	if structured {
		_, end, found := findMember(d, "data")
		inData = found && end == 0 // otherwise the data is in data_base64
	}
	if !inData {
		d.Reset(bytes.NewReader(payload))
		_, _ = d.ReadToken()
		begin, end, _ := findMember(d, "data_base64")
		text, _ := jsontext.AppendUnquote(nil, payload[begin:end])
		data, _ := base64.StdEncoding.AppendDecode(nil, text)
		data, ok := withCost(data, false, cost)
		return slices.Concat(payload[:begin], []byte(`"`+base64.StdEncoding.EncodeToString(data)+`"`), payload[end:]), ok
	}
	first := d.InputOffset()
	begin, end, has := findMember(d, "cost")
	switch {
	case !has:
		return slices.Concat(payload[:first], []byte(`"cost":`+cost+`,`), payload[first:]), true
	case string(payload[begin:end]) == "null":
		return slices.Concat(payload[:begin], []byte(cost), payload[end:]), true
	}
	return nil, false
}

// findMember advances the decoder through the current JSON object to the named member, and returns
// the byte range of its value. If the value is an object, findMember enters it and returns the
// offset after the opening brace, with an end of 0.
func findMember(d *jsontext.Decoder, name string) (begin, end int64, ok bool) {
	for d.PeekKind() == '"' {
		t, err := d.ReadToken()
		if err != nil { // stop here, because the decoder would return the same error forever
			return 0, 0, false
		}
		if found := t.String() == name; found && d.PeekKind() == '{' {
			_, _ = d.ReadToken()
			return d.InputOffset(), 0, true
		} else if v, err := d.ReadValue(); found && err == nil {
			return d.InputOffset() - int64(len(v)), d.InputOffset(), true
		}
	}
	return 0, 0, false
}
