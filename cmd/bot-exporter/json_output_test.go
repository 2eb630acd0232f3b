package main

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// runJSON runs a command, and decodes its standard output as a single JSON value.
func runJSON[T any](t *testing.T, wantCode int, stdin string, args ...string) (v T) {
	t.Helper()
	code, out, stderr := runCommand(t, stdin, append(args, "--format=json")...)
	require.Equal(t, wantCode, code, stderr)
	require.NoError(t, json.Unmarshal([]byte(out), &v), out)
	return v
}

// eventLine returns an event of the bot shop that happened the given number of seconds after 2026-03-09T10:00:00Z.
func eventLine(seconds int, kind, chat, moreData string) string {
	at := time.Date(2026, 3, 9, 10, 0, seconds, 0, time.UTC).Format(time.RFC3339)
	return fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/shop","type":"bot.%s","time":%q,"data":{"bot":"shop",`+
		`"channel":"web","chat":%q%s}}`+"\n", seconds, kind, at, chat, moreData)
}

func TestChatsJSONHasTheCellsOfTheCSV(t *testing.T) {
	_, text, _ := runCommand(t, "", "chats", sample)
	table, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	objects := runJSON[[]map[string]any](t, 0, "", "chats", sample)
	require.NotEmpty(t, objects)
	require.Len(t, objects, len(table)-1)
	for i, object := range objects {
		require.Len(t, object, len(table[0]))
		for column, name := range table[0] {
			require.Contains(t, object, name)
			switch cell := table[i+1][column]; value := object[name].(type) {
			case nil:
				require.Contains(t, []string{"", "false"}, cell, name)
			case float64:
				number, err := strconv.ParseFloat(cell, 64)
				require.NoError(t, err)
				require.InDelta(t, number, value, 0, name)
			default:
				require.Equal(t, strings.TrimPrefix(cell, "'"), fmt.Sprint(value), name)
			}
		}
	}
}

func TestChatsJSONHasTypedValuesAndUnchangedIDs(t *testing.T) {
	events := eventLine(0, "message.user", "007", `,"user":"u"`) + eventLine(2, "message.bot", "007", "") + eventLine(3, "message.user", `=1+"2"`, `,"user":"u"`)
	rows := runJSON[[]map[string]any](t, 0, events, "chats", "-")
	require.Len(t, rows, 2)
	require.Subset(t, rows[0], map[string]any{
		"chat": "007", "started": "2026-03-09T10:00:00Z", "length_seconds": 2.0, "user_messages": 1.0, "handover_unanswered": false,
		"csat": nil, "handover": nil,
	})
	require.Equal(t, `=1+"2"`, rows[1]["chat"])
	require.Equal(t, []any{}, runJSON[any](t, 0, events, "chats", "-", "--from=2026-04"))
}

func TestOutputFormatFollowsTheFileExtension(t *testing.T) {
	for _, c := range []struct{ command, file, start, warning string }{
		{"chats --format=json", "c.json", "[\n{", ""},
		{"chats --format=csv", "c.json", "bot,channel,", ""},
		{"chats", "c.xlsx", "bot,channel,", "xlsx is not a supported format"},
		{"chats", "c.txt", "bot,channel,", ""},
		{"why BotChatsAbandoned", "w.json", "{\n", ""},
		{"why BotChatsAbandoned", "w.txt", "Overall, ", ""},
		{"check", "c.json", "{\n", ""},
		{"check --explain", "c.txt", "line 1 ", ""},
	} {
		t.Run(c.command+" "+c.file, func(t *testing.T) {
			events := testutil.TempFile(t, "events.ndjson", abandonedChats(0))
			path := filepath.Join(t.TempDir(), c.file)
			code, out, stderr := runCommand(t, "", append(strings.Fields(c.command), "--events="+events, "--output="+path)...)
			require.Equal(t, 0, code, stderr)
			require.Empty(t, out)
			require.Contains(t, stderr, c.warning)
			written := testutil.ReadText(t, path)
			require.True(t, strings.HasPrefix(written, c.start), written)
		})
	}
}

// abandonedChats returns 400 chats, one per minute. Every second chat is about refunds, and the bot does not answer the given
// number of them at the end.
func abandonedChats(unanswered int) string {
	var events strings.Builder
	for i := range 400 {
		chat, topic := fmt.Sprint("c/", i), []string{"refund", "delivery"}[i%2]
		events.WriteString(eventLine(60*i, "message.user", chat, fmt.Sprintf(`,"user":"u%d","topic":%q`, i, topic)))
		if topic != "refund" || i < 400-2*unanswered {
			events.WriteString(eventLine(60*i+1, "message.bot", chat, ""))
		}
	}
	return events.String()
}

func TestWhyJSONHasTheWholeAnswer(t *testing.T) {
	file := testutil.TempFile(t, "events.ndjson", abandonedChats(50))
	answer := runJSON[map[string]json.RawMessage](t, 0, "", "why", "BotChatsAbandoned", file, "--from=2026-03-09T15:00:00Z",
		"--chat-url=https://crm/{chat}")
	require.JSONEq(t, `"2026-03-09T15:00:00Z"`, string(answer["since"]))
	require.JSONEq(t, `{"affected":50,"total":100,"rate":0.5}`, string(answer["current"]))
	require.JSONEq(t, `[{"attributes":["topic refund"],"widespread":false,"current":{"affected":50,"total":50,"rate":1},
		"before":{"affected":0,"total":150,"rate":0},"expected_total":null,
		"example_chats":[{"chat":"c/398","url":"https://crm/c%2F398"},{"chat":"c/396","url":"https://crm/c%2F396"}]}]`, string(answer["causes"]))

	noCause := runJSON[map[string]any](t, 0, abandonedChats(0), "why", "Abandonment rate", "-")
	require.Len(t, noCause, len(answer), "the keys do not depend on the answer")
	require.Subset(t, noCause, map[string]any{
		"name": "BotChatsAbandoned", "cases": "chats", "since": nil, "current": nil, "before": nil, "release": nil, "excluded_after": nil,
		"until":  "2026-03-09T16:39:01Z",
		"causes": []any{}, "example_chats": []any{}, "overall": map[string]any{"affected": 0.0, "total": 400.0, "rate": 0.0},
	})
}

func TestChatsJSONHasNoOutcomeForAnOpenChat(t *testing.T) {
	event := strings.Replace(eventLine(0, "message.user", "c", `,"user":"u"`), "2026-03-09T10:00:00Z", time.Now().Format(time.RFC3339), 1)
	rows := runJSON[[]map[string]any](t, 0, event, "chats", "-", "--config.file="+testutil.TempFile(t, "c.yml", "chats: {idle_timeout: 24h}"))
	require.Len(t, rows, 1)
	require.Subset(t, rows[0], map[string]any{"outcome": nil, "length_seconds": nil, "handover_unanswered": nil, "initiator": "user"})
}
