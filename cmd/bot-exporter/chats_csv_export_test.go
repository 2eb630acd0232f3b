package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// A spreadsheet must not evaluate the values that the chats command exports as formulas, because
// they come from untrusted events. Examples are the topic "=1+1" and a chat ID that is a phone
// number with a leading plus sign.
func TestChatsExportsRowsThatAreSafeForSpreadsheets(t *testing.T) {
	event := func(id, kind, more string) string {
		return `{"specversion":"1.0","id":"` + id + `","source":"/bots/shop/v1","type":"bot.` + kind + `","time":"2026-03-02T08:00:0` + id + `Z","data":{"bot":"shop",` + more + `}}` + "\n"
	}
	path := testutil.TempFile(t, "events.ndjson", event("1", "message.user", `"channel":"web","chat":"+41791234567","user":"secret","topic":"=1+1, \"<é>\""`)+
		event("2", "message.bot", `"channel":"web","chat":"+41791234567"`)+
		event("3", "chat.ended", `"channel":"web","chat":"+41791234567"`)+
		event("4", "csat.submitted", `"channel":"web","chat":"+41791234567","score":4`)+
		event("5", "message.user", `"channel":"voice","chat":"open","user":"secret"`)+
		event("6", "llm.called", `"channel":"web","provider":"p","model":"m","cost":0.5`)+
		event("7", "llm.called", `"channel":"web","chat":"+41791234567","provider":"p","model":"m","cost":0.5`))
	code, out, text := runCommand(t, "", "chats", "--events="+path)
	require.Zero(t, code, text)
	require.Equal(t, "Not included in any row, because the events belong to no chat: model_calls 1, cost_usd 0.5\n", text)
	rows := strings.Split(out, "\r\n")
	require.Len(t, rows, 4)
	require.True(t, strings.HasPrefix(rows[0], "bot,channel,chat,started,length_seconds,initiator,outcome,"), rows[0])
	require.True(t, strings.HasPrefix(rows[1], "shop,web,+41791234567,2026-03-02T08:00:01Z,1.0,user,contained,0,"), rows[1])
	require.Contains(t, rows[1], `,"'=1+1, ""<é>""",`)
	require.True(t, strings.HasPrefix(rows[2], "shop,voice,open,2026-03-02T08:00:05Z,0.0,user,abandoned,0,"), rows[2])
	require.NotContains(t, out, "secret")

	code, out, text = runCommand(t, "", "chats", "--events="+path, "--channel=web", "--format=excel")
	require.Zero(t, code, text)
	out, err := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().String(out)
	require.NoError(t, err)
	require.Contains(t, out, "shop\tweb\t\"=\"\"+41791234567\"\"\"\t2026-03-02 08:00:01\t1\tuser\tcontained\t0\t")
	require.Contains(t, out, "\t\"'=1+1, \"\"<é>\"\"\"\t")
	require.Contains(t, out, "\t=500000000/1000000000\t\r\n")

	for _, args := range []string{"--from=2026-03-03", "--to=2026-03-01"} {
		code, out, text = runCommand(t, "", "chats", "--events="+path, args)
		require.Zero(t, code, text)
		require.Len(t, lines(out), 1, args)
		require.Contains(t, text, "No chats started in the selected period. The available events are from 2026-03-02 08:00 to 2026-03-02 08:00.\n")
	}

	for args, wantText := range map[string]string{
		"--bot=shopp": "no chats match --bot and --channel; the events contain the bots shop and the channels ",
		"--from=soon": `invalid --from: expected a day (2026-12-01), a month (2026-12), a time ("2026-12-01 09:00", 09:00, RFC 3339 or Unix time) or a relative time (7d, yesterday, now-1M/M), but got "soon"`,
	} {
		t.Run(args, func(t *testing.T) {
			code, _, text := runCommand(t, "", append([]string{"chats", "--events=" + path}, strings.Fields(args)...)...)
			require.NotZero(t, code, args)
			require.Contains(t, text, wantText)
		})
	}
}

func TestChatsExportUsesTheConfiguredTimeZone(t *testing.T) {
	for zone, c := range map[string]struct{ at, day, csv, excel string }{
		"America/Los_Angeles": {"2026-11-03T03:00:00Z", "2026-11-02", "2026-11-02T19:00:00-08:00", "2026-11-02 19:00:00"},
		"Europe/Berlin":       {"2026-11-09T23:30:00Z", "2026-11-10", "2026-11-10T00:30:00+01:00", "2026-11-10 00:30:00"},
	} {
		t.Run(zone, func(t *testing.T) {
			path := testutil.TempFile(t, "events.ndjson", `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","time":"`+c.at+
				`","data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`)
			args := []string{"chats", "--events=" + path, "--time.zone=" + zone, "--from=" + c.day, "--to=" + c.day}
			code, out, text := runCommand(t, "", args...)
			require.Zero(t, code, text)
			require.Contains(t, out, ","+c.csv+",")

			code, out, text = runCommand(t, "", append(args, "--format=excel")...)
			require.Zero(t, code, text)
			out, err := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().String(out)
			require.NoError(t, err)
			require.Contains(t, out, "\t"+c.excel+"\t")
		})
	}
}

func TestChatsExportExplainsRowsThatAreNotChats(t *testing.T) {
	event := func(kind, chat string) string {
		return `{"specversion":"1.0","id":"` + chat + `","source":"/b","type":"bot.` + kind + `","time":"2026-03-02T08:00:00Z",` +
			`"data":{"bot":"shop","channel":"web","chat":"` + chat + `","user":"u"}}` + "\n"
	}
	path := testutil.TempFile(t, "events.ndjson", event("message.bot", "greeting")+event("message.user", "question"))
	code, out, text := runCommand(t, "", "chats", "--events="+path)
	require.Zero(t, code, text)
	require.Contains(t, out, ",greeting,2026-03-02T08:00:00Z,,,,")
	require.Equal(t, "Rows without an initiator, which are no chats because the user never took part or continued an earlier chat: 1 of 2\n", text)
}
