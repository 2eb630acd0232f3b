package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The verdict command must give a different exit code and advice for each outcome: the release is
// worse, it is no worse, or there are too few chats to tell.
func TestVerdictExitCodesAndAdvice(t *testing.T) {
	testutil.Slow(t)
	release := time.Date(2026, 3, 9, 8, 0, 0, 0, time.UTC)
	var text strings.Builder
	add := func(at time.Time, source, kind, data string) {
		fmt.Fprintf(&text, `{"specversion":"1.0","id":"%d","source":"%s","type":"bot.%s","time":"%s","storedtime":"%[4]s","data":{"bot":"shop","channel":"web",%s}}`+"\n",
			text.Len(), source, kind, at.Format(time.RFC3339), data)
	}
	// The day helper adds the given number of chats, one every 30 seconds. The profile callback
	// returns each chat's CloudEvents source, its topic, and a number n. Every nth chat gets no
	// reply from the bot.
	day := func(from time.Time, chats int, profile func(i int) (source, topic string, every int)) {
		for i := range chats {
			at := from.Add(time.Duration(i) * 30 * time.Second)
			source, topic, every := profile(i)
			chat := fmt.Sprintf(`"chat":"%d-%d"`, from.Unix(), i)
			add(at, source, "message.user", chat+fmt.Sprintf(`,"user":"u%d","topic":"%s"`, i, topic))
			if i%every != 0 {
				add(at.Add(time.Second), source, "message.bot", chat)
			}
		}
	}
	usual := func(i int) (string, string, int) {
		if i%8 == 0 {
			return "/v1", "returns", 16
		}
		return "/v1", "orders", 11
	}
	stream := func(chats int, now func(int) (string, string, int)) string {
		text.Reset()
		day(release.Add(-7*24*time.Hour), 1500, usual)
		add(release, "/v1", "custom", `"event":"release"`)
		day(release, chats, now)
		add(release.Add(20*time.Hour), "/v1", "custom", `"event":"end"`)
		return testutil.TempFile(t, "events.ndjson", text.String())
	}
	worse := stream(1500, func(i int) (string, string, int) {
		if i%2 == 0 {
			return "/v1", "orders", 50
		}
		return "/v2", "orders", 3
	})
	code, out, err := runCommand(t, "", "verdict", "--bot=shop", "--events="+worse)
	require.Equal(t, 3, code, err)
	require.Regexp(t, `^Compared 1500 chats since 2026-03-09T08:00:00Z with 1500 chats from the same hours 7 days earlier\.\n\n`+
		`KPI +Old +New +Change +Margin of error +Tolerance +Result\nContainment rate +9\d\.\d% +8\d\.\d% +-\d+\.\d pp +±\d\.\d pp +none +worse\n`, out)
	require.Contains(t, out, " why 'Containment rate' --from=2026-03-09T08:00:00Z --bot=shop --events="+worse)

	code, out, err = runCommand(t, "", "verdict", "--old=/v1", "--new=/v2", "--format=json", "--events="+worse)
	require.Equal(t, 3, code, err)
	var answer struct {
		Verdict string
		KPIs    []struct{ KPI, Says string }
	}
	require.NoError(t, json.Unmarshal([]byte(out), &answer))
	require.Equal(t, "worse", answer.Verdict)
	require.Equal(t, "worse", answer.KPIs[0].Says)
	require.Equal(t, "Containment", answer.KPIs[0].KPI, "the JSON output must keep the former KPI name")

	code, out, err = runCommand(t, "", "verdict", "--events="+stream(1500, usual))
	require.Zero(t, code, err)
	require.Contains(t, out, "so you can keep the release.\n")

	code, out, err = runCommand(t, "", "verdict", "--events="+stream(60, usual))
	require.Equal(t, 4, code, err)
	require.Regexp(t, `far fewer chats(?s:.*)the release is in doubt\. .* try again after \d+ more chats\.\n`, out)

	code, _, err = runCommand(t, `{"specversion":"1.0","id":"1","source":"/v1","type":"bot.custom","time":"2026-03-09T08:00:00Z","data":{"bot":"shop","channel":"web","event":"release"}}`,
		"verdict", "--events=-")
	require.Equal(t, 1, code)
	require.Contains(t, err, "there are no chats to compare")
	code, _, err = runCommand(t, "", "verdict", "--since=2026-03-11", "--events="+worse)
	require.Equal(t, 4, code)
	require.Contains(t, err, "There are no events after the release. The available events are from 2026-03-02 08:00 to 2026-03-10 04:00")
	for args, wantText := range map[string]string{
		"--old=/v1":                      "--old and --new must be used together",
		"--old=/v1 --new=/v3":            "no chats found for --old=/v1 or for --new=/v3; the available sources are /v1, /v2",
		"--since=2026-03-01":             "not enough history to compare with: the events must go back to 2026-02-19T00:00:00Z",
		"--since=soon":                   `invalid --since: expected a day (2026-12-01), a month (2026-12), a time ("2026-12-01 09:00", 09:00, RFC 3339 or Unix time) or a relative time (7d, yesterday, now-1M/M), but got "soon"`,
		"--bot=shopp --channel=nobody":   "no chats match --bot and --channel; the events contain the bots shop and the channels web",
		"--bot=shopp --since=2026-03-09": "no chats match --bot and --channel; the events contain the bots shop and the channels web",
	} {
		t.Run(args, func(t *testing.T) {
			code, _, text := runCommand(t, "", append([]string{"verdict", "--events=" + worse}, strings.Fields(args)...)...)
			require.Positive(t, code, args)
			require.Less(t, code, 3, args)
			require.Contains(t, text, wantText)
		})
	}
}
