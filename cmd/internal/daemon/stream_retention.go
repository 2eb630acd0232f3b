package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	maxAgeHelp = "With --nats.embedded, setting this flag also changes an existing stream, and a shorter time removes the older " +
		"events from the stream. With a mapping, only a changed value does so."
	maxBytesHelp = "Maximum size of a stream that this command creates, such as 10GB. When the stream is full, NATS discards the oldest " +
		"messages. 0 means no limit. NATS accounts with max_bytes_required need a limit. With --nats.embedded, setting this flag also " +
		"changes an existing stream, but a limit below the stream's current size applies only when the storage is nearly full. " +
		"With a mapping, only a changed value applies."
)

// The time between attempts to change a limit grows, because each attempt may write a checkpoint.
const (
	minLimitRetry = 100 * time.Millisecond
	maxLimitRetry = 30 * time.Second
)

// streamLimit is a limit on the stream that the user has set with a flag.
type streamLimit struct {
	name, flag string // for log messages
	wanted     string
	value      int64 // the flag's exact value
	maxBytes   int64 // 0 unless the limit restricts the size

	// current returns the stream's value of the limit, and whether it differs from the flag.
	current func(jetstream.Retention) (value string, differs bool)
	set     func(ctx context.Context, r jetstream.Retention, saved stream.Position) error
	advice  func(jetstream.Retention) string // how to change the limit by hand

	keepsLess func(jetstream.Retention) bool // whether the flag is stricter than the stream's limit
}

func maxAgeLimit(maxAge time.Duration) streamLimit {
	return streamLimit{
		name: "retention", flag: "--nats.create-max-age", wanted: model.Duration(maxAge).String(), value: int64(maxAge),
		current: func(r jetstream.Retention) (string, bool) {
			return model.Duration(r.MaxAge()).String(), r.MaxAge() != maxAge
		},
		set: func(ctx context.Context, r jetstream.Retention, saved stream.Position) error {
			return r.Set(ctx, maxAge, saved)
		},
		advice:    func(r jetstream.Retention) string { return r.ChangeAdvice(maxAge) },
		keepsLess: func(r jetstream.Retention) bool { return r.MaxAge() == 0 || maxAge < r.MaxAge() },
	}
}

func maxBytesLimit(streamName string, maxBytes int64) streamLimit {
	format := func(n int64) string {
		if n == 0 {
			return "unlimited"
		}
		return formatSize(n)
	}
	return streamLimit{
		name: "size limit", flag: "--nats.create-max-bytes", wanted: format(maxBytes), value: maxBytes, maxBytes: maxBytes,
		current: func(r jetstream.Retention) (string, bool) { return format(r.MaxBytes()), r.MaxBytes() != maxBytes },
		set: func(ctx context.Context, r jetstream.Retention, saved stream.Position) error {
			return r.SetMaxBytes(ctx, maxBytes, saved)
		},
		advice: func(r jetstream.Retention) string {
			return fmt.Sprintf("stream %s already exists and its size limit is %s; to change that, run %s --max-bytes=%d",
				streamName, format(r.MaxBytes()), r.EditCommand(), cmp.Or(maxBytes, -1))
		},
		keepsLess: func(r jetstream.Retention) bool {
			return maxBytes > 0 && (r.MaxBytes() == 0 || maxBytes < r.MaxBytes())
		},
	}
}

// warnAboutIgnoredLimits logs how to change an existing stream whose limits differ from the flags. The
// exporter does not change the limits of an external stream, because it may have other users.
func (d *daemon) warnAboutIgnoredLimits(ctx context.Context, nc *nats.Conn) {
	for _, l := range d.limits {
		r, err := jetstream.LookUpRetention(ctx, nc, d.source.API, d.source.Stream)
		if errors.Is(err, stream.ErrNoStream) || ctx.Err() != nil {
			return
		}
		if err != nil {
			d.log.Warn("failed to compare the stream's "+l.name+" with "+l.flag, "err", err)
			continue
		}
		if _, differs := l.current(r); differs {
			d.log.Warn(l.flag+" does not change a stream on an external NATS server", "advice", l.advice(r))
		}
	}
}

// errStorageHasRoom postpones a size limit that would delete events. The flag may date from the creation of the stream, whose limit
// someone has raised since then.
var errStorageHasRoom = errors.New("the limit would delete stored events although the storage has room")

