package bridges

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// storedTime is the time at which NATS stored the messages that dumped returns.
const storedTime = "2026-12-28T23:20:00.25Z"

// checkTimes translates a stored message for each key, which is a time in JSON. It compares the
// event's time with the key's value, and returns the bridge's warnings.
func checkTimes(t *testing.T, want map[string]string) []string {
	t.Helper()
	var times, messages []string
	for at := range want {
		times = append(times, at)
		messages = append(messages, dumped(t, "x", fmt.Sprintf(`{"event": "start", "at": %s}`, at)))
	}
	events, warnings := translateWithWarnings(t, smallTable, messages...)
	require.Len(t, events, len(times))
	for i, e := range events {
		assert.Equal(t, "bot.chat.started", e.Type, times[i])
		assert.Equal(t, want[times[i]], e.Time, times[i])
	}
	return warnings
}

func TestNATSTableReadsTimeFormats(t *testing.T) {
	const minute, fraction = "2026-12-08T23:10:00Z", "2026-12-08T23:10:00.25Z"
	warnings := checkTimes(t, map[string]string{
		`"2026-12-08T23:10:00.25Z"`:                    fraction,
		`"2026-12-09T01:10:00.250+02:00"`:              fraction,
		`"2026-12-08T18:10:00.25-0500"`:                fraction,
		`"2026-12-08 23:10:00.25"`:                     fraction,
		`"2026-12-08 23:10:00,250"`:                    fraction,
		`"2026-12-08 23:10:00.25+00"`:                  fraction,
		`"2026-12-08 18:10:00-05"`:                     minute,
		`"2026-12-09 04:40:00 +0530"`:                  minute,
		`"2026-12-09 0:10:00+01:00"`:                   minute,
		`"2026-12-08 23:10:00 UTC"`:                    minute,
		`"2026-12-08 23:10:00.25 +0000 UTC"`:           fraction,
		`"2026-12-09 03:10:00 +0400 +04 m=+0.001"`:     minute,
		`"2026-12-09T00:10:00+01:00[Europe/Paris]"`:    minute,
		`"2026-12-08T23:10Z"`:                          minute,
		`"2026-12-08t23:10:00z"`:                       minute,
		`"20261208T231000Z"`:                           minute,
		`"2026/12/08 23:10:00"`:                        minute,
		`"Tue, 08 Dec 2026 23:10:00 GMT"`:              minute,
		`"Tue, 8 Dec 2026 18:10:00 -0500"`:             minute,
		`"Wed Dec 09 2026 00:10:00 GMT+0100 (Sample)"`: minute,
		`"Tue Dec  8 23:10:00 UTC 2026"`:               minute,
		`1796771400.25`:                                fraction,
		`1796771400250`:                                fraction,
		`"1796771400250"`:                              fraction,
		`1.79677140025E12`:                             fraction,
		`1796771400250000`:                             fraction,
		`1796771400250000000`:                          fraction,
		`null`:                                         storedTime,
		`""`:                                           storedTime,
	})
	assert.Empty(t, warnings)
}

func TestNATSTableAcceptsTimeThatTheTableParsed(t *testing.T) {
	table := strings.Replace(smallTable, "$json.at", `$json.at.ts_parse("02.01.2006 15:04")`, 1)
	events := translate(t, table, dumped(t, "x", `{"event": "start", "at": "28.12.2026 23:10"}`))
	require.Len(t, events, 1)
	assert.Equal(t, "2026-12-28T23:10:00Z", events[0].Time)
}

func TestNATSTableKeepsEventWithUnreadableTimeAndWarnsOnce(t *testing.T) {
	want := map[string]string{}
	for _, at := range []string{
		`"Sample"`, `"12/08/2026 23:10"`, `"2026-12-08"`, `"2026-13-08T23:10:00Z"`, `"2026-12-08 18:10:00 CST"`,
		`{"text": "Sample"}`, `[2026, 12, 8]`, `true`, `0`, `-1`, `1e400`, `"0001-01-01T00:00:00Z"`, `"20261208231000"`,
	} {
		want[at] = storedTime
	}
	assert.Equal(t, []string{"Cannot read the time of event start; using the time at which NATS stored it"}, checkTimes(t, want))
}

func TestNATSTableRecognizesLocalTime(t *testing.T) {
	const want = "2026-12-28T23:19:58.5Z"
	warnings := checkTimes(t, map[string]string{
		`"2026-12-28 18:19:58.5"`: want,
		`"2026-12-28 19:49:58.5"`: want,
		`"2026-12-29 00:19:58.5"`: want,
		`"2026-12-29 04:49:58.5"`: want,
		`"2026-12-29 05:04:58.5"`: want,
		`"2026-12-28 18:16:00"`:   "2026-12-28T23:16:00Z", // published four minutes late
		`"2026-12-28 18:21:00"`:   "2026-12-28T23:21:00Z", // the bot's clock is fast
	})
	var zones []string
	for _, zone := range []string{"-5", "-3.5", "+1", "+5.5", "+5.75"} {
		zones = append(zones, "Event start has a time without a zone that looks like local time; reading it as UTC"+zone)
	}
	assert.ElementsMatch(t, zones, warnings)
}

func TestNATSTableKeepsOldTimes(t *testing.T) {
	warnings := checkTimes(t, map[string]string{
		`"2026-12-28T18:20:00Z"`:    "2026-12-28T18:20:00Z",
		`"2026-12-28 18:20:00 UTC"`: "2026-12-28T18:20:00Z",
		`1798482000`:                "2026-12-28T18:20:00Z",
		`"2026-12-28 22:50:00"`:     "2026-12-28T22:50:00Z", // no zone is 30 minutes behind UTC
		`"2026-12-28 18:10:00"`:     "2026-12-28T18:10:00Z",
		`"2026-12-28 10:20:00"`:     "2026-12-28T10:20:00Z", // no zone is 13 hours behind UTC
		`"2026-12-27 23:20:00"`:     "2026-12-27T23:20:00Z",
	})
	assert.Empty(t, warnings)
}

func TestNATSTableKeepsResponseTimeOfTurnInLocalTime(t *testing.T) {
	events := translate(t, turnTable(t), dumped(t, "x", `{"at": "2026-12-28 18:05:00", "answered_at": "2026-12-28 18:19:59"}`))
	require.Len(t, events, 2)
	assert.Equal(t, "2026-12-28T23:05:00Z", events[0].Time)
	assert.Equal(t, "2026-12-28T23:19:59Z", events[1].Time)
}

func TestNATSTableRecognizesLocalTimeFromCoreNATSButNotInFiles(t *testing.T) {
	now := time.Now().UTC()
	local := now.Add(-5 * time.Hour)
	line := fmt.Sprintf(`{"event": "start", "at": %q}`, local.Format(time.DateTime))
	core, err := json.Marshal(&nats.Msg{Subject: "x", Data: []byte(line)})
	require.NoError(t, err)
	events := translate(t, smallTable, string(core), line, `{"event": "start", "at": "Sample"}`)
	require.Len(t, events, 3)
	assert.Equal(t, now.Format(time.RFC3339), events[0].Time)
	assert.Equal(t, local.Format(time.RFC3339), events[1].Time)
	assert.Equal(t, "bot.chat.started", events[2].Type)
	assert.Empty(t, events[2].Time, "without a time, the exporter uses the time at which NATS stores the event")
}
