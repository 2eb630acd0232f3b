package lint

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestRejectionAdviceNamesTheUsualCause(t *testing.T) {
	for _, c := range []struct {
		reject event.Reject
		want   string
	}{
		{event.Reject{Reason: event.InvalidValue, Field: "data.message"}, "data.message is the ID of the message, not its text"},
		{event.Reject{Reason: event.MissingField, Field: "data.user", ReceiverRejected: 1}, "the field must be named user, not user_id"},
		{
			event.Reject{Reason: event.MissingField, Field: "data.chat", ReceiverRejected: 1},
			"the field must be named chat, not session_id or conversation_id",
		},
		{event.Reject{Reason: event.MissingField, Field: "data.message", ReceiverRejected: 1}, ""},
		{event.Reject{Reason: event.InvalidValue, Field: "data.user", ReceiverRejected: 1}, ""},
		{event.Reject{Reason: event.MissingField, Field: "data.user"}, ""},
		{event.Reject{Reason: event.MissingField, Field: "data.chat"}, ""},
	} {
		require.Equal(t, c.want, RejectionAdvice(&c.reject), "%+v", c.reject)
	}
}

func TestMisnamedFindingIncludesTheNote(t *testing.T) {
	require.Equal(t, Finding{Field: "data.latency", Text: "is unknown and ignored; did you mean duration? Its unit is seconds"},
		MisnamedFinding(event.Misnamed{Key: "latency", Field: "duration", Note: "Its unit is seconds"}))
}
