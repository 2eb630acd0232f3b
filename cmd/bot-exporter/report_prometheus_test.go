package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// writeDailyEvents writes an event file that covers the dates first to last (YYYY-MM-DD,
// inclusive), and returns its path. Each day gets as many messages as its day of the month, so 12
// March gets 12. The messages come from different users, one per minute from 12:00 UTC.
func writeDailyEvents(t *testing.T, first, last string) string {
	t.Helper()
	day, err := time.Parse(time.DateOnly, first)
	require.NoError(t, err)
	var lines strings.Builder
	for ; day.Format(time.DateOnly) <= last; day = day.AddDate(0, 0, 1) {
		for n := range day.Day() {
			fmt.Fprintf(&lines, `{"specversion":"1.0","id":"%s-%d","source":"/bots/shop","type":"bot.message.user","time":"%[1]sT12:%02[2]d:00Z","data":{"bot":"shop","channel":"web","chat":"c%[1]s","user":"u%[2]d"}}`+"\n",
				day.Format(time.DateOnly), n)
		}
	}
	return testutil.TempFile(t, "events.ndjson", lines.String())
}

// backfilledPrometheus starts a Prometheus with backfilled data. Each element of ranges holds the
// --from and --until flags of one backfill run.
func backfilledPrometheus(t *testing.T, events string, ranges ...string) *prometheus {
	t.Helper()
	data := t.TempDir()
	for _, flags := range ranges {
		code, _, text := runProgram(t, "", append([]string{"backfill", "--events=" + events, "--to=blocks", "--output=" + data, "--label=job=bots", "--step=4m"}, strings.Fields(flags)...)...)
		require.Equal(t, 0, code, text)
	}
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()
	return p
}

// runReport runs the report command and returns its output. It also returns the numbers of each
// table row that shows the named KPI, such as "23 19 +21%".
func runReport(t *testing.T, kpi string, flags ...string) (text string, rows []string) {
	t.Helper()
	code, out, failed := runProgram(t, "", append([]string{"report"}, flags...)...)
	require.Equal(t, 0, code, failed)
	for _, m := range regexp.MustCompile(`(?m)^  `+regexp.QuoteMeta(kpi)+`  +(.*)$`).FindAllStringSubmatch(out, -1) {
		rows = append(rows, strings.Join(strings.Fields(m[1]), " "))
	}
	return out, rows
}

// Prometheus may have been set up late, have a short retention, or have been down. A report must
// never compare a complete period with a partial period.
func TestReportHandlesGapsInPrometheusData(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	events := writeDailyEvents(t, "2026-03-08", "2026-03-13")
	for name, c := range map[string]struct {
		ranges         []string
		flags          string
		wantText, rows string
	}{
		"gap in the previous period":     {[]string{"--from=2026-03-10T06:00:00Z"}, "--from=2026-03-11 --to=2026-03-12", "The report has no comparison with the previous period, because Prometheus has no data before 10 March 2026, 06:00.", "23"},
		"gap at the start of the period": {[]string{"--from=2026-03-12T06:00:00Z"}, "--from=2026-03-11 --to=2026-03-12", "The report has no comparison with the previous period, because Prometheus has no data before 12 March 2026, 06:00.", "12"},
		"gap at the end of the period":   {[]string{"--until=2026-03-12T06:00:00Z"}, "--from=2026-03-11 --to=2026-03-12", "The previous period is 9 March 2026, 00:00 to 10 March 2026, 06:0", "11 9 +22%"},
		"gap of most of a day":           {[]string{"--until=2026-03-11T06:00:00Z", "--from=2026-03-11T22:00:00Z"}, "--from=2026-03-11 --to=2026-03-12", "The previous period is 9 to 10 March 2026.", "23 19 +21%"},
		"gap at the end of a day": {[]string{"--until=2026-03-11T18:00:00Z", "--from=2026-03-12T00:10:00Z"}, "--from=2026-03-11 --to=2026-03-12 --by=day",
			"Some previous values are missing, because Prometheus has no data from 11 March 2026, 18:0", "2026-03-11 11 –, 2026-03-12 12 10 +20%"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // The subtests mostly wait for the disk.
			p := backfilledPrometheus(t, events, c.ranges...)
			text, rows := runReport(t, "User messages", append(strings.Fields(c.flags), "--prometheus.url="+p.URL())...)
			require.Contains(t, text, c.wantText)
			require.Equal(t, c.rows, strings.Join(rows, ", "))
		})
	}
}

