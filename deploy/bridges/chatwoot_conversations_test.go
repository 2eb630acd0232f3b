package bridges

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// chatwootMessages has the fields of each kind of message in a script.
var chatwootMessages = map[string]object{
	"user":       {"message_type": "incoming", "content": "Text"},
	"bot":        {"message_type": "outgoing", "sender": object{"type": "agent_bot"}},
	"captain":    {"message_type": "outgoing", "sender": object{"type": "captain_assistant"}},
	"note":       {"message_type": "outgoing", "sender": object{"type": "captain_assistant"}, "private": true, "content": "Auto-handoff: unclear"},
	"agent":      {"message_type": "outgoing", "sender": object{"type": "user"}},
	"automation": {"message_type": "outgoing", "content_attributes": object{"automation_rule_id": 1}},
	"survey":     {"message_type": "template", "content_type": "input_csat"},
}

// chatwootWebhooks converts a script such as "0s user, 2s resolved" to webhooks. Each step has a time, and a kind of message or a
// new status.
func chatwootWebhooks(t *testing.T, id int, channel, script string) []object {
	t.Helper()
	var webhooks []object
	status := "pending"
	for i, step := range strings.Split(script, ", ") {
		delay, kind, _ := strings.Cut(step, " ")
		offset, err := time.ParseDuration(delay)
		require.NoError(t, err)
		at := conversationStart.Add(offset)
		conversation := func() object {
			return object{
				"id": id, "inbox_id": 1, "channel": "Channel::" + channel, "contact_inbox": object{"contact_id": id},
				"status": status, "updated_at": at.Unix(),
			}
		}
		if fields, isMessage := chatwootMessages[kind]; isMessage {
			if kind == "user" && status == "resolved" {
				status = "pending"
			}
			message := object{"event": "message_created", "id": 100*id + i, "created_at": at.Format(time.RFC3339), "conversation": conversation()}
			for name, value := range fields {
				message[name] = value
			}
			webhooks = append(webhooks, message)
			continue
		}
		changes := []object{{"status": object{"previous_value": status, "current_value": kind}}}
		status = kind
		for _, event := range []string{"conversation_status_changed", "conversation_updated"} {
			change := conversation()
			change["event"] = event
			change["changed_attributes"] = changes
			webhooks = append(webhooks, change)
		}
	}
	return webhooks
}

