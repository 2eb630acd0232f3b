package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestDocumentedCommonFieldsMatchTheSchema(t *testing.T) {
	page := testutil.ReadText(t, "../../deploy/events/fields.md")
	require.Contains(t, page, "Every event type requires `bot` and `channel`. "+
		"The `chat` field is required except in `custom`, `llm.called`, `tool.called`, `guardrail.checked` and `evaluation.given` events. "+
		"These event types do not affect the chat or user metrics.")
	require.Contains(t, page, "The `user` field is required in `chat.started` and `message.user` events.")
	for _, f := range event.Fields() {
		for _, k := range event.Kinds() {
			want := map[string]bool{
				"data.bot": true, "data.channel": true, "data.chat": !k.Has(event.Standalone),
				"data.user": k == event.ChatStarted || k == event.MessageUser,
			}
			if required, ok := want[f.Path()]; ok {
				require.Equal(t, required, f.Required(k), "%s of %s", f.Path(), k)
			}
		}
	}
}
