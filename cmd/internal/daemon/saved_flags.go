package daemon

import (
	"log/slog"
	"slices"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// savedFlags remembers the flags that configure the stream, so that an unchanged flag does not undo an administrator's edit. A changed
// flag is saved only after it has been applied, so the next start retries a failed change.
type savedFlags struct {
	store       *storage.Store
	log         *slog.Logger
	wereUnknown bool // whether this start has found no saved flags

	mu    sync.Mutex
	flags storage.StreamFlags
}

// loadSavedFlags reads the flags of earlier starts. If they are unknown, the current limits take their place. A start that omits a
// flag keeps its saved value, because the flag may have been forgotten.
func (d *daemon) loadSavedFlags(store *storage.Store, at stream.Position) *savedFlags {
	flags, isKnown := store.StreamFlags()
	s := &savedFlags{store: store, log: d.log.Logger, flags: flags, wereUnknown: !isKnown}
	if isKnown {
		return s
	}
	s.flags = storage.StreamFlags{Subjects: at.Subjects, Limits: map[string]int64{}}
	for _, l := range d.limits {
		s.flags.Limits[l.flag] = l.value
	}
	mayHaveForgottenFlags := d.source.MappingIsInEffect() && !d.source.MappingIsConfigured
	if !mayHaveForgottenFlags {
		s.save()
	}
	return s
}

// isUnchanged reports whether a limit counts as unchanged. If its previous value is unknown, the answer is the one that keeps more
// messages.
func (s *savedFlags) isUnchanged(l streamLimit, r jetstream.Retention) bool {
	if s.wereUnknown {
		return l.keepsLess(r)
	}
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

func (s *savedFlags) Subjects() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.flags.Subjects
}

func (s *savedFlags) SetSubjects(subjects []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.flags.Subjects, subjects) {
		s.flags.Subjects = subjects
		s.save()
	}
}

func (s *savedFlags) save() {
	if err := s.store.SaveStreamFlags(s.flags); err != nil {
		s.log.Warn("failed to save the stream's flags; the next start may misjudge which flags have changed", "err", err)
	}
}
