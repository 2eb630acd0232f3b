package deploytest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// During an incident, the windows of an alert start and stop firing in turn. Each receiver must get
// one notification when the incident starts and one when it ends. The test runs Prometheus with the
// shipped incident rules, and Alertmanager with the shipped routes and inhibit rules. The alerts are
// critical, so that the pager is covered too.
func TestIncidentSendsOneNotification(t *testing.T) {
	incidents := scriptIncidents(t)
	received := &notificationLog{statuses: map[string][]string{}}
	alertmanager := alertmanagerWithWebhook(t, received)
	incidents.sendAlertsTo(t, alertmanager)

	want := map[string][]string{}
	for name := range incidents.windows {
		team := "assistant"
		if name == "BotModelErrorsHigh" || name == "BotToolErrorsHigh" {
			team = "operations"
		}
		want[name+" to "+team] = []string{"firing"}
		want[name+" to pager"] = []string{"firing"}
	}
	awaitNotifications := func(each int) {
		t.Helper()
		proctest.Until(t, "every receiver is notified", func() bool {
			got := received.all()
			return !slices.ContainsFunc(slices.Collect(maps.Keys(want)), func(key string) bool { return len(got[key]) < each })
		}, func() string { return fmt.Sprint(received.all()) })
		require.Equal(t, want, received.all(), "step %d", incidents.step.Load())
	}

	for step := 1; step <= incidents.steps; step++ {
		incidents.step.Store(int64(step))
		firing := incidents.awaitAlerts(t, alertmanager)
		awaitGroupFlushes(t, alertmanager, firing)
		awaitNotifications(1)
	}
	incidents.step.Store(0)
	for key := range want {
		want[key] = append(want[key], "resolved")
	}
	awaitNotifications(2)
}

// scriptedIncidents controls which windows of the alerts with an incident rule fire.
type scriptedIncidents struct {
	rules   []map[string]any
	windows map[string][]*rules.Alert // by alert name
	steps   int
	step    atomic.Int64 // nothing fires at step 0
}

// scriptIncidents replaces the query of each window with a gauge that the test sets.
func scriptIncidents(t *testing.T) *scriptedIncidents {
	t.Helper()
	s := &scriptedIncidents{windows: map[string][]*rules.Alert{}}
	earlier := map[string][]*rules.Alert{}
	for _, a := range rules.AlertRules(rules.Defaults()) {
		if !a.Incident {
			earlier[a.Name] = append(earlier[a.Name], a)
			continue
		}
		s.windows[a.Name] = earlier[a.Name]
		s.steps = max(s.steps, 2*len(earlier[a.Name])-1)
		for i, w := range earlier[a.Name] {
			// last_over_time keeps a failed scrape on a busy machine from ending the incident.
			expr := fmt.Sprintf(`max without (instance, rule) (last_over_time(window_fires{bot=%q,rule="%d"}[1h])) == 1`, a.Name, i)
			s.rules = append(s.rules, criticalRule(w, expr))
		}
		expr, err := a.Expr.PromQL()
		require.NoError(t, err)
		incident := criticalRule(a, expr)
		incident["keep_firing_for"] = "2s"
		s.rules = append(s.rules, incident)
	}
	require.Contains(t, s.windows, "BotHandoverRateHigh")
	return s
}

func criticalRule(a *rules.Alert, expr string) map[string]any {
	labels := maps.Clone(a.Labels)
	labels["severity"] = "critical"
	return map[string]any{"alert": a.Name, "expr": expr, "labels": labels}
}

// fires reports whether the given window of an alert fires at the current step. Each window starts
// one step before the previous window stops, and the last window fires until the incident ends.
func (s *scriptedIncidents) fires(name string, window int) bool {
	step := int(s.step.Load())
	if step == 0 || step < 2*window {
		return false
	}
	return step <= 2*window+2 || window == len(s.windows[name])-1
}

// ServeHTTP serves the gauges. Each alert has its own bot, so that the alerts do not inhibit each other.
func (s *scriptedIncidents) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4")
	for name, windows := range s.windows {
		for i, a := range windows {
			value := 0
			if s.fires(name, i) {
				value = 1
			}
			labels := fmt.Sprintf(`bot=%q,rule="%d"`, name, i)
			for _, label := range a.Expr.Labels() {
				if label != "job" && label != "bot" {
					labels += "," + label + `="one"`
				}
			}
			fmt.Fprintf(w, "window_fires{%s} %d\n", labels, value)
		}
	}
}

