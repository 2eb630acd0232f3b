package backfill

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/prometheus/prometheus/tsdb/fileutil"
)

// Mark remembers in a file how far a target has got, for a run after one that was interrupted.
type Mark struct {
	path string

	Target string    `json:"target"` // which it is, with all that decides on its series
	Until  time.Time `json:"until"`  // the last step that it has
}

// OpenMark reads a mark, if there is one, and fails if that is of another target.
func OpenMark(path, target string) (*Mark, error) {
	m := &Mark{path: path, Target: target}
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, m); err != nil {
		return nil, fmt.Errorf("%s is not the mark of a backfill: %w", path, err)
	}
	if m.Target != target {
		return nil, fmt.Errorf("%s belongs to another backfill, of %s: remove it to begin anew", path, m.Target)
	}
	return m, nil
}

// Set writes the mark anew.
func (m *Mark) Set(until time.Time) error {
	m.Until = until
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	f, err := os.Create(m.path + ".tmp")
	if err != nil {
		return err
	}
	_, err = f.Write(append(text, '\n'))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return fileutil.Rename(f.Name(), m.path)
}