// limitChanger applies the user's limits to an existing stream on the embedded server.
type limitChanger struct {
	nc       *nats.Conn
	source   jetstream.Options
	broker   *embedded.Server
	usage    func() embedded.Usage
	shortage *storageShortage
	log      *slog.Logger
	flags    *savedFlags
	pending  []streamLimit     // the limits that have not been applied yet
	lastErr  map[string]string // by flag, so that a repeated failure is logged only once
	unsaved  bool              // whether a pending limit waits for a newer checkpoint
	editing  sync.Mutex
}

func (d *daemon) newLimitChanger(nc *nats.Conn, broker *embedded.Server) *limitChanger {
	return &limitChanger{
		nc: nc, source: d.source, broker: broker, usage: broker.Usage, shortage: &d.shortage, log: d.log.Logger,
		flags: d.savedFlags, pending: d.limits, lastErr: map[string]string{},
	}
}

// apply makes one attempt to apply the pending limits. The argument saved is the position of the
// newest checkpoint.
func (c *limitChanger) apply(ctx context.Context, saved stream.Position) {
	limits := c.pending
	c.pending = nil
	c.unsaved = false
	for _, l := range limits {
		err := c.edit(ctx, func(r jetstream.Retention) error { return c.change(ctx, l, r, saved) })
		if err == nil {
			c.flags.setLimit(l)
		}
		if err == nil || ctx.Err() != nil {
			continue
		}
		c.pending = append(c.pending, l)
		c.unsaved = c.unsaved || errors.Is(err, jetstream.ErrUnsavedMessages)
		if c.lastErr[l.flag] == err.Error() {
			continue
		}
		c.lastErr[l.flag] = err.Error()
		if errors.Is(err, errStorageHasRoom) {
			c.log.Warn(l.flag+" is not applied until the storage is nearly full", "stream", c.source.Stream, "to", l.wanted, "advice", err)
		} else {
			c.log.Warn("failed to change the stream's "+l.name+"; will retry", "stream", c.source.Stream, "to", l.wanted, "err", err)
		}
	}
}

// edit calls f with the stream's limits, which no other goroutine changes meanwhile.
func (c *limitChanger) edit(ctx context.Context, f func(jetstream.Retention) error) error {
	c.editing.Lock()
	defer c.editing.Unlock()
	r, err := jetstream.LookUpRetention(ctx, c.nc, c.source.API, c.source.Stream)
	if errors.Is(err, stream.ErrNoStream) {
		return nil // a new stream is created with the limit
	}
	if err != nil {
		return err
	}
	return f(r)
}

func (c *limitChanger) change(ctx context.Context, l streamLimit, r jetstream.Retention, saved stream.Position) error {
	from, differs := l.current(r)
	if !differs {
		return nil
	}
	if c.source.MappingIsInEffect() && c.flags.isUnchanged(l, r) {
		c.log.Warn(l.flag+" is not applied to a stream with a mapping, because the value is unchanged or the previous value is unknown",
			"advice", l.advice(r))
		return nil
	}
	if r.Exceeds(l.maxBytes) && c.usage().HighestRatio() <= nearlyFullRatio {
		return fmt.Errorf("%w; %s", errStorageHasRoom, l.advice(r))
	}
	err := l.set(ctx, r, saved)
	switch {
	case errors.Is(err, jetstream.ErrLimitTooLarge):
		return fmt.Errorf("%w; lower the limit, or free or add disk space and restart the exporter", err)
	case errors.Is(err, jetstream.ErrUnsavedMessages):
		return err
	case err != nil && c.broker.ReleaseReserve():
		err = l.set(ctx, r, saved)
	}
	if err == nil {
		c.log.Info("changed the stream's "+l.name, "stream", c.source.Stream, "from", from, "to", l.wanted)
	}
	return err
}

// retry applies the pending limits after the engine has caught up. It returns when none is left, or
// when ctx is canceled.
func (c *limitChanger) retry(ctx context.Context, eng *engine.Engine, saved stream.Position) {
	for wait := minLimitRetry; len(c.pending) > 0; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		if !eng.Status().ServesKPIs() {
			continue
		}
		wait = min(2*wait, maxLimitRetry)
		if c.unsaved {
			at, err := eng.SaveCheckpoint()
			if err != nil && c.broker.ReleaseReserve() {
				at, err = eng.SaveCheckpoint()
			}
			if err != nil {
				continue // the engine has logged the error
			}
			saved = at
		}
		c.apply(ctx, saved)
	}
}
