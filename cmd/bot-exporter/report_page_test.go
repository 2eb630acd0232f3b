package main

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// untilNow returns the end of a period that includes all events stored so far, once that time has passed.
// Periods end at a whole second. The end is never on a step of the history, because the page would then read the history
// instead of replaying the stream.
func (d *serverProcess) untilNow() string {
	end := d.NextSecond()
	if end.Equal(end.Truncate(history.Resolution)) {
		end = d.NextSecond()
	}
	return end.UTC().Format(time.RFC3339)
}

func TestReportPageEqualsTheCommand(t *testing.T) {
	testutil.Slow(t)
	broker, nc := startBroker(t)
	events := newProducer(t, nc, 1000)
	events.publish(2000)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.Publish("bot.events.trial.web", []byte(`{"specversion":"1.0","id":"1","source":"/t","type":"bot.message.user",`+
		`"data":{"bot":"trial","channel":"web","chat":"c","user":"u","env":"test"}}`))
	require.NoError(t, err)
	settings := []string{"--nats.url=" + broker, "--time.zone=Asia/Tokyo",
		"--config.file=" + testutil.TempFile(t, "config.yml", "events: {include_test: true}\nusers: {windows: [2d, 9d]}\n")}
	d := startServe(t, append(settings, "--storage.path="+t.TempDir(), "--web.enable-lifecycle")...)
	from, to := time.Now().AddDate(0, 0, -1).Format(time.DateOnly), d.untilNow()
	events.publish(1000) // These events are after the period.
	d.waitForSequence(3001)

	for _, c := range []struct{ format, bot, channel, want string }{
		{"csv", "", "", "Unique users (last 2d)"},
		{"json", "shop", "web", `"Messages"`},
		{"csv", "trial", "", "Messages,Messages,count,1,"},
	} {
		code, want, text := runCommand(t, "", append([]string{"report", "--from=" + from, "--to=" + to, "--format=" + c.format,
			"--bot=" + c.bot, "--channel=" + c.channel}, settings...)...)
		require.Equal(t, 0, code, text)
		require.Contains(t, want, c.want)
		query := url.Values{"from": {from}, "to": {to}, "format": {c.format}, "bot": {c.bot}, "channel": {c.channel}}
		status, got := d.Get("/report?" + query.Encode())
		require.Equal(t, http.StatusOK, status, got)
		require.Equal(t, want, got)
		status, _ = d.fetch(http.MethodPost, "/-/reload", "")
		require.Equal(t, http.StatusOK, status)
	}

	status, page := d.Get("/report")
	require.Equal(t, http.StatusOK, status, "without data for last week, the page must show the data that exists: %s", page)
	require.Contains(t, page, "Asia/Tokyo")
	status, _ = d.Get("/report?bot=nobody")
	require.Equal(t, http.StatusNotFound, status)
	info, err := js.StreamInfo("BOT_EVENTS")
	require.NoError(t, err)
	require.Equal(t, 1, info.State.Consumers, "only the engine's consumer must remain")
	events.publish(10)
	d.waitForSequence(3011)
	require.Equal(t, 1, strings.Count(d.Err.String(), "following stream"), "the engine must not have reopened the stream")
}

func TestReportsSayThatOldEventsHaveExpired(t *testing.T) {
	testutil.Slow(t)
	broker, nc := startBroker(t)
	newProducer(t, nc, 1000).publish(200)
	js, err := nc.JetStream()
	require.NoError(t, err)
	info, err := js.StreamInfo("BOT_EVENTS")
	require.NoError(t, err)
	info.Config.MaxMsgs = 100
	_, err = js.UpdateStream(&info.Config)
	require.NoError(t, err)
	d := startServe(t, "--nats.url="+broker, "--storage.path="+t.TempDir())
	d.waitForSequence(200)
	d.untilNow()
	_, page := d.Get("/report?from=1d")
	_, file, _ := runCommand(t, "", "report", "--nats.url="+broker, "--from=1d", "--format=html")
	require.Contains(t, page, "had expired from the stream")
	require.Contains(t, file, "have expired from the stream")
}

