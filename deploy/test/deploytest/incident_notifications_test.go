package deploytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// Each receiver must get one notification when an incident starts and one when it ends, although the bot
// has a quiet night and Alertmanager restarts. The events go through NATS, the exporter,
// Prometheus and Alertmanager. The CSAT alert is critical, so that the pager is covered too.
func TestIncidentSendsOneNotification(t *testing.T) {
	testutil.Slow(t)
	received := &notificationLog{}
	startAlertmanager := alertmanagerWithWebhook(t, received, "1s")
	alertmanager := startAlertmanager()
	bot := newRatedBot(t)
	exporter := exporterOf(t, bot.conn.ConnectedUrl())
	exporter.Applied(bot.events)
	prometheus := startFastPrometheus(t, alertmanager, exporter)
	prometheus.await(collectors.BaselineDeviation.Name)
	prometheus.loadRules(`rules: {alerts: {BotCSATDropped: {severity: critical}}}`, "handover", "satisfaction")
	want := []string{
		"firing BotCSATDropped learned to assistant", "firing BotCSATDropped learned to pager", "firing BotHandoverRateHigh learned to assistant",
	}
	received.await(t, want)

	const since = `since \w+ \d+ \d\d:\d\d UTC`
	const noCause = `(?: No single cause stands out so far\.)?$` // the search may still be running
	handovers := received.figures(t, `^Bot shop on web: (\d+) of (\d+) chats had a handover `+since+`, where (\d+) are usual\.`+noCause)
	assert.Equal(t, []float64{0.8 * incidentChats, incidentChats + 1}, handovers[:2])
	assert.InDelta(t, 0.1, handovers[2]/handovers[1], 0.01)
	ratings := received.figures(t, `^Bot shop on web: (\d+) CSAT ratings averaged (\S+) `+since+`, where (\S+) is usual\.`+noCause)
	assert.InDeltaSlice(t, []float64{incidentChats + 1, 2, 4}, ratings, 0.02)

	alertmanager.Until("it has recorded the notifications", func() bool { return flushes(alertmanager) >= 3*len(want) })
	require.Zero(t, alertmanager.Stop(syscall.SIGTERM))
	alertmanager = startAlertmanager()
	alertmanager.Until("it has had the chance to notify again", func() bool { return flushes(alertmanager) >= 3*len(want) })
	received.await(t, want)

	bot.publish(2*incidentChats, usualChats)
	prometheus.await(`absent(ALERTS)`)
	for _, firing := range want {
		want = append(want, strings.Replace(firing, "firing", "resolved", 1))
	}
	received.await(t, want)
}

// chatQuality describes the chats of a [ratedBot].
type chatQuality struct {
	handoversInTen int
	rating         uint8
}

var usualChats, badChats = chatQuality{1, 4}, chatQuality{8, 2}

// ratedBot is a bot whose chats all have a CSAT rating.
type ratedBot struct {
	t      *testing.T
	conn   *nats.Conn
	events int
}

// incidentChats is the number of bad chats in the incident of a [ratedBot].
const incidentChats = 200

// newRatedBot starts a NATS server whose stream has eight days of usual chats, an incident, and then ten quiet hours.
func newRatedBot(t *testing.T) *ratedBot {
	t.Helper()
	b := &ratedBot{t: t}
	start := time.Now().Add(-12 * time.Hour)
	var past []embedded.Message
	for ago := 8 * 24 * time.Hour; ago > 0; ago -= time.Hour {
		past = append(past, b.chats(start.Add(-ago), 30, usualChats)...)
	}
	for i := range time.Duration(incidentChats / 10) {
		past = append(past, b.chats(start.Add(i*5*time.Minute), 10, badChats)...)
	}
	// A recovery must last for some time, so it begins with a chat before the quiet hours.
	past = append(past, b.chats(start.Add(2*time.Hour), 1, chatQuality{0, usualChats.rating})...)
	var err error
	b.conn, err = nats.Connect(brokerWithPast(t, past))
	require.NoError(t, err)
	t.Cleanup(b.conn.Close)
	return b
}

func (b *ratedBot) chats(at time.Time, count int, quality chatQuality) (list []embedded.Message) {
	for i := range count {
		kinds := []event.Kind{event.MessageUser, event.MessageBot}
		if i%10 < quality.handoversInTen {
			kinds = append(kinds, event.HandoverRequested)
		}
		chat := strconv.Itoa(b.events)
		for _, kind := range append(kinds, event.CSATSubmitted) {
			b.events++
			e := event.New(kind, "/shop", strconv.Itoa(b.events), at)
			e.Bot, e.Channel = "shop", "web"
			e.Chat, e.User = chat, chat
			e.Message = e.ID
			e.Via = event.ViaTicket
			e.Score, e.Scale = quality.rating, 5
			list = append(list, storedMessage(&e, at))
		}
	}
	return list
}

func (b *ratedBot) publish(count int, quality chatQuality) {
	for _, m := range b.chats(time.Now(), count, quality) {
		_, err := b.conn.Request(m.Subject, m.Data, proctest.Timeout)
		require.NoError(b.t, err)
	}
}

// fastPrometheus is a server for which a minute takes minuteLength.
type fastPrometheus struct {
	*proctest.Server
	t   *testing.T
	dir string
}

const minuteLength = 500 * time.Millisecond

func alertingConfig(scrapeInterval time.Duration, ruleFiles string, alertmanager *proctest.Server, exporters ...*proctest.Server) string {
	var targets []string
	for _, exporter := range exporters {
		targets = append(targets, strconv.Quote(exporter.Address))
	}
	return fmt.Sprintf(`{global: {scrape_interval: %s}, rule_files: [%q],
  alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]},
  scrape_configs: [{job_name: bots, static_configs: [{targets: [%s]}]}]}`, scrapeInterval, ruleFiles, alertmanager.Address, strings.Join(targets, ","))
}