func (s *scriptedIncidents) sendAlertsTo(t *testing.T, alertmanager *proctest.Server) {
	t.Helper()
	target := httptest.NewServer(s)
	t.Cleanup(target.Close)
	dir := t.TempDir()
	groups, err := yaml.Marshal(map[string]any{"groups": []any{map[string]any{"name": "incidents", "rules": s.rules}}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(dir+"/rules.yml", groups, 0o600))
	config := fmt.Sprintf(`{global: {scrape_interval: 1s, evaluation_interval: 500ms}, rule_files: [rules.yml],
  alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]},
  scrape_configs: [{job_name: bots, static_configs: [{targets: [%q]}]}]}`, alertmanager.Address, target.Listener.Addr())
	require.NoError(t, os.WriteFile(dir+"/prometheus.yml", []byte(config), 0o600))
	prometheus := promserver.Start(t, promserver.Options{ConfigFile: dir + "/prometheus.yml"})
	proctest.Until(t, "Prometheus has discovered Alertmanager", func() bool {
		_, body := prometheus.Get("/api/v1/alertmanagers")
		return strings.Contains(body, alertmanager.Address)
	}, nil)
}

// awaitAlerts waits until Alertmanager has exactly the windows of the current step, and returns their number.
func (s *scriptedIncidents) awaitAlerts(t *testing.T, alertmanager *proctest.Server) int {
	t.Helper()
	describe := func(name string, labels map[string]string) string {
		return name + " " + labels["window"] + " " + labels["baseline"]
	}
	var want, got []string
	for name, windows := range s.windows {
		for i, a := range windows {
			if s.fires(name, i) {
				want = append(want, describe(name, a.Labels))
			}
		}
	}
	slices.Sort(want)
	proctest.Until(t, fmt.Sprint("Alertmanager has the alerts ", want), func() bool {
		var alerts []struct{ Labels map[string]string }
		_, body := alertmanager.Get("/api/v2/alerts")
		require.NoError(t, json.Unmarshal([]byte(body), &alerts), body)
		got = nil
		for _, a := range alerts {
			if a.Labels["window"] != "now" {
				got = append(got, describe(a.Labels["alertname"], a.Labels))
			}
		}
		slices.Sort(got)
		return slices.Equal(want, got)
	}, func() string { return fmt.Sprint(got) })
	return len(want)
}

// awaitGroupFlushes waits until Alertmanager has had the chance to notify about the firing windows.
// Each time that it flushes a group, it counts the group's inhibited alerts.
func awaitGroupFlushes(t *testing.T, alertmanager *proctest.Server, windows int) {
	t.Helper()
	const receivers, flushes = 2, 2
	counter := regexp.MustCompile(`(?m)^alertmanager_notifications_suppressed_total\{reason="inhibition"\} (\d+)$`)
	inhibited := func() (n int) {
		_, body := alertmanager.Get("/metrics")
		if m := counter.FindStringSubmatch(body); m != nil {
			n, _ = strconv.Atoi(m[1]) // the pattern matches only digits
		}
		return n
	}
	want := inhibited() + windows*receivers*flushes
	proctest.Until(t, "Alertmanager inhibits the windows", func() bool { return inhibited() >= want }, nil)
}

// alertmanagerWithWebhook starts Alertmanager with the shipped configuration, shorter timers, and
// the same webhook for all receivers.
func alertmanagerWithWebhook(t *testing.T, webhook http.Handler) *proctest.Server {
	t.Helper()
	program, dir := proctest.Tool(t, "ALERTMANAGER"), t.TempDir()
	hook := httptest.NewServer(webhook)
	t.Cleanup(hook.Close)
	config := read(t, filepath.Join(deploy, "alertmanager/alertmanager.yml"))
	config = regexp.MustCompile(`group_wait: \w+`).ReplaceAllString(config, "group_wait: 10s")
	config = regexp.MustCompile(`group_interval: \w+`).ReplaceAllString(config, "group_interval: 500ms")
	config = regexp.MustCompile(`(?m)^  - name: \w+$`).ReplaceAllString(config, "$0\n    webhook_configs: [{url: '"+hook.URL+"'}]")
	require.NoError(t, os.WriteFile(dir+"/alertmanager.yml", []byte(config), 0o600))
	server := proctest.Listening(proctest.Start(t, exec.Command(program, "--config.file="+dir+"/alertmanager.yml",
		"--storage.path="+dir, "--web.listen-address=127.0.0.1:0", "--cluster.listen-address=")))
	server.Ready()
	return server
}

// notificationLog is a webhook that records the status of each notification.
type notificationLog struct {
	mu       sync.Mutex
	statuses map[string][]string // by "ALERT to RECEIVER"
}

func (l *notificationLog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var message struct {
		Receiver, Status string
		GroupLabels      map[string]string
	}
	if err := json.NewDecoder(r.Body).Decode(&message); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	key := message.GroupLabels["alertname"] + " to " + message.Receiver
	l.statuses[key] = append(l.statuses[key], message.Status)
}

func (l *notificationLog) all() map[string][]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.statuses)
}
