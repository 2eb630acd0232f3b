package jetstream

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ownMaxBytesKey is the metadata key that holds a stream's own size limit during a drop.
const ownMaxBytesKey = "bot_exporter_own_max_bytes"

// DropOldest shrinks the stream to the given size. It returns ErrUnsavedMessages instead of putting the messages after
// the position saved at risk.
//
// Our streams deny purging, so it sets a size limit and removes it at once. A lasting limit would also delete the messages
// that arrive while the exporter cannot count or save them.
func (r Retention) DropOldest(ctx context.Context, size int64, saved stream.Position) error {
	limited := r.info.Config
	if limited.Discard != jetstream.DiscardOld {
		return errors.New("the stream's discard policy forbids dropping old events")
	}
	// Half of the size is left for the messages that arrive until the limit has been removed.
	if err := r.checkUnsavedFit(ctx, saved, size/2); err != nil {
		return errors.Join(err, r.FinishDrop(ctx))
	}
	limited.Metadata = map[string]string{ownMaxBytesKey: strconv.FormatInt(limited.MaxBytes, 10)}
	maps.Copy(limited.Metadata, r.info.Config.Metadata)
	limited.MaxBytes = size
	if err := r.update(ctx, limited); err != nil {
		return err
	}
	r.isDropping = true
	return r.FinishDrop(ctx)
}

// FinishDrop removes the size limit that DropOldest has set, if there is one.
func (r Retention) FinishDrop(ctx context.Context) error {
	if !r.isDropping {
		return nil
	}
	config := r.info.Config
	err := r.update(ctx, config)
	if errors.Is(err, ErrLimitTooLarge) { // The storage has shrunk, so the stream could not reach its own limit anyway.
		config.MaxBytes = -1
		return r.update(ctx, config)
	}
	return err
}

// restoreOwnMaxBytes takes the size limit of a drop out of a configuration, and reports whether there was one.
func restoreOwnMaxBytes(c *jetstream.StreamConfig) bool {
	maxBytes, err := strconv.ParseInt(c.Metadata[ownMaxBytesKey], 10, 64)
	if err != nil {
		return false
	}
	c.MaxBytes = maxBytes
	delete(c.Metadata, ownMaxBytesKey)
	return true
}

// Oldest returns the time at which the stream's first message was stored.
func (r Retention) Oldest() time.Time { return r.info.State.FirstTime }
