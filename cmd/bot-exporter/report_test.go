package main

import (
	"encoding/csv"
	"fmt"
	"iter"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestReportFromPrometheusApproximatesReportFromEvents(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	rome, err := time.LoadLocation("Europe/Rome")
	require.NoError(t, err)
	start := time.Date(2026, 3, 23, 0, 0, 0, 0, rome) // Daylight saving time starts on March 29.
	sim := simulate.New(simulate.Config{Seed: 9, Start: start, ChatsPerHour: 6, Bots: []simulate.Bot{{Name: "shop"}, {Name: "bank", Role: simulate.Bank}}})
	var lines strings.Builder
	for at, e := sim.Next(); at.Before(start.AddDate(0, 0, 10)); at, e = sim.Next() {
		local := at.In(rome)
		if local.Hour() == 23 && local.Minute() == 59 || local.Hour() == 0 && local.Minute() == 0 {
			continue // Gauges reflect the last sample of the day, so avoid events around midnight.
		}
		lines.Write(simulate.AppendLine(nil, at, e, ""))
		lines.WriteByte('\n')
	}
	events := testutil.TempFile(t, "events.ndjson", lines.String())
	data := t.TempDir()
	code, _, text := runCommand(t, "", "backfill", "--events="+events, "--to=blocks", "--output="+data, "--label=job=bots", "--time.zone=Europe/Rome")
	require.Equal(t, 0, code, text)
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()

	for _, by := range []string{"", "day,bot"} {
		flags := []string{"report", "--time.zone=Europe/Rome", "--from=2026-03-28", "--to=2026-03-31", "--format=csv", "--by=" + by}
		code, fromEvents, text := runCommand(t, "", append(flags, "--events="+events)...)
		require.Equal(t, 0, code, text)
		code, params, text := runCommand(t, "", append(flags, "--prometheus.url="+p.URL())...)
		require.Equal(t, 0, code, text)
		exact, estimated := parseReportCSV(t, fromEvents), parseReportCSV(t, params)
		maps.DeleteFunc(exact, func(row string, _ float64) bool { return strings.Contains(row, " (in period)") }) // not in Prometheus
		require.InDelta(t, len(exact), len(estimated), 0.02*float64(len(exact)), "only rare events that fall between two samples may be missing")
		for row, want := range exact {
			have, ok := estimated[row]
			if unit := strings.Split(row, ",")[2]; ok && unit == "count" {
				require.Equal(t, math.Round(have), have, row)
				require.InDelta(t, want, have, max(3, 0.02*want), row)
			} else if ok && by == "" && unit == "ratio" {
				require.InDelta(t, want, have, 0.02, row)
			}
		}
	}
}

// parseReportCSV returns the values of a CSV report, keyed by the columns that precede the value.
func parseReportCSV(t *testing.T, text string) map[string]float64 {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	values := map[string]float64{}
	for _, r := range rows[1:] {
		n := len(r) - 2
		if v, err := strconv.ParseFloat(r[n], 64); err == nil {
			values[strings.Join(r[:n], ",")] = v
		}
	}
	require.Greater(t, len(values), 50)
	return values
}

// simulateUntil yields the events of whole days, moved so that the last day ends at the given time. Apart from their times, the
// events are the same in every run.
func simulateUntil(c simulate.Config, days int, end time.Time) iter.Seq2[time.Time, *event.Event] {
	c.Start = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	simulatedEnd := c.Start.AddDate(0, 0, days)
	shift := end.Sub(simulatedEnd)
	return func(yield func(time.Time, *event.Event) bool) {
		for at, e := range simulate.New(c).Until(simulatedEnd) {
			moved := *e
			moved.Time += int64(shift)
			if !yield(at.Add(shift), &moved) {
				return
			}
		}
	}
}

// writeLastDay writes a file with simulated events of the last 24 hours and returns its path.
func writeLastDay(t *testing.T) string {
	t.Helper()
	var lines []byte
	for at, e := range simulateUntil(simulate.Config{Seed: 9, ChatsPerHour: 60}, 1, time.Now()) {
		lines = append(simulate.AppendLine(lines, at, e, ""), '\n')
	}
	return testutil.TempFile(t, "events.ndjson", string(lines))
}

func TestReportSuggestsAPeriodThatPrometheusHas(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	data := t.TempDir()
	code, _, text := runCommand(t, "", "backfill", "--events="+writeLastDay(t), "--to=blocks", "--output="+data, "--label=job=bots")
	require.Equal(t, 0, code, text)
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()
	code, _, text = runCommand(t, "", "report", "--prometheus.url="+p.URL(), "--from=2025-01", "--to=2025-01")
	require.Equal(t, 1, code)
	try := regexp.MustCompile(`none for the period ending 2025-02-01 00:00:00; try (--from=\S+)`).FindStringSubmatch(text)
	require.NotNil(t, try, text)
	code, out, text := runCommand(t, "", "report", "--prometheus.url="+p.URL(), try[1])
	require.Equal(t, 0, code, text)
	require.Contains(t, out, "User messages")
}

// The status page suggests a --from date for the report command. A report from that date must show
// the same totals as the exporter's metrics, even if it uses another time zone.
func TestReportFromStreamMatchesTheExporter(t *testing.T) {
	testutil.Slow(t)
	url, nc := startBroker(t)
	newProducer(t, nc, 1000).publish(2000)
	d := startServe(t, "--nats.url="+url, "--storage.path="+t.TempDir())
	d.Ready()
	_, page := d.Get("/")
	from := regexp.MustCompile(`--from=[\d-]+`).FindString(page)
	d.Until("the report includes the last events", func() bool {
		_, out, _ := runCommand(t, "", "report", "--nats.url="+url, from, "--format=csv", "--time.zone=Etc/GMT+12")
		for kpi, metric := range map[string]string{"Messages,Messages": "bot_messages_total", "Chats,Chats": "bot_chats_started_total", "Clicks,Clicks": "bot_clicks_total"} {
			if !strings.Contains(out, fmt.Sprintf("\r\n%s,count,%v,\r\n", kpi, d.value(metric))) {
				return false
			}
		}
		return true
	})
}

func TestReportWritesAFileAndRejectsInvalidFlags(t *testing.T) {
	page := filepath.Join(t.TempDir(), "week.html")
	code, out, text := runCommand(t, "", "report", "--events="+sample, "--from=2026-03-02", "--to=2026-03-02", "--format=html", "--output="+page)
	require.Equal(t, 0, code, text)
	require.Empty(t, out)
	require.FileExists(t, page)
	for flag, wantText := range map[string]string{
		"--by=day,week":                       "invalid --by=day,week: expected only one of day, week and month",
		"--by=user":                           "invalid --by=user: expected a comma-separated list of these values, each at most once: day, week, month, bot, channel",
		"--by=bot,bot":                        "invalid --by=bot,bot: expected a comma-separated list",
		"--from=monday":                       `invalid --from: expected a day (2026-12-01), a month (2026-12), a time ("2026-12-01 09:00", 09:00, RFC 3339 or Unix time) or a relative time (7d, yesterday, now-1M/M), but got "monday"`,
		"--to=2026-03-02":                     "--to requires --from",
		"--chat-value=4":                      `invalid --chat-value: expected a positive amount and a three-letter uppercase currency code, such as '4 EUR', but got "4"`,
		"--prometheus.url=prometheus:9090":    `invalid --prometheus.url "prometheus:9090": expected a URL such as http://`,
		"--prometheus.url=http://127.0.0.1:1": "cannot use both a file and --prometheus.url",
		"--prometheus.config.file=" + sample + " --prometheus.url=http://127.0.0.1:1": "failed to load the HTTP client configuration",
	} {
		t.Run(flag, func(t *testing.T) {
			code, _, text := runCommand(t, "", append([]string{"report", "--events=" + sample}, strings.Fields(flag)...)...)
			require.Equal(t, 2, code, flag)
			require.Contains(t, text, wantText, flag)
		})
	}
	code, _, text = runCommand(t, "", "report", sample)
	require.Equal(t, 1, code)
	require.Regexp(t, `no data from \S+ 00:00 to \S+ 00:00: .*try --from=2026-03-02 --to=2026-03-03`, text)
	code, _, text = runCommand(t, "", "report", sample, "--events="+sample)
	require.Equal(t, 2, code)
	require.Contains(t, text, "more than one input file given")
}

// The report must show the "MONEY SAVED" section only with --chat-value. The flag must not change
// the CSV output.
func TestReportShowsMoneySavedWithChatValue(t *testing.T) {
	_, firstDay, _ := runCommand(t, "", "report", sample, "--from=2026-03-02", "--to=2026-03-02", "--chat-value=4 EUR")
	require.Contains(t, firstDay, "\nMONEY SAVED\n  Unknown, because too many chats are still open", "the closed chats save only 40 EUR")
	flags := []string{"report", sample, "--from=2026-03-02", "--to=2026-03-03"}
	worth := append(flags[:len(flags):len(flags)], "--chat-value=4 EUR")
	_, without, _ := runCommand(t, "", flags...)
	code, with, text := runCommand(t, "", worth...)
	require.Equal(t, 0, code, text)
	require.NotContains(t, without, "MONEY SAVED")
	require.Regexp(t, `\nMONEY SAVED +value\n  Net savings in EUR +56.00\n`, with)
	_, without, _ = runCommand(t, "", append(flags, "--format=csv")...)
	_, with, _ = runCommand(t, "", append(worth, "--format=csv")...)
	require.Equal(t, without, with)
}

// Every query that the report command sends to Prometheus must use the configured credentials and
// label selector. Queries for counter increases must also deduplicate the series of exporter
// replicas.
func TestReportQueriesFollowThePrometheusFlags(t *testing.T) {
	var sums atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, _, _ := r.BasicAuth()
		query := r.FormValue("query")
		assert.Equal(t, "u", user)
		for _, selector := range regexp.MustCompile(`[\w:]*\{.*?\}`).FindAllString(query, -1) {
			if strings.HasPrefix(selector, "bot_") {
				assert.Contains(t, selector, `job="b",env!="x"`, query)
			} else { // rules write this series, so it can lack the labels
				assert.Contains(t, selector, `job=~"b|",env!="x"`, query)
			}
		}
		merged := strings.Count(query, "max without (instance, pod) (increase(")
		merged += strings.Count(query, "bottomk without (instance, pod) (1, increase(bot_users_new_total")
		assert.Equal(t, strings.Count(query, "increase("), merged, query)
		sums.Add(int64(merged))
		series := `{"status":"success","data":{"resultType":"%s","result":[{"metric":{},"%s":%s}]}}`
		if strings.HasPrefix(query, "bot_exporter_first_event") {
			series = strings.Replace(series, "]}}", `,{"metric":{"pod":"replica"},"%[2]s":%[3]s}]}}`, 1)
		}
		if r.FormValue("step") == "" {
			fmt.Fprintf(w, series, "vector", "value", "["+r.FormValue("time")+`,"1772323200"]`)
			return
		}
		var values []string
		for at := floatParam(r.Form, "start"); at <= floatParam(r.Form, "end"); at += floatParam(r.Form, "step") {
			values = append(values, fmt.Sprintf(`[%.3f,"1772323200"]`, at))
		}
		fmt.Fprintf(w, series, "matrix", "values", "["+strings.Join(values, ",")+"]")
	}))
	defer server.Close()
	printed := transcript(t, `report --from=2026-03-02 --to=2026-03-02 --format=csv --prometheus.selector=job="b",env!="x" --prometheus.url=`+server.URL+
		" --prometheus.config.file="+testutil.TempFile(t, "http.yml", "basic_auth: {username: u}"))
	require.Contains(t, printed, "\nMessages,Messages,count,1772323200,1772323200\n")
	require.Greater(t, sums.Load(), int64(50))
}

