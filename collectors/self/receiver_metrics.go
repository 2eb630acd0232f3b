package self

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Metrics of the HTTP receiver. They appear in the exporter's /metrics if --receive is set, and in
// the /metrics of the standalone receive command.
var (
	ReceivedEvents = metric.StreamCounter("bot_exporter_receive_events_total",
		"Events stored, by the protocol they came in.",
		metric.OneOf("protocol", "cloudevents", "otlp"))
	ReceiverRejected = metric.StreamCounter("bot_exporter_receive_refused_total",
		"Refused requests, and refused spans of accepted ones, by reason.",
		metric.OneOf("reason", append(metric.EnumLabel[event.Reason]("").Values, "not_stored", "not_found", "unauthorized")...))
	IgnoredSpans = metric.StreamCounter("bot_exporter_receive_ignored_spans_total",
		"Spans taken that report no call, tool, agent or evaluation, by instrumentation.",
		metric.FreeFormLabel("instrumentation", 50, "receiver"))
	UnpricedCalls = metric.StreamCounter("bot_exporter_receive_unpriced_calls_total",
		"Calls of models taken without a cost, and without a price in --prices.file, by model.",
		metric.FreeFormLabel("model", 50, "receiver"))
	EvictedTraces = metric.StreamCounter("bot_exporter_receive_evicted_traces_total",
		"Traces dropped from memory early because the receiver holds too many: finished ones, kept only for votes, or recent ones, which "+
			"could still get late spans.",
		metric.OneOf("state", "finished", "recent"))
)

// Receiver returns the definitions of the receiver's metrics.
func Receiver() []*metric.Def {
	return []*metric.Def{ReceivedEvents, ReceiverRejected, IgnoredSpans, UnpricedCalls, EvictedTraces}
}
