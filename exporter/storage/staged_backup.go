package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// stagedBackup holds a backup on disk until all of it has been checked, because a pipe can be read only once.
type stagedBackup struct {
	dir        string // the directory that is being restored
	checkpoint *spool
	dayData    *spool
	days       []history.File
	dayEnds    map[history.Label]int64 // offsets in dayData
}

func newStagedBackup(dir string) (*stagedBackup, error) {
	checkpoint, err := newSpool(dir)
	if err != nil {
		return nil, err
	}
	dayData, err := newSpool(dir)
	if err != nil {
		return nil, errors.Join(err, checkpoint.file.Close())
	}
	return &stagedBackup{dir: dir, checkpoint: checkpoint, dayData: dayData, dayEnds: map[history.Label]int64{}}, nil
}

func (b *stagedBackup) close() {
	_ = b.checkpoint.file.Close()
	_ = b.dayData.file.Close()
}

func (b *stagedBackup) setCheckpoint(from io.Reader) error {
	if err := b.checkpoint.truncate(0); err != nil {
		return err
	}
	return b.checkpoint.add(from)
}

// addDay stages a day. A day that the directory already has takes no space, because the disk may not hold the history twice.
func (b *stagedBackup) addDay(l history.Label, data []byte) error {
	stored := storedDay(OS, b.dir, l)
	if storedData, err := stored.Read(); err == nil && bytes.Equal(storedData, data) {
		b.days = append(b.days, stored)
		return nil
	}
	start := b.dayData.size
	if err := b.dayData.add(bytes.NewReader(data)); err != nil {
		return err
	}
	end := b.dayData.size
	b.dayEnds[l] = end
	b.days = append(b.days, history.File{Label: l, Read: func() ([]byte, error) { return b.dayData.read(start, end) }})
	return nil
}

// keepOnly frees the disk space after the last of the given days.
func (b *stagedBackup) keepOnly(days []history.File) error {
	end := int64(0)
	for _, day := range days {
		end = max(end, b.dayEnds[day.Label])
	}
	return b.dayData.truncate(end)
}

// spool is a temporary file. It has no name, so even a killed process leaves nothing behind.
type spool struct {
	file *os.File
	size int64
}

// newSpool creates a spool in dir, or else in its nearest parent that exists. The system's temporary directory may be
// read-only or held in memory.
func newSpool(dir string) (*spool, error) {
	f, err := os.CreateTemp(dir, "restore-*"+tempSuffix)
	if parent := filepath.Dir(dir); notExist(err) && parent != dir {
		return newSpool(parent)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot open checkpoint directory: %w", err)
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &spool{file: f}, nil
}

func (s *spool) add(from io.Reader) error {
	n, err := io.Copy(io.NewOffsetWriter(s.file, s.size), from)
	s.size += n
	return err
}

func (s *spool) read(start, end int64) ([]byte, error) {
	data := make([]byte, end-start)
	_, err := s.file.ReadAt(data, start)
	return data, err
}

func (s *spool) truncate(size int64) error {
	s.size = size
	return s.file.Truncate(size)
}
