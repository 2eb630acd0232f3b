package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// chatsWith returns n chats of one turn, a minute apart. The arguments are further data fields of the
// user's and the bot's message. In them, # stands for the number of the chat.
func chatsWith(n int, userFields, botFields string) string {
	const event = `{"specversion":"1.0","id":"%[1]s#","source":"/b","type":"bot.message.%[1]s","time":"2026-03-02T08:%02[2]d:00Z",` +
		`"data":{"bot":"b","channel":"web","chat":"c-#",%[3]s}}` + "\n"
	var text strings.Builder
	for i := range n {
		chat := fmt.Sprintf(event, "user", i, userFields) + fmt.Sprintf(event, "bot", i, botFields)
		text.WriteString(strings.ReplaceAll(chat, "#", fmt.Sprint(i+1)))
	}
	return text.String()
}

func TestCheckHintsAtIDsThatAreNotIDs(t *testing.T) {
	url, nc := startBroker(t)
	for hint, events := range testutil.SampleMap(2, map[string]string{
		"data.message looks like message text":       chatsWith(1, `"user":"u-#"`, `"message":"Sorry, I did not understand."`),
		"data.message has the same value in many":    chatsWith(10, `"user":"u-#"`, `"message":"fallback"`),
		`data.user is "anonymous"`:                   chatsWith(1, `"user":"anonymous"`, `"message":"m-#"`),
		"data.user has the same value in more chats": chatsWith(30, `"user":"web-1"`, `"message":"m-#"`),
		"data.text is ignored":                       chatsWith(1, `"user":"u-#","text":"Hello"`, `"message":"m-#"`),
	}) {
		t.Run(hint, func(t *testing.T) {
			for _, line := range lines(events) {
				_, err := nc.Request("bot.events.b", []byte(line), proctest.Timeout)
				require.NoError(t, err)
			}
			for _, input := range []string{"-", fmt.Sprintf("--nats --nats.url=%s --last=%d", url, len(lines(events)))} {
				for _, flag := range []string{"", "--explain", "--strict"} {
					var stdout strings.Builder
					code := run(t.Context(), strings.Fields("check "+flag+" "+input), strings.NewReader(events), &stdout, io.Discard)
					out := stdout.String()
					require.Zero(t, code, "%s %s", flag, input)
					require.Equal(t, 1, strings.Count(out, "hint: "+hint), out)
					require.NotContains(t, out, "No problems found")
				}
			}
		})
	}
}

func TestCheckAcceptsTrialsWithOneUserID(t *testing.T) {
	for name, events := range map[string]string{
		"a developer's chats": chatsWith(10, `"user":"ada"`, `"message":"m-1"`),
		"a load test":         chatsWith(50, `"user":"load-1","env":"TEST"`, `"env":"Test"`),
	} {
		t.Run(name, func(t *testing.T) {
			code, out, _ := runCommand(t, events, "check", "--strict", "-")
			require.Empty(t, out)
			require.Zero(t, code)
		})
	}
}

func TestEventsWithUpperCaseTestEnvAreIgnored(t *testing.T) {
	_, out, _ := runCommand(t, chatsWith(1, `"user":"ada","env":"TEST"`, `"env":"Test"`), "check", "--explain", "-")
	require.Equal(t, 2, strings.Count(out, " ignored because data.env is test\n"), out)
}

// With little traffic, the simulator has few users, so each of them has a large share of the chats.
func TestCheckFindsNoSharedIDsInQuietSimulatedTraffic(t *testing.T) {
	testutil.Slow(t)
	for _, rate := range []string{"1", "50"} {
		_, text, _ := runCommand(t, "", "simulate", "--output=-", "--events=15000", "--start=2026-03-02T08:00:00Z", "--chats-per-hour="+rate)
		_, out, _ := runCommand(t, text, "check", "-")
		require.NotContains(t, out, "has the same value", rate)
	}
}
