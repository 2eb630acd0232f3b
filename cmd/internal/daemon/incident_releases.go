package daemon

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// releaseFinder looks up releases in the report history, given the directory of the checkpoints. It skips unreadable files,
// because an incident must be listed in any case, and the report warns about them.
func releaseFinder(eng *engine.Engine, dir string) incident.ReleaseFinder {
	return func(bot string, span timetext.TimeRange) []time.Time {
		// The engine is asked first, because a day leaves the engine only after it has been stored.
		unstored, ofOpenDay := eng.UnstoredReleases()
		stored, _ := storage.ListHistory(dir)
		r := history.Range{From: span.From.UnixNano(), To: span.To.UnixNano()}
		return history.ReleaseTimes(append(stored, unstored...), ofOpenDay, bot, r)
	}
}
