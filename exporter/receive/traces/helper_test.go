package traces

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

type (
	testSpan = spantest.Span
	attrMap  = spantest.Attrs
)

// pipeline translates a series of requests and collects the resulting events.
type pipeline struct {
	memory   Memory
	payloads [][]byte
	events   []string
	rejected []string
}

func (r *pipeline) spans(resource attrMap, reports ...testSpan) []*span.Span {
	spans, err := span.ReadAll(spantest.Request(resource, reports...), false)
	if err != nil {
		panic(err)
	}
	return spans
}

func (r *pipeline) translator() *Translator {
	return &Translator{
		Emit: func(s *Step, e *event.Event, payload []byte) {
			one := formatEvent(payload)
			if b := s.PricingDetails(); e.Kind == event.LLMCalled && b != (span.PricingDetails{}) {
				one += fmt.Sprintf(" billed as {Answered:%s AudioInput:%d AudioOutput:%d}", b.ResponseModel, b.AudioInput, b.AudioOutput)
			}
			r.payloads, r.events = append(r.payloads, payload), append(r.events, one)
		},
		Reject: func(_ *Step, reject *event.Reject, why string) {
			r.rejected = append(r.rejected, reject.Reason.String()+" "+why)
		},
	}
}

func (r *pipeline) send(resource attrMap, reports ...testSpan) {
	d := dedup.NewDelivery()
	r.translator().Translate(r.spans(resource, reports...), &r.memory, d)
	_ = d.Finish(context.Background(), nil)
}

// lose translates a request and then simulates a failure to store its events.
func (r *pipeline) lose(resource attrMap, reports ...testSpan) {
	d := dedup.NewDelivery()
	(&pipeline{}).translator().Translate(r.spans(resource, reports...), &r.memory, d)
	_ = d.Finish(context.Background(), errors.New("not stored"))
}

// eventOf returns the last event that a span with the given attributes produces.
func eventOf(t *testing.T, of attrMap) spantest.Event {
	t.Helper()
	var r pipeline
	r.send(shop, testSpan{"s/1", 0, 9, of})
	require.Empty(t, r.rejected, of)
	return spantest.LastEvent(t, r.payloads)
}
