package engine

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func frequentCheckpoints(c *config.Config) { c.CheckpointInterval = 3 * time.Millisecond }

// Checkpoints are written periodically, after a number of messages, after catching up and at
// shutdown, but not if nothing has changed.
func TestCheckpointTriggers(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(5000), &memoryStore{}
	b := newBroker(all[:1000])
	r := run(t, testConfig(func(c *config.Config) { c.CheckpointMessages = 1500 }), b, store)
	saved := func(least uint64) {
		t.Helper()
		r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq >= least })
	}
	saved(1000) // catching up triggers a checkpoint
	b.publish(all[1000:2000]...)
	r.waitLive(2000)
	require.EqualValues(t, 1000, store.newest().Seq)
	b.publish(all[2000:4000]...)
	saved(2500)
	b.publish(all[4000:]...)
	r.waitLive(5000)
	require.NoError(t, r.close())
	require.EqualValues(t, 5000, store.newest().Seq)
	section, hasHistory := store.newest().historySection()
	require.True(t, hasHistory)
	require.Equal(t, append(encodeSections(oracle(testConfig(), all).Sections()), section), store.newest().Raw)
	require.Positive(t, store.newest().Size)

	tries := store.attempts()
	r = run(t, testConfig(frequentCheckpoints), b, store)
	r.waitLive(5000)
	require.Contains(t, r.checkpointer.savedAt.Load().String(), " m=", "without a monotonic reading, the age jumps when the system clock changes")
	age, size := r.value(self.CheckpointAge), r.value(self.CheckpointSize)
	r.waitFor("the age is reset although nothing is saved", func() bool { a := r.value(self.CheckpointAge); ok := a < age; age = a; return ok })
	require.NoError(t, r.close())
	require.Equal(t, tries, store.attempts(), "nothing changed")
	require.EqualValues(t, store.newest().Size, size, "size of the restored checkpoint")
	b.publish(stream.Message{Seq: 5001, Time: all[4999].Time, Data: []byte("{")})
	r = run(t, testConfig(frequentCheckpoints), b, store)
	saved(5001)
}

// Three consecutive failed checkpoint writes make the engine unhealthy. Failures that a restart
// cannot fix, such as a full disk, do not count.
func TestRepeatedCheckpointFailuresMakeEngineUnhealthy(t *testing.T) {
	t.Parallel()
	saveError := func(op string, err error) error {
		return fmt.Errorf("save checkpoint: %w", &fs.PathError{Op: op, Path: "checkpoint.tmp", Err: err})
	}
	b, store := newBroker(simulatedMessages(10)), &memoryStore{}
	r := run(t, testConfig(), b, store)
	r.waitLive(10)
	r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 10 })
	b.publish(simulatedMessages(20)[10:]...)
	r.waitLive(20)
	broken, renaming := saveError("sync", syscall.EIO), saveError("rename", syscall.EIO)
	for _, v := range []struct {
		fails []error
		ok    bool
	}{
		{[]error{broken, renaming}, true},
		{[]error{errors.New("no")}, false},
		{[]error{saveError("write", syscall.ENOSPC)}, true},
		{[]error{broken, broken}, true},
		{[]error{saveError("write", syscall.EDQUOT), broken, broken}, true},
		{[]error{saveError("open", syscall.EROFS), broken, broken}, true},
		{[]error{saveError("open", syscall.EACCES), broken, broken}, true},
		{[]error{saveError("open", syscall.EPERM), broken, broken}, true},
		{[]error{broken}, false},
	} {
		for _, err := range v.fails {
			store.failSaves(err)
			require.ErrorIs(t, r.checkpointer.save(), err)
		}
		require.Equal(t, v.ok, r.Healthy(), v.fails)
	}
	store.failSaves(nil)
	require.NoError(t, r.checkpointer.save())
	require.False(t, r.checkpointer.savedAt.Load().After(store.lastAttempt), "the age must be measured from before the write")
	require.True(t, r.Healthy(), "a successful checkpoint restores health")
	require.False(t, r.Status().CheckpointFailed)
	require.NoError(t, r.close())
}