// startQueryFrontend starts a proxy in front of a Prometheus server and returns its URL. The proxy
// calls the change callback for every query. The callback may modify the parameters, or return an
// error message to reject the query.
func startQueryFrontend(t *testing.T, server string, change func(params url.Values) (rejection string)) string {
	t.Helper()
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := r.ParseForm(); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if rejection := change(r.Form); rejection != "" {
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprintf(w, `{"status":"error","errorType":"execution","error":%q}`, rejection)
			return
		}
		answer, err := http.PostForm(server+r.URL.Path, r.Form)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer answer.Body.Close()
		w.WriteHeader(answer.StatusCode)
		_, _ = io.Copy(w, answer.Body)
	}))
	t.Cleanup(front.Close)
	return front.URL
}

func floatParam(params url.Values, name string) float64 {
	v, _ := strconv.ParseFloat(params.Get(name), 64)
	return v
}

// requireDailyCounts requests a report by day in two time zones, and checks that the nth day of the
// month has n messages.
func requireDailyCounts(t *testing.T, server, first, last string) {
	t.Helper()
	for _, zone := range []string{"Europe/Rome", "America/Los_Angeles"} {
		_, rows := runReport(t, "User messages", "--from="+first, "--to="+last, "--by=day", "--time.zone="+zone, "--prometheus.url="+server)
		require.NotEmpty(t, rows)
		for _, row := range rows {
			day, err := strconv.Atoi(row[8:10])
			require.NoError(t, err)
			require.Equal(t, strconv.Itoa(day), strings.Fields(row)[1], "%s: %s", zone, row)
		}
	}
}

// Reports must work behind the query frontends of Thanos and Mimir. A frontend may align a query's
// times to multiples of its step, and may reject queries that span more than 32 days.
func TestReportWorksBehindAQueryFrontend(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	p := backfilledPrometheus(t, writeDailyEvents(t, "2026-03-08", "2026-03-13"), "")
	requireDailyCounts(t, startQueryFrontend(t, p.URL(), func(params url.Values) string {
		if step := floatParam(params, "step"); step > 0 {
			for _, end := range []string{"start", "end"} {
				params.Set(end, strconv.Itoa(int(floatParam(params, end)/step)*int(step)))
			}
		}
		return ""
	}), "2026-03-11", "2026-03-12")
	limited := startQueryFrontend(t, p.URL(), func(params url.Values) string {
		days := (floatParam(params, "end") - floatParam(params, "start")) / (24 * 60 * 60)
		if window := regexp.MustCompile(`\[(\d+[dhms])\]`).FindStringSubmatch(params.Get("query")); window != nil {
			length, _ := model.ParseDuration(window[1])
			days += time.Duration(length).Hours() / 24
		}
		if days > 32 {
			return "the query time range exceeds the limit"
		}
		return ""
	})
	for by, last := range map[string]string{"": "63", "day": "2026-03-13 13"} {
		t.Run("by="+by, func(t *testing.T) {
			_, rows := runReport(t, "User messages", "--from=2026-02-13", "--to=2026-03-15", "--by="+by, "--prometheus.url="+limited)
			require.Equal(t, last, rows[len(rows)-1])
		})
	}
	code, _, text := runProgram(t, "", "report", "--from=2026-01", "--to=2026-03", "--prometheus.url="+limited)
	require.Equal(t, 1, code)
	require.Contains(t, text, "the query time range exceeds the limit; try a shorter period")
}

