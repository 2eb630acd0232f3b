package check

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/explain"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// inheritingChats returns 30 chats. Only the first message of each chat names the bot, the channel and the user.
func inheritingChats() string {
	var input strings.Builder
	for chat := range 30 {
		names := fmt.Sprintf(`,"bot":"shop","channel":%q,"user":"u%d"`, []string{"web", "whatsapp"}[chat%2], chat)
		for step, kind := range strings.Fields("message.user message.bot message.user handover.requested handover.accepted chat.ended csat.submitted") {
			if kind == "csat.submitted" {
				names = `,"score":5`
			}
			fmt.Fprintf(&input, `{"n":%d,"step":%d,"e":{"type":%q,"chat":"c%[1]d","time":%[4]d%s}}`+"\n", chat, step, kind, 1773050400+3600*chat+step, names)
			names = ""
		}
	}
	return input.String()
}

// Each program changes the correct events.
func TestOutputForRightAndWrongResults(t *testing.T) {
	var out strings.Builder
	for _, c := range []struct{ title, program, flags string }{
		{"correct", `.e`, "--strict"},
		{"one channel", `.e`, "--channel=whatsapp"},
		{"another bot", `.e`, "--bot=bank"},
		{"a period that starts mid-chat", `.e`, "--from=2026-03-09T10:00:02Z"},
		{"an input that starts mid-chat", `select(.n > 5 or .step > .n) | .e`, "--strict"},
		{"the user's messages are ignored", `select(.step > 3) | .e`, ""},
		{"no channel at all", `.e | del(.channel)`, ""},
		{"a misnamed user", `.e | .user_id = .user | del(.user)`, ""},
		{"a chat starts without a user", `(select(.n == 9 and .step == 0) | .e + {type: "chat.started", user: null}), .e`, ""},
		{"a greeting before the names", `(select(.step == 0) | .e | {type: "message.bot", chat, time}), .e`, ""},
		{"a greeting in some chats", `(select(.step == 0 and .n % 5 == 0) | .e | {type: "message.bot", chat, time}), .e`, ""},
		{"the bot as a human agent", `.e + if .step == 1 then {type: "message.operator"} else {} end`, ""},
		{"two bots end a few chats at the handover", `select(.n < 3) | .e.bot = ["shop", "bank"][.n % 2] | .e, (select(.step == 3) | .e + {type: "chat.ended"})`, ""},
		{"guests without a user", `.e + if .n % 4 == 2 then {user: null} else {} end`, ""},
		{"some guests log in", `.e + if .n % 5 == 0 and .step == 6 then {user: "member \(.n)"} else {} end`, ""},
		{"a survey with its own IDs", `.e + if .step == 6 then {chat: "s\(.n)"} else {} end`, ""},
		{"a survey whose IDs rarely match", `.e + if .step == 6 and .n != 20 then {chat: "s\(.n)"} else {} end`, ""},
		{"a help desk with its own chats", `.e, (select(.step > 2) | .e + {chat: "d\(.n)"})`, "--strict"},
		{"a renamed chat", `.e | del(.chat)`, ""},
		{"every user logs in", `.e + if .step == 0 then {user: null} elif .step == 2 then {user: "member \(.n % 10)"} else {} end`, "--strict"},
		{"all users are anonymous by design", `.e + {user: .e.chat}`, "--strict"},
		{"a request for a human agent as the topic", `select(.n < 20 or .step < 2) | .e + {topic: {"0": "refund", "2": "human"}["\(.step)"]}`, ""},
		{"one topic", `select(.n < 20 or .step < 2) | .e + {topic: "refund"}`, ""},
		{"one topic in few handovers", `select(.n < 18 or .step < 2) | .e + {topic: {"0": "refund", "2": "human"}["\(.step)"]}`, ""},
		{"a transcript after the end", `select(.step == 0) | .e | .type = "chat.started", (.type = "chat.ended" | .time += 9), ., .type = "message.bot"`, ""},
		{"some events have no time", `.e + if .step > 3 then {time: null} else {} end`, ""},
		{"no event has a time", `select(.n == 0) | .e | del(.time)`, ""},
		{"a constant channel", `.e + if .step == 6 then {channel: "web"} else {} end`, ""},
		{"a constant bot and channel", `.e + if .step == 1 then {bot: "shop", channel: "web"} else {} end`, ""},
		{"the chat's ID as the user", `.e | .user //= .chat`, ""},
		{"one user", `.e | if .user then .user = "u1" end`, ""},
		{"the chat ends at the handover", `.e, (select(.step == 3) | .e + {type: "chat.ended"})`, ""},
		{"two bots with the same IDs", `.e | (select(.bot) | .bot = "bank" | ., .type = "message.bot"), .`, ""},
		{"an unknown channel name", `select(.step < 2 and .n < 3) | .e + {chat: 1, user: 1, channel: "twilio"}`, ""},
		{"a request for each status update", `.e, (select(.step == 3) | .e)`, ""},
		{"the same with a constant ID", `.e | if .type == "handover.requested" then .id = "once" | ., . end`, ""},
		{"a constant ID before each message", `.e | if .type == "handover.requested" then .id = "once" | ., (.time += (1, 1, 1)) end`, "--strict"},
		{"a constant ID in the user's next chat", `select(.n % 2 == 1) | .e + {chat: "c\(.n % 8)"} | if .type == "handover.requested" then .id = "once" end`, "--strict"},
		{"agents take over without a request", `.e | select(.type != "handover.requested")`, "--strict"},
		{"ratings that name only a ticket", `.e + if .step == 6 then {bot: "shop", channel: "web", chat: "t\(.n)"} else {} end`, "--strict"},
		{"some users ask twice", `.e, (select(.step == 3 and .n % 3 == 0) | .e)`, ""},
		{"a rating with the next chat's ID", `.e, (select(.n == 2) | .e | select(.score) | .score = 1)`, ""},
		{"fallbacks", `.e + if .step == 1 and .n < 3 then {fallback: true} else {} end`, ""},
		{"a retry of an event that was left out", `select(.n == 0 and .step == 0) | .e | ({type: "message.operator", chat, time, id: 1} as $retried | $retried, ., .type = "message.bot", $retried)`, ""},
		{"late repetitions", `select(.step < 2 and .n % 10 == 0) | .e + {chat: 1, user: 1, id: 1}`, ""},
		{"error values", `if .step > 1 then error(.e.type) elif .n == 0 then error("\u001b[2J\n" + "x" * 200) else .e end`, ""},
	} {
		program := filepath.Join(t.TempDir(), "support.jq")
		require.NoError(t, os.WriteFile(program, []byte(c.program), 0o600))
		const results = `^(shop|bank|Possible|These events|line (1|64):|.*hint: data| +\d+  ")`
		fmt.Fprintf(&out, "== %s\n%s", c.title, transcript(t, inheritingChats(), "- --mapping.file="+program+" "+c.flags, results))
	}
	golden.File(t, "testdata/mapping_results.txt", out.String())
}

