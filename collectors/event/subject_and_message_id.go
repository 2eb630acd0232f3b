package event

import (
	"strings"
	"time"
)

// New returns an event with its CloudEvents attributes set. The id must be unique, and must be
// reused if publishing is retried. The caller sets the data fields, and then publishes the output
// of AppendJSON to Subject, with MessageID in the Nats-Msg-Id header.
func New(kind Kind, source, id string, at time.Time) Event {
	return Event{Kind: kind, Source: source, ID: id, Time: at.UnixNano(), HasTime: true}
}

// Subject returns the NATS subject for the event, bot.events.<bot>.<channel>.<key>. The key must be
// the same for all events of a user, for example a hash of the user ID. If several exporters share
// the load, the key determines which of them counts the event.
func (e *Event) Subject(key string) string {
	return "bot.events." + SubjectToken(e.Bot) + "." + SubjectToken(e.Channel) + "." + SubjectToken(key)
}

// MessageID returns the value for the Nats-Msg-Id header, which JetStream uses to drop duplicates
// within its deduplication window.
func (e *Event) MessageID() string { return e.Source + " " + e.ID }

// SubjectToken converts a bot, channel or key to a NATS subject token. It replaces every character
// other than an ASCII letter, a digit, - and _ with an underscore.
func SubjectToken(s string) string {
	if s == "" {
		return "_"
	}
	return strings.Map(func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9', r == '-', r == '_':
			return r
		}
		return '_'
	}, s)
}
