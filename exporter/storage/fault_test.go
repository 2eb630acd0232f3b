package storage_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/faultfs"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// openOn opens the storage of a new process on a simulated disk.
func openOn(t *testing.T, disk *faultfs.Disk) *storage.Store {
	t.Helper()
	disk.Restart()
	s, err := storage.Open(storage.Config{Dir: "/d", FS: disk})
	must(t, err)
	return s
}

// The n-th call fails, before or after it took effect, or writes half. What was saved is never lost, the next Save succeeds,
// in the same process or in another, and no file is written in place or synced twice.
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
					require.False(t, synced[c.Path] > 1 || c.Op == faultfs.Create && !strings.HasSuffix(c.Path, ".tmp"), "%s: %s of %s", name, c.Op, c.Path)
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
					require.False(t, !strings.Contains(err.Error(), "save checkpoint"), "%s: %v", name, err)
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
				require.False(t, got.Seq < saved, "%s: loaded %d after %d was saved", name, got.Seq, saved)
				requireSame(t, got, checkpoint(got.Seq, 2000))
				save(t, s, checkpoint(9, 2000))
				requireFileCount(t, disk, 3)
			}
		}
	}
	require.False(t, failures < 40, "only %d calls of Save failed", failures)
}

// requireFileCount fails unless the disk has as many files, none of them half written.
func requireFileCount(t *testing.T, disk *faultfs.Disk, n int) {
	t.Helper()
	names, err := disk.ReadDir("/d")
	must(t, err)
	require.False(t, len(names) != n || strings.Contains(fmt.Sprint(names), "tmp"), "files are left:", names)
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
	if len(paths) != n || len(names) != n+1 { // and the lock
		t.Fatalf("files are left: %v", names)
	}
}

// A read that fails costs a generation or the start, and never passes for an empty directory.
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
			require.False(t, !errors.Is(err, syscall.EIO) || !strings.Contains(err.Error(), "storage"), err)
			continue
		}
		c := load(t, s)
		for _, d := range rejected {
			require.False(t, d.Reason != storage.Unreadable || !errors.Is(d, syscall.EIO), d)
		}
		requireSame(t, c, checkpoint(uint64(2-len(rejected)), 100))
		if calls < n {
			return
		}
	}
}

// A failed save whose leavings cannot be removed must not fill the disk: it is told, and the next one that succeeds removes
// them.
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
	for range 4 { // of the same state: a void file and the next one must not share a name
		require.ErrorIs(t, s.Save(checkpoint(4, 10)), syscall.EIO)
	}
	failOn = failOn[1:]
	save(t, s, checkpoint(4, 10))
	require.False(t, warned != 1, warned)
	failOn = nil
	save(t, s, checkpoint(4, 10))
	requireFileCount(t, disk, 2)
}

// A thousand starts, checkpoints and marks, whichever of their calls fail, leave no file open, and none but three generations and
// the mark. Neither does what is refused.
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
			_, _ = s.Save(checkpoint(n+1, 100)), s.SetShown(watermark(n))
			_, _ = s.Shown()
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

// powerCutRun is a store on a simulated disk over several power cuts.
type powerCutRun struct {
	disk   *faultfs.Disk
	rng    *rand.Rand
	faults bool   // calls fail at random
	acked  uint64 // the last checkpoint that Save called durable
	tried  uint64 // the last one that Save was called for
}

func size(n uint64) int { return int(n*2654435761) % 14_000 }

// run opens the store, verifies what it loads, saves, and loses power at a random call.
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
		var c *exporter.Checkpoint
		c, err = s.Load()
		if dead() || err == nil || errors.Is(err, exporter.ErrNoCheckpoint) || !l.faults {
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
		_ = do() // it happened, and an error is returned all the same
	}
	return syscall.EIO
}

// validate returns an error unless Load gave what it has to give.
func (l *powerCutRun) validate(c *exporter.Checkpoint, err error, rejected []error, dead bool) error {
	if dead && err != nil {
		return nil
	}
	if len(rejected) > 0 && !l.faults {
		return fmt.Errorf("rejected: %v", rejected)
	}
	if errors.Is(err, exporter.ErrNoCheckpoint) {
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

// final is run without faults after the last power cut: everything must be in order again.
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

// Power is lost at random calls: what was not synced is lost in part, in another order, with torn pages.
func TestSavedCheckpointsSurvivePowerCuts(t *testing.T) {
	t.Parallel()
	runs := 5000
	if testing.Short() {
		runs = 1000
	}
	for seed := range uint64(runs) {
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
