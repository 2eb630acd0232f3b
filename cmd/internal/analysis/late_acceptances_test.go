package analysis

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// officeHours returns the requests from Monday, 1 December, up to a time. There are six an hour. The help desk works from 09:00 to
// 17:00 on weekdays, begins with its backlog, and never answers the request at 10:05. It does not work during the outage.
func officeHours(outage timetext.TimeRange, until time.Time) *analysistest.Script {
	var script analysistest.Script
	isOpen := func(at time.Time) bool {
		isOff := at.Weekday() == time.Saturday || at.Weekday() == time.Sunday || at.After(outage.From) && at.Before(outage.To)
		return at.Hour() >= 9 && at.Hour() < 17 && !isOff
	}
	var backlog []string
	for at := analysistest.ScriptStart.Add(5 * time.Minute); at.Before(until); at = at.Add(10 * time.Minute) {
		if isOpen(at) {
			for _, chat := range backlog {
				script.Event(at.Add(-4*time.Minute), chat, chat, "message.operator", "")
				script.Event(at.Add(-3*time.Minute), chat, chat, "chat.ended", "")
			}
			backlog = nil
		}
		chat := at.Format("Jan02-1504")
		for _, kind := range []string{"message.user", "message.bot", "handover.requested"} {
			script.Event(at, chat, chat, kind, "")
		}
		switch {
		case at.Format("1504") == "1005":
		case isOpen(at):
			script.Event(at.Add(time.Minute), chat, chat, "message.operator", "")
			script.Event(at.Add(2*time.Minute), chat, chat, "chat.ended", "")
		default:
			backlog = append(backlog, chat)
		}
	}
	return &script
}

// dayOfScript returns a time in December 2025, whose fifth day is a Friday.
func dayOfScript(day, hour int) time.Time { return time.Date(2025, 12, day, hour, 0, 0, 0, time.UTC) }

func healthyDesk(until time.Time) *analysistest.Script {
	return officeHours(timetext.TimeRange{}, until)
}

// missedRates returns the missed handover rates of Friday, Saturday and Monday, each from a report of its own.
func missedRates(t *testing.T, source string) (rates []float64) {
	t.Helper()
	for _, date := range []string{"2025-12-05", "2025-12-06", "2025-12-08"} {
		csv := commandtest.RunLine(t, commands["report"], fmt.Sprintf("report --format=csv --from=%s --to=%[1]s %s", date, source))
		match := regexp.MustCompile(`,Unanswered,ratio,([\d.]+),`).FindStringSubmatch(csv)
		require.NotNil(t, match, csv)
		rate, _ := strconv.ParseFloat(match[1], 64)
		rates = append(rates, rate)
	}
	return rates
}

func TestBackfilledReportMovesLateAcceptancesToTheMiss(t *testing.T) {
	testutil.Slow(t)
	events := testutil.TempFile(t, "events.ndjson", healthyDesk(dayOfScript(9, 12)).String())
	require.InDeltaSlice(t, []float64{1.0 / 144, 1.0 / 144, 1.0 / 144}, missedRates(t, events), 1e-5)

	dir := t.TempDir()
	out := commandtest.RunLine(t, commands["backfill"], "backfill --to=blocks --label=job=bots --step=4m --output="+dir+" "+events)
	require.NotContains(t, out, "exit code")
	flags := []string{"--storage.tsdb.retention.time=100y", "--web.enable-admin-api"}
	server := promserver.Start(t, promserver.Options{DataDir: dir, Config: "{}", Flags: flags})
	// Prometheus cannot tell which requests were accepted, so the two real misses of the weekend move to Friday evening.
	assert.InDeltaSlice(t, []float64{3.0 / 144, 0, 1.0 / 144}, missedRates(t, "--prometheus.url="+server.URL()), 1.0/144)

	t.Run("samples of a release without late acceptances", func(t *testing.T) {
		response, err := http.Post(server.URL()+"/api/v1/admin/tsdb/delete_series?match[]=bot_handover_late_total", "", nil)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusNoContent, response.StatusCode)
		assert.InDelta(t, 1, missedRates(t, "--prometheus.url="+server.URL())[1], 1e-9, "all requests of Saturday stay missed")
	})
}

