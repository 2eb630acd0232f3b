package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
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

// readSection verifies a checkpoint file and returns its header and one section, without loading the others.
// The section has no data if it is missing from the checkpoint.
func readSection(path, name string) (*engine.Checkpoint, collectors.RawSection, error) {
	section := collectors.RawSection{Name: name}
	f, size, err := open(OS, path)
	if err != nil {
		return nil, section, err
	}
	defer func() { _ = f.Close() }()
	l, err := parse(f, size)
	if err == nil {
		err = l.check(f)
	}
	if err != nil {
		return nil, section, withPath(path, err)
	}
	if i := slices.IndexFunc(l.sections, func(s sectionEntry) bool { return s.name == name }); i >= 0 {
		section.Version = l.sections[i].version
		section.Data, err = readAt(f, l.sections[i].off, int(l.sections[i].size))
	}
	return l.header, section, withPath(path, err)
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
	return c, nil
}