// If the disk is full, the engine tries to write the next checkpoint only after another
// CheckpointMessages messages, not after every batch.
func TestFailedCheckpointIsNotRetriedWithEveryBatch(t *testing.T) {
	t.Parallel()
	b, store := newBroker(simulatedMessages(20_000)), &memoryStore{saveErr: syscall.ENOSPC}
	b.batch = 10
	r := run(t, testConfig(func(c *config.Config) { c.CheckpointMessages = 10_000 }), b, store)
	r.waitLive(20_000)
	require.LessOrEqual(t, store.attempts(), 2*(2+1), "two threshold triggers and one after catching up, each possibly repeated while a save is in progress")
	require.ErrorIs(t, r.close(), syscall.ENOSPC, "Run must return the error of the final checkpoint")
}

// No checkpoint may be written while the stream does not exist, because an empty checkpoint would
// make the next start skip the stream's first message.
func TestNoCheckpointIsSavedWithoutStream(t *testing.T) {
	t.Parallel()
	b, store := newBroker(nil), &memoryStore{}
	b.gone = true
	r := run(t, testConfig(frequentCheckpoints), b, store)
	r.waitPhase(PhaseNoStream)
	require.NoError(t, r.close())
	require.Zero(t, store.attempts())
}

func TestIncompatibleCheckpointPreventsStart(t *testing.T) {
	t.Parallel()
	good := func() *memoryStore {
		store := &memoryStore{}
		r := run(t, testConfig(), newBroker(simulatedMessages(50)), store)
		r.waitLive(50)
		require.NoError(t, r.close())
		return store
	}
	for name, v := range map[string]struct {
		cfg     func(*config.Config)
		change  func(*memoryStore)
		wantErr []string
	}{
		"key id":        {cfg: func(c *config.Config) { c.KeyID = "other" }, wantErr: []string{"key has ID other", "written with key key;", "put the original key"}},
		"newer section": {change: func(s *memoryStore) { s.checkpoints[len(s.checkpoints)-1].Raw[1].Version++ }, wantErr: []string{"has version", "run the version of bot-exporter"}},
		"older version": {func(c *config.Config) { c.KPIs.Session.VisitGap = time.Hour }, func(s *memoryStore) { s.checkpoints[len(s.checkpoints)-1].Raw[0].Version = 2 },
			[]string{"section pairs has version 2", "run the version of bot-exporter", "checkpoint-*", "checkpoints directory", "job name in Prometheus"}},
		"partition": {cfg: func(c *config.Config) { c.Partition = partition.Partition{Index: 1, Count: 2} },
			wantErr: []string{"--partition is 1/2, but the checkpoint was written with none;"}},
		"unreadable": {change: func(s *memoryStore) { s.loadErr = errors.New("permission denied") }, wantErr: []string{"load checkpoint: permission denied"}},
	} {
		t.Run(name, func(t *testing.T) {
			store, cfg := good(), testConfig()
			if v.change != nil {
				v.change(store)
			}
			if v.cfg != nil {
				v.cfg(&cfg)
			}
			_, err := New(cfg, store, slog.New(slog.NewTextHandler(io.Discard, nil)))
			for _, s := range v.wantErr {
				require.ErrorContains(t, err, s)
			}
		})
	}
}

func TestSourceCloseErrorIsOnlyLogged(t *testing.T) {
	t.Parallel()
	b, store := newBroker(simulatedMessages(10)), &memoryStore{}
	b.closeErr = errors.New("no answer")
	r := run(t, testConfig(), b, store)
	r.waitLive(10)
	require.NoError(t, r.close(), "the broker removes the consumer eventually")
	require.Equal(t, uint64(10), store.newest().Seq)
	require.Contains(t, r.log.String(), "no answer")
}

// A counter that has decreased means that the state in memory is corrupt. The engine must not save
// that state, so that a restart recovers the correct state from the previous checkpoint.
func TestStateWithDecreasedCounterIsNotSaved(t *testing.T) {
	t.Parallel()
	all, store := simulatedMessages(600), &memoryStore{}
	b := newBroker(all[:500])
	r := run(t, testConfig(), b, store)
	r.waitLive(500)
	r.waitFor("a checkpoint is saved", func() bool { return store.newest().Seq == 500 })

	r.mu.Lock()
	*r.set = *oracle(testConfig(), all[:400]) // simulate memory corruption
	r.mu.Unlock()
	b.publish(all[500])
	r.waitLive(501)
	for range 3 {
		require.ErrorContains(t, r.checkpointer.save(), "BUG: counter bot_")
	}
	require.EqualValues(t, 500, store.newest().Seq)
	require.EqualValues(t, 3, r.value(self.CheckpointFailures))
	require.Contains(t, r.log.String(), "BUG: counter bot_")
	require.False(t, r.Healthy(), "the process must be restarted")
	require.Error(t, r.close())

	b.publish(all[501:]...)
	r = run(t, testConfig(), b, store)
	r.waitLive(600)
	r.requireState(oracle(testConfig(), all))
	require.NoError(t, r.close())
}

