package lint

import "github.com/bot-exporter/bot-exporter/collectors/event"

// RejectionAdvice returns the most common cause of a rejection, or "" if the reason and the field
// already say enough. It contains no values from the event.
func RejectionAdvice(r *event.Reject) string {
	// The receiver's report of a rejection does not say which keys the event had.
	reportedMissing := r.Reason == event.MissingField && r.ReceiverRejected > 0
	switch {
	case r.Reason == event.InvalidValue && r.Field == "data.message":
		return MessageIsAnID
	case reportedMissing && r.Field == "data.chat":
		return "the field must be named chat, not session_id or conversation_id"
	case reportedMissing && r.Field == "data.user":
		return "the field must be named user, not user_id"
	}
	return ""
}

// MisnamedFinding describes a well-known wrong field name. It contains no values from the event.
func MisnamedFinding(m event.Misnamed) Finding {
	f := Finding{Field: "data." + m.Key, Text: "is unknown and ignored; did you mean " + m.Field + "?"}
	switch {
	case m.Field == "":
		f.Text = "is ignored, but NATS stores it if the bot publishes there; events need no message text, so remove the field"
	case m.Note != "":
		f.Text += " " + m.Note
	}
	return f
}
