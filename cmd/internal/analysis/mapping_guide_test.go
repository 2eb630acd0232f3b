package analysis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// inGuide returns the matches of a pattern in the guide to mappings.
func inGuide(t *testing.T, pattern string) [][]string {
	t.Helper()
	matches := regexp.MustCompile(pattern).FindAllStringSubmatch(testutil.ReadText(t, "../../../"+stream.MappingGuide), -1)
	require.NotEmpty(t, matches, pattern)
	return matches
}

func TestGuideAndREADMECountTheThreeServicesAsOneChat(t *testing.T) {
	var dump strings.Builder
	for _, m := range inGuide(t, `(?m)^(support\.\w+) +(.*)`) {
		require.NoError(t, json.NewEncoder(&dump).Encode(map[string]any{"Subject": m[1], "Reply": "", "Data": []byte(m[2])}))
	}
	for _, page := range []string{stream.MappingGuide, "README.md"} {
		t.Run(page, func(t *testing.T) {
			output := replayMapped(t, firstMappingIn(t, page), dump.String())
			for _, sample := range []string{
				`bot_chats_outcome_total{bot="shop",channel="web",outcome="escalated"} 1`,
				`bot_handover_wait_seconds_sum{bot="shop",channel="web"} 60`,
				`bot_handover_unanswered_total{bot="shop",channel="web"} 1`, // The bot ends its session before the acceptance.
				`bot_handover_late_total{bot="shop",channel="web",wait="short"} 1`,
				`bot_topic_handovers_total{bot="shop",channel="web",topic="refund"} 1`,
				`bot_csat_score_sum{bot="shop",channel="web"} 4`,
			} {
				assert.Contains(t, output, sample+"\n")
			}
		})
	}
}

// firstMappingIn returns the first jq program of a page.
func firstMappingIn(t *testing.T, page string) string {
	t.Helper()
	match := regexp.MustCompile(`(?s)<<'END'\n(.*?)END`).FindStringSubmatch(testutil.ReadText(t, "../../../"+page))
	require.NotNil(t, match, page)
	return match[1]
}

func TestREADMEShowsMessagesFromTheGuide(t *testing.T) {
	messages := regexp.MustCompile(`(?m)^\{"event".*`).FindAllString(testutil.ReadText(t, "../../../README.md"), -1)
	require.NotEmpty(t, messages)
	for _, message := range messages {
		inGuide(t, regexp.QuoteMeta(message))
	}
}

func TestREADMEMappingKeepsTheTopicAndEndsTheChat(t *testing.T) {
	const messages = `{"event": "opened", "session": 1, "ts": 1798704000, "bot": "shop", "channel": "web", "customer": 2}
{"event": "turn", "session": 1, "ts": 1798704010, "intent": "refund", "answer": {"ts": 1798704011}}
{"event": "turn", "session": 1, "ts": 1798704020, "intent": "human"}
{"event": "escalated", "session": 1, "ts": 1798704021}
{"event": "agent_joined", "chat_id": "1", "at": 1798704060}
{"event": "turn", "session": 1, "ts": 1798704090, "intent": "thanks"}
{"event": "solved", "chat_id": "1", "at": 1798704100}`
	output := replayMapped(t, firstMappingIn(t, "README.md"), messages)
	assert.Contains(t, output, `bot_topic_handovers_total{bot="shop",channel="web",topic="refund"} 1`+"\n")
	assert.Contains(t, output, `bot_topic_chats_total{bot="shop",channel="web",outcome="escalated",topic="refund"} 1`+"\n")
}

func TestAgentWhoWritesBeforeTheStatusChangesMissesNoHandover(t *testing.T) {
	const messages = `{"type": "message.user", "time": 1798704000}
{"type": "message.operator", "time": 1798704060}
{"type": "status", "time": 1798704120}
{"type": "chat.ended", "time": 1798704180}`
	const program = `{bot: "shop", channel: "web", chat: 1, user: 1, time}
		+ if .type == "status" then {type: "handover.requested"} else . end`
	output := replayMapped(t, program, messages)
	assert.Contains(t, output, `bot_handover_chats_total{bot="shop",channel="web",via="takeover"} 1`+"\n")
	assert.Contains(t, output, `bot_handover_wait_seconds_count{bot="shop",channel="web"} 0`+"\n")
	assert.Contains(t, output, `bot_handover_unanswered_total{bot="shop",channel="web"} 0`+"\n")
}

