package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The why command must name the failing tool and suggest chats to read. Control characters from
// events must not reach the terminal.
func TestWhyFindsAFailingTool(t *testing.T) {
	testutil.Slow(t)
	code, text, _ := runCommand(t, "", "simulate", "--output=-", "--events=20000", "--chats-per-hour=200", "--start=2026-03-02T08:00:00Z")
	require.Zero(t, code)
	events := lines(text)
	broken := map[string]bool{}
	for i, line := range events {
		_, chat, _ := strings.Cut(line, `"chat":"`)
		chat, _, _ = strings.Cut(chat, `"`)
		switch {
		case i < len(events)*3/4:
		case strings.Contains(line, `"tool":"orders"`):
			broken[chat] = true
			events[i] = strings.Replace(line, `"tool":"orders"`, `"tool":"orders","error":"time\u001bout"`, 1)
		case broken[chat] && strings.Contains(line, `"bot.message.bot"`):
			events[i] = ""
		case broken[chat]:
			events[i] = strings.Replace(line, `"resolved":true`, `"resolved":false`, 1)
		}
	}
	path := testutil.TempFile(t, "events.ndjson", strings.Join(events, "\n"))
	for args, wantText := range map[string]string{
		"botchatsabandoned": `^Since 2026-03-02 \d\d:\d\d UTC, \d\d% of \d+ chats were abandoned, compared with \d+% before\.\n\n` +
			`Likely cause: tool "orders": time out\n  \d+% of \d+ matching chats were abandoned\. There were no matching chats before\.\n  Example chats: c-\w+ and c-\w+\n`,
		"Abandoned --bot=shop --from=2026-03-02T10:45:00Z":            `^Since 2026-03-02 11:13 UTC, \d+% of \d+ chats were abandoned, compared with \d+% before\.\nThe problem began later than --from\.\n\nLikely cause: tool "orders": time out\n`,
		"BotSilent --chat-url=https://crm.example/?chat={chat}&tab=1": `\n  Example chats: https://crm\.example/\?chat=c-\w+&tab=1 and `,
		"BotChatsAbandoned --to=2026-03-02":                           `^Since .* UTC, \d\d% of \d+ chats were abandoned`, // --to includes the whole day.
		"BotCSATLow": `^Overall, \d+% of \d+ CSAT ratings were 3 or lower on the 5-point scale\.\n\nNo likely cause was found\.\n` +
			`For other things to check, see the runbook for the BotCSATLow alert\.\nExamples of affected chats: c-\w+ and c-\w+\n$`,
		"BotChatsAbandoned --from=2026-01-01":         `^Since 2026-03-02 11:13 UTC, .*\n.*\n\nLikely cause: tool "orders"`,
		"BotChatsAbandoned --to=2026-03-02T10:30:00Z": `^Overall, \d+% of \d+ chats were abandoned\.\n\nNo likely cause was found\.\n`,
	} {
		t.Run(args, func(t *testing.T) {
			code, out, text := runCommand(t, "", append([]string{"why", "--events=" + path}, strings.Fields(args)...)...)
			require.Zero(t, code, text)
			require.Regexp(t, wantText, out, args)
		})
	}
	for args, wantText := range map[string]string{
		"BotTrafficStopped":                        `no earlier day to compare the traffic with`,
		"BotExporterDown":                          `unknown or unsupported alert or KPI "BotExporterDown"; valid names are:` + "\n  'Abandonment rate', ",
		"BotSilent --bot=shopp":                    `no chats match --bot and --channel; the events contain the bots bank, shop and the channels voice, web, whatsapp`,
		"BotSilnt":                                 `did you mean "BotSilent"?`,
		"BotSilent --from=2027-01-01":              `no events in the selected period; the available events are from 2026-03-02 08:0`,
		"BotSilent --to=2026-03-01":                `no events in the selected period; the available events are from 2026-03-02 08:0`,
		"BotSilent --to=2026-03-02T08:01:00Z":      `found no chats to analyze; `,
		"BotSilent --from=soon":                    `invalid --from: expected a day (2026-12-01), a month (2026-12), a time ("2026-12-01 09:00", 09:00, RFC 3339 or Unix time) or a relative time (7d, yesterday, now-1M/M), but got "soon"`,
		"BotSilent --chat-url=https://crm.example": `invalid --chat-url: expected a URL that contains {chat}`,
	} {
		t.Run(args, func(t *testing.T) {
			code, out, text := runCommand(t, "", append([]string{"why", "--events=" + path}, strings.Fields(args)...)...)
			require.NotZero(t, code, args)
			require.Empty(t, out)
			require.Contains(t, text, wantText)
		})
	}
	_, _, text = runCommand(t, `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","time":"2026-03-02T08:00:00Z","data":{"bot":"sh\u202eop","channel":"web","chat":"c","user":"u"}}`,
		"why", "--events=-", "--bot=shop", "BotSilent")
	require.Contains(t, text, "the events contain the bots sh\uFFFDop and the channels web")
}

