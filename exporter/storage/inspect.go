package storage

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// Info describes a checkpoint file.
type Info struct {
	Path     string
	Size     int64             // size of the checkpoint in bytes
	Version  uint32            // format version; 0 if it cannot be read
	Header   engine.Checkpoint // the checkpoint's metadata, without its section data
	Sections []SectionInfo
	Err      error // nil if the checkpoint is intact

	DamagedDays []error // the damaged history files in a backup archive
}

// SectionInfo describes one section.
type SectionInfo struct {
	Name    string
	Version uint64
	Size    int64 // in bytes
}

// Inspect describes a checkpoint file, or the checkpoint in a backup archive. It does not lock the
// directory, and it needs little memory. If the file is damaged, Inspect returns whatever it could
// read, so Header and Sections may be empty. The damage is returned as the error and also in
// Info.Err.
func Inspect(path string) (Info, error) {
	info := Info{Path: path}
	f, size, err := open(OS, path)
	if err != nil {
		info.Err = err
		return info, err
	}
	defer func() { _ = f.Close() }()
	info.Size = size
	info.Err = withPath(path, info.read(f))
	return info, info.Err
}

func (info *Info) read(f File) error {
	start, err := readAt(f, 0, int(min(info.Size, int64(len(magic)))))
	if err != nil || strings.HasPrefix(magic, string(start)) {
		return info.fill(f)
	}
	archive := io.NewSectionReader(f, 0, info.Size)
	var checkpoint *io.SectionReader
	backup := backupReader{
		onCheckpoint: func(entry io.Reader) error {
			offset, _ := archive.Seek(0, io.SeekCurrent) // the arguments are valid
			size, err := io.Copy(io.Discard, entry)
			checkpoint = io.NewSectionReader(f, offset, size)
			return err
		},
		onDay: func(history.Label, []byte) error { return nil },
	}
	err = explainArchiveError(backup.readArchive(archive), string(start))
	switch {
	case errors.Is(err, errNoArchive):
		return info.fill(f)
	case errors.Is(err, ErrCompressed):
		return damage(Magic, "%w", err)
	case err != nil:
		return damage(Truncated, "%w", err)
	}
	info.DamagedDays = backup.damagedDays
	info.Size = checkpoint.Size()
	return info.fill(checkpoint)
}

func (info *Info) fill(f io.ReaderAt) error {
	version, header, _, err := parseHeader(f, info.Size)
	info.Version = version
	if err != nil {
		return err
	}
	info.Header = *header
	l, err := parse(f, info.Size)
	if err != nil {
		return err
	}
	for _, p := range l.sections {
		info.Sections = append(info.Sections, SectionInfo{p.name, p.version, p.size})
	}
	return l.check(f)
}

// List returns the paths of the checkpoints in a directory, newest first.
func List(dir string) ([]string, error) {
	names, err := OS.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("cannot list checkpoints: %w", err)
	}
	var paths []string
	for _, name := range names {
		if _, ok := parseName(name); ok {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	slices.Sort(paths)
	slices.Reverse(paths)
	return paths, nil
}
