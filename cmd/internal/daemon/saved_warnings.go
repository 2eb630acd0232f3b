package daemon

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

const saveWarningsInterval = 5 * time.Minute

// savedWarnings carries the warnings about miscounted chats across a restart.
type savedWarnings struct {
	Mapping  string // the hash of the mapping that led to the problems
	Problems []mistakes.SavedProblem
}

// restoreWarnings shows the warnings of the previous process, unless the user has changed the mapping in response.
func (d *daemon) restoreWarnings(store *storage.Store) {
	var saved savedWarnings
	if json.Unmarshal(store.Warnings(), &saved) == nil && saved.Mapping == d.cfg.Mapping.String() {
		d.watcher.Restore(saved.Problems)
	}
}

// keepWarnings saves the warnings periodically, and once more when ctx is canceled.
func (d *daemon) keepWarnings(ctx context.Context, store *storage.Store) {
	mapping := d.cfg.Mapping.String()
	for isLast := false; !isLast; {
		select {
		case <-ctx.Done():
			isLast = true
		case <-time.After(saveWarningsInterval):
		}
		var text []byte
		if problems := d.watcher.ProblemsToSave(); len(problems) > 0 {
			text, _ = json.Marshal(savedWarnings{mapping, problems}) // These types cannot fail.
		}
		if slices.Equal(text, store.Warnings()) {
			continue
		}
		if err := store.SaveWarnings(text); err != nil {
			d.log.Warn("failed to save the status page's warnings", "err", err)
		}
	}
}
