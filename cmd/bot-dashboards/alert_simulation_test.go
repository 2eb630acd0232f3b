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
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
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

// writeBotHistory simulates one bot and writes its metrics into a directory as Prometheus blocks.
// It writes only the metrics that the given alerts read.
func writeBotHistory(t *testing.T, data string, alerts []*rules.Alert, name string, length time.Duration, adjust func(time.Time, *simulate.Behavior), incidents ...string) {
	t.Helper()
	var list simulate.Incidents
	for _, i := range incidents {
		require.NoError(t, list.Set(i))
	}
	set := collectors.New(collectors.Defaults())
	recorder, ctx := backfill.Record(t.Context(), set, backfill.Range{Step: time.Minute, Filter: func(d *metric.Def) bool {
		return slices.ContainsFunc(alerts, func(a *rules.Alert) bool { return slices.Contains(a.Expr.Defs(), d) })
	}}, oneWeek, t.TempDir())
	defer recorder.Close()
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
	for at, e := sim.Next(); at.Before(end); at, e = sim.Next() {
		var reject *event.Reject
		if e.Kind == event.CSATSubmitted { // CSAT ratings are the only events that the simulator makes invalid
			var read event.Event
			errors.As(decoder.Decode(nil, e.AppendJSON(nil, ""), &read), &reject)
		}
		set.Apply(at.UnixNano(), e, reject)
	}
	history, err := recorder.History(end)
	require.NoError(t, err)
	blocks, err := backfill.NewBlockWriter(data, []backfill.Label{{Name: "job", Value: name}, {Name: "instance", Value: "a"}}, false)
	require.NoError(t, err)
	require.NoError(t, blocks.Write(ctx, history))
}

// notification is the message that Alertmanager sends when an alert starts firing and is not
// inhibited. For an alert with an incident rule, it names the rule that started the incident.
type notification struct {
	alert   *rules.Alert
	subject string
	at      time.Time
}

func (m notification) String() string {
	return fmt.Sprintf("%s %s %s of %s on %s", m.alert.Severity, m.alert.Name, m.alert.Suffix, m.subject, m.at.Format(timeLayout))
}

// ruleFiring is a period in which a rule fires, including its keep_firing_for time.
type ruleFiring struct {
	rule *rules.Alert
	firingPeriod
}

// notifications returns the notifications that Alertmanager would send in the checker's time range.
func (c *checker) notifications(t *testing.T, alerts []*rules.Alert) []notification {
	t.Helper()
	type alertID struct{ name, subject string }
	firings, incidentRules := map[alertID][]ruleFiring{}, map[string]*rules.Alert{}
	for _, a := range alerts {
		if a.Incident {
			incidentRules[a.Name] = a
			continue
		}
		found, err := c.firings(t.Context(), a)
		require.NoError(t, err)
		for subject, timeline := range found {
			id := alertID{a.Name, subject}
			for _, p := range timeline.fired {
				p.until = p.until.Add(time.Duration(a.KeepFiring))
				firings[id] = append(firings[id], ruleFiring{a, p})
			}
		}
	}
	var sent []notification
	for id, list := range firings {
		if rule := incidentRules[id.name]; rule != nil {
			sent = append(sent, notifyOncePerIncident(id.subject, list, time.Duration(rule.KeepFiring))...)
		} else {
			sent = append(sent, notifyOfShortestWindow(id.subject, list)...)
		}
	}
	slices.SortFunc(sent, func(a, b notification) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.String(), b.String()))
	})
	return sent
}

// notifyOncePerIncident returns the notifications of an alert that has an incident rule. That rule
// inhibits the others, and fires until all of them have been resolved for its keep_firing_for time.
func notifyOncePerIncident(subject string, firings []ruleFiring, keepFiring time.Duration) []notification {
	slices.SortStableFunc(firings, func(a, b ruleFiring) int { return a.from.Compare(b.from) })
	var sent []notification
	var resolved time.Time
	for _, f := range firings {
		if f.from.After(resolved) {
			sent = append(sent, notification{f.rule, subject, f.from})
		}
		if end := f.until.Add(keepFiring); end.After(resolved) {
			resolved = end
		}
	}
	return sent
}

// notifyOfShortestWindow returns the notifications of an alert without an incident rule. The firings
// must be in order of increasing window length, because a rule inhibits those with longer windows.
func notifyOfShortestWindow(subject string, firings []ruleFiring) []notification {
	var sent []notification
	for i, f := range firings {
		at := f.from
		for _, earlier := range firings[:i] {
			if !at.Before(earlier.from) && !at.After(earlier.until) {
				at = earlier.until.Add(time.Minute)
			}
		}
		if !at.After(f.until) {
			sent = append(sent, notification{f.rule, subject, at})
		}
	}
	return sent
}

