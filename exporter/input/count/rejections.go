package count

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
)

// DatedRejections counts the rejected events whose time is known.
type DatedRejections map[Rejection]uint64

// Rejection says when events of one type were rejected.
type Rejection struct {
	Minute time.Time
	Kind   event.Kind // event.None if it could not be read
}

func (d DatedRejections) add(at int64, reject *event.Reject) {
	d[Rejection{time.Unix(0, at).Truncate(time.Minute), reject.Kind}] += max(1, reject.ReceiverRejected)
}

// addFromFile counts a message if it was rejected and has a time of its own. Otherwise, m.Stored is the time of the preceding
// message, which says nothing if the file is not sorted.
func (d DatedRejections) addFromFile(m *eventfile.Decoded) {
	switch {
	case m.Reject == nil:
	case m.HasStoredTime:
		d.add(m.Stored, m.Reject)
	case m.Event.HasTime:
		d.add(m.Event.Time, m.Reject)
	}
}
