package backfillcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/outputfile"
)

// ResumeState records in a file how far a backfill has progressed, so that an interrupted run can
// resume.
type ResumeState struct {
	path string

	Target string    `json:"target"` // identifies the destination and all settings that affect the series
	Until  time.Time `json:"until"`  // last step that was written
}

// OpenResumeState reads the state at path, or returns an empty state if the file does not exist. It
// fails if the file belongs to a different target.
func OpenResumeState(path, target string) (*ResumeState, error) {
	s := &ResumeState{path: path, Target: target}
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("parse %s as a backfill resume file: %w", path, err)
	}
	if s.Target != target {
		return nil, fmt.Errorf("%s was written by a backfill with different settings (%s); delete the file to start over", path, s.Target)
	}
	return s, nil
}

// Set records that all steps up to until have been written. It replaces the file atomically.
func (s *ResumeState) Set(until time.Time) error {
	s.Until = until
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	err = outputfile.Write(s.path, func(file *os.File) error {
		_, err := file.Write(append(text, '\n'))
		return errors.Join(err, file.Sync())
	})
	if err != nil {
		return fmt.Errorf("--resume-file=%s: %w", s.path, err)
	}
	return nil
}
