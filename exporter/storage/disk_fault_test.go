package storage_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/faultfs"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// openOn simulates a process restart and opens a store on the simulated disk.
func openOn(t *testing.T, disk *faultfs.Disk) *storage.Store {
	t.Helper()
	disk.Restart()
	s, err := storage.Open(storage.Config{Dir: "/d", FS: disk})
	must(t, err)
	return s
}

// The test makes each file system call of Save fail in turn. The call fails before taking effect,
// after taking effect, or after writing half of its data. A saved checkpoint must never be lost,
// and the next Save must succeed, both in the same process and after a restart. Save must also
// never write a file in place or sync it twice.
func TestSaveSurvivesFileSystemErrors(t *testing.T) {
	t.Parallel()
	failures := 0
	for kind, fail := range map[string]faultfs.Hook{
		"EIO":  func(*faultfs.Call, func() error) error { return syscall.EIO },
		"late": func(_ *faultfs.Call, do func() error) error { _ = do(); return syscall.EIO },
		"full": func(c *faultfs.Call, do func() error) error {
			c.Data = c.Data[:len(c.Data)/2]
			_ = do()
			return syscall.ENOSPC
		},
		"short without an error": func(c *faultfs.Call, do func() error) error {
			if c.Op != faultfs.Write {
				return syscall.EIO
			}
			c.Data = c.Data[:len(c.Data)/2]
			return do()
		},
	} {
		for n := 1; n <= 20; n++ {
			for _, sameProcess := range []bool{false, true} {
				name := fmt.Sprintf("%s at call %d", kind, n)
				disk, calls, synced := faultfs.NewDisk(1), 0, map[string]int{}
				s := openOn(t, disk)
				saved := uint64(4)
				for i := range saved {
					save(t, s, checkpoint(i+1, 2000))
				}
				disk.Hook = func(c *faultfs.Call, do func() error) error {
					if c.Op == faultfs.Sync {
						synced[c.Path]++
					}
					require.LessOrEqual(t, synced[c.Path], 1, "%s: %s was synced twice", name, c.Path)
					if c.Op == faultfs.Create {
						require.Equal(t, ".tmp", filepath.Ext(c.Path), name)
					}
					if calls++; calls == n {
						return fail(c, do)
					}
					return do()
				}
				for next := saved + 1; next <= 7; next++ {
					err := s.Save(checkpoint(next, 2000))
					if err == nil {
						saved = next
						continue
					}
					failures++
					require.ErrorContains(t, err, "failed to write checkpoint", name)
					if !sameProcess {
						break
					}
					next++
					must(t, s.Save(checkpoint(next, 2000)))
					saved = next
				}
				disk.Hook = nil
				s = openOn(t, disk)
				got := load(t, s)
				require.GreaterOrEqual(t, got.Seq, saved, name)
				requireSame(t, got, checkpoint(got.Seq, 2000))
				save(t, s, checkpoint(9, 2000))
				requireFileCount(t, disk, 3)
			}
		}
	}
	require.GreaterOrEqual(t, failures, 40, "too few calls to Save failed")
}

// requireFileCount checks that the disk has exactly n files and that none of them is temporary.
func requireFileCount(t *testing.T, disk *faultfs.Disk, n int) {
	t.Helper()
	names, err := disk.ReadDir("/d")
	must(t, err)
	require.Len(t, names, n)
	require.NotContains(t, fmt.Sprint(names), "tmp")
}

func requireGenerations(t *testing.T, dir string, n int) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	paths, err := storage.List(dir)
	must(t, err)
	require.Len(t, paths, n)
	require.Len(t, names, n+1, "only the checkpoints and the lock file may remain")
}

