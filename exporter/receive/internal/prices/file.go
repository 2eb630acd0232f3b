package prices

import (
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

// File is a list that is read again when it changes.
type File struct {
	path string
	log  *slog.Logger

	mu   sync.Mutex
	list List
	read fs.FileInfo // of what list, or the last error, came from
}

// Open reads the list in a file.
func Open(path string, log *slog.Logger) (*File, error) {
	f := &File{path: path, log: log}
	if err := f.again(); err != nil {
		return nil, err
	}
	return f, nil
}

// List returns the prices that hold now: those before, where the file has become unreadable.
func (f *File) List() List {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.again(); err != nil {
		f.log.Error("the earlier prices go on", "err", err)
	}
	return f.list
}

// again reads the file if it has changed.
func (f *File) again() error {
	file, err := os.Open(f.path)
	if err != nil {
		if f.read == nil && f.list != nil {
			return nil // it was said
		}
		f.read = nil
		return fmt.Errorf("read prices: %w", err)
	}
	defer file.Close()
	is, err := file.Stat()
	if err != nil {
		return fmt.Errorf("read prices: %w", err)
	}
	if f.read != nil && os.SameFile(f.read, is) && f.read.ModTime().Equal(is.ModTime()) && f.read.Size() == is.Size() {
		return nil
	}
	f.read = is
	text, err := textfile.NewReader(file)
	if err != nil {
		return fmt.Errorf("read prices: %s: %w", f.path, err)
	}
	list, err := Read(text)
	if err != nil {
		return fmt.Errorf("read prices: %s: %w", f.path, err)
	}
	if f.list != nil {
		f.log.Info("read new prices", "models", len(list))
	}
	for _, warning := range list.Warnings() {
		f.log.Warn("skipped models in the price list", "file", f.path, "warning", warning)
	}
	f.list = list
	return nil
}
