package deploytest

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// section returns the shell blocks between a heading and the next heading of a document.
func section(t *testing.T, page, title string) []string {
	t.Helper()
	_, text, found := strings.Cut(read(t, filepath.Join(deploy, page)), "# "+title+"\n")
	require.True(t, found, "%s has no section %s", page, title)
	text, _, _ = strings.Cut(text, "\n#")
	blocks := blocksIn(text)
	require.NotEmpty(t, blocks, title)
	return blocks
}

// forward forwards connections from an address on this machine to an address on another machine.
func (m *machine) forward(address string, other *machine, there string) {
	m.t.Helper()
	listener := m.listen(address)
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = from.Close() }()
				var to net.Conn
				if err := other.inNetwork(func() (err error) { to, err = net.Dial("tcp", there); return err }); err != nil {
					return
				}
				defer func() { _ = to.Close() }()
				go func() { _, _ = io.Copy(to, from); _ = to.Close() }()
				_, _ = io.Copy(from, to)
			}()
		}
	}()
}

// volatileLines matches the lines of a scrape response that change without events or differ between
// processes.
var volatileLines = regexp.MustCompile(`(?m)^(#|bot_exporter_|go_|process_|\w+_seconds\{|\w+_oldest_|\w+_info).*\n`)

// kpis waits until the exporter has read the given number of events, and returns its KPI series. The
// sequence number would not do, because receivers can publish ticks.
func (m *machine) kpis(events int) string {
	m.t.Helper()
	page := ""
	m.Until("the exporter has read "+strconv.Itoa(events)+" events", func() bool {
		out, err := m.command("curl", "--silent", "http://127.0.0.1:9850/metrics").Output()
		page = string(out)
		read := 0.0
		for _, outcome := range []string{"", "_duplicate", "_ignored", "_rejected"} {
			read += max(0, proctest.Value(page, "bot_events"+outcome+"_total"))
		}
		return err == nil && read == float64(events) && strings.Contains(page, "\nbot_messages_total{")
	})
	return volatileLines.ReplaceAllString(page, "")
}

// query returns the single value of a Prometheus query, or NaN if there is not exactly one.
func (m *machine) query(query string) float64 {
	m.t.Helper()
	out, err := m.command("promtool", "query", "instant", "--format=json", "http://127.0.0.1:9090", query).Output()
	var result []struct{ Value [2]any }
	if err != nil || json.Unmarshal(out, &result) != nil || len(result) != 1 {
		return math.NaN()
	}
	value, err := strconv.ParseFloat(result[0].Value[1].(string), 64)
	require.NoError(m.t, err)
	return value
}

// instant returns the single value of a Prometheus query as a string, or "" if there is not exactly
// one.
func instant(prometheus *proctest.Server, query string) string {
	_, page := prometheus.Get("/api/v1/query?query=" + url.QueryEscape(query))
	values := regexp.MustCompile(`"value":\[[0-9.]+,"([^"]+)"\]`).FindAllStringSubmatch(page, -1)
	if len(values) != 1 {
		return ""
	}
	return values[0][1]
}

