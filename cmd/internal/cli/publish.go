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

// storeTimeout is how long the server may take to store what was published.
const storeTimeout = time.Minute

// PublishSimulated ends with a summary in the log. The first event is waited for: a stream that does not take it is an error
// at once, however seldom events come.
func PublishSimulated(ctx context.Context, sim *simulate.Simulator, pace simulate.Pace, nc *nats.Conn, stream string, log *slog.Logger) error {
	publisher, err := jetstream.NewPublisher(nc)
	if err != nil {
		return err
	}
	publisher.Stream = stream
	flush := func() error { // a slow disk may take long for all that is under way
		patient, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		if err := publisher.Flush(patient); !errors.Is(err, context.Canceled) {
			return err
		}
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), ShutdownTimeout)
		defer cancel()
		return publisher.Flush(last)
	}
	events, begin := 0, time.Now()
	err = sim.Publish(ctx, pace, func(m simulate.Message) error {
		if err := publisher.Publish(m.Subject, m.Event.MessageID(), m.Data); err != nil {
			return err
		}
		if events++; events == 1 {
			return flush()
		}
		return nil
	})
	if err = IgnoreCanceled(ctx, err); err == nil {
		err = flush()
	}
	if err != nil {
		return err
	}
	log.Info("published events", "stream", stream, "events", events, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}
