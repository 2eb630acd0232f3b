package engine

import (
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

const seedingFailed = "failed to read report history; the baselines will learn without it"

// SeedBaselines starts the baselines if the checkpoint had none, as after an upgrade. They first learn from the report
// history, whose files listStored returns. Their counters are served once a checkpoint includes them.
//
// It may be called before or during Run, but calls must not overlap. If ctx is canceled, the next process starts over.
func (e *Engine) SeedBaselines(ctx context.Context, listStored func() ([]history.File, error)) {
	e.mu.Lock()
	isNeeded := e.set.BaselinesStopped()
	e.mu.Unlock()
	if !isNeeded {
		return
	}
	start := time.Now()
	unstored, status := e.UnstoredHistory(start) // comes first, because a day leaves the engine only after it has been stored
	stored, err := listStored()
	if err != nil {
		e.log.Warn(seedingFailed, "err", err)
	}
	damaged := func(l history.Label, err error) { e.log.Warn(seedingFailed, "file", l.Name(), "err", err) }
	files := 0
	for seeds := range history.BaselineSeeds(history.Join(stored, unstored), status.Clock.UnixNano(), damaged) {
		if ctx.Err() != nil {
			return
		}
		e.mu.Lock()
		e.set.SeedBaselines(seeds)
		e.mu.Unlock()
		files++
	}
	e.mu.Lock()
	e.set.StartBaselines()
	e.mu.Unlock()
	e.checkpointer.trigger()
	e.log.Info("seeded the baselines from the report history", "files", files, "took", time.Since(start).Round(time.Millisecond))
}

// warnIfGaugesOmitted logs its warning at most once in a process. The caller must hold e.mu.
func (e *Engine) warnIfGaugesOmitted() {
	if e.gaugesOmitted {
		return
	}
	if omitted := e.set.OmittedGauges(); omitted != nil {
		e.gaugesOmitted = true
		e.log.Warn("no room for all gauges that the alerts read; raise limits.series and the sample_limit of the scrape job",
			"omitted", omitted, "see", "deploy/docs/reference/metrics.md#series-limit")
	}
}

// hasBaselines reports whether a checkpoint that is being written includes the baselines.
func (cp *Checkpoint) hasBaselines() bool {
	return slices.ContainsFunc(cp.Sections, func(s codec.Section) bool { return s.Name == collectors.BaselinesSection })
}
