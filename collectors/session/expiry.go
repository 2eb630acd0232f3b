package session

import "github.com/bot-exporter/bot-exporter/collectors/session/internal/table"

// maxExpiredPerCall limits how many expired entries are removed from each table per stream message,
// so that the cleanup never stalls event processing.
const maxExpiredPerCall = 16

// keepValue is the expiry cutoff with which table.LRU.Touch never resets a value.
const keepValue = -1

// expire incrementally removes the values that were last touched at or before the given time.
func expire[V any](l *table.LRU[V], until int64) {
	for n := 0; n < maxExpiredPerCall && l.Len() > 0 && l.Oldest() <= until; n++ {
		l.DropOldest()
	}
}

// trim removes the oldest values beyond a limit.
func trim[V any](l *table.LRU[V], limit int) {
	for l.Len() > limit {
		l.DropOldest()
	}
}
