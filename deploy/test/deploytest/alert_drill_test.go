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
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// Simulated incidents must fire the right alerts, and healthy traffic must resolve them. The test
// runs the exporter, Prometheus and Alertmanager with the shipped files. It shortens only the
// windows and intervals, so that a few minutes of traffic suffice.
func TestAlertDrill(t *testing.T) {
	if os.Getenv("ALERT_DRILL") == "" {
		t.Skip("takes minutes: run by make drill-alerts")
	}
	dir, host := t.TempDir(), proctest.Loopback()
	put := func(path, name string, replace ...string) string {
		name = filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(name, []byte(strings.NewReplacer(replace...).Replace(read(t, path))), 0o600))
		return name
	}
	program := func(name string, args ...string) *proctest.Process {
		return proctest.Start(t, exec.Command(name, args...))
	}

	past := healthyDays()
	url := brokerWithPast(t, past)
	exporter := exporterOf(t, url)
	exporter.Applied(len(past))
	r := alertReceiver{firing: map[string]string{}}
	hook := httptest.NewServer(&r)
	t.Cleanup(hook.Close)
	webhook := "\n    webhook_configs: [{url: \"" + hook.URL + "\", send_resolved: true}]\n"
	alertmanager := proctest.Listening(program(proctest.Tool(t, "ALERTMANAGER"), "--storage.path="+dir+"/alerts", "--web.listen-address="+host+":0",
		"--cluster.listen-address=", "--config.file="+put(filepath.Join(deploy, "alertmanager/alertmanager.yml"), "alertmanager.yml",
			"group_wait: 30s", "group_wait: 1s", "group_wait: 3m", "group_wait: 10s", "group_interval: 5m", "group_interval: 5s",
			"group_interval: 30m", "group_interval: 5s",
			"- name: assistant\n", "- name: assistant"+webhook, "- name: operations\n", "- name: operations"+webhook)))

	succeeds(t, root, "go", "run", "./cmd/bot-dashboards", "generate", "--out="+dir, "--config=deploy/test/deploytest/testdata/drill.yml")
	rules, err := filepath.Glob(dir + "/prometheus/rules/*.yml")
	require.NoError(t, err)
	require.NotEmpty(t, rules)
	for _, file := range rules {
		require.NoError(t, os.WriteFile(file, []byte(shortenRules(t, read(t, file))), 0o600))
	}
	prometheusConfig := put(filepath.Join(deploy, "prometheus/prometheus.yml"), "prometheus/prometheus.yml",
		"_interval: 1m", "_interval: 5s", "bot-exporter:9850", exporter.Address, "alertmanager:9093", alertmanager.Address, "localhost:9090", host+":9090")
	promserver.Start(t, promserver.Options{ConfigFile: prometheusConfig, Address: host + ":9090"})

	// The exporter needs 20 minutes to confirm a recovery. TestIncidentSendsOneNotification checks with the same programs that
	// learned alerts resolve, by starting the recovery in the past of the stream.
	learned := []string{"BotCSATDropped", "BotEvaluationScoreDropped", "BotFallbackRateHigh", "BotNegativeFeedbackHigh"}
	for i, traffic := range []struct {
		what  string
		flags []string
		fires []string // alerts that must fire for both bots
		held  []string // alerts of an earlier incident that may continue
	}{
		{"80 % of chats ask for a human, ratings are low, and the provider of the models has an outage",
			[]string{"--handover-share=0.8", "--csat-mean=1.8", "--model-error-share=0.7"},
			[]string{"BotCSATDropped", "BotCSATLow", "BotHandoverRateHigh", "BotModelErrorsHigh"}, nil},
		{"the bots greet and do not answer, and nobody can ask for a human",
			[]string{"--incident=silent-bot@2026-01-06T10:00:00Z/100h", "--incident=no-handover@2026-01-06T10:00:00Z/100h"}, []string{"BotChatsAbandoned", "BotSilent"},
			learned},
		{"all is well", []string{"--model-error-share=0.01"}, nil, append(learned, "BotChatsAbandoned")},
	} {
		t.Log(traffic.what)
		var want []string
		for _, name := range traffic.fires {
			want = append(want, name+" bank", name+" shop")
		}
		// Use a steady rate and a fixed start in the middle of a working day, so that the result
		// does not depend on the local time.
		users := simulated(t, url, append([]string{"--rate=280", "--start=2026-01-06T10:00:00Z", fmt.Sprintf("--seed=%d", i)}, traffic.flags...)...)
		isHeld := func(alert string) bool { return slices.Contains(traffic.held, strings.Fields(alert)[0]) }
		asWanted := func() bool { return slices.Equal(want, slices.DeleteFunc(r.alerts(), isHeld)) }
		proctest.Until(t, "these alerts fire: "+fmt.Sprint(want), asWanted, func() string { return fmt.Sprint(r.alerts()) })
		users.Kill()
	}
}

// healthyDays returns the events of the simulated bots in the last three days.
func healthyDays() (past []embedded.Message) {
	now := time.Now()
	sim := simulate.New(simulate.Config{
		Seed: 100, Start: now.AddDate(0, 0, -3), ChatsPerHour: 150,
		Adjust: func(_ time.Time, _, _ string, b *simulate.Behavior) { b.ModelErrorShare = 0.01 },
	})
	for at, e := sim.Next(); at.Before(now); at, e = sim.Next() {
		past = append(past, storedMessage(e, at))
	}
	return past
}

// shortenRules shortens the durations in a rule file that no setting changes.
func shortenRules(t *testing.T, file string) string {
	t.Helper()
	rules := strings.SplitAfter(file, "- alert: ")
	for i, rule := range rules {
		if strings.Contains(rule, "baseline: fixed") {
			rules[i] = speedUp(t, rule, 250*time.Millisecond)
		}
	}
	file = interval.ReplaceAllString(strings.Join(rules, ""), "interval: 5s")
	// Otherwise, an alert would keep the threshold of its hysteresis for an hour after it has resolved.
	return regexp.MustCompile(`(ALERTS\{.*?\})\[1h\]`).ReplaceAllString(file, "$1[15s]")
}

// alertReceiver is a webhook receiver for Alertmanager.
type alertReceiver struct {
	mu     sync.Mutex
	firing map[string]string // "alertname bot" by fingerprint
}

func (r *alertReceiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var message struct {
		Alerts []struct {
			Status, Fingerprint string
			Labels              map[string]string
		}
	}
	if err := json.NewDecoder(request.Body).Decode(&message); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range message.Alerts {
		delete(r.firing, a.Fingerprint)
		if a.Status == "firing" {
			r.firing[a.Fingerprint] = a.Labels["alertname"] + " " + a.Labels["bot"]
		}
	}
}

// alerts returns the firing alerts, once per bot regardless of the number of channels.
func (r *alertReceiver) alerts() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Compact(slices.Sorted(maps.Values(r.firing)))
}
