package receive

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/spanlog"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// ChatConfig configures how the receiver derives chat events from traces.
type ChatConfig = spanlog.Config

// SpanStatus describes the processing of the span stream.
type SpanStatus = spanlog.Status

// SpanStatus returns the current state of the span stream.
func (r *Receiver) SpanStatus() SpanStatus { return r.server.spans.Status() }

// spanMetrics returns collectors that export the status of the span stream.
func (s *server) spanMetrics() []prometheus.Collector {
	gauge := func(d *metric.Def, value func(SpanStatus) float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: d.Name, Help: d.Help}, func() float64 { return value(s.spans.Status()) })
	}
	lost := func(reason string, value func(SpanStatus) uint64) prometheus.Collector {
		opts := prometheus.CounterOpts{Name: self.LostSpans.Name, Help: self.LostSpans.Help, ConstLabels: prometheus.Labels{"reason": reason}}
		return prometheus.NewCounterFunc(opts, func() float64 { return float64(value(s.spans.Status())) })
	}
	return []prometheus.Collector{
		gauge(self.SpanLag, func(s SpanStatus) float64 { return s.Lag.Seconds() }),
		gauge(self.SpanReaderActive, func(s SpanStatus) float64 {
			if s.Active {
				return 1
			}
			return 0
		}),
		lost("dropped", func(s SpanStatus) uint64 { return s.Dropped }),
		lost("unreadable", func(s SpanStatus) uint64 { return s.Unreadable }),
	}
}

// spanHost connects the span store to the server's publisher, price list, metrics and diagnostics.
func (s *server) spanHost() spanlog.Host {
	return spanlog.Host{
		Publisher:  s.publisher,
		Log:        s.Log,
		Events:     s.Events,
		AddCost:    s.addCost,
		Published:  func(count int) { s.received.WithLabelValues("otlp").Add(float64(count)) },
		Rejected:   s.rejectSpan,
		Unreadable: func() { s.rejected.WithLabelValues(event.Malformed.String()).Inc() },
		Evicted:    s.countEvictions,
		Translated: s.observe,
		Waiting:    func(w map[string]turns.Wait) { s.diagnostics.Waiting(w) },
	}
}

func (s *server) countEvictions(e turns.Evictions) {
	if e != (turns.Evictions{}) {
		s.evicted.WithLabelValues("without_turns").Add(float64(e.WithoutTurns))
		s.evicted.WithLabelValues("open").Add(float64(e.Open))
		s.evicted.WithLabelValues("finished").Add(float64(e.Finished))
		s.evicted.WithLabelValues("recent").Add(float64(e.Recent))
	}
}
