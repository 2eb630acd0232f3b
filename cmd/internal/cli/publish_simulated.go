package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// storeTimeout is how long the server may take to acknowledge the published events.
const storeTimeout = time.Minute

// PublishSimulated publishes the simulator's events and logs a summary at the end. It waits for the
// acknowledgement of the first event, so that a misconfigured stream is reported immediately even
// at a low event rate.
func PublishSimulated(ctx context.Context, sim *simulate.Simulator, pace simulate.Pace, nc *nats.Conn,
	streamName string, log *slog.Logger) error {
	publisher, err := jetstream.NewPublisher(nc)
	if err != nil {
		return err
	}
	publisher.Stream = streamName
	publisher.Header = nats.Header{simulatedHeader: {"true"}}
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
	log.Info("published events", "stream", streamName, "events", events, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}

// simulatedHeader marks the messages of the simulator.
const simulatedHeader = "Bot-Simulated"

// CheckOnlySimulated returns an error if a stream's newest messages include a real event, because simulated events would stay
// in its KPIs for good. A missing stream is no error.
func CheckOnlySimulated(ctx context.Context, nc *nats.Conn, source jetstream.Options) error {
	const newest = 1000
	source.Subjects = nil
	hasRealEvents := false
	err := jetstream.ReadLast(ctx, nc, source, newest, 0, func(m stream.Message) {
		hasRealEvents = hasRealEvents || len(m.Data) > 0 && m.Header[simulatedHeader] == nil
	})
	switch {
	case hasRealEvents:
		return fmt.Errorf("stream %s has real events, and simulated events would stay in its KPIs for good; "+
			"run bot-exporter demo or use another stream, or add --force", source.Stream)
	case errors.Is(err, jetstream.ErrNotConnected):
		return err
	case err != nil && !errors.Is(err, stream.ErrNoStream) && ctx.Err() == nil:
		return fmt.Errorf("failed to check stream %s for real events: %w; to publish without that check, add --force", source.Stream, err)
	}
	return nil
}
