package mistakes

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/sharedid"
)

// checkFields looks for IDs that are not IDs, for several environments, and for well-known wrong field names.
func (d *Detector) checkFields(e *event.Event, misnamed []event.Misnamed, stored int64) {
	d.badIDs = lint.AppendBadIDs(d.badIDs[:0], e)
	for _, bad := range d.badIDs {
		key := warningKey{bot: e.Bot, field: bad.Field, problem: bad.Problem}
		if w := d.warnings.raise(EventFields, key, stored); w != nil {
			w.setText(warningFor(e, bad.Finding()))
		}
	}
	problems := d.shared.Observe(e, stored)
	for _, p := range sharedid.All {
		if problems&p == 0 || p.ExplainedBy(d.badIDs) {
			continue
		}
		if w := d.warnings.raise(EventFields, warningKey{bot: e.Bot, shared: p}, stored); w != nil {
			w.setText(warningFor(e, p.Finding()))
		}
	}
	clear(d.badIDs) // the elements refer to the payload
	if other := d.envs.Observe(e); other != "" {
		if w := d.warnings.raise(EventFields, warningKey{bot: e.Bot, field: "data.env"}, stored); w != nil {
			w.setText(warningFor(e, EnvironmentsFinding(e.Env, other)))
		}
	}
	for _, m := range misnamed {
		if w := d.warnings.raise(EventFields, warningKey{bot: e.Bot, field: m.Field}, stored); w != nil {
			w.setText(warningFor(e, lint.MisnamedFinding(m)))
		}
	}
}

// ObserveRejected looks for the cause of a rejection, if the reason and the field do not reveal it.
func (d *Detector) ObserveRejected(r *event.Reject, misnamed []event.Misnamed, stored int64) {
	if r.NotInherited {
		if w := d.warnings.raise(EventFields, warningKey{field: r.Field, notInherited: true}, stored); w != nil {
			w.setText("In rejected events, " + sentence(lint.IncompleteFinding(r)) + " This is normal for chats that began before the " +
				"first message that the exporter read.")
		}
	}
	if advice := lint.RejectionAdvice(r); advice != "" {
		if w := d.warnings.raise(EventFields, warningKey{field: r.Field}, stored); w != nil {
			w.setText("In rejected events, " + r.Field + " is missing, too long or not a string; " + advice + ".")
		}
	}
	for _, m := range misnamed {
		if w := d.warnings.raise(EventFields, warningKey{field: m.Field}, stored); w != nil {
			w.setText("In rejected events, " + sentence(lint.MisnamedFinding(m)))
		}
	}
}

// warningFor returns the warning for a finding about an event. For an event that a receiver derived
// from traces, it also says where the value comes from, because the sender knows no event fields.
func warningFor(e *event.Event, f lint.Finding) string {
	text := "In events from bot " + e.Bot + ", " + sentence(f)
	if e.Mapped {
		return strings.Replace(text, lint.AnonymousUserAdvice, lint.MappedUserAdvice, 1)
	}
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