// A read error either makes Open fail or makes Load fall back to an older checkpoint.
func TestReadErrorIsNotMistakenForEmptyDirectory(t *testing.T) {
	for n := 1; ; n++ {
		disk, calls := faultfs.NewDisk(1), 0
		s := openOn(t, disk)
		save(t, s, checkpoint(1, 100))
		save(t, s, checkpoint(2, 100))
		disk.Restart()
		disk.Hook = func(_ *faultfs.Call, do func() error) error {
			if calls++; calls == n {
				return syscall.EIO
			}
			return do()
		}
		var rejected []*storage.DamageError
		s, err := storage.Open(storage.Config{Dir: "/d", FS: disk, Rejected: func(d *storage.DamageError) { rejected = append(rejected, d) }})
		if err != nil {
			require.ErrorIs(t, err, syscall.EIO)
			require.ErrorContains(t, err, "cannot open checkpoint directory")
			continue
		}
		c := load(t, s)
		for _, d := range rejected {
			require.Equal(t, storage.Unreadable, d.Reason, d)
			require.ErrorIs(t, d, syscall.EIO)
		}
		requireSame(t, c, checkpoint(uint64(2-len(rejected)), 100))
		if calls < n {
			return
		}
	}
}

// If the files from a failed Save cannot be removed, they must not fill the disk. The store warns
// about them, and a later Save removes them.
func TestLeftoverFilesAreRemovedLater(t *testing.T) {
	disk, warned := faultfs.NewDisk(1), 0
	s, err := storage.Open(storage.Config{Dir: "/d", FS: disk, Warn: func(error) { warned++ }})
	must(t, err)
	failOn := []faultfs.Op{faultfs.SyncDir, faultfs.Remove}
	disk.Hook = func(c *faultfs.Call, do func() error) error {
		if slices.Contains(failOn, c.Op) {
			return syscall.EIO
		}
		return do()
	}
	for range 4 { // save the same state each time, so that only the generation number keeps file names unique
		require.ErrorIs(t, s.Save(checkpoint(4, 10)), syscall.EIO)
	}
	failOn = failOn[1:]
	save(t, s, checkpoint(4, 10))
	require.Equal(t, 1, warned)
	failOn = nil
	save(t, s, checkpoint(4, 10))
	requireFileCount(t, disk, 2)
}

// After a thousand restarts with injected errors, no file may be left open, and only three
// checkpoints and the scrape watermark may remain on disk. Failed attempts to open a locked
// directory or an unusable file must not leak file descriptors either.
func TestNoFilesOrDescriptorsLeak(t *testing.T) {
	disk, opened, calls := faultfs.NewDisk(1), 0, 0
	disk.Hook = func(c *faultfs.Call, do func() error) error {
		err := do()
		if calls++; calls%29 == 0 {
			err = syscall.EIO
		}
		switch {
		case c.Op == faultfs.Close:
			opened--
		case err == nil && slices.Contains([]faultfs.Op{faultfs.Create, faultfs.Open, faultfs.Update}, c.Op):
			opened++
		}
		return err
	}
	for n := range uint64(1000) {
		s, err := storage.Open(storage.Config{Dir: "/d", FS: disk})
		require.NotErrorIs(t, err, storage.ErrLocked)
		if err == nil {
			_, _ = s.Load()
			_, _ = s.Save(checkpoint(n+1, 100)), s.SetWatermark(watermark(n))
			_, _ = s.Watermark()
			_ = s.Close()
		}
		require.Zero(t, opened, n)
	}
	disk.Hook = nil
	save(t, openOn(t, disk), checkpoint(1001, 100))
	requireFileCount(t, disk, 4)

	dir := t.TempDir()
	_, _, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	must(t, os.Chmod(dir+"/users.key", 0o644))
	open(t, dir)
	before := proctest.OpenFiles(t)
	for range 1000 {
		_, err := storage.Open(storage.Config{Dir: dir})
		require.ErrorIs(t, err, storage.ErrLocked)
		_, err = storage.OS.Open(dir)
		require.ErrorContains(t, err, "not a regular file")
		_, _, err = storage.LoadKey(dir + "/users.key")
		require.ErrorContains(t, err, "chmod 600")
	}
	require.LessOrEqual(t, proctest.OpenFiles(t), before)
}

// powerCutRun simulates a store that goes through several power cuts.
type powerCutRun struct {
	disk   *faultfs.Disk
	rng    *rand.Rand
	faults bool   // whether calls also fail at random
	acked  uint64 // sequence number of the last checkpoint that Save reported as saved
	tried  uint64 // sequence number of the last checkpoint passed to Save
}

func size(n uint64) int { return int(n*2654435761) % 14_000 }

