package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const (
	oneDay  = 24 * time.Hour
	oneWeek = 7 * oneDay
)

// simulationStart is a Monday.
var simulationStart = time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)

// chatsPerHourByBot sets the traffic of the simulated bots. A tenth of their chats are by phone, a
// quarter on WhatsApp and the rest on the web. On the web, the busy bot gets 600 user messages per
// hour, the small bot gets 30, and the tiny bot has 5 chats per day.
var chatsPerHourByBot = map[string]float64{"busy": 400, "small": 20, "tiny": 8. / 24}

func skipUnlessCheckAlerts(t *testing.T) {
	t.Helper()
	if os.Getenv("CHECK_ALERTS") == "" {
		t.Skip("takes minutes: run by make check-alerts")
	}
}

// writeBotHistory simulates one bot, and returns the result of recordBlocks.
func writeBotHistory(t *testing.T, name string, length time.Duration, adjust func(time.Time, *simulate.Behavior), incidents ...string) string {
	t.Helper()
	var list simulate.Incidents
	for _, i := range incidents {
		require.NoError(t, list.Set(i))
	}
	sim := simulate.New(simulate.Config{
		Seed: 1, Start: simulationStart, ChatsPerHour: chatsPerHourByBot[name], Bots: []simulate.Bot{{Name: name}}, Incidents: list,
		Adjust: func(at time.Time, _, _ string, b *simulate.Behavior) {
			b.ModelErrorShare = 0.01
			if adjust != nil {
				adjust(at, b)
			}
		},
	})
	end := simulationStart.Add(length)
	decoder := event.NewDecoder(event.Config{})
	step := time.Minute
	if testutil.Sampling() {
		step = 5 * time.Minute
	}
	return recordBlocks(t, name, backfill.Range{Step: step, Until: end}, func(set *collectors.Set) {
		for at, e := sim.Next(); at.Before(end); at, e = sim.Next() {
			var reject *event.Reject
			if e.Kind == event.CSATSubmitted { // CSAT ratings are the only events that the simulator makes invalid
				var read event.Event
				errors.As(decoder.Decode(nil, e.AppendJSON(nil, ""), &read), &reject)
			}
			set.Apply(at.UnixNano(), e, reject)
		}
	})
}

// alertInputs returns the metrics that the default alerts read in their expressions and summaries.
var alertInputs = sync.OnceValue(func() []*metric.Def {
	list := []*metric.Def{collectors.IncidentStart, collectors.IncidentObservations, collectors.IncidentObserved, collectors.IncidentExpected}
	for _, a := range rules.AlertRules(rules.Defaults()) {
		list = append(list, a.Expr.Defs()...)
	}
	return list
})

// recordBlocks backfills the alerts' inputs and more metrics while count applies events, and returns the directory of the blocks.
func recordBlocks(t *testing.T, job string, steps backfill.Range, count func(*collectors.Set), more ...*metric.Def) string {
	t.Helper()
	steps.Filter = func(d *metric.Def) bool { return slices.Contains(alertInputs(), d) || slices.Contains(more, d) }
	set := collectors.New(collectors.Defaults())
	recorder, ctx := backfill.Record(t.Context(), set, steps, oneWeek, t.TempDir())
	defer recorder.Close()
	count(set)
	history, err := recorder.Finish(steps.Until)
	require.NoError(t, err)
	data := t.TempDir()
	blocks, err := backfill.NewBlockWriter(data, []backfill.Label{{Name: "job", Value: job}, {Name: "instance", Value: "a"}}, false)
	require.NoError(t, err)
	require.NoError(t, blocks.Write(ctx, history))
	return data
}

// notification is the message that Alertmanager sends when an alert starts firing and is not inhibited.
type notification struct {
	alert promtest.Alert
	at    time.Time
}

func (m notification) label(name string) string { return m.alert.Labels.Get(name) }

// rule returns a text such as "critical BotSilent 10m".
func (m notification) rule() string {
	return strings.TrimSpace(m.label("severity") + " " + m.alert.Name + " " + m.label("window") + m.label("baseline"))
}

func (m notification) String() string {
	return fmt.Sprintf("%s of %s on %s", m.rule(), subjectOf(m.alert), m.at.Format(timeLayout))
}

