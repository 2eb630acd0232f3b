package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/badmodel"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

const likelyCause = "Likely cause: " + badmodel.Cause + "."

// replicaWithMapping returns a function that starts an exporter, always with the same address and storage.
func replicaWithMapping(t *testing.T, url string) func() *proctest.Server {
	args := []string{"--nats.url=" + url, "--storage.path=" + t.TempDir(), "--mapping.file=" + testutil.TempFile(t, "own.jq", badmodel.Mapping)}
	address := proctest.Loopback() + ":0"
	return func() *proctest.Server {
		server := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), append(args, "--web.listen-address="+address)...)))
		server.Ready()
		address = server.Address
		return server
	}
}

// The rules run 120 times faster than usual, but the search does not, so they are loaded once it has an answer.
func TestNotificationNamesTheCauseWithReplicasAndAMapping(t *testing.T) {
	testutil.Slow(t)
	bots := &badmodel.Bots{Count: 1, ChatsPerDay: 300, OwnJSON: true}
	url := brokerWithPast(t, slices.Collect(bots.Week(10*time.Hour)))
	startFirst := replicaWithMapping(t, url)
	first, second := startFirst(), replicaWithMapping(t, url)()
	received := &notificationLog{}
	alertmanager := alertmanagerWithWebhook(t, received, "1s")()
	prometheus := startFastPrometheus(t, alertmanager, first, second)
	answers := fmt.Sprintf("count(%s{cause=%q})", collectors.IncidentCause.Name, badmodel.Cause)
	prometheus.await(answers + " == 4")
	prometheus.loadRules("rules: {}", "handover")
	want := slices.Repeat([]string{"firing BotHandoverRateHigh learned to assistant"}, 2)
	received.await(t, want)
	received.assertAllContain(t, likelyCause)
	received.assertShownInREADME(t)

	first.Kill()
	require.Zero(t, second.Stop(syscall.SIGTERM))
	prometheus.await("absent(" + answers + ")")
	startFirst()
	prometheus.await(answers + " == 2")
	before := flushes(alertmanager)
	alertmanager.Until("it has had the chance to notify again", func() bool { return flushes(alertmanager) >= before+3 })
	received.await(t, want)
}

// The incident opens while the servers run, and the rules have their real intervals. Alertmanager waits a little less than
// the supplied route.
func TestAlertDrillNamesTheCauseInTheFirstNotification(t *testing.T) {
	if os.Getenv("ALERT_DRILL") == "" {
		t.Skip("takes minutes: run by make drill-alerts")
	}
	bots := &badmodel.Bots{Count: 1, ChatsPerDay: 1000, OwnJSON: true}
	url := brokerWithPast(t, slices.Collect(bots.Week(0)))
	exporter := replicaWithMapping(t, url)()
	received := &notificationLog{}
	alertmanager := alertmanagerWithWebhook(t, received, "150s")()
	rules, err := filepath.Abs(filepath.Join(deploy, "prometheus/rules/bot-handover.yml"))
	require.NoError(t, err)
	promserver.Start(t, promserver.Options{Config: alertingConfig(time.Minute, rules, alertmanager, exporter)})

	conn, err := nats.Connect(url)
	require.NoError(t, err)
	defer conn.Close()
	for range 200 {
		for _, m := range bots.Chat(time.Now(), true) {
			_, err := conn.Request(m.Subject, m.Data, proctest.Timeout)
			require.NoError(t, err)
		}
	}
	exporter.Until("an incident is open", func() bool { return exporter.Value(collectors.IncidentStart.Name, `kpi="handover"`) > 0 })
	alertmanager.Until("it has the alert", func() bool { return alertmanager.Value("alertmanager_alerts_received_total") > 0 })
	alertmanager.Until("it has notified", func() bool { return len(received.all()) > 0 })
	received.assertAllContain(t, likelyCause)
}

func (l *notificationLog) assertAllContain(t *testing.T, want string) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, text := range l.texts {
		t.Log(text)
		assert.Contains(t, text, want)
	}
}