func startFastPrometheus(t *testing.T, alertmanager *proctest.Server, exporters ...*proctest.Server) fastPrometheus {
	t.Helper()
	dir := t.TempDir()
	config := alertingConfig(minuteLength, dir+"/*.yml", alertmanager, exporters...)
	return fastPrometheus{promserver.Start(t, promserver.Options{Config: config, Flags: []string{"--rules.alert.resend-delay=5s"}}), t, dir}
}

// loadRules loads the modules' rules for a configuration of bot-dashboards.
func (p fastPrometheus) loadRules(config string, modules ...string) {
	cfg, _, err := dashboards.Load(strings.NewReader(config))
	require.NoError(p.t, err)
	files, err := rules.Generate(cfg.Rules)
	require.NoError(p.t, err)
	for _, module := range modules {
		text := speedUp(p.t, string(files["prometheus/rules/bot-"+module+".yml"]), minuteLength)
		require.NoError(p.t, os.WriteFile(filepath.Join(p.dir, module+".yml"), []byte(text), 0o600))
	}
	p.Signal(syscall.SIGHUP)
}

func (p fastPrometheus) has(query string) bool {
	_, answer := p.Get("/api/v1/query?query=" + url.QueryEscape(query))
	return strings.Contains(answer, `"value"`)
}

func (p fastPrometheus) await(query string) {
	p.Until(query, func() bool { return p.has(query) })
}

// flushes returns how often Alertmanager has decided whether to notify about a group.
func flushes(alertmanager *proctest.Server) int {
	return strings.Count(alertmanager.Err.String(), "msg=flushing")
}

// alertmanagerWithWebhook returns a function that starts Alertmanager with the shipped configuration, shorter
// timers, and the same webhook for all receivers. Each start uses the same address and storage.
func alertmanagerWithWebhook(t *testing.T, webhook http.Handler, groupWait string) func() *proctest.Server {
	t.Helper()
	program, dir := proctest.Tool(t, "ALERTMANAGER"), t.TempDir()
	hook := httptest.NewServer(webhook)
	t.Cleanup(hook.Close)
	config := read(t, filepath.Join(deploy, "alertmanager/alertmanager.yml"))
	config = regexp.MustCompile(`group_wait: \w+`).ReplaceAllString(config, "group_wait: "+groupWait)
	config = regexp.MustCompile(`group_interval: \w+`).ReplaceAllString(config, "group_interval: 500ms")
	config = regexp.MustCompile(`(?m)^  - name: \w+$`).ReplaceAllString(config, "$0\n    webhook_configs: [{url: '"+hook.URL+"'}]")
	require.NoError(t, os.WriteFile(dir+"/alertmanager.yml", []byte(config), 0o600))
	address := proctest.Loopback() + ":0"
	return func() *proctest.Server {
		server := proctest.Listening(proctest.Start(t, exec.Command(program, "--config.file="+dir+"/alertmanager.yml",
			"--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=", "--log.level=debug")))
		server.Ready()
		address = server.Address
		return server
	}
}

// notificationLog is a webhook that records the alerts in each notification.
type notificationLog struct {
	mu     sync.Mutex
	alerts []string // "STATUS ALERT BASELINE to RECEIVER"
	texts  []string // the summary and the description, each on one line
}

func (l *notificationLog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var message struct {
		Receiver string
		Alerts   []struct {
			Status              string
			Labels, Annotations map[string]string
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&message); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range message.Alerts {
		l.alerts = append(l.alerts, fmt.Sprintf("%s %s %s to %s", a.Status, a.Labels["alertname"], a.Labels["baseline"], message.Receiver))
		l.texts = append(l.texts, a.Annotations["summary"]+"\n"+a.Annotations["description"])
	}
}

func (l *notificationLog) all() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.alerts)
}

// await waits for the given notifications, and fails if there are others.
func (l *notificationLog) await(t *testing.T, want []string) {
	t.Helper()
	proctest.Until(t, "every receiver is notified", func() bool { return len(l.all()) >= len(want) }, func() string { return fmt.Sprint(l.all()) })
	require.ElementsMatch(t, want, l.all())
}

// figures returns the numbers that a pattern captures in the first matching summary.
func (l *notificationLog) figures(t *testing.T, pattern string) (numbers []float64) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	match := regexp.MustCompile("(?m)" + pattern).FindStringSubmatch(strings.Join(l.texts, "\n"))
	require.NotNil(t, match, "no summary matches %s: %q", pattern, l.texts)
	t.Log(match[0])
	for _, text := range match[1:] {
		number, err := strconv.ParseFloat(text, 64)
		require.NoError(t, err)
		numbers = append(numbers, number)
	}
	return numbers
}

// assertShownInREADME checks that the README's notification has been received, apart from the time and the figures.
func (l *notificationLog) assertShownInREADME(t *testing.T) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	shown := inREADME(t, `(?m)^> \*\*(.*)\*\*$`)[0]
	varying := regexp.MustCompile(`\w+ \d+ \d\d:\d\d UTC|\d+ of \d+|\d+ are usual`)
	var received []string
	for _, text := range l.texts {
		summary, _, _ := strings.Cut(text, "\n")
		received = append(received, varying.ReplaceAllString(summary, "X"))
	}
	assert.Contains(t, received, varying.ReplaceAllString(shown, "X"), "copy the notification on handovers into the README: %q", l.texts)
}
