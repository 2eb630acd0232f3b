package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestPlainTextIsExplainedWithoutQuotingIt(t *testing.T) {
	const transcript = "looks like a plain-text chat transcript, such as a WhatsApp export; "
	for name, c := range testutil.SampleMap(2, map[string]struct{ lines, want string }{
		"Android":             {"12/03/2026, 09:15 - Zelda: my parcel\n", transcript},
		"Android with commas": {"12/03/2026, 09:15 - Zelda: hello, my parcel\n", transcript},
		"12-hour clock":       {"3/12/26, 9:15\u202fAM - Messages are encrypted.\n3/12/26, 9:16\u202fAM - Zelda: my\nparcel\n", transcript},
		"iPhone":              {"\u200e[12.03.26, 09:15:02] Zelda: my parcel\r\n", transcript},
		"iPhone with commas":  {"[12/03/2026, 09:15:02] Zelda: hello, my parcel, please\n", transcript},
		"prose":               {"Zelda asked about a parcel.\n", "looks like plain text; "},
	}) {
		file := testutil.TempFile(t, "chat.txt", strings.Repeat(c.lines, 20))
		for _, command := range []string{"report", "chats", "replay", "check", "why BotSilent", "verdict --from=1d", "backfill --dry-run"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				code, out, stderr := runCommand(t, "", append(strings.Fields(command), file)...)
				require.Equal(t, 1, code, stderr)
				require.Contains(t, stderr, c.want+"provide events (CloudEvents in JSON) or a chat log")
				require.NotRegexp(t, "Zelda|parcel", out+stderr)
			})
		}
	}
}

func TestEventsAfterPlainTextStillCount(t *testing.T) {
	input := strings.Repeat("The bot is starting.\n", 4000) + eventLine(0, "message.user", "c", `,"user":"u"`)
	code, out, stderr := runCommand(t, input, "replay", "-")
	require.Zero(t, code, stderr)
	require.Contains(t, out, `sender="user"} 1`)
	_, _, stderr = runCommand(t, input, "check", "-")
	require.NotContains(t, stderr, "plain text")
}