// The test follows the documented steps to add a replica on a second machine, crash an exporter,
// and return to one exporter. Both replicas must have the same metrics, including events that the
// stream has dropped, and Prometheus must count them once.
func TestReplicaGuideWorksAsPasted(t *testing.T) {
	t.Parallel()
	first, second := newMachine(t), newMachine(t)
	first.buildPackages("root")
	for _, tool := range []string{"NATS_SERVER", "NATS_CLI"} {
		path := proctest.Tool(t, tool)
		first.write("usr/local/bin/"+filepath.Base(path), read(t, path))
	}
	first.write("etc/hosts", "127.0.0.1 localhost\n127.0.0.2 second.example.org\n")
	second.write("etc/hosts", "127.0.0.1 localhost\n127.0.0.3 nats.example.org\n")
	first.boot()
	setup := section(t, singleServerGuide, "Install the package")
	setup = append(setup, section(t, singleServerGuide, "Set up Prometheus and email alerts")...)
	setup = append(setup, section(t, natsGuide, "Move to a separate server")...)
	for _, block := range setup {
		// The package is already built, and this test follows the guides without a token.
		if block != "make package\n" && !strings.Contains(block, "/etc/bot-exporter/tokens") {
			first.paste(block)
		}
	}
	soon := func() { // shorten the scrape and evaluation intervals
		first.paste(`sed -i 's/interval: 1m/interval: 1s/g' /etc/prometheus/prometheus.yml
sed -i 's/interval: .*/interval: 1s/' /var/lib/bot-dashboards/prometheus/rules/*.yml
systemctl reload prometheus`)
	}
	soon()

	sent := 1 // the guide sends the first event
	simulate := []string{"bot-exporter", "simulate", "--force", "--nats.url=nats://127.0.0.1:4222", "--rate=2000"}
	send := func(events int) {
		t.Helper()
		sent += events
		first.run(append(simulate, "--events="+strconv.Itoa(events), "--seed="+strconv.Itoa(sent))...)
	}
	send(1000)
	first.kpis(sent)
	first.run("systemctl", "restart", "bot-exporter") // stopping writes a checkpoint
	first.kpis(sent)
	for _, limit := range []string{"500", "-1"} { // drop old events, so that only the checkpoint includes them
		first.run("nats", "stream", "edit", "BOT_EVENTS", "--force", "--max-msgs="+limit)
	}

	add := section(t, replicaGuide, "Add a replica")
	require.Len(t, add, 6)
	openNATS, backUp, setAddress, restore, addTarget, verify := add[0], add[1], add[2], add[3], add[4], add[5]
	first.paste(openNATS + backUp)
	const certificate = "/etc/bot-exporter/nats.pem"
	assert.Error(t, first.command("nats", "stream", "ls", "--tlsca="+certificate).Run(), "NATS must refuse a client without a certificate")
	simulate = append(simulate, "--nats.tls-ca-file="+certificate, "--nats.tls-cert-file="+certificate,
		"--nats.tls-key-file=/etc/bot-exporter/nats-key.pem")
	for _, name := range []string{"root/backup.tar", "etc/bot-exporter", "etc/systemd/system/bot-exporter.service.d", "root/bot-exporter_*.deb"} {
		succeeds(t, first.root, "sh", "-c", "cp -a --parents "+name+" "+second.root)
	}
	second.boot()
	second.run("apt-get", "install", "-y", "curl") // the test needs curl
	second.forward("127.0.0.3:4222", first, "127.0.0.1:4222")
	first.forward("127.0.0.2:9851", second, "127.0.0.1:9850")
	second.paste(setAddress + restore)
	send(500)
	require.Equal(t, first.kpis(sent), second.kpis(sent))
	// The forwarders connect over loopback, so they would also reach a closed port.
	assert.Contains(t, first.probePorts(), "4222 open")
	assert.Contains(t, second.probePorts(), "9850 open")

	// The queries in counted need the optional recording rules.
	first.write("etc/bot-exporter/dashboards.yml", "rules: {optional_recording_rules: true}\n")
	const generate = `bot-dashboards generate --config.file=/etc/bot-exporter/dashboards.yml --output=/var/lib/bot-dashboards
systemctl reload prometheus
`
	forwarded := strings.NewReplacer("org:9850", "org:9851").Replace // the first exporter uses port 9850
	merges := func() {
		t.Helper()
		first.paste(generate + forwarded(addTarget))
		soon()
		first.Until("Prometheus scrapes both", func() bool { return first.query(`count(bot_exporter_ready{job="bot-exporter"} == 1)`) == 2 })
	}
	merges()
	// A scrape can exceed its timeout of a second on a busy machine, and its series are then missing until the next scrape.
	first.Until("the guide's query shows two ready replicas", func() bool { return strings.Count(first.paste(verify), "=> 1 @") == 2 })
	// counted checks that the recording rules count every user and message once.
	const alone = `bot_messages_total{sender="user",instance="127.0.0.1:9850"}`
	counted := func(when string) {
		t.Helper()
		page := second.kpis(sent)
		for query, want := range map[string]float64{
			"sum(" + alone + ")": proctest.Value(page, "bot_messages_total", `sender="user"`),
			"sum(job_bot_channel_window:bot_users_active:sum)":                                            proctest.Value(page, "bot_users_active"),
			"round(sum(job_bot_channel:bot_messages_user:increase1h) / sum(increase(" + alone + "[1h])))": 1, // rounded because increase extrapolates
		} {
			have := 0.0
			proctest.Until(t, query+" "+when, func() bool { have = first.query(query); return have == want }, func() string { return fmt.Sprint("got ", have, ", expected ", want) })
		}
		assert.Zero(t, first.query("sum(resets(bot_messages_total[1h]))"), when)
		assert.True(t, math.IsNaN(first.query(`count(ALERTS{alertname=~"BotCounted.*|BotReplicasDiverged"})`)), when)
	}
	send(1000)
	counted("with two replicas")

	first.run("systemctl", "kill", "--signal=KILL", "bot-exporter")
	first.run("systemctl", "stop", "bot-exporter")
	send(1000)
	second.kpis(sent)
	first.run("systemctl", "start", "bot-exporter")
	require.Equal(t, second.kpis(sent), first.kpis(sent))
	counted("after a failure")

	remove := section(t, replicaGuide, "Remove a replica")
	first.paste(remove[0])
	first.Until("Prometheus scrapes only the first", func() bool { return first.query("count(bot_exporter_ready)") == 1 })
	counted("with only the first replica")
	second.paste(remove[1])

	second.run("systemctl", "enable", "--now", "bot-exporter")
	merges()
	first.paste(strings.Replace(remove[0], "127.0.0.1:9850", "second.example.org:9851", 1) + remove[1])
	send(1000)
	users := proctest.Value(second.kpis(sent), "bot_users_active")
	first.Until("Prometheus has the users from the second replica alone", func() bool {
		return first.query("count(bot_exporter_ready)") == 1 && first.query("sum(job_bot_channel_window:bot_users_active:sum)") == users
	})
}
