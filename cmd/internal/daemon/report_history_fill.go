package daemon

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/throttle"
)

const (
	fillFailed = "failed to fill the report history from the stream"

	minFillRetry = 10 * time.Second
	maxFillRetry = time.Hour
)

// historyFill records the days that an earlier release has counted, as far as the stream still holds them.
type historyFill struct {
	engine *engine.Engine
	store  engine.Store
	stream *streamReader
	log    *slog.Logger

	pending   atomic.Bool   // the first attempt has not ended yet
	done, all atomic.Uint64 // progress in messages
}

func newHistoryFill(eng *engine.Engine, store engine.Store, stream *streamReader, log *slog.Logger) *historyFill {
	f := &historyFill{engine: eng, store: store, stream: stream, log: log}
	f.pending.Store(eng.HistoryMissedUntil() != 0)
	return f
}

// run fills the history if that is still necessary. It starts after the engine has caught up, so that it does not delay /metrics.
// It calls attempted after each attempt, even if the attempt has failed.
func (f *historyFill) run(ctx context.Context, attempted func()) {
	defer f.pending.Store(false)
	for wait := pollInterval; f.engine.HistoryMissedUntil() != 0; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		if !f.engine.Status().ServesKPIs() {
			continue
		}
		start := time.Now()
		err := f.attempt(ctx)
		if ctx.Err() != nil {
			return
		}
		attempted()
		switch {
		case errors.Is(err, throttle.ErrMemory):
			f.log.Warn(fillFailed+"; to try again, restart the exporter with a higher GOMEMLIMIT", "err", err)
			return
		case err != nil:
			wait = min(max(2*wait, minFillRetry), maxFillRetry)
			f.log.Warn(fillFailed+"; will retry", "after", wait, "err", err)
			f.pending.Store(false)
		default:
			f.engine.HistoryFilled()
			f.log.Info("filled the report history from the stream", "messages", f.done.Load(), "took", time.Since(start).Round(time.Millisecond))
		}
	}
}

// attempt counts the stream from its start up to the time at which the engine began to record.
func (f *historyFill) attempt(ctx context.Context) error {
	until := f.engine.HistoryMissedUntil()
	extent, err := f.stream.extent(ctx)
	if err != nil || extent.Messages == 0 || extent.From.UnixNano() > until {
		return err
	}
	knownSince := int64(0)
	if extent.First > 1 {
		knownSince = extent.From.UnixNano()
	}
	cfg := f.engine.ConfiguredSettings()
	set := collectors.New(cfg.KPIs)
	set.StopBaselines()
	fill := history.NewFill(set, cfg.KPIs, until, knownSince)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	source := f.stream.events(cancel, report.Period{}, count.StreamOptions{Until: time.Unix(0, until), Progress: func(done, all uint64) {
		f.done.Store(done)
		f.all.Store(all)
		if err := f.save(fill.Take()); err != nil {
			cancel(err)
		}
	}})
	if _, err := source.Run(ctx, set); isReadFailure(err) {
		return err
	}
	fill.Finish()
	return errors.Join(context.Cause(ctx), f.save(fill.Take()))
}

func (f *historyFill) save(days []history.File) error {
	for _, day := range days {
		if err := f.store.SaveDay(day); err != nil {
			return err
		}
	}
	return nil
}

// isReadFailure reports whether an error from the Run function of a source means that the stream was not read.
func isReadFailure(err error) bool { return err != nil && !errors.Is(err, input.ErrNoValidEvents) }
