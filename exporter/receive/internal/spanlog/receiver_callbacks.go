package spanlog

import (
	"context"
	"iter"
	"log/slog"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// Host is the part of the receiver that this package uses. All fields are required.
type Host struct {
	Publisher Publisher
	Log       *slog.Logger
	Events    event.Config

	// AddCost returns the payload of an event, with the cost filled in if it is missing.
	AddCost func(e *event.Event, payload []byte, bill span.PricingDetails) []byte
	// Published is called with the number of events that JetStream has acknowledged.
	Published func(count int)
	// Rejected is called for each derived event that is invalid or too large.
	Rejected func(event.Reject)
	// Unreadable is called for each message in the span stream that cannot be decoded.
	Unreadable func()
	// Evicted is called with the number of traces that were dropped from memory early, which may be zero.
	Evicted func(turns.Evictions)
	// Translated is called with the spans and conversation turns that were converted into events.
	// It is not called for spans that are reread only to rebuild state after a restart.
	Translated func(*traces.Outcome)
	// Waiting is called regularly with the spans that wait for their parent, by service. It is
	// called with nil when this receiver stops reading.
	Waiting func(map[string]turns.Wait)
}

// Publisher stores messages in JetStream. See [publish.Publisher] for the methods.
type Publisher interface {
	Subject() string
	Message(e *event.Event, payload []byte) *nats.Msg
	Publish(ctx context.Context, messages iter.Seq[*nats.Msg]) (oversized []*nats.Msg, err error)
}
