package deploytest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// inbox is an SMTP server and a webhook server that records what it receives.
type inbox struct {
	mail net.Listener
	web  *httptest.Server
	got  chan [2]string // integration name and message
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	in := &inbox{got: make(chan [2]string, 100)}
	in.web = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var text bytes.Buffer
		if json.Indent(&text, body, "", "  ") != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
		fmt.Fprint(w, "ok") // Slack's response
		in.got <- [2]string{strings.Trim(r.URL.Path, "/"), unescapeHTML.Replace(text.String())}
	}))
	t.Cleanup(in.web.Close)
	var err error
	in.mail, err = net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { in.mail.Close() })
	go func() {
		for {
			conn, err := in.mail.Accept()
			if err != nil {
				return
			}
			go in.serveSMTP(conn)
		}
	}()
	return in
}

// unescapeHTML reverts the HTML escaping that encoding/json applies.
var unescapeHTML = strings.NewReplacer(`\u0026`, "&", `\u003c`, "<", `\u003e`, ">")

// serveSMTP implements the minimum of SMTP that is needed to receive a message.
func (in *inbox) serveSMTP(conn net.Conn) {
	defer conn.Close()
	c := textproto.NewConn(conn)
	_ = c.PrintfLine("220 here")
	for {
		line, err := c.ReadLine()
		if err != nil {
			return
		}
		switch strings.ToUpper(strings.Fields(line)[0]) {
		case "DATA":
			_ = c.PrintfLine("354 go on")
			text, _ := io.ReadAll(c.DotReader())
			decoded, _ := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(text)))
			in.got <- [2]string{"mail", string(decoded)}
			_ = c.PrintfLine("250 ok")
		case "QUIT":
			_ = c.PrintfLine("221 bye")
			return
		default:
			_ = c.PrintfLine("250 ok")
		}
	}
}

// notify starts Alertmanager with all examples in alertmanager.yml uncommented, and sends it the
// given alerts in JSON. It returns the inbox that gets the notifications.
func notify(t *testing.T, alerts ...string) *inbox {
	t.Helper()
	server, in := alertmanagerWithInbox(t, uncommentedExamples(t))
	postAlerts(t, server, alerts...)
	return in
}

func uncommentedExamples(t *testing.T) string {
	return regexp.MustCompile(`(?m)^    # ([^T])`).ReplaceAllString(read(t, filepath.Join(deploy, "alertmanager/alertmanager.yml")), "    $1")
}

// alertmanagerWithInbox starts Alertmanager with a short group_wait, and points its integrations at a new inbox.
func alertmanagerWithInbox(t *testing.T, config string) (*proctest.Server, *inbox) {
	t.Helper()
	alertmanager, dir, in := proctest.Tool(t, "ALERTMANAGER"), t.TempDir(), newInbox(t)
	for _, name := range []string{"slack", "teams", "pagerduty"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(in.web.URL+"/"+name), 0o600))
	}
	config = strings.NewReplacer("/etc/alertmanager", dir, "localhost:25", in.mail.Addr().String(), "http://localhost:5001/alerts", in.web.URL+"/webhook", "group_wait: 30s", "group_wait: 1s",
		"group_wait: 3m", "group_wait: 1s", "- routing_key_file:", "- url: "+in.web.URL+"/pagerduty\n        routing_key_file:").Replace(config)
	file := filepath.Join(dir, "alertmanager.yml")
	require.NoError(t, os.WriteFile(file, []byte(config), 0o600))
	server := proctest.Listening(proctest.Start(t, exec.Command(alertmanager, "--config.file="+file, "--storage.path="+dir, "--web.listen-address=127.0.0.1:0", "--cluster.listen-address=")))
	server.Ready()
	return server, in
}

func postAlerts(t *testing.T, server *proctest.Server, alerts ...string) {
	t.Helper()
	answer, err := http.Post(server.URL()+"/api/v2/alerts", "application/json", strings.NewReader("["+strings.Join(alerts, ",")+"]"))
	require.NoError(t, err)
	require.NoError(t, answer.Body.Close())
	require.Equal(t, http.StatusOK, answer.StatusCode)
}

// next waits for a notification, and returns the name of its integration and its text.
func (in *inbox) next(t *testing.T) (where, text string) {
	t.Helper()
	select {
	case got := <-in.got:
		return got[0], got[1]
	case <-time.After(proctest.Timeout):
		t.Fatal("a message is missing")
		return "", ""
	}
}

