package engine

import (
	"errors"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkpointer decides when a checkpoint is due and writes checkpoints one at a time in the
// background. The engine pauses only while it takes a snapshot of the state, not during the write.
//
// The restored method may only be called before the start method. The start and stop methods are
// not safe for concurrent use. The other methods are, except that two calls to setInterval must not
// overlap.
type checkpointer struct {
	store       Store
	log         *slog.Logger
	metrics     *selfMetrics
	maxMessages uint64 // maximum number of messages between two checkpoints
	engine      *Engine
	due         chan struct{}
	interval    chan time.Duration // passes a new checkpoint interval to the background goroutine
	done        chan struct{}
	wg          sync.WaitGroup

	writing      sync.Mutex       // held while a checkpoint is written; guards the next four fields
	exists       bool             // whether a checkpoint has been saved or restored
	position     stream.Position  // position of the last checkpoint
	counters     *counterSnapshot // counter values in the last checkpoint
	days         []history.File   // the finished days in the last checkpoint that have no file yet
	forced       atomic.Bool      // whether the next checkpoint is due even if no message was applied
	seq          atomic.Uint64    // sequence number of the last checkpoint
	attemptedSeq atomic.Uint64    // sequence number of the last attempt to write a checkpoint, even if it failed
	failures     atomic.Int32     // number of consecutive failed writes that a restart might fix
	unsaved      atomic.Bool      // whether the last attempt to write a checkpoint failed
	// savedAt is the last time at which the newest checkpoint was known to match the state.
	// Initially it is the startup time. It includes a monotonic clock reading, so changes to the
	// system clock do not affect it.
	savedAt atomic.Pointer[time.Time]
}

func newCheckpointer(cfg config.Config, store Store, log *slog.Logger, metrics *selfMetrics, engine *Engine) *checkpointer {
	c := &checkpointer{
		store: store, log: log, metrics: metrics, maxMessages: cfg.CheckpointMessages, engine: engine,
		due: make(chan struct{}, 1), interval: make(chan time.Duration, 1), done: make(chan struct{}),
	}
	c.setInterval(cfg.CheckpointInterval)
	now := time.Now()
	c.savedAt.Store(&now)
	return c
}

// restored tells the checkpointer which checkpoint was loaded at startup, and what its counter
// values and its finished days were.
func (c *checkpointer) restored(cp *Checkpoint, state *counterSnapshot, days []history.File) {
	c.exists = true
	c.position = cp.Position
	c.counters = state
	c.days = days
	c.seq.Store(cp.Seq)
	c.attemptedSeq.Store(cp.Seq)
	c.metrics.checkpointSize.Set(float64(cp.Size))
}

func (c *checkpointer) start() { c.wg.Go(c.loop) }

// stop ends the background loop and waits for any checkpoint in progress.
func (c *checkpointer) stop() {
	close(c.done)
	c.wg.Wait()
}

// trigger requests a checkpoint without blocking.
func (c *checkpointer) trigger() {
	select {
	case c.due <- struct{}{}:
	default:
	}
}

// force requests a checkpoint of a change that no message has caused, without blocking.
func (c *checkpointer) force() {
	c.forced.Store(true)
	c.trigger()
}

// saveNow is like force, but waits for the checkpoint.
func (c *checkpointer) saveNow() error {
	c.forced.Store(true)
	return c.save()
}

// setInterval changes the checkpoint interval without blocking.
func (c *checkpointer) setInterval(d time.Duration) {
	select {
	case <-c.interval: // discard any earlier interval that the background loop has not read yet
	default:
	}
	c.interval <- d
}

// applied triggers a checkpoint if enough messages have been applied since the last attempt. It
// counts from the last attempt rather than the last success, so that a failing disk is not retried
// after every batch.
func (c *checkpointer) applied(seq uint64) {
	if seq-min(seq, c.attemptedSeq.Load()) >= c.maxMessages {
		c.trigger()
	}
}

func (c *checkpointer) loop() {
	tick := time.NewTicker(<-c.interval)
	defer tick.Stop()
	for {
		select {
		case <-c.done:
			return
		case d := <-c.interval:
			tick.Reset(d)
			continue
		case <-tick.C:
		case <-c.due:
		}
		_ = c.save() // the error has already been counted and logged, and the write is retried at the next interval
	}
}

// age returns the time since the newest checkpoint was last known to match the state. Before the
// first call to save, it returns the time since startup.
func (c *checkpointer) age() time.Duration { return time.Since(*c.savedAt.Load()) }

// save writes a checkpoint, and then the files of the finished days in the newest checkpoint.
func (c *checkpointer) save() error {
	c.writing.Lock()
	defer c.writing.Unlock()
	err := c.saveCheckpoint()
	c.days = c.engine.storeDays(c.days)
	return err
}

// covered returns the position of the last checkpoint, or a zero position if the sequence numbers have changed since.
func (c *checkpointer) covered() stream.Position {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.position.Epoch != c.engine.Position().Epoch {
		return stream.Position{}
	}
	return c.position
}

// saveCheckpoint writes a checkpoint. It does nothing if the state is unchanged since the last
// checkpoint, or if no stream has been opened yet.
func (c *checkpointer) saveCheckpoint() error {
	checkedAt := time.Now()
	at := c.engine.Position()
	forced := c.forced.Swap(false)
	unchanged := c.exists && c.seq.Load() == at.Seq && c.position.Epoch == at.Epoch && !c.engine.awaitsCheckpoint()
	isNeeded := forced || !unchanged
	if at.Created.IsZero() || !isNeeded {
		c.savedAt.Store(&checkedAt)
		return nil
	}
	cp, current, err := c.engine.snapshotCheckpoint(c.counters)
	start := time.Now()
	c.attemptedSeq.Store(cp.Seq)
	if err == nil {
		err = c.store.Save(cp)
	}
	c.unsaved.Store(err != nil)
	if err != nil {
		if isFullOrReadOnly(err) {
			c.failures.Store(0)
		} else {
			c.failures.Add(1)
		}
		c.metrics.checkpointFailures.Inc()
		c.log.Error("failed to write checkpoint", "sequence", cp.Seq, "err", err)
		return err
	}
	elapsed := time.Since(start)
	c.exists = true
	c.position = cp.Position
	c.counters = current
	c.days = cp.days
	c.seq.Store(cp.Seq)
	c.failures.Store(0)
	c.metrics.checkpointDuration.Set(elapsed.Seconds())
	c.metrics.checkpointSize.Set(float64(cp.Size))
	c.savedAt.Store(&checkedAt)
	c.log.Debug("wrote checkpoint", "sequence", cp.Seq, "bytes", cp.Size, "took", elapsed)
	c.engine.checkpointSaved(cp)
	return nil
}

// maxCheckpointFailures is the number of consecutive failed checkpoint writes after which the
// process reports itself unhealthy. The aim is to get restarted, possibly on another disk, after
// errors such as a failed fsync or rename. A full or read-only disk does not count as a failure
// here (see isFullOrReadOnly).
const maxCheckpointFailures = 3

// healthy returns false after maxCheckpointFailures consecutive failures to write a checkpoint.
// Failures that a restart cannot fix, such as a full disk, do not count.
func (c *checkpointer) healthy() bool { return c.failures.Load() < maxCheckpointFailures }

// isFullOrReadOnly reports whether err means that the storage is full or not writable. A restart
// would not fix that, and it would discard the newest state, which exists only in memory. The
// checkpointer retries at the next interval instead.
func isFullOrReadOnly(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EROFS) ||
		errors.Is(err, fs.ErrPermission)
}
