package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/prefetch"
)

// Run applies messages from source until ctx is canceled, and then saves a final checkpoint. It
// returns nil after a clean shutdown.
func (e *Engine) Run(ctx context.Context, source stream.Source) error {
	e.source = source
	e.checkpointer.start()
	retry := backoff{initial: 100 * time.Millisecond, limit: 5 * time.Second}
	var fatal error
	for ctx.Err() == nil {
		err := e.follow(ctx, &retry)
		if ctx.Err() != nil {
			break
		}
		if errors.Is(err, stream.ErrListWithoutMapping) {
			fatal = err
			break
		}
		if errors.Is(err, errStalled) || errors.Is(err, errFilterChanged) {
			continue // reopening the source fixes these errors, so retry immediately
		}
		e.recordInterruption(err)
		retry.wait(ctx)
	}
	if err := e.source.Close(); err != nil { // the broker eventually removes an abandoned consumer
		e.log.Warn("failed to close the stream consumer", "err", err)
	}
	e.checkpointer.stop()
	e.digests.wg.Wait()
	return errors.Join(fatal, e.checkpointer.save())
}

// follow opens the source and applies its messages until an error occurs.
func (e *Engine) follow(ctx context.Context, retry *backoff) error {
	e.prepareReopening()
	info, err := e.openSource(ctx)
	if err == nil && info.FilterChange != nil && e.cfg.OnMismatch == config.Reset {
		err = info.FilterChange // the administrator has asked to start over
	}
	if err == nil {
		err = checkCoversWatermark(info, e.gate.watermarkIn(e.Position()).Seq)
	}
	if err == nil && info.LastAppliedMissing {
		err = e.verifyHistory(ctx, info)
	}
	if mismatch, ok := errors.AsType[*stream.Mismatch](err); ok {
		info, err = e.resolveMismatch(ctx, mismatch)
	}
	if err != nil {
		return err
	}
	if e.loadErr != nil && info.First > 1 {
		return fmt.Errorf("%w, and %s; restore a backup if you have one; alternatively, %s", e.loadErr, missingStart(info), StartOverHint)
	}
	e.loadErr = nil
	e.tailMissingSince = time.Time{}
	ctx, cancel := context.WithCancelCause(ctx)
	e.streamOpened(info, cancel)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel(nil)
	watching.Go(func() { e.watch(ctx, cancel) })
	decodesAhead := false
	err = prefetch.Each(func(b *decodedBatch) (err error) {
		b.Batch, err = e.source.Next(ctx)
		b.decoded = b.decoded[:0]
		decodesAhead = decodesAhead || !e.hasPendingSettings()
		if err == nil && decodesAhead {
			b.decode(e.decoderConfig.Load(), 0, len(b.Messages))
		}
		return err
	}, func(b *decodedBatch) {
		retry.reset()
		e.checkFilteredBatch(ctx, b.Batch)
		e.applyBatch(b)
	})
	return cmp.Or(context.Cause(ctx), err)
}

// missingStart says why a stream cannot be counted from its first message.
func missingStart(info stream.Info) string {
	if c := info.Cursor; c != nil && c.Limit.Stream != "" {
		return fmt.Sprintf("stream %s does not reach back as far as the other streams", c.Limit.Stream)
	}
	return fmt.Sprintf("the stream has already deleted the messages before sequence %d", info.First)
}

// backoff implements exponential backoff. It adds jitter so that replicas do not all reconnect at
// once.
type backoff struct {
	initial, limit, next time.Duration
}

func (b *backoff) reset() { b.next = 0 }

func (b *backoff) wait(ctx context.Context) {
	b.next = min(max(2*b.next, b.initial), b.limit)
	t := time.NewTimer(b.next/2 + rand.N(b.next/2+1)) //nolint:gosec // jitter needs no secure randomness
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
	}
}
