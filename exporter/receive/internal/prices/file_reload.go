package prices

import (
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// File is a price list that is reloaded when its file changes. It is safe for concurrent use.
type File struct {
	path string
	log  *slog.Logger

	mu   sync.Mutex
	list List
	info fs.FileInfo // the file's state at the last attempt to load it; nil if it could not be opened
}

// Open loads the price list at path.
func Open(path string, log *slog.Logger) (*File, error) {
	f := &File{path: path, log: log}
	if err := f.reload(); err != nil {
		return nil, err
	}
	return f, nil
}

// List returns the current prices. If the file has become unreadable or invalid, it returns the
// last valid list.
func (f *File) List() List {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.reload(); err != nil {
		f.log.Error("failed to reload price list; keeping the previous prices", "err", err)
	}
	return f.list
}

// reload reads the file if it has changed.
func (f *File) reload() error {
	file, err := os.Open(f.path)
	if err != nil {
		if f.info == nil && f.list != nil {
			return nil // this failure has already been reported
		}
		f.info = nil
		return fmt.Errorf("read price list: %w", err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return fmt.Errorf("read price list: %w", err)
	}
	if f.info != nil && os.SameFile(f.info, info) && f.info.ModTime().Equal(info.ModTime()) && f.info.Size() == info.Size() {
		return nil
	}
	f.info = info
	text, err := textinput.NewReader(file)
	if err != nil {
		return fmt.Errorf("read price list %s: %w", f.path, err)
	}
	list, err := Read(text)
	if err != nil {
		return fmt.Errorf("read price list %s: %w", f.path, err)
	}
	if f.list != nil {
		f.log.Info("reloaded price list", "models", len(list))
	}
	for _, warning := range list.Warnings() {
		f.log.Warn("skipped models with invalid prices in the price list", "file", f.path, "warning", warning)
	}
	f.list = list
	return nil
}
