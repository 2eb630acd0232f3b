package self

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Metrics of the HTTP receiver. They appear in the exporter's /metrics if --receive is set, and in
// the /metrics of the standalone receive command.
var (
	ReceivedEvents = metric.StreamCounter("bot_exporter_receive_events_total",
		"Number of events that the receiver stored in NATS, by the protocol used to send them.",
		metric.OneOf("protocol", "cloudevents", "otlp"))
	ReceiverRejected = metric.StreamCounter("bot_exporter_receive_refused_total",
		"Number of rejected requests, plus the number of rejected spans in accepted requests, by reason.",
		metric.OneOf("reason", append(metric.EnumLabel[event.Reason]("").Values, "not_stored", "not_found", "unauthorized", "cross_origin",
			"rate_limited", "unexpected_tls")...))
	IgnoredSpans = metric.StreamCounter("bot_exporter_receive_ignored_spans_total",
		"Number of received spans that were ignored because they describe no LLM call, tool call, AI agent run or evaluation, "+
			"by instrumentation library.",
		metric.FreeFormLabel("instrumentation", 50, "receiver"))
	UnpricedCalls = metric.StreamCounter("bot_exporter_receive_unpriced_calls_total",
		"Number of received LLM calls that had no cost and no usable price in the price list, by model.",
		metric.FreeFormLabel("model", 50, "receiver"))
	EvictedTraces = metric.StreamCounter("bot_exporter_receive_evicted_traces_total",
		"Number of traces that were affected by the receiver's memory limits, by state. Open traces were counted before their "+
			"parent span arrived. The other traces were removed from memory early. Finished traces were kept only to match user "+
			"ratings. Recent traces and traces without turns could still have received late spans.",
		metric.OneOf("state", "finished", "recent", "without_turns", "open"))
	LostSpans = metric.StreamCounter("bot_exporter_receive_lost_spans_total",
		"Number of accepted spans that were never counted, because the span stream dropped them or they were unreadable. "+
			"A lost message counts as one span, although it can hold several.",
		metric.OneOf("reason", "dropped", "unreadable"))
	SpanLag = gauge("bot_exporter_receive_span_lag_seconds",
		"Age of the oldest span in the span stream that no receiver has processed, or 0 if there is none. "+
			"Values up to about 10 seconds are normal.")
	SpanReaderActive = gauge("bot_exporter_receive_span_reader_active",
		"1 if this receiver reads the span stream and derives chats from it, otherwise 0.")
)

// Receiver returns the definitions of the receiver's metrics.
func Receiver() []*metric.Def {
	return []*metric.Def{ReceivedEvents, ReceiverRejected, IgnoredSpans, UnpricedCalls, EvictedTraces, LostSpans, SpanLag, SpanReaderActive}
}