// Long reports must work despite two restrictions of VictoriaMetrics. For ranges of 50 days or
// more, it rounds a query's start and end to multiples of the step. It also rejects subqueries that
// span more than 70 days.
func TestReportWorksWithVictoriaMetrics(t *testing.T) {
	events := writeDailyEvents(t, "2026-02-26", "2026-03-03")
	p := proctest.Start(t, exec.Command(proctest.Tool(t, "VICTORIA_METRICS"), "-httpListenAddr=127.0.0.1:0", "-storageDataPath="+t.TempDir(), "-retentionPeriod=100y"))
	s := proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`started server at http://([\d.:]+)`))}
	address := "http://" + s.Address
	code, _, text := runProgram(t, "", "backfill", "--events="+events, "--to=remote-write", "--output="+address+"/api/v1/write", "--no-native-histograms", "--label=job=bots", "--step=4m")
	require.Equal(t, 0, code, text)
	s.Until("the backfilled samples are visible", func() bool {
		_, answer := s.Get("/api/v1/query?time=2026-03-03T12:00:00Z&query=" + url.QueryEscape(`last_over_time(bot_messages_total[2h])`))
		return strings.Contains(answer, `"value"`)
	})
	requireDailyCounts(t, address, "2026-03-01", "2026-03-02")
	_, rows := runReport(t, "User messages", "--from=2026-01-13", "--to=2026-03-02", "--by=day", "--time.zone=Europe/Rome", "--prometheus.url="+address)
	require.Equal(t, "2026-03-02 2", rows[len(rows)-1])
}

// The report lists the alerts that fired in the period, to a precision of five minutes, including
// an alert that started earlier. It omits the section if Prometheus has no alerts for the period.
func TestReportListsFiredAlerts(t *testing.T) {
	promtool := proctest.Tool(t, "PROMTOOL")
	proctest.Tool(t, "PROMETHEUS")
	data, day := t.TempDir(), time.Date(2026, 3, 11, 0, 0, 0, 0, time.UTC)
	code, _, text := runProgram(t, "", "backfill", "--events="+writeDailyEvents(t, "2026-03-08", "2026-03-13"), "--to=blocks", "--output="+data, "--label=job=bots", "--step=4m")
	require.Equal(t, 0, code, text)
	var page strings.Builder
	series := func(name string, first, last time.Duration) {
		// Stop the samples 5 minutes early, because Prometheus keeps returning the last sample for
		// that long (lookback delta).
		for at := first; at <= last-5*time.Minute; at += time.Minute {
			fmt.Fprintf(&page, "%s 1 %d\n", name, day.Add(at).Unix())
		}
	}
	page.WriteString("# TYPE ALERTS gauge\n")
	series(`ALERTS{alertname="BotCSATLow",module="satisfaction",alertstate="firing",bot="bank"}`, -3*time.Hour, 2*time.Hour)
	series(`ALERTS{alertname="BotModelErrorsHigh",module="llm",alertstate="firing",bot="shop",channel="web"}`, 8*time.Hour, 9*time.Hour)
	series(`ALERTS{alertname="BotModelErrorsHigh",module="llm",alertstate="firing",bot="shop",channel="app"}`, 12*time.Hour, 13*time.Hour)
	series(`ALERTS{alertname="BotModelErrorsHigh",module="llm",alertstate="pending",bot="bank"}`, 12*time.Hour, 13*time.Hour)
	series(`ALERTS{alertname="BotnetTrafficDetected",alertstate="firing"}`, 12*time.Hour, 13*time.Hour)
	series(`ALERTS{alertname="BotSiteDown",alertstate="firing",module="http_2xx"}`, 12*time.Hour, 13*time.Hour)
	series(`ALERTS{alertname="DiskFull",alertstate="firing"}`, 12*time.Hour, 13*time.Hour)
	out, err := exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", testutil.TempFile(t, "page.om", page.String()+"# EOF\n"), data).CombinedOutput()
	require.NoError(t, err, string(out))
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()
	text, rows := runReport(t, "shop: Model Errors High", "--from=2026-03-11", "--to=2026-03-11", "--prometheus.url="+p.URL())
	require.Equal(t, []string{"2 2h"}, rows, text)
	require.Regexp(t, `\n  bank: CSAT Low +1 +1h55m\n`, text)
	require.NotRegexp(t, "Disk|Traffic ?Detected|Site ?Down", text, "these alerts belong to other teams")
	text, _ = runReport(t, "", "--from=2026-03-11", "--to=2026-03-11", "--format=html", "--prometheus.url="+p.URL())
	require.Regexp(t, `11 Mar (07:55|08:00), 11 Mar (11:55|12:00)`, text, "the HTML report says when an alert started")
	text, _ = runReport(t, "", "--from=2026-03-12", "--to=2026-03-12", "--prometheus.url="+p.URL())
	require.NotContains(t, text, "ALERTS")
}

