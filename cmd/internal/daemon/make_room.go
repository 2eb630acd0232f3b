package daemon

import (
	"context"
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
)

// When the embedded server's storage is fuller than dropRatio, the oldest events are dropped until it is down to
// nearlyFullRatio. Both are below self.StorageWarningRatio, so a warning means that this has failed or has cost recent events.
const (
	nearlyFullRatio = 0.8
	dropRatio       = 0.9
)

// blockSize is the unit in which NATS frees disk space. A drop deletes at least one block, and keeps at least one.
const blockSize = 8 * megabyte

// minKeptAge is how far the stream must reach back, so that the exporter can continue from a daily backup.
const minKeptAge = 48 * time.Hour

// sizeToKeep returns the size to which a stream must shrink to make room, or 0 if that is not needed or would not help.
func sizeToKeep(u embedded.Usage, streamName string) int64 {
	current := u.Streams[streamName]
	otherStreams := u.Used - current
	if u.Ratio() <= dropRatio || current <= blockSize {
		return 0
	}
	size := int64(nearlyFullRatio*float64(u.Limit)) - otherStreams
	size = min(size, current-blockSize)
	return max(size, blockSize)
}

// keepRoom keeps the embedded server from running out of storage. It returns when ctx is canceled.
func (c *limitChanger) keepRoom(ctx context.Context, eng *engine.Engine, before embedded.Usage) {
	var failure jetstream.Failure
	wait := minLimitRetry
	isInUse := false      // A start alone deletes nothing.
	mayBeDropping := true // The previous process may have stopped in the middle of a drop.
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		u := c.usage()
		isInUse = isInUse || u.Used > before.Used || u.Full
		before = u
		size := sizeToKeep(u, c.source.Stream)
		var err error
		switch {
		case size > 0 && isInUse && eng.Status().ServesKPIs(): // Until then, the checkpoint may describe other messages.
			err = c.dropOldest(ctx, eng, size)
		case mayBeDropping:
			err = c.edit(ctx, func(r jetstream.Retention) error { return r.FinishDrop(ctx) })
		}
		mayBeDropping = err != nil
		wait = min(2*wait, maxLimitRetry)
		if err == nil {
			wait = minLimitRetry
		}
		if failure.Changed(err) && ctx.Err() == nil {
			c.log.Warn("failed to make room on the embedded NATS server; will retry", "err", err)
		}
	}
}

func (c *limitChanger) dropOldest(ctx context.Context, eng *engine.Engine, size int64) error {
	c.broker.ReleaseReserve()
	saved, _ := eng.SaveCheckpoint() // The engine logs a failure, and the previous checkpoint may cover enough.
	err := c.edit(ctx, func(r jetstream.Retention) error { return r.DropOldest(ctx, size, saved) })
	switch {
	case err == nil:
		c.log.Info("dropped the oldest counted events from the stream, because the disk is nearly full", "kept", formatSize(size))
		return c.edit(ctx, func(r jetstream.Retention) error {
			if time.Since(r.Oldest()) < minKeptAge {
				c.shortage.droppedAt.Store(new(time.Now()))
			}
			return nil
		})
	case !errors.Is(err, jetstream.ErrUnsavedMessages):
		c.broker.ResumeWrites(ctx)
	}
	return err
}