func subjectOf(a promtest.Alert) string {
	return a.Labels.MatchLabels(false, "alertname", "baseline", "module", "severity", "window").String()
}

// windowOf returns 0 for a rule without a window.
func windowOf(a promtest.Alert) model.Duration {
	window, _ := model.ParseDuration(a.Labels.Get("window"))
	return window
}

// notifications returns the notifications that some of the default alerts cause. The server's interval can be long to
// save time, because an alert is evaluated every minute if a few minutes can decide whether it fires.
func notifications(t *testing.T, data string, selected []*rules.Alert, server promtest.Server) []notification {
	t.Helper()
	intervals := map[string]time.Duration{}
	for _, a := range selected {
		if a.Range() == rules.IncidentRange && a.Labels["baseline"] == "" {
			intervals[a.Name] = time.Minute
		} else if intervals[a.Name] == 0 {
			intervals[a.Name] = server.Interval
		}
	}
	names := map[time.Duration][]string{}
	for name, interval := range intervals {
		names[interval] = append(names[interval], name)
	}
	var alerts []promtest.Alert
	for interval, list := range names {
		loaded := promtest.LoadRules(t, defaultRules(t), strings.Join(list, "|"))
		server.Interval = interval
		alerts = append(alerts, loaded.Evaluate(t, readBlocks(t, data, loaded.Reads), server).Alerts()...)
	}
	return notifyOfShortestWindow(alerts)
}

// notifyOfShortestWindow returns the alerts' notifications. A rule inhibits the same alert's rules with longer windows.
func notifyOfShortestWindow(alerts []promtest.Alert) []notification {
	var sent []notification
	for _, a := range alerts {
		at := a.From
		for _, other := range alerts {
			inhibits := other.Name == a.Name && subjectOf(other) == subjectOf(a) && windowOf(other) < windowOf(a)
			if inhibits && !at.Before(other.From) && at.Before(other.Until) {
				at = other.Until
			}
		}
		if at.Before(a.Until) {
			sent = append(sent, notification{a, at})
		}
	}
	slices.SortFunc(sent, func(a, b notification) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.String(), b.String()))
	})
	return sent
}

var holiday = time.Date(2026, 2, 5, 0, 0, 0, 0, time.UTC)

// mistakesHoliday reports whether a notification is a warning about missing events on the holiday. That day has a tenth of
// the usual traffic and no human agents, so it cannot be told apart from the total failures that these rules must find.
func mistakesHoliday(m notification) bool {
	isOnHoliday := m.at.Truncate(oneDay).Equal(holiday)
	isAboutMissingEvents := m.alert.Name == "BotEventsMissing" || m.alert.Name == "BotTrafficStopped"
	return isOnHoliday && isAboutMissingEvents && m.label("baseline") == "learned" && m.label("severity") == "warning"
}

// Ten healthy weeks, with a public holiday and two bot restarts per week, cause almost no
// notifications.
func TestHealthyWeeks(t *testing.T) {
	skipUnlessCheckAlerts(t)
	const weeks = 10
	ordinary := []string{"holiday@" + holiday.Format(time.RFC3339) + "/24h"}
	for w := range weeks {
		ordinary = append(ordinary, "silent-bot@"+simulationStart.AddDate(0, 0, 7*w+1).Format(time.DateOnly)+"T14:00:00Z/4m",
			"no-traffic@"+simulationStart.AddDate(0, 0, 7*w+3).Format(time.DateOnly)+"T10:00:00Z/4m")
	}
	server := promtest.Server{From: simulationStart, Until: simulationStart.Add(weeks * oneWeek), Interval: 10 * time.Minute}
	// A history starts with its bot's first event, so the exporter seems to be down until then.
	alerts := slices.DeleteFunc(rules.AlertRules(rules.Defaults()), func(a *rules.Alert) bool { return a.Name == "BotExporterDown" })
	var mu sync.Mutex
	count := map[string]int{}
	t.Run("bots", func(t *testing.T) {
		for name := range chatsPerHourByBot {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				data := writeBotHistory(t, name, weeks*oneWeek, nil, ordinary...)
				sent := notifications(t, data, alerts, server)
				mu.Lock()
				defer mu.Unlock()
				for _, m := range sent {
					t.Log(m)
					if mistakesHoliday(m) {
						count["holiday"]++
					} else {
						count[m.label("severity")]++
					}
				}
			})
		}
	})
	require.LessOrEqual(t, count["critical"], 1)
	require.LessOrEqual(t, count["warning"], 5)
	require.LessOrEqual(t, count["holiday"], 7)
}

