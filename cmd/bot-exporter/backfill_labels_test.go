package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBackfillLetsAMetricKeepItsOwnLabel(t *testing.T) {
	const call = `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.tool.called","time":"2026-03-02T08:00:00Z",` +
		`"data":{"bot":"b","channel":"web","tool":"search","error":%q}}` + "\n"
	events := fmt.Sprintf(call, 1, "") + fmt.Sprintf(call, 2, "timeout") + chatsWith(1, `"user":"u","segment":"acme"`, `"segment":"acme"`)
	code, out, log := runCommand(t, events, "backfill", "-", "--step=1h", "--to=2026-03-03", "--label=segment=eu,error=timeout,kind=x")
	require.Zero(t, code, log)

	require.Regexp(t, `(?m)^bot_messages_total{.*segment="eu"`, out)
	require.Regexp(t, `(?m)^bot_segment_chats_total{.*segment="acme"`, out)
	require.NotRegexp(t, `(?m)^bot_segment_chats_total{.*segment="eu"`, out)
	// The successful call has an empty error label. With the target's value, it would collide with the failed call.
	require.Contains(t, out, `bot_tool_calls_total{bot="b",channel="web",kind="x",segment="eu",tool="search"} 1 `)
	require.Contains(t, out, `bot_tool_calls_total{bot="b",channel="web",error="timeout",kind="x",segment="eu",tool="search"} 1 `)
	require.Contains(t, log, `bot_events_total{error=\"timeout\",segment=\"eu\"}`, "the suggested query must match the scraped series")
}

func TestBackfillFindsExistingSeriesThatKeptTheirOwnLabel(t *testing.T) {
	data := t.TempDir()
	backfill := func(events, flags string) (code int, out, log string) {
		return runCommand(t, events, strings.Fields("backfill - --format=blocks --output="+data+" "+flags)...)
	}
	events := chatsWith(20, `"user":"u-#"`, `"message":"m-#"`)
	code, _, log := backfill(events, "--label=bot=other")
	require.Zero(t, code, log)

	code, _, log = backfill(events, "--label=bot=other --only-missing")
	require.Zero(t, code, log)
	require.Contains(t, log, "no samples to write")

	code, _, log = backfill(events, "--label=bot=wrong --only-missing")
	require.Equal(t, 1, code, log)
	require.Contains(t, log, "no series in the Prometheus data directory match --label")

	// Only metrics that have their own bot label differ from the existing samples.
	code, _, log = backfill(chatsWith(20, `"user":"u-#"`, `"message":"m-#","fallback":true`), "--label=bot=other")
	require.Equal(t, 1, code, log)
	require.Contains(t, log, "already has different samples")
}
