package main

import (
	"cmp"
	"fmt"
	"html"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// twinHistory has the same simulated chats as events and in a foreign format, each in a stream and in a file. The foreign
// messages leave out the fields that they can inherit.
type twinHistory struct {
	url, mapping, eventFile, foreignFile string
	release                              time.Time
}

// newTwinHistory stores the given number of days, which end between one and two hours ago.
func newTwinHistory(t *testing.T, days int) twinHistory {
	t.Helper()
	// The baselines learn hourly totals. If the history ends on the hour, these totals are the same whenever the test runs.
	end := time.Now().UTC().Truncate(time.Hour).Add(-time.Hour)
	h := twinHistory{release: end.Add(-20 * time.Hour)}
	var own, foreign []embedded.Message
	var ownLines, foreignLines strings.Builder
	latest := map[string][3]string{} // the bot, channel and user of each chat ID
	for at, e := range simulate.New(simulate.Config{Seed: 1, Start: end.AddDate(0, 0, -days), ChatsPerHour: 60, Flat: true, Punctual: true}).Until(end) {
		e.Source = "/nats"
		e.Version = map[bool]string{true: "1.0", false: "1.1"}[at.Before(h.release)]
		event := e.AppendJSON(nil, "")
		sparse := *e
		if known := latest[e.Chat]; e.Chat != "" && known[0] == e.Bot && known[1] == e.Channel && e.Kind.String() != "chat.started" {
			sparse.Bot, sparse.Channel = "", ""
			if known[2] == e.User && e.Kind.String() == "message.user" {
				sparse.User = ""
			}
		}
		latest[e.Chat] = [3]string{e.Bot, e.Channel, cmp.Or(e.User, latest[e.Chat][2])}
		message := fmt.Appendf(nil, `{"kind":%q,"at":%d,"release":%q,"message":{"text":%q},"data":%s}`,
			e.Kind, e.Time, e.Version, privateText, sparse.AppendData(nil))
		own = append(own, embedded.Message{Subject: "bot.events.all", Stored: at, Data: event})
		foreign = append(foreign, embedded.Message{Subject: "support.all", Stored: at, Data: message})
		fmt.Fprintf(&ownLines, "%s\n", event)
		fmt.Fprintf(&foreignLines, "%s\n", message)
	}
	server := natstest.Embedded(t)
	require.NoError(t, server.Restore(t.Context(), jetstream.StreamConfig{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}}, slices.Values(own)))
	require.NoError(t, server.Restore(t.Context(), jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support.>"}}, slices.Values(foreign)))
	h.url = "--nats.url=" + server.URL()
	h.mapping = "--mapping.file=" + testutil.TempFile(t, "my mapping.jq", `.data + {type: .kind, time: .at, botversion: .release}`)
	h.eventFile = testutil.TempFile(t, "events.ndjson", ownLines.String())
	h.foreignFile = testutil.TempFile(t, "support.ndjson", foreignLines.String())
	return h
}

func TestEveryCommandGivesTheSameResultsWithAMapping(t *testing.T) {
	testutil.Slow(t)
	h := newTwinHistory(t, 3)
	from := "--from=" + h.release.UTC().Format(time.RFC3339)
	to := "--to=" + h.release.Add(18*time.Hour).UTC().Format(time.RFC3339)
	// Suggested commands differ in their flags, and backfill marks the time at which it ran.
	variable := regexp.MustCompile(`(?m)^.*(--nats.url|--events=|bot_exporter_|process_start).*\n`)
	for _, command := range [][]string{
		{"replay"},
		{"replay", "--bot=shop", "--channel=web", from, to},
		{"report", "--format=csv", "--channel=whatsapp", from, to},
		{"why", "BotCSATLow", "--bot=shop", "--max-events=10000", to},
		{"report", "--format=csv", from, to},
		{"chats", "--format=csv", from, to},
		{"why", "BotHandoverRateHigh", "--bot=shop", to},
		{"verdict", "--bot=shop", "--old=1.0", "--new=1.1", to},
		{"backfill", "--format=openmetrics", "--label=job=bot-exporter", "--label=instance=a", "--step=6h", from, to},
	} {
		inputs := map[string][2][]string{"file": {{h.eventFile}, {h.foreignFile, h.mapping}}}
		if command[0] != "replay" {
			inputs["stream"] = [2][]string{{h.url}, {h.url, "--nats.stream=SUPPORT", h.mapping}}
		}
		for name, input := range inputs {
			t.Run(command[0]+" "+name, func(t *testing.T) {
				wantCode, want, stderr := runCommand(t, "", slices.Concat(command, input[0])...)
				require.Greater(t, len(want), 50, stderr)
				code, got, stderr := runCommand(t, "", slices.Concat(command, input[1])...)
				assert.Equal(t, wantCode, code, stderr)
				assert.NotContains(t, stderr, "rejected events")
				assert.Equal(t, variable.ReplaceAllString(want, ""), variable.ReplaceAllString(got, ""))
			})
		}
	}
}

func TestStoredMessagesGiveAMappedExporterItsHistory(t *testing.T) {
	testutil.Slow(t)
	h := newTwinHistory(t, 9)
	dir := t.TempDir()
	own := startServe(t, h.url, "--storage.path="+t.TempDir())
	d := startServe(t, h.url, "--storage.path="+dir, "--nats.stream=SUPPORT", h.mapping)
	own.Ready()
	d.Ready()
	period := "from=" + h.release.AddDate(0, 0, -3).UTC().Format(time.DateOnly) + "&to=" + h.release.AddDate(0, 0, -1).UTC().Format(time.DateOnly)
	_, report := d.Get("/report?format=csv&" + period)

	t.Run("the KPIs, the baselines and the report equal those of events", func(t *testing.T) {
		// Chats time out and users leave their windows by the wall clock, which can happen between two scrapes.
		var ofEvents, ofMapping string
		own.Until("the KPIs stay the same while both exporters are scraped", func() bool {
			ofEvents = own.kpis()
			ofMapping = d.kpis()
			return own.kpis() == ofEvents
		})
		assert.Equal(t, ofEvents, ofMapping)
		assert.Positive(t, d.value("bot_baseline_expected_total", `kpi="handover"`))
		_, want := own.Get("/report?format=csv&" + period)
		assert.Contains(t, want, "Chats,Containment,")
		assert.Equal(t, want, report)
	})

	t.Run("BotTrafficStopped fires without ticks", func(t *testing.T) {
		_, scrape := d.Get("/metrics")
		now := time.Now().Truncate(time.Minute)
		var history promtest.History
		for _, s := range promtest.Samples([]byte(scrape), "job", "bot-exporter") {
			series := promql.Series{Metric: s.Metric}
			for at := now.Add(-55 * time.Minute); !at.After(now); at = at.Add(time.Minute) { // No message has arrived in that time.
				series.Floats = append(series.Floats, promql.FPoint{T: at.UnixMilli(), F: s.F})
			}
			history = append(history, series)
		}
		files := map[string][]byte{"prometheus/rules/bot-traffic.yml": []byte(testutil.ReadText(t, "../../deploy/prometheus/rules/bot-traffic.yml"))}
		server := promtest.Server{From: now.Add(-3 * time.Minute), Until: now}
		assert.NotEmpty(t, promtest.LoadRules(t, files, "BotTrafficStopped").Evaluate(t, history, server).Alerts())
	})

	t.Run("the suggested commands work as printed", func(t *testing.T) {
		_, status := d.Get("/")
		_, page := d.Get("/report?" + period)
		commands := regexp.MustCompile(`>[^<\s]*bot-exporter\S* ((?:check|report|chats|why) [^<]*)<`).FindAllStringSubmatch(status+page, -1)
		require.GreaterOrEqual(t, len(commands), 3)
		t.Chdir(t.TempDir())
		for _, command := range commands {
			args := lines(proctest.Run(t, exec.Command("sh", "-c", `printf '%s\n' `+html.UnescapeString(command[1]))))
			code, _, stderr := runProgram(t, "", args...)
			assert.Zero(t, code, "%s: %s", command[1], stderr)
		}
	})

	t.Run("the data directory provides the mapping", func(t *testing.T) {
		require.Zero(t, d.Stop(syscall.SIGTERM))
		code, _, stderr := runCommand(t, "", "check", "--nats", h.url, "--nats.stream=SUPPORT", "--storage.path="+dir)
		assert.Zero(t, code, stderr)
		var checked, ofOlderChats int
		_, err := fmt.Sscanf(stderr, "%d events, 0 rejected, 0 hints; left out %d", &checked, &ofOlderChats)
		require.NoError(t, err, stderr)
		assert.Equal(t, 1000, checked+ofOlderChats)
		code, got, stderr := runCommand(t, "", slices.Concat([]string{"report", "--format=csv", h.url, "--nats.stream=SUPPORT",
			"--storage.path=" + dir}, strings.Split("--"+strings.Replace(period, "&", "&--", 1), "&"))...)
		assert.Zero(t, code, stderr)
		assert.Equal(t, report, got)
	})
}