func TestReportFormatFollowsTheFileExtension(t *testing.T) {
	for name, begins := range testutil.SampleMap(2, map[string]string{"week.htm": "<!doctype html>", "week.HTML": "<!doctype html>", "week.Csv": "module,", "week.txt": "WARNINGS ABOUT THE INPUT\n"}) {
		t.Run(name, func(t *testing.T) {
			output := filepath.Join(t.TempDir(), name)
			code, _, text := runCommand(t, "", "report", sample, "--from=2026-03-02", "--to=2026-03-02", "--output="+output)
			require.Equal(t, 0, code, text)
			written, err := os.ReadFile(output)
			require.NoError(t, err)
			require.Equal(t, begins, string(written[:len(begins)]), name)
		})
	}
}

func TestOfflineCommandsFailWithoutValidEvents(t *testing.T) {
	const event = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user",TIME"data":{"bot":"b","channel":"web","chat":"c","user":"u"MORE}}`
	const at, why = `"time":"2026-12-01T08:00:00Z",`, "standard input has no valid events (1 rejected); to see why, run \"bot-exporter check --explain -\"\n"
	for name, c := range testutil.SampleMap(2, map[string]struct{ events, wantText string }{
		"no event":                    {"", "standard input contains no events\n"},
		"malformed JSON":              {`{"specversion":`, why},
		"rejected":                    {strings.NewReplacer("TIME", at, "MORE", "", "chat", "chat_id").Replace(event), why},
		"rejected and without a time": {strings.NewReplacer("TIME", "", "MORE", "", "chat", "chat_id").Replace(event), why},
		"without a time":              {strings.NewReplacer("TIME", "", "MORE", "").Replace(event), "no event in standard input has a time; set the \"time\" attribute on every event\n"},
	}) {
		for _, command := range []string{"replay -", "report --from=2026-12 -", "backfill --events=-", "chats --events=-", "verdict --events=-", "why BotSilent --events=-"} {
			t.Run(name+": "+command, func(t *testing.T) {
				var out, errOut strings.Builder
				code := run(t.Context(), strings.Fields(command), strings.NewReader(c.events), &out, &errOut)
				// Unlike the other commands, replay accepts events without a time, and an empty
				// file.
				if command == "replay -" && (name == "without a time" || name == "no event") {
					require.Zero(t, code)
					return
				}
				require.Equal(t, 1, code, "%s: %s", name, command)
				require.True(t, strings.HasSuffix(errOut.String(), "bot-exporter: "+c.wantText), "%s: %s\n%s", name, command, &errOut)
			})
		}
	}
	url, nc := startBroker(t)
	_, err := nc.Request("bot.events.b", []byte("{}"), proctest.Timeout)
	require.NoError(t, err)
	for _, command := range []string{"report", "backfill", "chats", "verdict", "why BotSilent"} {
		code, _, text := runCommand(t, "", append(strings.Fields(command), "--nats.url="+url)...)
		require.Equal(t, 1, code, command)
		require.Contains(t, text, "bot-exporter: stream BOT_EVENTS has no valid events; to see why, run ", command)
		require.Contains(t, text, " check --nats --nats.url="+url+`"`, command)
	}
}

