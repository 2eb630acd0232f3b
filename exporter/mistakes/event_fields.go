package mistakes

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/bounded"
	"github.com/bot-exporter/bot-exporter/exporter/sharedid"
)

const (
	mistakeTTL  = time.Hour // how long the status page warns about a mistake after the last event that had it
	maxMistakes = 100       // maximum number of warnings
)

// mistakeDetector finds IDs that are not IDs, and well-known wrong field names. Its warnings contain
// no IDs and no message text. It is not saved in checkpoints, and is not safe for concurrent use.
type mistakeDetector struct {
	shared sharedid.Detector
	found  bounded.Map[mistakeKey, *mistake]
	badIDs []lint.BadID // scratch space
}

// mistakeKey identifies a mistake of one bot. If both kinds of problem are zero, the mistake is a
// wrong name for the field, or the cause of a rejection.
type mistakeKey struct {
	bot     string // empty for rejected events
	field   string
	problem lint.IDProblem
	shared  sharedid.Problems
}

type mistake struct {
	warning string
	stored  int64 // when the broker stored the last event with this mistake, in Unix nanoseconds
}

// observe examines a counted event.
func (d *mistakeDetector) observe(e *event.Event, misnamed []event.Misnamed, stored int64) {
	d.badIDs = lint.AppendBadIDs(d.badIDs[:0], e)
	for _, bad := range d.badIDs {
		key := mistakeKey{bot: e.Bot, field: bad.Field, problem: bad.Problem}
		d.record(key, stored, func() string { return warningFor(e, bad.Finding()) })
	}
	if problems := d.shared.Observe(e, stored); problems != 0 {
		for _, p := range sharedid.All {
			if problems&p != 0 && !p.ExplainedBy(d.badIDs) {
				d.record(mistakeKey{bot: e.Bot, shared: p}, stored, func() string { return warningFor(e, p.Finding()) })
			}
		}
	}
	clear(d.badIDs) // the elements refer to the payload
	for _, m := range misnamed {
		d.record(mistakeKey{bot: e.Bot, field: m.Field}, stored, func() string { return warningFor(e, lint.MisnamedFinding(m)) })
	}
}

// observeRejected looks for the cause of a rejection, if the reason and the field do not reveal it.
func (d *mistakeDetector) observeRejected(r *event.Reject, misnamed []event.Misnamed, stored int64) {
	if advice := lint.RejectionAdvice(r); advice != "" {
		d.record(mistakeKey{field: r.Field}, stored, func() string {
			return "In rejected events, " + r.Field + " is missing, too long or not a string; " + advice + "."
		})
	}
	for _, m := range misnamed {
		d.record(mistakeKey{field: m.Field}, stored, func() string { return "In rejected events, " + sentence(lint.MisnamedFinding(m)) })
	}
}

// record notes an occurrence of a mistake. It calls warning only if the mistake is new.
func (d *mistakeDetector) record(key mistakeKey, stored int64, warning func() string) {
	if m, ok := d.found.Get(key); ok && !m.expired(stored) {
		m.stored = max(m.stored, stored)
		return
	}
	d.found.Delete(key)
	if !d.found.MakeRoom(maxMistakes, func(m *mistake) bool { return m.expired(stored) }) {
		return
	}
	key.bot = strings.Clone(key.bot)
	d.found.Put(key, &mistake{warning(), stored}, maxMistakes)
}

func (m *mistake) expired(now int64) bool { return now-m.stored >= int64(mistakeTTL) }

// warningFor returns the warning for a finding about an event. For an event that a receiver derived
// from traces, it also says where the value comes from, because the sender knows no event fields.
func warningFor(e *event.Event, f lint.Finding) string {
	text := "In events from bot " + e.Bot + ", " + sentence(f)
	if origin := spanOrigins[f.Field]; origin != "" && strings.HasPrefix(e.Source, TraceSourcePrefix) {
		text += " The value comes from the " + origin + "."
	}
	return text
}

var spanOrigins = map[string]string{
	"data.user": "user ID in the bot's traces, such as the attribute user.id",
	"data.chat": "conversation ID in the bot's traces, such as the attribute gen_ai.conversation.id",
}

// sentence returns a finding with its final punctuation mark.
func sentence(f lint.Finding) string {
	if strings.HasSuffix(f.Text, "?") {
		return f.Field + " " + f.Text
	}
	return f.Field + " " + f.Text + "."
}

// warnings returns the warnings about recent mistakes, in alphabetical order.
func (d *mistakeDetector) warnings(now int64) (warnings []string) {
	for _, m := range d.found.All() {
		if !m.expired(now) {
			warnings = append(warnings, m.warning)
		}
	}
	slices.Sort(warnings)
	return warnings
}