// run opens the store, validates the loaded checkpoint, and saves new checkpoints until the power
// fails at a random call.
func (l *powerCutRun) run() error {
	killAt, calls := 1+l.rng.IntN(90), 0
	l.disk.Hook = func(c *faultfs.Call, do func() error) error {
		calls++
		switch {
		case calls > killAt:
			return faultfs.ErrDead
		case calls == killAt:
			defer l.disk.Kill()
			if l.rng.IntN(2) == 0 {
				return faultfs.ErrDead
			}
			if c.Op == faultfs.Write {
				c.Data = c.Data[:l.rng.IntN(len(c.Data)+1)]
			}
		case l.faults && l.rng.IntN(40) == 0:
			return l.fault(c, do)
		}
		return do()
	}
	dead := func() bool { return calls >= killAt }

	var rejected []error
	s, err := storage.Open(storage.Config{Dir: "/d", FS: l.disk, Rejected: func(d *storage.DamageError) { rejected = append(rejected, d) }})
	if err == nil {
		var c *engine.Checkpoint
		c, err = s.Load()
		if dead() || err == nil || errors.Is(err, engine.ErrNoCheckpoint) || !l.faults {
			if e := l.validate(c, err, rejected, dead()); e != nil {
				return e
			}
		}
		for n := l.rng.IntN(8); n > 0 && !dead(); n-- {
			l.tried++
			if s.Save(checkpoint(l.tried, size(l.tried))) == nil {
				l.acked = l.tried
			}
		}
	} else if !dead() && !l.faults {
		return fmt.Errorf("open: %w", err)
	}
	l.disk.PowerCut()
	return nil
}

func (l *powerCutRun) fault(c *faultfs.Call, do func() error) error {
	switch {
	case c.Op == faultfs.Sync:
		return l.disk.LoseDirty(c.Path)
	case c.Op == faultfs.Write:
		c.Data = c.Data[:l.rng.IntN(len(c.Data)+1)]
		_ = do()
		return syscall.ENOSPC
	case l.rng.IntN(2) == 0:
		_ = do() // the call takes effect, but still returns an error
	}
	return syscall.EIO
}

// validate returns an error if the result of Load is not acceptable.
func (l *powerCutRun) validate(c *engine.Checkpoint, err error, rejected []error, dead bool) error {
	if dead && err != nil {
		return nil
	}
	if len(rejected) > 0 && !l.faults {
		return fmt.Errorf("rejected: %v", rejected)
	}
	if errors.Is(err, engine.ErrNoCheckpoint) {
		if l.acked > 0 {
			return fmt.Errorf("no checkpoint and %d was saved", l.acked)
		}
		return nil
	}
	if err != nil {
		return err
	}
	if c.Seq > l.tried || c.Seq < l.acked && len(rejected) == 0 {
		return fmt.Errorf("loaded %d; %d was saved and %d begun", c.Seq, l.acked, l.tried)
	}
	return compareCheckpoints(c, checkpoint(c.Seq, size(c.Seq)))
}

// final checks that the store recovers completely after the last power cut, with no further faults.
func (l *powerCutRun) final() error {
	l.disk.Hook = nil
	var rejected []error
	s, err := storage.Open(storage.Config{Dir: "/d", FS: l.disk, Rejected: func(d *storage.DamageError) { rejected = append(rejected, d) }})
	if err != nil {
		return err
	}
	c, err := s.Load()
	l.faults = false
	if err := l.validate(c, err, rejected, false); err != nil {
		return err
	}
	for range 3 {
		l.tried++
		if err := s.Save(checkpoint(l.tried, 10)); err != nil {
			return err
		}
	}
	names, err := l.disk.ReadDir("/d")
	if len(names) != 3 || strings.Contains(fmt.Sprint(names), "tmp") {
		return fmt.Errorf("%d files are left: %v", len(names), names)
	}
	return err
}

// The power fails at random calls. Unsynced writes are then partly lost, reordered or torn.
func TestSavedCheckpointsSurvivePowerCuts(t *testing.T) {
	t.Parallel()
	runs := 5000
	if testing.Short() {
		runs = 1000
	}
	for seed := range uint64(testutil.SampleSize(250, runs)) {
		l := &powerCutRun{disk: faultfs.NewDisk(seed), rng: random(seed)}
		l.faults = seed%2 == 0
		for range 1 + l.rng.IntN(4) {
			if err := l.run(); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		if err := l.final(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func random(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 1)) }
