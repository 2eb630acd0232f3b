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

// loadSavedFlags reads the flags of earlier starts. If they are unknown, the limits count as unchanged, because applying a limit can
// delete messages. A start that omits a flag keeps its saved value, because the flag may have been forgotten.
func (d *daemon) loadSavedFlags(store *storage.Store, at stream.Position) *savedFlags {
	flags, isKnown := store.StreamFlags()
	s := &savedFlags{store: store, log: d.log.Logger, flags: flags}
	if isKnown {
		return s
	}
	s.flags = storage.StreamFlags{Subjects: at.Subjects, Limits: map[string]int64{}}
	for _, l := range d.limits {
		s.flags.Limits[l.flag] = l.value
	}
	mayHaveForgottenFlags := d.source.HasMapping() && !d.source.Foreign
	if !mayHaveForgottenFlags {
		s.save()
	}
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