// If NATS is unreachable, the error must name the connection failure rather than a misleading
// consequence of it.
func TestCommandsReportThatNATSIsUnreachable(t *testing.T) {
	testutil.Slow(t)
	const remedy = `; check that NATS \(or the exporter that embeds it\) is running and that --nats.url is correct`
	for command, why := range map[string]string{
		"report":                          `: .*connection refused` + remedy + ` \(the report reads the NATS stream; to read the exporter's history, set --storage.path; to query Prometheus instead, set --prometheus.url\)`,
		"check --nats":                    `: .*connection refused` + remedy,
		"simulate --rate=1000 --events=1": `(: .*connection refused)?` + remedy, // The connection error may not have arrived yet, so it is optional.
	} {
		t.Run(command, func(t *testing.T) {
			code, _, text := runCommand(t, "", append(strings.Fields(command), "--nats.url=127.0.0.1:1")...)
			require.Equal(t, 1, code, command)
			require.Regexp(t, `(?m)^bot-exporter: .*not connected to NATS at nats://127.0.0.1:1`+why+`$`, text)
			if strings.HasPrefix(command, "simulate") {
				require.Regexp(t, `msg="failed to connect to NATS; retrying" hint="check that NATS .* --output=-"`, text)
			}
			if command == "report" {
				require.Equal(t, 1, strings.Count(text, "level=WARN"), "retries must be logged only once")
			}
		})
	}
}

