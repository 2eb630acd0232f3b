// Package analysistest provides example events for the tests of the analyses and their commands.
package analysistest

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// EventLine returns an event whose sender has the form "SOURCE BOT CHANNEL CHAT". The fields start with a comma.
func EventLine(at time.Time, sender, kind, fields string) string {
	names := strings.Fields(sender)
	return fmt.Sprintf(`{"specversion":"1.0","id":"%s-%d","source":%q,"type":"bot.%[1]s","time":%[4]q,`+
		`"data":{"bot":%q,"channel":%q,"chat":%q,"user":"u-%[7]s"%s}}`+"\n",
		kind, at.Unix(), names[0], at.Format(time.RFC3339), names[1], names[2], names[3], fields)
}

// TurnLines returns a user message and the reply to it. The arguments are those of EventLine.
func TurnLines(at time.Time, sender, questionFields, replyFields string) string {
	return EventLine(at, sender, "message.user", questionFields) + EventLine(at.Add(2*time.Second), sender, "message.bot", replyFields)
}

// ReleaseEvents returns a chat every two minutes from 08:00 to 12:00 on 1 to 3 December. The last day starts with a release, after
// which every third chat is about billing as before, but comes from /v2 and gets a fallback. Another bot has a release at 11:00 on
// the second day, and one event on the first day is invalid.
func ReleaseEvents() string {
	var text strings.Builder
	for day := 1; day <= 3; day++ {
		for i := range 120 {
			at := December(day, 8, 2*i)
			switch at {
			case December(1, 9, 0):
				text.WriteString(EventLine(at, "/v1 shop web x", "unknown", ""))
			case December(2, 11, 0):
				text.WriteString(EventLine(at, "/ci bank app x", "custom", `,"event":"release"`))
			case December(3, 8, 0):
				text.WriteString(EventLine(at, "/v2 shop web x", "custom", `,"event":"release"`))
			case December(3, 10, 0):
				text.WriteString(EventLine(at, "/v1 shop web x", "custom", `,"event":"sale"`))
			}
			topic := []string{"orders", "billing", "returns"}[i%3]
			source := "/v1"
			reply := ""
			if day == 3 && topic == "billing" {
				source = "/v2"
				reply = `,"fallback":true`
			}
			text.WriteString(TurnLines(at, fmt.Sprintf("%s shop web c%d-%d", source, day, i), fmt.Sprintf(`,"topic":%q`, topic), reply))
		}
	}
	return text.String()
}

// ExampleFiles returns the contents of the example files by name.
var ExampleFiles = sync.OnceValue(func() map[string]string {
	var short, segments, cutOff string
	for i := range 12 {
		sender := fmt.Sprintf("/v%d shop web c%d", 1+i%2, i)
		short += TurnLines(December(3, 8, i), sender, "", "")
		segments += TurnLines(December(3, 8, i), sender, fmt.Sprintf(`,"segment":%q`, strings.Repeat(string(rune('a'+i)), 6)), "")
	}
	pairs := "timestamp,question,answer\n"
	for i := range 120 {
		pairs += December(1+i/40, 8, 2*(i%40)).Format(time.RFC3339) + ",hi,hello\n"
		cutOff += TurnLines(December(1, 8, i), fmt.Sprint("/v1 shop web c", i), "", "")
	}
	for i := range 40 {
		cutOff += EventLine(December(1, 10, 0).Add(time.Duration(i)*time.Second), fmt.Sprint("/v1 shop web d", i), "message.user", "")
	}
	const untimed = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop","channel":"web","event":"x"}}` + "\n"
	three := TurnLines(December(1, 8, 0), "/v1 shop web a", "", "") +
		TurnLines(December(1, 8, 20), "/v1 bank web b", "", `,"fallback":true`) +
		TurnLines(December(1, 8, 40), "/v1 shop app c", "", "")
	return map[string]string{
		"three.ndjson": three,
		"flawed.ndjson": three + untimed + "{}\n{}\nx\n" + EventLine(December(1, 9, 0), "/v1 shop web d", "message.bot", "") +
			EventLine(December(1, 9, 1), "/v1 shop web gone", "csat.submitted", `,"score":4`),
		"outlier.ndjson":  TurnLines(December(1, 8, 0).AddDate(-2, 0, 0), "/v1 shop web old", "", "") + three,
		"telegram.ndjson": TurnLines(December(1, 8, 0), "/v1 shop telegram a", "", ""),
		"test.ndjson":     TurnLines(December(1, 8, 0), "/v1 shop web a", `,"env":"test"`, `,"env":"test"`),
		"release.ndjson":  ReleaseEvents(),
		"short.ndjson":    short,
		"segments.ndjson": segments,
		"cut-off.ndjson":  cutOff,
		"untimed.ndjson":  untimed,
		"invalid.ndjson":  "{}\n{}\n",
		"empty.ndjson":    "",
		"notes.txt":       "The bot is starting.\n",
		"pairs.csv":       pairs,
		"handover.csv":    "timestamp,question,answer,handover\n2025-12-01T08:00:00Z,hi,hello,true\n2025-12-01T09:00:00Z,hi,hello,false\n",
		"fallback.csv":    "timestamp,question,answer,fallback\n2025-12-01T08:00:00Z,hi,sorry,true\n2025-12-01T09:00:00Z,hi,hello,false\n",
		"shop.csv": "chat_id,user_id,timestamp,role,text\na,ada,2025-12-01T08:00:00Z,user,hi\na,ada,2025-12-01T08:00:02Z,bot,hello\n" +
			"b,bob,2025-12-03T20:00:00Z,user,hi\n",
		"no-fallback.csv": "timestamp,question,answer,fallback\n2025-12-01T08:00:00Z,hi,hello,false\n2025-12-01T09:00:00Z,hi,hello,false\n",
		"recontact.yml":   "chats: {recontact_window: 3h}",
		"prefix.yml":      "events: {type_prefix: com.acme.}",
	}
})

// ServeEvents starts a NATS server whose stream has stored each event at the event's own time.
func ServeEvents(t testing.TB, events string) *embedded.Server {
	t.Helper()
	var messages []embedded.Message
	require.NoError(t, eventfile.Read(strings.NewReader(events), func(m eventfile.Message) error {
		messages = append(messages, embedded.Message{Subject: "bot.events.shop", Stored: time.Unix(0, m.Stored), Data: bytes.Clone(m.Payload)})
		return nil
	}))
	server := natstest.Embedded(t)
	settings := jetstream.StreamSettings{Name: streamName, Subjects: []string{subjects}}
	streamConfig := settings.Config()
	streamConfig.MaxAge = 0
	streamConfig.DenyPurge = false
	require.NoError(t, server.Restore(t.Context(), streamConfig, slices.Values(messages)))
	return server
}

// EnterExampleDir changes to a temporary directory that contains the ExampleFiles.
func EnterExampleDir(t *testing.T) {
	t.Helper()
	t.Setenv("TZ", "")
	t.Chdir(t.TempDir())
	for name, content := range ExampleFiles() {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
	}
}

// December returns a time in the month of the examples.
func December(day, hour, minute int) time.Time {
	return time.Date(2025, 12, day, hour, minute, 0, 0, time.UTC)
}
