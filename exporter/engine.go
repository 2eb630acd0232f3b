package exporter

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Engine owns the state. It folds the messages of a source into it, keeps checkpoints, and lets scrapes read it between
// two batches.
type Engine struct {
	cfg          config.Config
	source       stream.Source // since Run
	store        Store
	log          *slog.Logger
	metrics      *selfMetrics
	partition    *partitionCheck // only the folding goroutine uses it; nil without partitions
	checkpointer *checkpointer
	shown        lastPage
	digests      digester
	shortSince   time.Time // when a replicated stream was first seen to end too early; zero while it does not
	reloading    sync.Mutex
	damaged      error // why no checkpoint could be read; nil once counting has started again
	anew         bool  // there was no checkpoint to go on from

	decodeBy atomic.Pointer[event.Config] // as counting has it: what is read ahead takes no lock

	mu          sync.Mutex    // guards the fields below; held for a batch, a copy for a scrape, or a freeze for a checkpoint
	counting    config.Config // settings that the state is made with: at first those of the checkpoint
	fingerprint string        // of counting
	changing    bool          // the configured settings are others, and not in force
	kept        bool          // a checkpoint says since when the settings hold
	set         *collectors.Set
	position    stream.Position
	history     history
	rejects     rejects
	doubles     doubles
	clocks      clocks
	gate        uint64 // messages that must be applied before anything is shown, because pages showed as many before
	lost        uint64 // messages that were applied or shown before the broker lost them
	status      Status
}

// New returns an Engine that continues from the newest checkpoint of the store. It fails when that checkpoint does not
// fit the configuration: continuing would mix numbers with different meanings.
func New(cfg config.Config, store Store, log *slog.Logger) (*Engine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	e := &Engine{
		cfg: cfg, store: store, log: log, kept: true,
		set:     collectors.New(cfg.KPIs),
		status:  Status{Phase: PhaseConnecting},
		digests: digester{every: digestEvery, restFactor: digestRestFactor},
	}
	e.countBy(cfg)
	e.metrics = newSelfMetrics(e)
	if cfg.Partition.Any() {
		e.partition = &partitionCheck{partition: cfg.Partition, misplaced: e.metrics.misplaced, log: log}
	}
	e.checkpointer = newCheckpointer(cfg, store, log, e.metrics, e)
	if err := e.restore(); err != nil {
		return nil, err
	}
	e.restoreShown()
	return e, nil
}

func (e *Engine) restore() error {
	cp, err := e.store.Load()
	switch {
	case errors.Is(err, ErrNoCheckpoint):
		e.anew = true
		return nil
	case errors.Is(err, ErrDamaged):
		e.anew, e.damaged = true, err
		e.log.Error("found no intact checkpoint", "err", err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("load checkpoint: %w", err)
	}
	set, counting, err := cp.open(e.cfg)
	if err != nil {
		return err
	}
	e.set = set
	e.countBy(counting)
	if e.cfg = e.cfg.WithLegacyDefaults(e.counting.Former); e.cfg.Former {
		e.log.Info("the settings of messengers stay as they were; to have those of a new installation, configure them", "new", config.MessengerDefaults())
	}
	e.changing = e.cfg.ChangesFrom(e.counting) != ""
	e.position, e.lost = cp.Position, cp.Lost
	e.gate = cp.Count + max(cp.Gate, cp.Seq) - cp.Seq
	e.history.restore(cp.History)
	e.checkpointer.restored(cp, readCounters(e.set))
	e.log.Info("restored checkpoint", "stream", cp.Stream, "sequence", cp.Seq, "epoch", cp.Epoch)
	return nil
}

// countBy makes the state with these settings from now on.
func (e *Engine) countBy(c config.Config) {
	e.counting, e.fingerprint = c, c.Fingerprint()
	e.decodeBy.Store(&c.Events)
}

// fold applies one batch. State and position change together.
func (e *Engine) fold(b *decoded) {
	start := time.Now()
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := range b.Messages {
		m := &b.Messages[i]
		if m.Seq <= e.position.Seq {
			e.metrics.redelivered.Inc()
			continue
		}
		if e.changing && e.owed() == 0 {
			e.change()
		}
		if by := e.decodeBy.Load(); b.by != by { // the settings have changed since
			b.decode(by)
		}
		if m.Seq > e.digests.next { // no message at the boundary
			e.digests.take(m.Seq-1, e.set, e.status.CaughtUp)
		}
		if lost := m.Seq - e.position.Seq - 1; lost > 0 && len(e.status.stream.Subjects) == 0 {
			e.set.Lost(lost)
		}
		if e.apply(m, &b.meanings[i]); m.Seq <= e.status.shown {
			e.status.ShownBefore = e.set.Clock()
		}
		if m.Seq == e.digests.next {
			e.digests.take(m.Seq, e.set, e.status.CaughtUp)
		}
	}
	e.progress(b.Batch)
	e.checkpointer.applied(e.position.Seq)
	e.metrics.fold.Observe(time.Since(start).Seconds())
}

func (e *Engine) apply(m *stream.Message, is *meaning) {
	counted := false
	if !m.Skip {
		if is.reject != nil {
			e.rejects.add(m, *is.reject, e.log)
		} else if e.partition != nil && !is.event.IsTick() {
			e.partition.check(m, &is.event)
		}
		counted = e.set.Fold(m.Time, &is.event, is.reject) == collectors.Counted
		if counted {
			s := &e.counting.KPIs.Session
			e.clocks.hear(&is.event, m.Time, s.MaxPast, s.MaxFuture)
		}
		if counted && is.event.Kind == event.MessageUser {
			e.doubles.hear(&is.event, m.Time, e.log)
		}
	}
	if !counted && e.owed() > 0 && m.Seq > e.status.shown {
		e.gate++ // only an event takes the place of one that was shown
	}
	e.position.Applied = stream.NewApplied(m, e.history.count+1)
	e.history.add(e.position.Applied)
}

// Position returns the position of the last message applied.
func (e *Engine) Position() stream.Position {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.position
}

// Read calls f with the state between two batches, unless KPIs may not be shown, and returns the status of that moment. The
// fold waits meanwhile: f must be quick, and must not retain the state.
func (e *Engine) Read(f func(*collectors.Set)) Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := e.current()
	if s.Shows() {
		f(e.set)
	}
	return s
}

// freeze returns the state as a checkpoint, with its counters. It fails when a counter is lower than in since.
func (e *Engine) freeze(since *counters) (*Checkpoint, *counters, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := readCounters(e.set)
	cp := &Checkpoint{
		Position: e.position, Fingerprint: e.fingerprint, KeyID: e.cfg.KeyID, Gate: e.position.Seq + e.owed(), Lost: e.lost,
		Sections: e.set.Sections(), History: e.history.list(),
	}
	err := now.decreased(since)
	return cp, now, err
}
