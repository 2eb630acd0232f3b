package main

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// These marker strings are used to detect leaks. Every personal value in the test events contains
// "planted", so that word must never appear in any output. The label value "looked-at" must appear,
// which proves that the searched output does contain data from the events.
const (
	planted      = "planted"
	visibleLabel = "looked-at"
)

// personalEvents returns valid and invalid events whose personal values all contain the marker
// "planted". Values that are meant to become metric labels, such as click titles, agent IDs and
// custom event names, do not contain the marker.
func personalEvents() []string {
	const attributes = `"specversion":"1.0","source":"/planted-source","plantedext":"planted-extension"`
	const commonFields = `"bot":"looked-at","channel":"web","chat":"planted-chat","user":"planted-user","language":"planted-language","env":"planted-env",` +
		`"user_agent":"Mozilla/5.0 (Windows NT 10.0; planted-system) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/120.planted Safari/537.36 (planted)",` +
		`"email":"planted@example.org","text":"planted words"`
	n := 0
	newEvent := func(kind, more string) string {
		n++
		return fmt.Sprintf(`{%s,"id":"planted-id-%d","type":"bot.%s","data":{%s%s}}`, attributes, n, kind, commonFields, more)
	}
	click := newEvent("element.clicked", `,"element":"link","target":"url","title":"t","destination":"https://planted-name:planted-password@host.example/path?planted-query=1#planted-fragment"`)
	return []string{
		newEvent("chat.started", ""), newEvent("message.user", `,"message":"planted-message"`), newEvent("message.bot", `,"message":"planted-message","agent":{"id":"looked-at"}`),
		newEvent("message.operator", `,"message":"planted-message","operator_name":"planted-operator"`), newEvent("handover.requested", ""),
		newEvent("handover.accepted", `,"operator":"planted-operator"`), newEvent("feedback.given", `,"message":"planted-message","rating":"positive"`),
		newEvent("csat.offered", ""), newEvent("csat.submitted", `,"score":5`), click, click, // The second click is a duplicate.
		newEvent("agent.triggered", `,"agent":{"id":"looked-at"}`), newEvent("custom", `,"event":"looked-at"`),
		newEvent("agent.finished", `,"agent":{"id":"looked-at"},"result":"success"`), newEvent("llm.called", `,"provider":"p","model":"m","prompt":"planted words"`),
		newEvent("tool.called", `,"tool":"t","arguments":"planted words"`), newEvent("guardrail.checked", `,"guardrail":"g","source":"input","result":"blocked","checked":"planted words"`),
		newEvent("evaluation.given", `,"evaluator":"e","label":"l","explanation":"planted words"`), newEvent("chat.ended", ""),
		// All remaining events are invalid.
		`{"planted`, `planted`, `["planted"]`, newEvent("message.user", `,"message":"planted-message`), newEvent("planted", ""),
		newEvent("feedback.given", `,"message":"planted-message","rating":"planted-rating"`), newEvent("message.user", `,"message":{"planted":1}`),
		newEvent("element.clicked", `,"element":"link","operator":"planted-operator"`), newEvent("message.user", `,"message":"`+strings.Repeat("planted", 10_000)+`"`),
		`{` + attributes + `,"id":"planted","type":"bot.message.user","data":{"user":"planted-user"}}`,
		`{"specversion":"planted","id":"planted","source":"planted","type":"bot.message.user","data":{}}`,
	}
}