// The commented examples in alertmanager.yml must work when they are uncommented. Each notification
// must start with the summary, list every channel, include the description, indicate the severity,
// and link to the runbook and the dashboard.
func TestExampleNotificationsAreComplete(t *testing.T) {
	var alerts []string
	for _, a := range []struct{ name, severity, window, channel string }{
		{"BotSilent", "critical", "10m", "web"}, {"BotSilent", "critical", "10m", "voice"}, {"BotSilent", "critical", "45m", "web"}, {"BotFallbackRateHigh", "warning", "6h", "web"},
	} {
		alerts = append(alerts, fmt.Sprintf(`{"labels": {"alertname": %q, "severity": %q, "window": %q, "channel": %q, "job": "j", "bot": "shop", "module": "chats"}, "annotations": {
			"summary": "%[1]s: shop on %[4]s has trouble.", "description": "Paste this.", "runbook_url": "https://example.com/%[1]s.md", "dashboard_url": "https://example.com/d/bot?var-bot=shop&var-channel=%[4]s"}}`,
			a.name, a.severity, a.window, a.channel))
	}
	in := notify(t, alerts...)

	headline := map[string]string{
		"mail": "Subject: %s", "slack": `"title": "%s`, "teams": ` %s`, "pagerduty": `"summary": "%s`, "webhook": `"summary": "%s"`,
	}
	colours := map[string]map[bool]string{ // indexed by whether the alert is critical
		"slack": {true: `"color": "danger"`, false: `"color": "warning"`}, "teams": {true: `"text": "🔴 `, false: `"text": "🟡 `}, "pagerduty": {true: `"severity": "critical"`},
	}
	for range 9 { // two alerts each for Slack, Teams, email and the webhook, and the critical alert for PagerDuty
		where, text := in.next(t)
		t.Logf("%s got\n%s", where, text)
		name, channels := "BotSilent", []string{"voice", "web"}
		if strings.Contains(text, "BotFallbackRateHigh") {
			name, channels = "BotFallbackRateHigh", []string{"web"}
		}
		if where == "pagerduty" {
			require.Equal(t, "BotSilent", name, "only critical alerts may page")
		}
		summary := name + ": shop on " + channels[0] + " has trouble."
		if len(channels) == 2 && where != "pagerduty" && where != "webhook" {
			summary = "2 firing: " + summary
		}
		require.Contains(t, text, fmt.Sprintf(headline[where], summary))
		for _, channel := range channels {
			require.Contains(t, text, name+": shop on "+channel+" has trouble.")
			if where != "pagerduty" || channel == channels[0] {
				require.Contains(t, strings.ReplaceAll(text, "&amp;", "&"), "https://example.com/d/bot?var-bot=shop&var-channel="+channel)
			}
		}
		if where != "webhook" { // a webhook gets the annotations without a template
			require.Contains(t, text, "What to do")
		}
		require.Contains(t, text, "Paste this.")
		require.Contains(t, text, colours[where][name == "BotSilent"])
		require.Contains(t, text, "https://example.com/"+name+".md")
	}
}

// An alert from another source may lack the link annotations.
func TestExampleNotificationsOmitEmptyLinks(t *testing.T) {
	in := notify(t, `{"labels": {"alertname": "BotTest", "severity": "critical"}, "annotations": {"summary": "A.", "description": "B."}}`)
	for range 5 { // Slack, Teams, email, the webhook and PagerDuty
		where, text := in.next(t)
		require.NotContains(t, text, "What to do", where)
		require.NotContains(t, text, "Dashboard", where)
	}
}

// Names in an alert come from untrusted events, so no integration may interpret them as markup.
func TestExampleNotificationsEscapeNames(t *testing.T) {
	const name = "<!here> &lt; [a](b) *c* _d_ ~e~ `f` \\ (g)"
	var alerts []string
	for _, channel := range []string{"voice", "web"} {
		alerts = append(alerts, fmt.Sprintf(`{"labels": {"alertname": "BotTest", "severity": "warning", "channel": %q},
			"annotations": {"summary": %q, "description": %q}}`, channel, "Summary "+channel+" "+name, "Description "+name))
	}
	escaped := map[string]string{
		// Slack reserves &, < and >, and decodes no other entities. It has no escape for emphasis.
		// See https://api.slack.com/reference/surfaces/formatting#escaping.
		"slack": "&lt;!here&gt; &amp;lt; [a](b) *c* _d_ ~e~ `f` \\ (g)",
		// Teams reads the texts of an Adaptive Card as Markdown. Some of its clients ignore a backslash
		// before a bracket, so the parenthesis of a link is escaped too.
		"teams": "\\<!here\\> \\&lt; \\[a\\]\\(b) \\*c\\* \\_d\\_ \\~e\\~ \\`f\\` \\\\ (g)",
		"mail":  "&lt;!here&gt; &amp;lt; [a](b) *c* _d_ ~e~ `f` \\ (g)",
	}
	in := notify(t, alerts...)
	for range 4 { // Slack, Teams, email and the webhook
		where, text := in.next(t)
		switch where {
		case "webhook": // gets the annotations as data
			continue
		case "mail":
			_, text, _ = strings.Cut(text, "\n\n") // the subject is plain text
		default:
			text = strings.ReplaceAll(text, `\\`, `\`) // undo the JSON encoding
		}
		for _, start := range []string{"Summary voice ", "Description ", "Summary web "} {
			require.Contains(t, text, start+escaped[where], where)
		}
		require.NotContains(t, text, "<!here>", where)
		require.NotContains(t, text, `"link_names": true`, "Slack would turn @here into a mention")
	}
}

// If Prometheus has never scraped the exporter, BotExporterDown lacks the labels that would keep it apart from other alerts.
func TestAlertmanagerSuppressesNoForeignAlert(t *testing.T) {
	server, _ := alertmanagerWithInbox(t, uncommentedExamples(t))
	postAlerts(t, server,
		`{"labels": {"alertname": "BotExporterDown", "severity": "critical", "module": "exporter"}}`,
		`{"labels": {"alertname": "BotModelErrorsHigh", "severity": "warning", "module": "llm"}}`,
		`{"labels": {"alertname": "BotApiErrorsHigh", "severity": "critical"}}`,
		`{"labels": {"alertname": "BotApiErrorsHigh", "severity": "warning"}}`,
		`{"labels": {"alertname": "BotHandoverQueueFull", "severity": "warning", "module": "handover"}}`,
		`{"labels": {"alertname": "BotSilent", "severity": "critical", "module": "chats"}}`)

	var suppressed []string
	server.Until("both alerts of the exporter are suppressed", func() bool {
		_, page := server.Get("/api/v2/alerts?active=false")
		suppressed = regexp.MustCompile(`Bot\w+`).FindAllString(page, -1)
		return slices.Contains(suppressed, "BotSilent") && slices.Contains(suppressed, "BotModelErrorsHigh")
	})
	require.Len(t, suppressed, 2)
}
