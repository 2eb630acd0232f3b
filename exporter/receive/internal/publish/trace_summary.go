package publish

import (
	"context"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
)

// PublishSummary stores the summary of a service's traces in the event stream. It needs no deduplication, because each summary replaces
// the previous summary. It bypasses the queues, so a failure does not affect events or readiness.
func (p *Publisher) PublishSummary(ctx context.Context, s *tracesummary.Summary) error {
	header, err := s.Encode()
	if err != nil {
		return err
	}
	_, err = p.js.PublishMsg(ctx, &nats.Msg{Subject: tracesummary.Subject(p.subject, s.Service), Header: header}, api.WithRetryAttempts(0))
	return err
}
