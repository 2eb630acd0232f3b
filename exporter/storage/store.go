package storage

import (
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
)

const (
	generationsKept = 3
	lockName        = "lock"
	tempSuffix      = ".tmp"
)

// Config configures a Store.
type Config struct {
	Dir      string             // created if it does not exist
	FS       FS                 // defaults to OS
	Rejected func(*DamageError) // called for each file that Load skips
	Warn     func(error)        // called for harmless failures, such as an old file that cannot be removed
}

// Store is an engine.Store that keeps its files in one locked directory.
type Store struct {
	cfg       Config
	lock      Lock
	last      uint64       // highest number used in a checkpoint file name so far, including failed writes
	gens      []generation // the checkpoint files, oldest first
	trash     []string     // files that could not be removed yet
	watermark watermarkFile

	historyLock sync.Mutex // held by SaveDay
}

var _ engine.GenerationStore = (*Store)(nil)

type generation struct {
	path    string
	damaged bool // whether Load rejected the file
}

// Open locks the directory and finds its checkpoint files. It returns ErrLocked if another process
// holds the lock.
func Open(cfg Config) (*Store, error) {
	if cfg.FS == nil {
		cfg.FS = OS
	}
	if cfg.Rejected == nil {
		cfg.Rejected = func(*DamageError) {}
	}
	if cfg.Warn == nil {
		cfg.Warn = func(error) {}
	}
	if err := cfg.FS.MkdirAll(cfg.Dir); err != nil {
		return nil, fmt.Errorf("cannot open checkpoint directory: %w", err)
	}
	lock, err := cfg.FS.Lock(filepath.Join(cfg.Dir, lockName))
	if err != nil {
		return nil, fmt.Errorf("cannot open checkpoint directory: %w", err)
	}
	s := &Store{cfg: cfg, lock: lock}
	if err := s.scan(); err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("cannot open checkpoint directory: %w", err)
	}
	s.sweep()
	return s, nil
}

func (s *Store) scan() error {
	names, err := s.cfg.FS.ReadDir(s.cfg.Dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		number, ok := parseName(strings.TrimSuffix(name, tempSuffix))
		if !ok {
			continue
		}
		s.last = max(s.last, number)
		if path := filepath.Join(s.cfg.Dir, name); strings.HasSuffix(name, tempSuffix) {
			s.trash = append(s.trash, path)
		} else {
			s.gens = append(s.gens, generation{path: path})
		}
	}
	slices.SortFunc(s.gens, func(a, b generation) int { return strings.Compare(a.path, b.path) })
	return nil
}

// fileName returns the name of a checkpoint file. The generation number, which increases with every
// save, comes first so that names sort by age. The stream sequence number would not work for that,
// because it can decrease after a switch to another stream.
func fileName(generation, seq uint64) string {
	return fmt.Sprintf("checkpoint-%020d-%020d.snap", generation, seq)
}

func parseName(name string) (generation uint64, ok bool) {
	parts := strings.Split(strings.TrimSuffix(name, ".snap"), "-")
	if len(parts) != 3 {
		return 0, false
	}
	generation, err1 := strconv.ParseUint(parts[1], 10, 64)
	seq, err2 := strconv.ParseUint(parts[2], 10, 64)
	return generation, err1 == nil && err2 == nil && name == fileName(generation, seq)
}

// Save writes a checkpoint to a new file, and then deletes checkpoints that are no longer needed.
// If it fails, it removes the new file and leaves the earlier checkpoints untouched.
func (s *Store) Save(c *engine.Checkpoint) error {
	var size byteCounter
	if _, err := s.add(c.Seq, func(w io.Writer) error { return encode(io.MultiWriter(w, &size), c) }); err != nil {
		return fmt.Errorf("failed to write checkpoint: %w", err)
	}
	c.Size = int64(size)
	return nil
}

// byteCounter counts the bytes written to it.
type byteCounter int64

func (c *byteCounter) Write(p []byte) (int, error) {
	*c += byteCounter(len(p))
	return len(p), nil
}

func (s *Store) add(seq uint64, fill func(io.Writer) error) (path string, err error) {
	if err := s.checkLock(); err != nil {
		return "", err
	}
	if s.last == math.MaxUint64 {
		return "", fmt.Errorf("checkpoint file numbers are exhausted at %d", s.last)
	}
	s.last++ // use up the number even if the write fails, so that a file name is never reused
	path = filepath.Join(s.cfg.Dir, fileName(s.last, seq))
	left, err := writeAtomically(s.cfg.FS, s.cfg.Dir, path, fill)
	s.trash = append(s.trash, left...)
	if err != nil {
		return "", err
	}
	s.gens = append(s.gens, generation{path: path})
	s.prune() // older checkpoints may be deleted only after the new checkpoint is durable
	return path, nil
}

// prune deletes all checkpoints that are older than the newest three intact checkpoints. Damaged
// files among the newer checkpoints are kept for diagnosis.
func (s *Store) prune() {
	intact := 0
	for i := len(s.gens) - 1; i >= 0; i-- {
		if intact == generationsKept {
			for _, g := range s.gens[:i+1] {
				s.trash = append(s.trash, g.path)
			}
			s.gens = slices.Delete(s.gens, 0, i+1)
			break
		}
		if !s.gens[i].damaged {
			intact++
		}
	}
	s.sweep()
}

// RemoveOlder durably deletes all checkpoints except one. It keeps the newest checkpoint that Load
// has not found to be damaged. If files cannot be deleted, the error names the first of them.
func (s *Store) RemoveOlder() error {
	if err := s.checkLock(); err != nil {
		return fmt.Errorf("cannot remove older checkpoints: %w", err)
	}
	kept := -1
	for i, g := range s.gens {
		if !g.damaged {
			kept = i
		}
	}
	if kept < 0 {
		return fmt.Errorf("cannot remove older checkpoints: %w", engine.ErrNoCheckpoint)
	}
	for i, g := range s.gens {
		if i != kept {
			s.trash = append(s.trash, g.path)
		}
	}
	s.gens = []generation{s.gens[kept]}
	s.trash = remove(s.cfg.FS, s.trash)
	if len(s.trash) > 0 {
		return fmt.Errorf("cannot remove old checkpoint files (%d left), starting with %s", len(s.trash), s.trash[0])
	}
	if err := s.cfg.FS.SyncDir(s.cfg.Dir); err != nil {
		return fmt.Errorf("cannot remove older checkpoints: %w", err)
	}
	return nil
}

func (s *Store) sweep() {
	s.trash = remove(s.cfg.FS, s.trash)
	if len(s.trash) > 0 {
		s.cfg.Warn(fmt.Errorf("cannot remove old checkpoint files (%d left), starting with %s", len(s.trash), s.trash[0]))
	}
}

var errClosed = errors.New("the checkpoint store is closed")

// checkLock returns an error unless this process still holds the lock.
func (s *Store) checkLock() error {
	if s.lock == nil {
		return errClosed
	}
	return s.lock.Held()
}

// Close releases the lock.
func (s *Store) Close() error {
	if s.lock == nil {
		return nil
	}
	lock := s.lock
	s.lock = nil
	if err := errors.Join(s.watermark.close(), lock.Close()); err != nil {
		return fmt.Errorf("cannot close checkpoint directory: %w", err)
	}
	return nil
}