// The why command must tell apart three reasons for a rising fallback rate: a device with many
// fallbacks became more common, a new device appeared, or all chats got worse.
func TestWhyDistinguishesTypesOfCauses(t *testing.T) {
	var rng *rand.Rand
	holiday := time.Date(2026, 12, 24, 0, 0, 0, 0, time.UTC)
	stream := func(later func() (device string, fails float64)) string {
		var text strings.Builder
		rng = rand.New(rand.NewPCG(1, 1))
		add := func(at time.Time, id int, kind, data string) {
			fmt.Fprintf(&text, `{"specversion":"1.0","id":"%s%d","source":"/b","type":"bot.%[1]s","time":"%[3]s","storedtime":"%[3]s","data":{"bot":"shop",%[4]s}}`+"\n",
				kind, id, at.Format(time.RFC3339), data)
		}
		for at, n := holiday.Add(-96*time.Hour), 0; at.Before(holiday.Add(7 * time.Hour)); n++ {
			device, fails := "desktop", 0.04
			if rng.Float64() < 0.15 {
				device, fails = "mobile", 0.4
			}
			if !at.Before(holiday) {
				device, fails = later()
			}
			if holiday.Sub(at) == 10*time.Minute {
				add(at, 0, "custom", `"channel":"none","event":"release"`)
			}
			chat := fmt.Sprintf(`"channel":"web","chat":"c%d"`, n)
			add(at, n, "message.user", chat+fmt.Sprintf(`,"user":"u%d","device":"%s"`, n, device))
			add(at.Add(time.Second), n, "message.bot", chat+fmt.Sprintf(`,"fallback":%t`, rng.Float64() < fails))
			at = at.Add(2 * time.Minute)
		}
		add(holiday.Add(7*time.Hour), 0, "message.bot", `"channel":"web","chat":"last"`)
		return text.String()
	}
	for wantText, later := range testutil.SampleMap(1, map[string]func() (string, float64){
		`Likely cause: device "mobile"\n  \d\d% of 1[78]\d matching bot messages were fallbacks, compared with [34]\d% before\.\n` +
			`  The rate is not much higher, but the number of matching bot messages rose from the usual 3\d to 1[78]\d\.\n  Example chats: c\d+ and c\d+\n` +
			`\nThe other bot messages are not affected\.\n  \d% of \d+ bot messages were fallbacks, compared with \d% before\.\n` +
			`\nThe bot shop had a release at 2026-12-23 23:50 UTC\. To check that release, run: \S+ verdict --from=2026-12-23T23:50:00Z --bot=shop --channel=web --events=\S+/events\.ndjson\n$`: func() (string, float64) {
			if rng.Float64() < 0.85 {
				return "mobile", 0.4
			}
			return "desktop", 0.04
		},
		`Likely cause: device "tv"\n  \d\d% of \d+ matching bot messages were fallbacks\. There were no matching bot messages before\.\n  Example chats: `: func() (string, float64) {
			if rng.Float64() < 0.5 {
				return "tv", 0.8
			}
			return "desktop", 0.04
		},
		`Likely cause: release "2026-12-23 23:50 UTC" \(released at about that time\)\n  [56]\d% of 211 matching bot messages were fallbacks, compared with \d+% before\.\n  Example chats: c\d+ and c\d+\n` +
			`\nThe bot shop had a release at 2026-12-23 23:50 UTC\. To check that release, run: \S+ verdict --from=2026-12-23T23:50:00Z --bot=shop --channel=web --events=\S+/events\.ndjson\n$`: func() (string, float64) {
			return []string{"desktop", "mobile"}[rng.IntN(2)], 0.6
		},
	}) {
		t.Run(strings.Split(wantText, `\n`)[0], func(t *testing.T) {
			path := testutil.TempFile(t, "events.ndjson", stream(later))
			code, out, end := runCommand(t, "", "why", "Fallback rate", "--channel=web", "--from=2026-12-24T00:00:00Z", "--events="+path)
			require.Zero(t, code, end)
			require.Regexp(t, wantText, out)
		})
	}
}