// outage is a simulated incident and the alert that must report it within a deadline. Outages start
// in the third week or later, so that alerts have earlier traffic to compare with.
type outage struct {
	bot, alert string
	day        int
	length     time.Duration
	within     time.Duration
	incident   string // name of a simulator incident; empty if the function below causes the outage
	behavior   func(*simulate.Behavior)
}

func (o outage) from() time.Time {
	return simulationStart.Add(time.Duration(o.day)*oneDay + 13*time.Hour)
}

// explains reports whether a notification concerns the outage's bot, and was sent during the outage or
// within 30 minutes after it. A chat gets its outcome one idle timeout after its last message, so for
// the alerts on outcomes, the outage ends that much later.
func (o outage) explains(m notification) bool {
	if m.label("job") != o.bot || m.at.Before(o.from()) {
		return false
	}
	end := o.from().Add(o.length)
	if m.alert.Name == "BotChatsAbandoned" || m.alert.Name == "BotSegmentUnhealthy" {
		sessions := collectors.Defaults().Session
		end = end.Add(cmp.Or(sessions.IdleTimeouts[m.label("channel")], sessions.IdleTimeout))
	}
	return m.at.Before(end.Add(30 * time.Minute))
}

var outages = []outage{
	{bot: "small", day: 14, length: 2 * time.Hour, incident: "silent-bot", alert: "critical BotSilent 45m", within: 50 * time.Minute},
	{bot: "small", day: 15, length: 5 * time.Hour, incident: "no-traffic", alert: "warning BotTrafficStopped 3h", within: 190 * time.Minute},
	{bot: "busy", day: 14, length: time.Hour, incident: "silent-bot", alert: "critical BotSilent 10m", within: 12 * time.Minute},
	{bot: "busy", day: 15, length: time.Hour, incident: "no-traffic", alert: "critical BotTrafficStopped 8m", within: 11 * time.Minute},
	{bot: "busy", day: 16, length: time.Hour, incident: "slow-answers", alert: "warning BotAnswersSlow", within: 20 * time.Minute},
	{bot: "busy", day: 17, length: 4 * time.Hour, incident: "no-handover", alert: "warning BotHandoverFell learned", within: 2 * time.Hour},
	{bot: "busy", day: 18, length: 2 * time.Hour, incident: "wrong-votes", alert: "warning BotEventsRejectedHigh 30m", within: time.Hour},
	{bot: "busy", day: 21, length: time.Hour, alert: "warning BotModelErrorsHigh learned", within: 15 * time.Minute, behavior: func(b *simulate.Behavior) { b.ModelErrorShare = 0.9 }},
	{bot: "tiny", day: 14, length: 2 * oneDay, incident: "silent-bot", alert: "warning BotSilent 1d", within: 26 * time.Hour},
	{bot: "tiny", day: 18, length: 5 * oneDay, incident: "no-traffic", alert: "warning BotTrafficStopped 3d", within: 4 * oneDay},
}

