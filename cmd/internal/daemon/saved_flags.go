package daemon

import (
	"log/slog"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// savedFlags remembers the flags that configure the stream, so that an unchanged flag does not undo an administrator's edit. A changed
// flag is saved only after it has been applied, so the next start retries a failed change.
type savedFlags struct {
	store *storage.Store
	log   *slog.Logger

	mu    sync.Mutex
	flags storage.StreamFlags
}

// loadSavedFlags reads the flags of the previous start. If they are unknown, the limits count as unchanged, because applying a limit
// can delete messages.
func (d *daemon) loadSavedFlags(store *storage.Store, at stream.Position) *savedFlags {
	previous, isKnown := store.StreamFlags()
	if !isKnown {
		previous.Subjects = at.Subjects
	}
	limits := map[string]int64{}
	for _, l := range d.limits {
		if value, wasSet := previous.Limits[l.flag]; wasSet {
			limits[l.flag] = value
		} else if !isKnown {
			limits[l.flag] = l.value
		}
	}
	s := &savedFlags{store: store, log: d.log.Logger, flags: storage.StreamFlags{Subjects: previous.Subjects, Limits: limits}}
	s.save()
	return s
}

func (s *savedFlags) hasLimit(l streamLimit) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, isSet := s.flags.Limits[l.flag]
	return isSet && value == l.value
}

func (s *savedFlags) setLimit(l streamLimit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flags.Limits[l.flag] = l.value
	s.save()
}

func (s *savedFlags) setSubjects(subjects []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flags.Subjects = subjects
	s.save()
}

func (s *savedFlags) save() {
	if err := s.store.SaveStreamFlags(s.flags); err != nil {
		s.log.Warn("failed to save the stream's flags; the next start may misjudge which flags have changed", "err", err)
	}
}