// Personal data must not appear in any HTTP response, in the log, in checkpoints or in the output
// of commands.
func TestPersonalDataDoesNotLeak(t *testing.T) {
	dir := t.TempDir()
	key := testutil.TempFile(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	flags := []string{"--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path=" + dir, "--users.key-file=" + key,
		"--log.level=debug", "--web.enable-lifecycle", "--checkpoint.interval=50ms"}
	d := startServe(t, flags...)
	d.Ready()
	nc, err := nats.Connect(d.Find(embeddedURL))
	require.NoError(t, err)
	defer nc.Close()
	js, err := nc.JetStream()
	require.NoError(t, err)
	sent := 0
	for i, e := range personalEvents() {
		_, err := js.Publish(fmt.Sprint("bot.events.shop.web.planted-key-", i), []byte(e))
		require.NoError(t, err)
		sent++
	}
	for _, kind := range []string{"bot.message.user", "planted-type"} { // Also send the attributes as headers (CloudEvents binary mode).
		_, err = js.PublishMsg(&nats.Msg{Subject: "bot.events.planted", Data: []byte(`{"bot":"looked-at","channel":"web","chat":"planted","user":"planted"}`), Header: nats.Header{
			"Content-Type": {"application/json"}, "ce-specversion": {"1.0"}, "ce-id": {"planted" + kind}, "ce-source": {"/planted"}, "ce-type": {kind}, "X-Planted": {"planted"},
		}})
		require.NoError(t, err)
		sent++
	}
	d.waitForSequence(uint64(sent))
	require.Equal(t, 19.0, d.value("bot_events_total"))
	require.Equal(t, 1.0, d.value("bot_events_duplicate_total"))
	require.Equal(t, float64(sent-20), d.value("bot_events_rejected_total"))
	require.Equal(t, 1.0, d.value("bot_clicks_total", `destination="https://host.example/path"`))

	clean := func(where, text string, shows bool) {
		t.Helper()
		if at := strings.Index(strings.ToLower(text), planted); at >= 0 {
			require.Fail(t, "personal data leaked", "%s: ...%q...", where, text[max(0, at-80):min(len(text), at+80)])
		}
		require.NotContains(t, text, "000102030405060708090a0b0c0d0e0f")
		require.Equal(t, shows, strings.Contains(text, visibleLabel), where)
	}
	for _, accept := range []string{
		"", "text/plain;version=1.0.0;escaping=allow-utf-8", "application/openmetrics-text;version=1.0.0",
		"application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited",
		"application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=text",
	} {
		_, text := d.fetch(http.MethodGet, "/metrics", accept)
		clean("/metrics as "+accept, text, true)
	}
	for _, r := range [][2]string{
		{"GET", "/"}, {"GET", "/-/ready"}, {"GET", "/-/healthy"}, {"GET", "/-/digests"}, {"GET", "/nothing"}, {"GET", "/debug/pprof/"},
		{"POST", "/metrics"}, {"DELETE", "/-/ready"}, {"GET", "/-/reload"}, {"POST", "/-/reload"},
	} {
		_, text := d.fetch(r[0], r[1], "")
		if r[1] == "/" {
			require.Contains(t, text, "Recently rejected events")
		}
		clean(r[0]+" "+r[1], text, r[1] == "/")
		require.NotContains(t, text, "goroutine ")
		require.NotContains(t, text, ".go:")
	}
	d.untilNow()
	for _, format := range []string{"html", "csv", "json"} {
		status, text := d.fetch(http.MethodGet, "/report?from=1d&format="+format, "")
		require.Equal(t, http.StatusOK, status, text)
		clean("/report as "+format, text, true)
	}
	saved := func() {
		t.Helper()
		files := checkpointFiles(t, dir)
		require.NotEmpty(t, files)
		for i, name := range files {
			b := testutil.ReadText(t, name)
			// Only the newest checkpoint must contain visibleLabel, because older checkpoints may
			// predate the events.
			clean(name, b, i == len(files)-1 || strings.Contains(b, visibleLabel))
		}
	}
	d.Until("a checkpoint includes all events", func() bool {
		files := checkpointFiles(t, dir)
		return len(files) > 0 && strings.HasSuffix(files[len(files)-1], fmt.Sprintf("%020d.snap", sent))
	})
	nc.Close()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	saved()
	require.Contains(t, d.Err.String(), "level=DEBUG")
	clean("log", d.Err.String()+d.Out.String(), false)

	_, out, text := runProgram(t, "", "checkpoint", "inspect", dir)
	clean("checkpoint inspect", out+text, false)
	code, out, text := runProgram(t, "planted-user\nplanted-nobody\n", "users", "erase", "--bot=looked-at", "--storage.path="+dir, "--users.key-file="+key)
	require.Equal(t, 1, code, "the second user does not exist")
	clean("users erase", out+text, false)
	saved()
}

// fetch sends a request with the given method and Accept header.
func (d *serverProcess) fetch(method, path, accept string) (status int, body string) {
	d.t.Helper()
	req, err := http.NewRequestWithContext(d.t.Context(), method, d.URL()+path, http.NoBody)
	require.NoError(d.t, err)
	req.Header.Set("Accept", accept)
	resp, err := http.DefaultClient.Do(req)
	require.NoError(d.t, err)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	require.NoError(d.t, err)
	return resp.StatusCode, string(b)
}
