package cli

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// storeTimeout is how long the server may take to acknowledge the published events.
const storeTimeout = time.Minute

// PublishSimulated publishes the simulator's events and logs a summary at the end. It waits for the
// acknowledgement of the first event, so that a misconfigured stream is reported immediately even
// at a low event rate.
func PublishSimulated(ctx context.Context, sim *simulate.Simulator, pace simulate.Pace, nc *nats.Conn,
	stream string, log *slog.Logger) error {
	publisher, err := jetstream.NewPublisher(nc)
	if err != nil {
		return err
	}
	publisher.Stream = stream
	// flush waits until JetStream has stored the published events, which can take long on a slow
	// disk. If ctx is canceled, it keeps waiting for up to ShutdownTimeout.
	flush := func() error {
		flushCtx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		if err := publisher.Flush(flushCtx); !errors.Is(err, context.Canceled) {
			return err
		}
		finalCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ShutdownTimeout)
		defer cancel()
		return publisher.Flush(finalCtx)
	}
	events := 0
	begin := time.Now()
	err = sim.Publish(ctx, pace, func(m simulate.Message) error {
		if err := publisher.Publish(ctx, m.Subject, m.Event.MessageID(), m.Data); err != nil {
			return err
		}
		events++
		if events == 1 {
			return flush()
		}
		return nil
	})
	err = IgnoreCanceled(ctx, err)
	if err == nil {
		err = flush()
	}
	if err != nil {
		return err
	}
	log.Info("published events", "stream", stream, "events", events, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}