func TestChatwootOutcomeDependsOnWhoEndsTheConversation(t *testing.T) {
	const web, whatsApp = "WebWidget", "Whatsapp"
	cases := []struct {
		name, channel, script string
		want                  string // the outcome of each chat
		ends                  int    // the number of chats that did not have to time out
		responses             int    // the sum of the bot's response times, in seconds
	}{
		{"the bot resolves and then replies", web, "0s user, 2s resolved, 3s survey, 4s bot, 5s bot", "contained", 1, 4},
		{"a slow bot resolves and then replies", whatsApp, "0s user, 4m resolved, 7m bot", "contained", 1, 420},
		{"the reply overtakes the end", web, "0s user, 4s bot, 2s resolved", "contained", 1, 4},
		{"a bot closes an idle chat", web, "0s user, 5m resolved, 5m1s bot", "abandoned", 1, 0},
		{"a reply overtakes the next question", web, "0s user, 2s resolved, 60s pending, 62s bot, 60s user", "abandoned, contained", 1, 2},
		{"Captain resolves and then replies", web, "0s user, 2s resolved, 4s captain", "contained", 1, 4},
		{"the end overtakes the reply", web, "0s user, 4s resolved, 2s bot", "contained", 1, 2},
		{"the bot resolves and never replies", web, "0s user, 2s resolved", "abandoned", 0, 0},
		{"the user writes again instead", web, "0s user, 2s resolved, 60s user, 61s bot", "abandoned, contained", 1, 1},
		{"the reopening precedes the next question", web, "0s user, 2s resolved, 10m1s pending, 10m user, 10m5s bot", "abandoned, contained", 1, 5},
		{"the user returns hours after thanks", whatsApp, "0s user, 2s bot, 30s user, 32s resolved, 5h1s pending, 5h user, 5h5s bot",
			"abandoned, contained", 1, 7},
		{"a human agent's reply overtakes the next question", whatsApp, "0s user, 2s resolved, 5h9s agent, 5h user", "abandoned, escalated", 1, 0},
		{"an automation rule writes instead", web, "0s user, 2s resolved, 3s automation", "abandoned", 1, 0},
		{"the bot writes hours after the end", whatsApp, "0s user, 2s resolved, 2h bot", "abandoned", 1, 0},
		{"a human agent resolves after thanks", web, "0s user, 1s open, 9s agent, 20s user, 22s resolved", "escalated", 1, 0},
		{"Chatwoot closes an unanswered chat", whatsApp, "0s user, 10m resolved", "abandoned", 1, 0},

		{"Captain closes an unanswered chat", whatsApp, "0s user, 61m captain, 61m resolved", "abandoned", 1, 0},
		{"Captain closes an answered chat", whatsApp, "0s user, 5s captain, 61m captain, 61m resolved", "contained", 1, 5},
		{"Captain closes a chat that timed out", web, "0s user, 61m captain, 61m resolved", "abandoned", 0, 0},
		{"Captain closes early", web, "0s user, 6m resolved, 6m captain", "abandoned", 1, 0},
		{"Captain closes early after a note", web, "0s user, 6m note, 6m captain, 6m resolved", "abandoned", 1, 0},
		{"Captain replies slowly", whatsApp, "0s user, 45m captain", "contained", 0, 2700},
		{"Captain replies after hours", whatsApp, "0s user, 2h captain, 3h user, 3h5s captain", "contained", 0, 7205},
		{"Captain replies after hours and closes later", whatsApp, "0s user, 2h captain, 3h captain, 3h resolved", "contained", 1, 7200},
		{"a survey overtakes Captain's closing", whatsApp, "0s user, 61m captain, 61m1s survey, 61m resolved", "abandoned", 1, 0},
		{"Captain's reply overtakes a late question", whatsApp, "0s user, 5s captain, 2h5s captain, 2h user", "contained", 0, 10},
		{"another bot replies slowly", whatsApp, "0s user, 2h bot", "contained", 0, 7200},
		{"the user returns after Captain closed", whatsApp, "0s user, 61m captain, 61m resolved, 2h user, 2h5s captain", "abandoned, contained", 1, 5},

		{"Captain hands over a chat that timed out", web, "0s user, 5s captain, 61m open", "contained", 0, 5},
		{"a human agent follows that handover", web, "0s user, 5s captain, 61m note, 61m open, 70m agent", "contained", 0, 5},
		{"a person opens it after an hour and writes", web, "0s user, 5s captain, 61m open, 70m agent", "contained, escalated", 0, 5},
		{"a person opens it after an hour and resolves", web, "0s user, 5s captain, 61m open, 62m resolved", "contained, escalated", 1, 5},
		{"nobody follows it within a day", web, "0s user, 5s captain, 61m open, 62m pending, 27h user, 27h5s captain", "contained, contained", 0, 10},
		{"Captain's handover overtakes its note", web, "0s user, 5s captain, 61m1s open, 61m note, 70m agent", "contained", 0, 5},
		{"Captain hands over an unanswered chat", whatsApp, "0s user, 61m captain, 61m1s open", "escalated", 0, 0},
		{"a handover overtakes a returning user", web, "0s user, 5s captain, 3h note, 3h open, 2h59m58s user", "contained, escalated", 0, 5},
		{"Captain announces that handover", web, "0s user, 5s captain, 3h note, 3h captain, 3h open", "contained", 0, 5},
		{"Captain hands over an open chat", whatsApp, "0s user, 5s captain, 61m note, 61m captain, 61m open", "escalated", 0, 5},
		{"Captain hands over before the timeout", web, "0s user, 5s captain, 15m note, 15m open", "escalated", 0, 5},
		{"Captain hands over at once", web, "0s user, 5s captain, 5s open", "escalated", 0, 5},
		{"a person opens Captain's conversation", web, "0s user, 5s captain, 3h open", "contained, escalated", 0, 5},
		{"a person opens it long after a reminder", web, "0s user, 5s captain, 61m captain, 5h open", "contained, escalated", 0, 5},
		{"a human agent has kept the chat open", web, "0s user, 5s captain, 25m agent, 50m agent, 62m open", "escalated", 0, 5},
		{"another bot hands over late", web, "0s user, 5s bot, 61m open", "contained, escalated", 0, 5},
	}
	bridge := startTranslator(t, "chatwoot")
	for i, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			file := bridge.translate(t, chatwootWebhooks(t, i+1, c.channel, c.script))
			assert.Equal(t, c.want, strings.Join(chatRows(t, file, "outcome"), ", "))
			metrics := kpis(t, file)
			assert.Equal(t, c.ends, seriesValue(t, metrics, "bot_chats_ended_total", `reason="explicit"`))
			assert.Equal(t, c.responses, seriesValue(t, metrics, "bot_response_seconds_sum", `sender="bot"`))
			assert.NotContains(t, metrics, "bot_outreach_total")
		})
	}
}

// seriesValue returns the value of the series that has the name and the label, or 0 if there is none.
func seriesValue(t *testing.T, metrics, name, label string) int {
	t.Helper()
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, name) && strings.Contains(line, label) {
			value, err := strconv.Atoi(strings.Fields(line)[1])
			require.NoError(t, err)
			return value
		}
	}
	return 0
}
