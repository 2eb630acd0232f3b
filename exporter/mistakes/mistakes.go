// Package mistakes finds the mistakes of senders that distort the KPIs: wrong clocks, chats that arrive both as traces and as
// events, and wrong IDs or field names. It has no effect on counting, and its state is not saved in checkpoints.
//
// All times are in Unix nanoseconds. An argument named stored is the time at which the broker stored an event.
package mistakes

import (
	"log/slog"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/sharedid"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// Detector examines events and keeps the warnings about them. It is not safe for concurrent use.
type Detector struct {
	Chats chatsample.Sample // its problems are of the kinds EventFields and Handovers
	Saved []SavedProblem

	log      *slog.Logger
	warnings warningTable

	clocks bounded.Map[string, *botSkew] // keyed by bot
	chats  []chatSources                 // hash table of recent chats; on a collision, the newer chat replaces the older chat
	shared sharedid.Detector
	envs   Environments
	badIDs []lint.BadID // scratch space

	anonymous  map[metric.Pair]recentCases // the mapped chats that have no user
	strays     [32]recentCases             // by event kind, the mapped events that found no chat
	started    int                         // the mapped chats that have started
	firstStray int64                       // when it was stored
}

// NewDetector returns a Detector without warnings.
func NewDetector(log *slog.Logger) *Detector {
	return &Detector{log: log, anonymous: map[metric.Pair]recentCases{}}
}

// Observe examines an event that was counted with the given settings. It does not retain its arguments.
func (d *Detector) Observe(e *event.Event, misnamed []event.Misnamed, stored int64, cfg *session.Config) {
	d.checkClock(e, stored, cfg.MaxAge(e), cfg.MaxFuture)
	d.checkFields(e, misnamed, stored)
	if e.Kind == event.MessageUser {
		d.checkDoubleCounting(e, stored)
	}
}