func replayMapped(t *testing.T, program, messages string) string {
	t.Helper()
	line := "replay --mapping.file=" + testutil.TempFile(t, "support.jq", program) + " " + testutil.TempFile(t, "messages", messages)
	return commandtest.RunLine(t, commands["replay"], line)
}

// recipes has a case for each row of the guide's table, by the start of the row. The recipe replaces %s in the program. The results are
// jq expressions for the expected events, first for the message and then if all its values are null.
var recipes = map[string]struct{ program, message, want, wantForNull string }{
	"Intents":           {`{type: "message.user", user: 1, %s}`, `{"intent":"thanks"}`, `{type: "message.user", user: 1}`, ``},
	"A bot that closes": {`%s`, `{"reason":"handover"}`, `empty`, `{type: "chat.ended"}`},
	"A ticket number":   {`{%s}`, `{"ticket":7}`, `{alias: 7}`, `{}`},
	"Another name":      {`{%s}`, `{"source":"twilio"}`, `{channel: "whatsapp"}`, `{channel: null}`},
	"A prefix":          {`{%s}`, `{"ref":"chat-7"}`, `{chat: 7}`, `empty`},
	"A survey":          {`{type: "csat.submitted", %s}`, `{"stars":0}`, `{type: "csat.submitted", score: 1, scale: 11}`, `empty`},
	"Thumbs": {`{type: "feedback.given", %s}`, `{"vote":"bad","reply_id":null,"ts":5}`,
		`{type: "feedback.given", rating: "negative", message: 5}`, `empty`},
	"Milliseconds":     {`{%s}`, `{"latency_ms":1500}`, `{duration: 1.5}`, `{}`},
	"Tokens":           {`{%s}`, `{"tokens_in":1000000,"tokens_out":100000}`, `{cost: 3}`, `{}`},
	"Local times":      {`{%s}`, `{"ts":"2026-07-01 12:00:00"}`, `{time: "2026-07-01T10:00:00Z"}`, `{}`},
	"Deployments":      {program: `%s + {chat: null}`, want: `{type: "custom", event: "release", chat: null}`},
	"The event's name": {`select(%s) | {}`, `{}`, `{}`, `empty`},
	"Batches":          {`%s {chat: .}`, `{"entries":[1,2]}`, `{chat: (1, 2)}`, `empty`},
	"A subject":        {`%s {}`, `{}`, `empty`, `{}`},
}

func TestEveryRecipeOfTheGuideHandlesNull(t *testing.T) {
	table := inGuide(t, `(?s)## Recipes\n(.*?)\n## `)[0][1]
	require.Len(t, recipes, strings.Count(table, "\n|")-2, "each row needs a case")
	for name, c := range recipes {
		t.Run(name, func(t *testing.T) {
			recipe := inGuide(t, `(?m)^\| `+name+"[^|]*\\| `([^`]*)`")[0][1]
			program := fmt.Sprintf(c.program, strings.ReplaceAll(recipe, `\|`, "|"))
			m := stream.Message{Subject: "support.ping", Header: map[string][]string{"X-Event": {"opened"}}, Data: []byte(cmp.Or(c.message, "{}"))}
			assert.Equal(t, mappedEvents(t, c.want, m), mappedEvents(t, program, m))

			bare := stream.Message{Data: m.Data}
			assert.Equal(t, mappedEvents(t, cmp.Or(c.wantForNull, c.want), bare), mappedEvents(t, "map_values(null) | "+program, bare), "null")
		})
	}
}

// mappedEvents adds each output of a program to the fields of an LLM call, and returns the events, which must be valid.
func mappedEvents(t *testing.T, program string, m stream.Message) (events []string) {
	t.Helper()
	p, err := mapping.Parse(`{type: "llm.called", bot: "shop", channel: "web", chat: 1, provider: "p", model: "m"} + (` + program + ")")
	require.NoError(t, err)
	for _, r := range mapping.NewDecoder(p, config.Defaults().Events).Decode(&m) {
		require.Nil(t, r.Reject, program)
		if !r.Event.IsTick() {
			events = append(events, string(r.Event.AppendJSON(nil, "")))
		}
	}
	return events
}
