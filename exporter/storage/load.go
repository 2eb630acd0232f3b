package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
)

// Load returns the newest intact checkpoint, and calls Config.Rejected for each newer checkpoint
// that is damaged. It returns engine.ErrNoCheckpoint if there are no checkpoints, and ErrDamaged
// if all are damaged. If the newest undamaged checkpoint has an unsupported format, it returns a
// *VersionError. If the process may not read that checkpoint, it returns fs.ErrPermission.
func (s *Store) Load() (*engine.Checkpoint, error) {
	if s.lock == nil {
		return nil, errClosed
	}
	var rejected []error
	for i := len(s.gens) - 1; i >= 0; i-- {
		g := &s.gens[i]
		c, err := load(s.cfg.FS, g.path)
		if err == nil {
			return c, nil
		}
		var d *DamageError
		if !errors.As(err, &d) || errors.Is(err, fs.ErrPermission) { // the file may be intact, so do not fall back to an older file
			return nil, err
		}
		g.damaged = true
		rejected = append(rejected, d)
		s.cfg.Rejected(d)
	}
	if len(rejected) > 0 {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, errors.Join(rejected...))
	}
	return nil, engine.ErrNoCheckpoint
}

// Older yields all checkpoints except the checkpoint that Load returns, newest first. It yields an
// error for each checkpoint that cannot be read.
func (s *Store) Older() iter.Seq2[*engine.Checkpoint, error] {
	return func(yield func(*engine.Checkpoint, error) bool) {
		newest := true
		for _, g := range slices.Backward(slices.Clone(s.gens)) {
			if newest && !g.damaged {
				newest = false
				continue
			}
			if !yield(load(s.cfg.FS, g.path)) {
				return
			}
		}
	}
}

// load reads and verifies one checkpoint file. Any error is a *DamageError or a *VersionError.
func load(fsys FS, path string) (*engine.Checkpoint, error) {
	b, err := read(fsys, path)
	if err != nil {
		return nil, err
	}
	c, err := decode(b)
	return c, withPath(path, err)
}

// read returns the contents of a checkpoint file without verifying its sections. The caller
// verifies them in memory with decode, so the file cannot change between verification and use.
func read(fsys FS, path string) ([]byte, error) {
	f, size, err := open(fsys, path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	if _, err := parse(f, size); err != nil { // validate the size first, so that a damaged file cannot cause a huge allocation
		return nil, withPath(path, err)
	}
	b, err := readAt(f, 0, int(size))
	return b, withPath(path, err)
}

// LoadCounters returns the header and the counters of the newest intact checkpoint in dir. It does not lock the directory, and
// needs no memory for users and chats.
func LoadCounters(dir string) (*engine.Checkpoint, []metric.Family, error) {
	cp, sections, err := readNewestSections(dir, collectors.HasCounters)
	if err != nil {
		return nil, nil, err
	}
	families, err := restoreCounters(cp, sections)
	return cp, families, err
}

func restoreCounters(cp *engine.Checkpoint, sections []collectors.RawSection) ([]metric.Family, error) {
	cfg := config.Defaults().WithFingerprint(cp.Fingerprint)
	return collectors.RestoreCounters(cfg.KPIs, sections)
}

// LoadHeader returns the newest intact checkpoint in dir without its sections. It does not lock the directory.
func LoadHeader(dir string) (*engine.Checkpoint, error) {
	cp, _, err := readNewestSections(dir, func(string) bool { return false })
	return cp, err
}

// readNewestSections calls readSections for the newest intact checkpoint in dir.
func readNewestSections(dir string, wanted func(name string) bool) (cp *engine.Checkpoint, sections []collectors.RawSection, err error) {
	paths, err := List(dir)
	if err != nil {
		return nil, nil, err
	}
	err = engine.ErrNoCheckpoint
	for i := 0; i < len(paths) && err != nil; i++ {
		cp, sections, err = readSections(paths[i], wanted)
	}
	return cp, sections, err
}

// readSections verifies a checkpoint file and returns its header and the wanted sections, without loading the others.
func readSections(path string, wanted func(name string) bool) (*engine.Checkpoint, []collectors.RawSection, error) {
	f, size, err := open(OS, path)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = f.Close() }()
	l, err := parse(f, size)
	if err == nil {
		err = l.check(f)
	}
	if err != nil {
		return nil, nil, withPath(path, err)
	}
	var sections []collectors.RawSection
	for _, s := range l.sections {
		if !wanted(s.name) && s.name != cursorSection {
			continue
		}
		data, err := readAt(f, s.off, int(s.size))
		if err != nil {
			return nil, nil, withPath(path, err)
		}
		sections = append(sections, collectors.RawSection{Name: s.name, Version: s.version, Data: data})
	}
	return l.header, sections, withPath(path, decodeCursor(l.header, sections))
}

func open(fsys FS, path string) (File, int64, error) {
	f, err := fsys.Open(path)
	if err != nil {
		return nil, 0, withPath(path, damage(Unreadable, "%w", err))
	}
	size, err := f.Size()
	if err != nil {
		_ = f.Close()
		return nil, 0, withPath(path, damage(Unreadable, "%w", err))
	}
	return f, size, nil
}

// decode verifies every byte of b and returns the checkpoint. Its sections share memory with b.
func decode(b []byte) (*engine.Checkpoint, error) {
	file := bytes.NewReader(b)
	l, err := parse(file, file.Size())
	if err != nil {
		return nil, err
	}
	if err := l.check(file); err != nil {
		return nil, err
	}
	c := l.header
	c.Size = l.size
	for _, p := range l.sections {
		end := p.off + p.size
		c.Raw = append(c.Raw, collectors.RawSection{Name: p.name, Version: p.version, Data: b[p.off:end:end]})
	}
	if err := decodeCursor(c, c.Raw); err != nil {
		return nil, err
	}
	c.Raw = slices.DeleteFunc(c.Raw, func(s collectors.RawSection) bool { return s.Name == cursorSection })
	return c, nil
}