func TestUnsortedFileIsNotBlamedOnTheMapping(t *testing.T) {
	lines := slices.Collect(strings.Lines(inheritingChats()))
	slices.Reverse(lines)
	out := transcript(t, strings.Join(lines, ""), "- --mapping.file="+testutil.TempFile(t, "m.jq", ".e"), "^Possible")
	require.Equal(t, 1, strings.Count(out, "Possible problem"), out)
	require.Contains(t, out, "in 30 of 30 chats; sort the file by time")
}

func TestSlightDisorderHidesNoMistake(t *testing.T) {
	lines := slices.Collect(strings.Lines(inheritingChats()))
	slices.Reverse(lines[:21])
	program := testutil.TempFile(t, "m.jq", `.e | if .user then .user = "u1" end`)
	out := transcript(t, strings.Join(lines, ""), "- --mapping.file="+program, "^Possible")
	require.Contains(t, out, "in 3 of 30 chats; sort the file by time")
	require.Contains(t, out, "have the same user")
}

func TestOnlyAFewRatingsPassWithoutAnyChat(t *testing.T) {
	const rating = `{"e":{"type":"csat.submitted","chat":"old","score":5}}` + "\n"
	flags := "--strict --mapping.file=" + testutil.TempFile(t, "m.jq", ".e")
	few := strings.Repeat(rating, 10)
	many := few + rating
	require.Contains(t, transcript(t, few, "- "+flags, ""), "left out 10 events of unknown chats\nexit code 0")
	require.Regexp(t, "11 rejected.*\nexit code 1", transcript(t, many, "- "+flags, ""))

	flags += " --last=11 "
	require.Regexp(t, "11 rejected.*\nexit code 1", transcript(t, "", flags+serveTeamStream(t, many+many), ""))
	out := transcript(t, "", flags+serveTeamStream(t, inheritingChats()+many), "")
	require.Contains(t, out, "left out 11 events of unknown chats\nexit code 0")
}

// serveTeamStream stores each line as a message in a new stream, and returns the flags that select the stream.
func serveTeamStream(t *testing.T, lines string) string {
	t.Helper()
	url := natstest.Embedded(t).URL()
	nc, err := nats.Connect(url)
	require.NoError(t, err)
	defer nc.Close()
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "TEAM"}, nats.Context(t.Context()))
	require.NoError(t, err)
	for line := range strings.Lines(lines) {
		_, err := nc.RequestWithContext(t.Context(), "TEAM", []byte(line))
		require.NoError(t, err)
	}
	return "--nats --nats.stream=TEAM --nats.url=" + url
}

func TestLastMessagesMayAllBelongToOlderChats(t *testing.T) {
	source := serveTeamStream(t, inheritingChats())
	for program, want := range map[string]string{
		`.e`:                 "0 rejected, 0 hints; left out 6 events",
		`.e | del(.channel)`: "6 rejected",
		`.e + if .n == 29 then {channel: null} else {} end`: "6 rejected",
	} {
		flags := source + " --last=6 --mapping.file=" + testutil.TempFile(t, "m.jq", program)
		require.Contains(t, transcript(t, "", flags, ""), want, program)
	}
}

func TestOlderChatsAreFoundAfterAnInterrupt(t *testing.T) {
	_, url, _ := strings.Cut(serveTeamStream(t, inheritingChats()), "--nats.url=")
	nc, err := nats.Connect(url)
	require.NoError(t, err)
	defer nc.Close()
	program, err := mapping.Parse(".e")
	require.NoError(t, err)
	cfg := config.Defaults().Events
	longer := &checker{out: io.Discard, trial: newMappingTrial(program, cfg), explainer: explain.New(collectors.Defaults())}
	c := &checker{trial: newMappingTrial(program, cfg), longer: longer}

	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	require.NoError(t, c.readOlderMessages(ctx, nc, jetstream.Options{Stream: "TEAM", MappingIsConfigured: true}))
	require.True(t, longer.trial.unknown.hasChat)
}
