package main

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// unfinishedChat returns an event file with one chat that starts at the given time on 2 March 2026, and times out a day later.
func unfinishedChat(t *testing.T, clock string) string {
	t.Helper()
	const event = `{"specversion":"1.0","id":"ROLE","source":"/b","type":"bot.message.ROLE","time":"2026-03-02TCLOCKZ",` +
		`"data":{"bot":"shop","channel":"whatsapp","chat":"c","user":"u"}}` + "\n"
	text := strings.ReplaceAll(event, "ROLE", "user") + strings.ReplaceAll(event, "ROLE", "bot")
	return testutil.TempFile(t, "events.ndjson", strings.ReplaceAll(text, "CLOCK", clock))
}

func TestBackfillContinuesAfterTheLastEventOnlyIfAskedOrForAChatLog(t *testing.T) {
	events := unfinishedChat(t, "08:10:00")
	chatLog := testutil.TempFile(t, "shop.csv", "session_id,timestamp,role,text\nc,2026-03-02T08:50:00Z,user,hi\nc,2026-03-02T08:50:02Z,bot,hello\n")
	for name, c := range testutil.SampleMap(2, map[string]struct {
		args, lastSample string
		closedChats      float64
	}{
		"event file":            {events, "2026-03-02T09:00:00Z", 0},
		"format in --to":        {events + " --to=openmetrics", "2026-03-02T09:00:00Z", 0},
		"only --from":           {events + " --from=2026-03-02", "2026-03-02T09:00:00Z", 0},
		"--to before a timeout": {events + " --to=2026-03-02T12:00:00Z", "2026-03-02T12:00:00Z", 0},
		"--to after a timeout":  {events + " --to=2026-03-05", "2026-03-03T09:00:00Z", 1},
		"--until":               {events + " --to=openmetrics --until=2026-03-05", "2026-03-03T09:00:00Z", 1},
		"chat log":              {chatLog, "2026-03-02T10:00:00Z", 1},
	}) {
		t.Run(name, func(t *testing.T) {
			code, out, log := runCommand(t, "", strings.Fields("backfill --step=1h "+c.args)...)
			require.Zero(t, code, log)
			ready := submatches(regexp.MustCompile(`(?m)^bot_exporter_ready 1 (\d+)$`), out)
			last := ready[len(ready)-1][0]
			seconds, err := strconv.ParseInt(last, 10, 64)
			require.NoError(t, err)
			require.Equal(t, c.lastSample, time.Unix(seconds, 0).UTC().Format(time.RFC3339))
			page := ""
			for _, m := range submatches(regexp.MustCompile(`(?m)^(bot_chats_outcome_total.*) `+last+`$`), out) {
				page += m[0] + "\n"
			}
			require.Equal(t, c.closedChats, metricValue(page, "bot_chats_outcome_total"))
		})
	}
}

func TestBackfillOfAnEventFileWritesTheSameStepsInEveryFormat(t *testing.T) {
	events := unfinishedChat(t, "08:10:00")
	for format, output := range map[string]string{"openmetrics": "-", "blocks": t.TempDir(), "remote-write": "http://127.0.0.1:1/"} {
		t.Run(format, func(t *testing.T) {
			code, out, log := runCommand(t, "", "backfill", events, "--dry-run", "--step=1h", "--to="+format, "--output="+output)
			require.Zero(t, code, log)
			require.Contains(t, out, " at 2 steps")
		})
	}
}

func TestBackfillOfAnEventFileDoesNotRunIntoLaterSamples(t *testing.T) {
	data := t.TempDir()
	for _, clock := range []string{"11:10:00", "08:10:00"} {
		code, _, log := runCommand(t, "", "backfill", unfinishedChat(t, clock), "--format=blocks", "--output="+data)
		require.Zero(t, code, log)
	}
}