// The bot "partial" never reports its help desk. The help desk of "stopped" accepts a request only before Prometheus has samples.
func TestReportFromPrometheusLeavesOutBotsThatNeverReportHumanAgents(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var script analysistest.Script
	script.Add(analysistest.ScriptStart, "stopped", "handover.requested", "handover.accepted", "chat.ended")
	for day := range 5 {
		noon := analysistest.ScriptStart.AddDate(0, 0, day).Add(12 * time.Hour)
		script.Add(noon, "full", "handover.requested", "message.operator", "chat.ended")
		script.Add(noon, "partial", "handover.requested", "chat.ended")
		script.Add(noon, "stopped", "handover.requested", "chat.ended")
	}
	late := analysistest.ScriptStart.AddDate(0, 0, 3).Add(13 * time.Hour) // in the middle of the reported day
	script.Add(late, "late", "handover.requested", "message.operator", "chat.ended")
	script.Add(late, "late", "handover.requested", "chat.ended")
	p := backfilledPrometheus(t, testutil.TempFile(t, "events.ndjson", script.String()), "--from=2025-12-02T00:00:00Z")
	for bot, want := range map[string]string{"": "0.5,0.5", "late": "0.5,", "full": "0.0,0.0", "partial": ",", "stopped": "1.0,1.0"} {
		text, _ := runReport(t, "", "--prometheus.url="+p.URL(), "--from=2025-12-04", "--to=2025-12-04", "--format=csv", "--bot="+bot)
		require.Contains(t, text, "Handover,Unanswered,ratio,"+want+"\r\n", bot)
		require.Contains(t, text, "Chats,Fallback rate,ratio,,\r\n", bot)
	}
}

func TestHandoverRateFromPrometheusCoversAllSelectedBots(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var script analysistest.Script
	for day := range 5 {
		noon := analysistest.ScriptStart.AddDate(0, 0, day).Add(12 * time.Hour)
		script.Add(noon, "support", "message.user", "handover.requested", "chat.ended")
		script.Add(noon, "faq", "message.user", "chat.ended")
	}
	p := backfilledPrometheus(t, testutil.TempFile(t, "events.ndjson", script.String()), "--from=2025-12-02T00:00:00Z")
	for bot, want := range map[string]string{"": "0.5,", "support": "1.0,", "faq": ","} {
		text, _ := runReport(t, "", "--prometheus.url="+p.URL(), "--from=2025-12-04", "--to=2025-12-04", "--format=csv", "--bot="+bot)
		require.Contains(t, text, "Handover,Handover rate of chats,ratio,"+want, bot)
		require.Contains(t, text, "Handover,Human handover rate (last 1d),ratio,"+want, bot)
	}
	byBot, _ := runReport(t, "", "--prometheus.url="+p.URL(), "--from=2025-12-04", "--to=2025-12-04", "--format=csv", "--by=bot")
	require.Contains(t, byBot, "Handover,Handover rate of chats,ratio,faq,,\r\n")
	require.Contains(t, byBot, "Handover,Handover rate of chats,ratio,support,1.0,1.0\r\n")
}
