package storage

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// Names of the files that control recounts. Backups do not include them.
const (
	recountRequestName = "recount"   // exists until the exporter has fulfilled the request
	lastRecountName    = "recounted" // holds the version of the rules and the stream time of the last recount
	maxLastRecountSize = 64
)

// RequestRecount asks the exporter that uses dir for a recount. The exporter may be running.
func RequestRecount(dir string) error {
	return os.WriteFile(filepath.Join(dir, recountRequestName), nil, 0o600)
}

// RecountRequested returns the time of the latest request, or the zero time if no request is waiting.
func (s *Store) RecountRequested() time.Time {
	info, err := os.Stat(filepath.Join(s.cfg.Dir, recountRequestName))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// RemoveRecountRequest notes that the request has been fulfilled.
func (s *Store) RemoveRecountRequest() error {
	if err := s.cfg.FS.Remove(filepath.Join(s.cfg.Dir, recountRequestName)); !notExist(err) {
		return err
	}
	return nil
}

// LastRecount returns the stream time of the last recount with the current rules in this directory, or 0.
func (s *Store) LastRecount() (at int64) {
	text, _ := s.readFile(lastRecountName, maxLastRecountSize)
	var rules int
	if _, err := fmt.Sscan(string(text), &rules, &at); err != nil || rules != collectors.RulesVersion {
		return 0
	}
	return at
}

// SaveLastRecount sets the result of LastRecount. It may run concurrently with Save.
func (s *Store) SaveLastRecount(at int64) error {
	return s.writeFile(lastRecountName, fmt.Appendln(nil, collectors.RulesVersion, at))
}