// Ten healthy weeks, with a public holiday and two bot restarts per week, cause almost no
// notifications.
func TestHealthyWeeks(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	skipUnlessCheckAlerts(t)
	_, alerts, err := rules.Rules(rules.Defaults())
	require.NoError(t, err)
	const weeks = 10
	dir, data := t.TempDir(), t.TempDir()
	ordinary := []string{"holiday@2026-02-05T00:00:00Z/24h"}
	for w := range weeks {
		ordinary = append(ordinary, "silent-bot@"+simulationStart.AddDate(0, 0, 7*w+1).Format(time.DateOnly)+"T14:00:00Z/4m",
			"no-traffic@"+simulationStart.AddDate(0, 0, 7*w+3).Format(time.DateOnly)+"T10:00:00Z/4m")
	}
	for name := range chatsPerHourByBot {
		writeBotHistory(t, data, alerts, name, weeks*oneWeek, nil, ordinary...)
	}
	c := &checker{startPrometheus(t, program, dir, data).api(t), simulationStart.Add(weeks * oneWeek), weeks * oneWeek}
	count := map[string]int{}
	for _, m := range c.notifications(t, alerts) {
		t.Log(m)
		count[m.alert.Severity]++
	}
	require.LessOrEqual(t, count["critical"], 1)
	require.LessOrEqual(t, count["warning"], 5)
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
	if !strings.HasPrefix(m.subject, o.bot) || m.at.Before(o.from()) {
		return false
	}
	end := o.from().Add(o.length)
	if m.alert.Name == "BotChatsAbandoned" || m.alert.Name == "BotSegmentUnhealthy" {
		channel := strings.Fields(m.subject)[2] // after the job and the bot
		sessions := collectors.Defaults().Session
		end = end.Add(cmp.Or(sessions.IdleTimeouts[channel], sessions.IdleTimeout))
	}
	return m.at.Before(end.Add(30 * time.Minute))
}

var outages = []outage{
	{bot: "small", day: 14, length: 2 * time.Hour, incident: "silent-bot", alert: "critical BotSilent 45m", within: 50 * time.Minute},
	{bot: "small", day: 15, length: 5 * time.Hour, incident: "no-traffic", alert: "warning BotTrafficStopped 3h", within: 190 * time.Minute},
	{bot: "busy", day: 14, length: time.Hour, incident: "silent-bot", alert: "critical BotSilent 10m", within: 12 * time.Minute},
	{bot: "busy", day: 15, length: time.Hour, incident: "no-traffic", alert: "critical BotTrafficStopped 8m", within: 11 * time.Minute},
	{bot: "busy", day: 16, length: time.Hour, incident: "slow-answers", alert: "warning BotAnswersSlow", within: 20 * time.Minute},
	{bot: "busy", day: 17, length: 4 * time.Hour, incident: "no-handover", alert: "warning BotHandoverFell", within: 2 * time.Hour},
	{bot: "busy", day: 18, length: 2 * time.Hour, incident: "wrong-votes", alert: "warning BotEventsRejectedHigh 30m", within: time.Hour},
	{bot: "busy", day: 21, length: time.Hour, alert: "warning BotModelErrorsHigh 30m usual", within: 15 * time.Minute, behavior: func(b *simulate.Behavior) { b.ModelErrorShare = 0.9 }},
	{bot: "tiny", day: 14, length: 2 * oneDay, incident: "silent-bot", alert: "warning BotSilent 1d", within: 26 * time.Hour},
	{bot: "tiny", day: 18, length: 5 * oneDay, incident: "no-traffic", alert: "warning BotTrafficStopped 3d", within: 4 * oneDay},
}

// Each outage must cause a notification within its deadline. No notification may be sent at other
// times, except within 30 minutes after an outage. With -short, only the small bot is simulated.
func TestOutagesAreNoticed(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	_, alerts, err := rules.Rules(rules.Defaults())
	require.NoError(t, err)
	last := 22
	if testing.Short() {
		last = 15
		alerts = slices.DeleteFunc(alerts, func(a *rules.Alert) bool { return a.Name != "BotSilent" && a.Name != "BotTrafficStopped" })
	}
	dir, data := t.TempDir(), t.TempDir()
	for name := range chatsPerHourByBot {
		if testing.Short() && name != "small" {
			continue
		}
		var incidents []string
		for _, o := range outages {
			if o.bot == name && o.incident != "" {
				incidents = append(incidents, fmt.Sprintf("%s@%s/%s", o.incident, o.from().Format(time.RFC3339), o.length))
			}
		}
		writeBotHistory(t, data, alerts, name, time.Duration(last+1)*oneDay, func(at time.Time, b *simulate.Behavior) {
			for _, o := range outages {
				if o.bot == name && o.behavior != nil && !at.Before(o.from()) && at.Before(o.from().Add(o.length)) {
					o.behavior(b)
				}
			}
		}, incidents...)
	}
	c := &checker{startPrometheus(t, program, dir, data).api(t), simulationStart.Add(time.Duration(last+1) * oneDay), time.Duration(last-13) * oneDay}
	sent := c.notifications(t, alerts)
	for _, m := range sent {
		t.Log(m)
		if !slices.ContainsFunc(outages, func(o outage) bool { return o.explains(m) }) {
			t.Errorf("notification outside any outage: %s", m)
		}
	}
	for _, o := range outages {
		if o.day > last || testing.Short() && o.bot != "small" {
			continue
		}
		i := slices.IndexFunc(sent, func(m notification) bool {
			return strings.HasPrefix(m.subject, o.bot) && !m.at.Before(o.from()) && strings.HasPrefix(m.String(), o.alert)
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