func TestReportListsMondaysBacklogOnlyIfItIsUnusual(t *testing.T) {
	for _, period := range [][]string{{"--from=2025-12-15", "--to=2025-12-15"}, {"--from=2025-12-15", "--to=2025-12-19"}} {
		out := commandtest.ScriptOutput(t, healthyDesk(dayOfScript(20, 0)), commands["report"], period...)
		assert.NotContains(t, out, "SIGNIFICANTLY WORSE", period)
	}
	script := officeHours(timetext.TimeRange{From: dayOfScript(16, 0), To: dayOfScript(18, 0)}, dayOfScript(20, 0))
	out := commandtest.ScriptOutput(t, script, commands["report"], "--from=2025-12-18", "--to=2025-12-18")
	assert.Regexp(t, `SIGNIFICANTLY WORSE.*\n  shop: Average handover wait time`, out)
}

func TestChatsGivesALateAcceptanceToTheChatOfTheRequest(t *testing.T) {
	rows := commandtest.ScriptOutput(t, healthyDesk(dayOfScript(8, 12)), commands["chats"], "--format=json", "--from=2025-12-05")
	row := func(chat string) string { return regexp.MustCompile(`\{[^{}]*"` + chat + `"[^{}]*\}`).FindString(rows) }
	assert.Regexp(t, `(?s)"handover_unanswered": ?false.*"handovers_accepted": ?1,\s*"handover_wait_seconds": ?226560\b`, row("Dec05-1805"))
	assert.Regexp(t, `(?s)"handover_unanswered": ?true.*"handovers_accepted": ?0,`, row("Dec05-1005"))
}

func TestWhyDoesNotCallAnAnsweredBacklogMissed(t *testing.T) {
	out := commandtest.ScriptOutput(t, healthyDesk(dayOfScript(8, 16)), commands["why"], "BotHandoverUnanswered",
		"--from=2025-12-05", "--to=2025-12-07")
	assert.Contains(t, out, "1% of 432 handover requests")
}

func TestWhySeesAHelpDeskThatStopsAfterItsBacklog(t *testing.T) {
	outage := timetext.TimeRange{From: dayOfScript(8, 10), To: dayOfScript(8, 16)}
	script := officeHours(outage, outage.To)
	out := commandtest.ScriptOutput(t, script, commands["why"], "BotHandoverUnanswered", "--from=2025-12-08T10:00:00Z")
	assert.Regexp(t, `100% of \d+ handover requests`, out)
}

func TestWhyCountsALongWaitWhenItEnds(t *testing.T) {
	out := commandtest.ScriptOutput(t, healthyDesk(dayOfScript(8, 16)), commands["why"], "Average handover wait time", "--from=2025-12-08")
	assert.Regexp(t, `^Since 2025-12-08 09:0\d UTC, 90% of 399 accepted handover requests had a wait time of more than`, out)
}

// The requests of Friday night are still unanswered, as the requests of the earlier nights were at that hour.
func TestVerdictComparesANightWithEarlierNightsBeforeTheirAnswers(t *testing.T) {
	out, code, err := commandtest.RunScript(t, healthyDesk(dayOfScript(6, 8)), commands["verdict"], "--from=2025-12-05T12:00:00Z")
	require.NoError(t, err)
	assert.Zero(t, code, out)
	assert.Regexp(t, `Also checked, .*Missed handover rate`, out)
}

func TestTakeoverWithoutARequestIsAHandoverWhenItHappens(t *testing.T) {
	var script analysistest.Script
	for i := range 60 {
		at := dayOfScript(1, 23).Add(time.Duration(i) * 50 * time.Second)
		script.Add(at.Add(-time.Hour), "shop", "message.user", "message.bot", "message.operator")
		script.Event(at, strconv.Itoa(i), strconv.Itoa(i), "message.user", "")
		script.Event(at.Add(time.Second), strconv.Itoa(i), strconv.Itoa(i), "message.bot", "")
		script.Event(at.Add(20*time.Minute), strconv.Itoa(i), strconv.Itoa(i), "message.operator", "")
	}
	rows := commandtest.ScriptOutput(t, &script, commands["chats"])
	assert.Equal(t, 120, strings.Count(rows, ",escalated,0,,takeover,false,"))
	out := commandtest.ScriptOutput(t, &script, commands["why"], "Chat handover rate", "--from=2025-12-01T23:00:00Z")
	assert.Contains(t, out, "100% of 60 chats")
}
