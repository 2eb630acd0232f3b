package engine

import (
	"log/slog"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Rejected identifies a message that could not be applied and gives the reason. It contains no
// values from the message's payload.
type Rejected struct {
	Time     time.Time `json:"time"` // when the broker stored the message
	Subject  string    `json:"subject"`
	Stream   string    `json:"stream,omitempty"` // set only for a list of streams
	Sequence uint64    `json:"sequence"`
	Reason   string    `json:"reason"`
	Field    string    `json:"field,omitempty"`
	Kind     string    `json:"kind,omitempty"` // the event kind that the type attribute names
	// ReceiverRejected is the number of events that an HTTP receiver rejected. It is set only if
	// the message is a receiver's report of those rejections.
	ReceiverRejected uint64   `json:"refused,omitempty"`
	Bots             []uint32 `json:"-"` // see event.Decoder.RejectedBots
}

const (
	rejectsKept       = 20
	rejectLogInterval = time.Minute // minimum time between two log lines for the same reason and field
)

// rejectHistory keeps the most recently rejected messages, and logs each combination of reason and
// field at most once per rejectLogInterval. It is not safe for concurrent use.
type rejectHistory struct {
	list []Rejected // oldest first
	logs map[event.Reject]*rejectLog
}

// rejectLog holds the rate-limiting state for one combination of reason and field.
type rejectLog struct {
	at         time.Time
	suppressed uint64 // rejections that have not been logged since the last log line
}

func (r *rejectHistory) add(m *stream.Message, reject event.Reject, bots []uint32, log *slog.Logger) {
	name, seq := m.Origin()
	entry := Rejected{
		time.Unix(0, m.Time).UTC(), m.Subject, name, seq, reject.Reason.String(), reject.Field, reject.Kind.String(), reject.ReceiverRejected,
		bots,
	}
	// Clear the number of rejected events, because the struct is used as a map key below. Its other
	// fields have few possible values, so the map stays small.
	reject.ReceiverRejected = 0
	if len(r.list) == rejectsKept {
		r.list = slices.Delete(r.list, 0, 1)
	}
	r.list = append(r.list, entry)
	s := r.logs[reject]
	if s == nil {
		s = &rejectLog{}
		if r.logs == nil {
			r.logs = map[event.Reject]*rejectLog{}
		}
		r.logs[reject] = s
	}
	now := time.Now()
	if now.Sub(s.at) < rejectLogInterval {
		s.suppressed++
		return
	}
	withStream(log, name).Info("rejected event", "reason", entry.Reason, "field", entry.Field, "sequence", seq, "kind", entry.Kind,
		"not_logged", s.suppressed)
	s.at = now
	s.suppressed = 0
}

// Rejects returns the most recently rejected messages, newest first.
func (e *Engine) Rejects() []Rejected {
	e.mu.Lock()
	defer e.mu.Unlock()
	list := append([]Rejected{}, e.rejects.list...)
	slices.Reverse(list)
	return list
}