func TestReportExplainsCutPeriodsOnStandardError(t *testing.T) {
	const note = "bot-exporter: Both periods were shortened, because there are no events after 2 March 2026, 18:00. The report compares "
	const event = `{"specversion":"1.0","id":"%s","source":"/b","type":"bot.message.user","time":"%[1]s","data":{"bot":"b","channel":"web","chat":"c","user":"u"}}` + "\n"
	events := testutil.TempFile(t, "events", fmt.Sprintf(event, "2026-02-27T00:00:00Z")+fmt.Sprintf(event, "2026-02-28T00:00:00Z")+
		fmt.Sprintf(event, "2026-03-01T00:00:00Z")+fmt.Sprintf(event, "2026-03-01T20:00:00Z")+fmt.Sprintf(event, "2026-03-02T18:00:00Z"))
	for _, c := range []struct {
		name, format, day string
		notes             int
	}{
		{"CSV", "csv", "2026-03-02", 1},
		{"JSON", "json", "2026-03-02", 1},
		{"a table has its own note", "table", "2026-03-02", 0},
		{"a complete period needs no note", "csv", "2026-03-01", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, out, stderr := runCommand(t, "", "report", events, "--from="+c.day, "--to="+c.day, "--format="+c.format)
			require.Zero(t, code, stderr)
			require.Equal(t, c.notes, strings.Count(stderr, note), stderr)
			require.Equal(t, c.day == "2026-03-02", strings.Contains(out, "Both periods were shortened"), "the warning in the report")
		})
	}
}
