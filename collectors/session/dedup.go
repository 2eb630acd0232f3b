package session

import "github.com/bot-exporter/bot-exporter/collectors/session/internal/table"

// dedup remembers the IDs of applied events for a window of stream time. If it holds more than max
// IDs, it evicts the oldest.
type dedup struct {
	window int64
	max    int
	known  table.Recent
}

// seen reports whether id is a duplicate, and remembers it if not. A duplicate does not extend the
// window.
func (d *dedup) seen(id table.Key, clock int64) bool {
	for d.known.Len() > 0 && clock-d.known.Oldest() >= d.window {
		d.known.DropOldest()
	}
	if d.max <= 0 {
		return false
	}
	if !d.known.Add(id, clock) {
		return true
	}
	for d.known.Len() > d.max {
		d.known.DropOldest()
	}
	return false
}