func TestRetiredLabelValuesAreNotADecrease(t *testing.T) {
	t.Parallel()
	cfg := collectors.Defaults()
	cfg.MaxTools = 2
	set := collectors.New(cfg)
	call := func(at int64, id, tool string) {
		set.Apply(at, &event.Event{Kind: event.ToolCalled, ID: id, Bot: "shop", Channel: "web", Tool: tool, HasTime: true, Time: at}, nil)
	}
	for i, tool := range []string{"old", "old", "old", "used"} {
		call(1e18, fmt.Sprint(i), tool)
	}
	baseline := readCounters(set)
	call(1e18+int64(metric.RetireAfter), "later", "new")
	now := readCounters(set)
	require.Positive(t, set.Removals())
	require.NoError(t, now.decreased(baseline))
	now.totals[slices.IndexFunc(set.Families(), func(f metric.Family) bool { return f.Def() == collectors.ToolCalls })] -= 2
	require.ErrorContains(t, now.decreased(baseline), "the sum of "+collectors.ToolCalls.Name+" decreased from 4 to 3")
}

// Before it writes a checkpoint, the engine checks that no counter has decreased. That check must
// cover every counter and histogram, including the values restored from a checkpoint.
func TestEveryCounterIsCheckedForDecrease(t *testing.T) {
	t.Parallel()
	full := oracle(testConfig(), simulatedMessages(20_000))
	baseline := readCounters(full)
	require.NoError(t, readCounters(full).decreased(baseline))
	for i, f := range full.Families() {
		if f.Def().Type.String() == "gauge" {
			continue
		}
		now := readCounters(full)
		require.Len(t, now.values[i], f.Len(), f.Def().Name)
		for k := range now.values[i] {
			before := now.values[i][k]
			now.values[i][k]--
			require.ErrorContains(t, now.decreased(baseline), fmt.Sprintf("%s%q", f.Def().Name, f.Labels(nil, k)))
			now.values[i][k] = before
		}
		if n := f.Len(); n > 0 {
			now.values[i] = now.values[i][:n-1]
			require.Error(t, now.decreased(baseline), f.Def().Name)
		}
	}
	other := readCounters(collectors.New(testConfig().KPIs))
	require.NoError(t, other.decreased(baseline), "snapshots of different states are not compared")

	store := &memoryStore{}
	r := run(t, testConfig(), newBroker(simulatedMessages(500)), store)
	r.waitLive(500)
	require.NoError(t, r.close())
	r = run(t, testConfig(), newBroker(simulatedMessages(500)), store)
	r.waitLive(500)
	r.mu.Lock()
	*r.set = *collectors.New(testConfig().KPIs)
	r.position.Seq++
	r.mu.Unlock()
	require.ErrorContains(t, r.checkpointer.save(), "BUG: the number of series of bot_")
	require.Error(t, r.close())
}

// If no checkpoint is intact, the engine recounts the stream, provided that the stream still has
// every message. Otherwise it counts nothing and withholds KPIs until an administrator intervenes.
func TestDamagedCheckpointsRequireCompleteStream(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(100)
	store := &memoryStore{loadErr: fmt.Errorf("three files: %w", ErrDamaged)}
	r := run(t, testConfig(), newBroker(all), store)
	r.waitLive(100)
	require.True(t, r.servesKPIs())
	r.requireState(oracle(testConfig(), all))
	require.NoError(t, r.close())
	require.EqualValues(t, 100, store.newest().Seq)

	store = &memoryStore{loadErr: fmt.Errorf("three files: %w", ErrDamaged)}
	b := newBroker(all[20:])
	b.first = 21
	r = run(t, testConfig(frequentCheckpoints), b, store)
	r.waitFor("the status explains why the engine is not ready", func() bool {
		_, text := r.Status().Ready()
		return containsAll(text, "before sequence 21", "all checkpoints are damaged")
	})
	require.False(t, r.servesKPIs())
	require.Zero(t, r.Position().Seq)
	require.NoError(t, r.close())
	require.Zero(t, store.attempts(), "damaged checkpoints must not be overwritten")
}