// Each outage must cause a notification within its deadline. No notification may be sent at other
// times, except within 30 minutes after an outage. With -short, only the small bot is simulated.
func TestOutagesAreNoticed(t *testing.T) {
	alerts := rules.AlertRules(rules.Defaults())
	days := 23
	if testing.Short() {
		days = 16
		alerts = slices.DeleteFunc(alerts, func(a *rules.Alert) bool { return a.Name != "BotSilent" && a.Name != "BotTrafficStopped" })
	}
	isLeftOut := func(bot string) bool {
		return testing.Short() && bot != "small" || testutil.SkipsNightly() && bot == "busy"
	}
	length := time.Duration(days) * oneDay
	server := promtest.Server{From: simulationStart.Add(2 * oneWeek), Until: simulationStart.Add(length), Interval: 5 * time.Minute}
	var sent []notification
	for name := range chatsPerHourByBot {
		if isLeftOut(name) {
			continue
		}
		var incidents []string
		for _, o := range outages {
			if o.bot == name && o.incident != "" {
				incidents = append(incidents, fmt.Sprintf("%s@%s/%s", o.incident, o.from().Format(time.RFC3339), o.length))
			}
		}
		data := writeBotHistory(t, name, length, func(at time.Time, b *simulate.Behavior) {
			for _, o := range outages {
				if o.bot == name && o.behavior != nil && !at.Before(o.from()) && at.Before(o.from().Add(o.length)) {
					o.behavior(b)
				}
			}
		}, incidents...)
		sent = append(sent, notifications(t, data, alerts, server)...)
	}
	for _, m := range sent {
		t.Log(m)
		if !slices.ContainsFunc(outages, func(o outage) bool { return o.explains(m) }) {
			t.Errorf("notification outside any outage: %s", m)
		}
	}
	for _, o := range outages {
		if o.day >= days || isLeftOut(o.bot) {
			continue
		}
		i := slices.IndexFunc(sent, func(m notification) bool {
			return m.label("job") == o.bot && !m.at.Before(o.from()) && m.rule() == o.alert
		})
		if i < 0 {
			t.Errorf("no notification for %s", o.alert)
			continue
		}
		t.Log(o.alert, "after", sent[i].at.Sub(o.from()))
		assert.LessOrEqual(t, sent[i].at.Sub(o.from()), o.within, "%s fires too late", o.alert)
	}
}

// Twenty Prometheus servers restart after twenty minutes of downtime, each at a different offset
// within its scrape interval. The exporter was up the whole time, so no alert may fire.
func TestRestartsAreQuiet(t *testing.T) {
	program, promtool := proctest.Tool(t, "PROMETHEUS"), proctest.Tool(t, "PROMTOOL")
	skipUnlessCheckAlerts(t)
	exporter := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "serve", "--nats.embedded", "--nats.embedded.address=127.0.0.1:0",
		"--storage.path="+t.TempDir(), "--web.listen-address=127.0.0.1:0")))
	exporter.Ready()
	var text strings.Builder
	for ago := 60; ago >= 20; ago-- {
		fmt.Fprintf(&text, "bot_exporter_ready{job=\"bot-exporter\",instance=%q} 1 %d\n", exporter.Address, time.Now().Add(-time.Duration(ago)*time.Minute).Unix())
	}
	file, before := filepath.Join(t.TempDir(), "before.txt"), t.TempDir()
	require.NoError(t, os.WriteFile(file, []byte(text.String()+"# EOF\n"), 0o600))
	proctest.Run(t, exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", file, before))
	shipped, err := filepath.Abs("../../deploy/prometheus/rules/bot-exporter.yml")
	require.NoError(t, err)

	var servers []promServer
	for i := range 20 {
		data := t.TempDir()
		require.NoError(t, os.CopyFS(data, os.DirFS(before)))
		servers = append(servers, startPrometheus(t, program, t.TempDir(), data, fmt.Sprintf("global: {scrape_interval: 1m, evaluation_interval: 1m, external_labels: {server: '%d'}}", i),
			"rule_files: ["+shipped+"]", "scrape_configs: [{job_name: bot-exporter, static_configs: [{targets: ['"+exporter.Address+"']}]}]"))
	}
	pending := 0
	for _, s := range servers {
		// Wait for eight minutes of rule evaluations. Do so in stages, because a single wait would
		// exceed proctest.Timeout.
		for _, minutes := range []float64{2, 4, 6, 8} {
			s.Until("the rules were evaluated", func() bool {
				return s.Value("prometheus_rule_group_iterations_total", `rule_group="`+shipped+`;bot-exporter.alerts"`) >= minutes
			})
		}
		require.Empty(t, s.query(t, "query", `count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[20m]))`))
		pending += len(s.query(t, "query", `last_over_time(ALERTS{alertname="BotExporterDown"}[20m])`))
	}
	require.Positive(t, pending, "no server ever missed the exporter: this test proves nothing")
}