func TestReportPageNamesItsPartition(t *testing.T) {
	testutil.Slow(t)
	broker, nc := startBroker(t)
	d := startServe(t, "--partition=1/2", "--nats.create-stream", "--nats.url="+broker, "--storage.path="+t.TempDir())
	d.Ready()
	status, page := d.Get("/report?from=2d")
	require.Equal(t, http.StatusNotFound, status, page)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.Publish("bot.p.1.shop.web.u", []byte(`{"specversion":"1.0","id":"1","source":"/t","type":"bot.message.user",`+
		`"data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`))
	require.NoError(t, err)
	d.waitForSequence(1)
	d.untilNow()
	_, page = d.Get("/report?from=1d")
	require.Contains(t, page, "covers only partition 1/2")
}

func TestReportPageReadsPrometheus(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	p := backfilledPrometheus(t, writeDailyEvents(t, "2026-03-01", "2026-03-08"), "--until=2026-03-08")
	address := "--prometheus.url=" + strings.Replace(p.URL(), "//", "//me:secret@", 1)
	broker, _ := startBroker(t)
	d := startServe(t, "--nats.url="+broker, "--storage.path="+t.TempDir(), address, `--prometheus.selector=job="bots"`)
	code, want, text := runCommand(t, "", "report", address, "--from=2026-03-05", "--to=2026-03-06", "--format=csv")
	require.Equal(t, 0, code, text)
	require.Contains(t, want, "Messages,Messages,count,11,7")
	_, got := d.Get("/report?from=2026-03-05&to=2026-03-06&format=csv")
	require.Equal(t, want, got)
	status, _ := d.Get("/report?from=2025-01&to=2025-01")
	require.Equal(t, http.StatusNotFound, status)

	p.Kill()
	status, page := d.Get("/report?from=2026-03-04")
	require.Equal(t, http.StatusInternalServerError, status)
	require.NotContains(t, page, p.Address)
	require.NotContains(t, page+d.Err.String(), "secret")
}

// The variables may be meant for the report command, so they must not stop the exporter.
func TestUnusablePrometheusSettingsOnlyCauseAWarning(t *testing.T) {
	testutil.Slow(t)
	broker, nc := startBroker(t)
	newProducer(t, nc, 1000).publish(10)
	for variable, value := range map[string]string{
		"URL": "me:secret@nowhere", "CONFIG_FILE": t.TempDir() + "/missing.yml", "SELECTOR": "job==",
	} {
		t.Run(variable, func(t *testing.T) {
			t.Setenv("BOT_EXPORTER_PROMETHEUS_URL", "http://prometheus.invalid")
			t.Setenv("BOT_EXPORTER_PROMETHEUS_"+variable, value)
			d := startServe(t, "--nats.url="+broker, "--storage.path="+t.TempDir())
			d.untilNow()
			require.Contains(t, d.Err.String(), "/report reads the exporter's history instead of Prometheus")
			require.NotContains(t, d.Err.String(), "secret")
			status, page := d.Get("/report")
			require.Equal(t, http.StatusOK, status, page)
		})
	}
}

func TestReportPageCanBeDisabledOrProtected(t *testing.T) {
	testutil.Slow(t)
	broker, _ := startBroker(t)
	status, page := startServe(t, "--nats.url="+broker, "--storage.path="+t.TempDir(), "--no-web.report").Get("/report")
	require.Equal(t, http.StatusNotFound, status)
	require.Contains(t, page, "disabled by --no-web.report")

	const hash = "$2y$10$X0h1gDsPszWURQaxFh.zoubFi6DXncSjhoQNJgRrnGs7EsimhC7zG"
	web := testutil.TempFile(t, "web.yml", fmt.Sprintf("basic_auth_users: {me: %q}\n", hash))
	status, _ = startServe(t, "--nats.url="+broker, "--storage.path="+t.TempDir(), "--web.config.file="+web).Get("/report")
	require.Equal(t, http.StatusUnauthorized, status)
}
