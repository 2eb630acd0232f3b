package receive

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/spanlog"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// ChatConfig configures how the receiver derives chat events from traces.
type ChatConfig = spanlog.Config

// spanHost connects the span store to the server's publisher, price list, metrics and diagnostics.
func (s *server) spanHost() spanlog.Host {
	return spanlog.Host{
		Publisher: s.publisher,
		Log:       s.Log,
		Events:    s.Events,
		AddCost: func(e *event.Event, payload []byte, bill traces.PricingDetails) []byte {
			return s.pricer.addCost(e, nil, payload, bill)
		},
		Published:  func(count int) { s.received.WithLabelValues("otlp").Add(float64(count)) },
		Rejected:   s.rejectSpan,
		Unreadable: func() { s.rejected.WithLabelValues(event.Malformed.String()).Inc() },
		Evicted:    s.countEvictions,
		Translated: s.diagnostics.observe,
	}
}

func (s *server) countEvictions(e traces.Evictions) {
	if e != (traces.Evictions{}) {
		s.evicted.WithLabelValues("finished").Add(float64(e.Finished))
		s.evicted.WithLabelValues("recent").Add(float64(e.Recent))
	}
}
