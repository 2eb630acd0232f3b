package receive

import (
	"bytes"
	"encoding/base64"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/prices"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// pricer gives calls of models the cost that they lack.
type pricer struct {
	list     *prices.File // nil for none
	log      *slog.Logger
	maxSize  int // of an event
	unpriced *prometheus.CounterVec
	mu       sync.Mutex
	models   *metric.Limit // without a price
}

// priced returns the payload of an event with its cost, where it has none and the price is known. As the cost stands in the event,
// it is the same whenever events are read again.
func (p *pricer) priced(e *event.Event, header map[string][]string, payload []byte, bill traces.Bill) []byte {
	if p.list == nil || e.Kind != event.LLMCalled || e.HasCost || e.Tokens.Input+e.Tokens.Output == 0 || e.Currency != event.DefaultCurrency {
		return payload
	}
	cost := "null"
	m := p.list.List().Find(traces.OneProvider(e.Provider), bill.Answered, e.Model)
	if m != nil {
		cost = strconv.FormatFloat(math.Round(m.Cost(e.Tokens, prices.Audio{Input: bill.AudioInput, Output: bill.AudioOutput})*1e9)/1e9, 'f',
			-1, 64)
	}
	with, ok := withCost(payload, header == nil, cost)
	if ok && m == nil {
		p.miss(e)
	}
	if !ok || m == nil || len(with) > p.maxSize {
		return payload
	}
	return with
}

// miss counts a call of a model without a price, and names the model once.
func (p *pricer) miss(e *event.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.models.Len()
	p.unpriced.WithLabelValues(p.models.Admit(e.Model)).Inc()
	if p.models.Len() > before {
		p.log.Warn("a model has no price in the list: its calls have no cost", "model", e.Model, "provider", e.Provider)
	}
}

// withCost writes a cost into the data of an event that is valid. It returns false where there is one, even if it is 0.
func withCost(payload []byte, structured bool, cost string) ([]byte, bool) {
	d := jsontext.NewDecoder(bytes.NewReader(payload))
	_, _ = d.ReadToken()
	inData := !structured
	if structured {
		_, end, found := member(d, "data")
		inData = found && end == 0 // else it is null, beside data_base64
	}
	if !inData {
		d.Reset(bytes.NewReader(payload))
		_, _ = d.ReadToken()
		begin, end, _ := member(d, "data_base64")
		text, _ := jsontext.AppendUnquote(nil, payload[begin:end])
		data, _ := base64.StdEncoding.AppendDecode(nil, text)
		data, ok := withCost(data, false, cost)
		return slices.Concat(payload[:begin], []byte(`"`+base64.StdEncoding.EncodeToString(data)+`"`), payload[end:]), ok
	}
	first := d.InputOffset()
	begin, end, has := member(d, "cost")
	switch {
	case !has:
		return slices.Concat(payload[:first], []byte(`"cost":`+cost+`,`), payload[first:]), true
	case string(payload[begin:end]) == "null":
		return slices.Concat(payload[:begin], []byte(cost), payload[end:]), true
	}
	return nil, false
}

// member finds a value by its name, from where the decoder is in an object. Of an object it returns where that begins, and enters it.
func member(d *jsontext.Decoder, name string) (begin, end int64, ok bool) {
	for d.PeekKind() == '"' {
		t, err := d.ReadToken()
		if err != nil { // it would come again for ever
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
