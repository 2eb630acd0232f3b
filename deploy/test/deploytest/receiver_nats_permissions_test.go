package deploytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// turn returns an OTLP request with one agent run. If chats is true, the service opts in to chat
// metrics.
func turn(id int, chats bool) string {
	return fmt.Sprintf(`{"resourceSpans": [{"resource": {"attributes": [
{"key": "service.name", "value": {"stringValue": "shop"}}, {"key": "bot.chats", "value": {"boolValue": %t}}]}, "scopeSpans": [{"spans": [
{"traceId": "%032x", "spanId": "0000000000000001", "name": "x", "startTimeUnixNano": "%d", "endTimeUnixNano": "%d", "attributes": [
{"key": "gen_ai.operation.name", "value": {"stringValue": "invoke_agent"}}, {"key": "gen_ai.agent.name", "value": {"stringValue": "clerk"}}, {"key": "gen_ai.conversation.id", "value": {"stringValue": "c-1"}}]}]}]}]}`,
		chats, id, time.Now().Add(-time.Second).UnixNano(), time.Now().UnixNano())
}

// With NATS permission only to publish events, a receiver must still accept events and plain
// traces. If a trace opts in to chat metrics, the response must name the missing permissions. Once
// the receiver has the additional permissions from users.conf, it must count chats without a
// restart.
func TestReceiverCountsChatsOncePermitted(t *testing.T) {
	opts, _ := natsConfig(t, "mtls.conf")
	opts.TLSConfig, opts.TLS, opts.TLSVerify, opts.TLSHandshakeFirst = nil, false, false, false
	opts.LogFile = filepath.Join(t.TempDir(), "nats.log")
	broker := natstest.StartWithOptions(t, opts).NATS()
	broker.ConfigureLogger()
	nc, err := nats.Connect(broker.ClientURL(), nats.UserInfo("admin", password))
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	js, err := natsjs.New(nc)
	require.NoError(t, err)
	var config natsjs.StreamConfig
	require.NoError(t, json.Unmarshal([]byte(read(t, filepath.Join(deploy, "nats/stream.json"))), &config))
	stream, err := js.CreateStream(t.Context(), config)
	require.NoError(t, err)
	count := func() (events, summaries uint64) {
		subject := tracesummary.Subject("bot.events", "shop")
		info, err := stream.Info(t.Context(), natsjs.WithSubjectFilter(subject))
		require.NoError(t, err)
		return info.State.Msgs - info.State.Subjects[subject], info.State.Subjects[subject]
	}
	stored := func() uint64 { events, _ := count(); return events }

	secret := testutil.TempFile(t, "password", password)
	r := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "receive", "--nats.url="+broker.ClientURL(), "--nats.user=bot",
		"--nats.password-file="+secret, "--nats.inbox-prefix=_INBOX_bot", "--receive.listen-address="+proctest.Loopback()+":0")))
	send := func(path, body string) (int, string) {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, r.URL()+path, strings.NewReader(body))
		require.NoError(t, err)
		req.Header.Set("Content-Type", "application/json")
		status, text := proctest.Do(http.DefaultClient, req)
		r.Saw("%d %s", status, text)
		return status, text
	}
	r.Ready()
	status, text := send("/", `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop","channel":"web","event":"paid"}}`)
	require.Equal(t, http.StatusAccepted, status, text)
	status, text = send("/v1/traces", turn(1, false))
	require.Equal(t, http.StatusOK, status, text)
	require.EqualValues(t, 3, stored(), "an event, and the start and end of an agent")
	require.NotContains(t, r.Err.String(), "level=WARN")
	r.Until("a summary of the traces is stored", func() bool { _, summaries := count(); return summaries > 0 })
	require.NotContains(t, strings.ToLower(r.Err.String()), "permission")

	status, text = send("/v1/traces", turn(2, true))
	require.Equal(t, http.StatusServiceUnavailable, status, text)
	const says = "grant the receiver's NATS user the span stream permissions listed in deploy/nats/users.conf"
	require.Contains(t, text, says)
	require.Contains(t, text, "$JS.API.STREAM.INFO.BOT_EVENTS_SPANS")
	r.Until("the log says so, too", func() bool { return strings.Contains(r.Err.String(), says) })

	more := opts.Clone()
	for _, u := range more.Users {
		if u.Username == "bot" {
			p := *u.Permissions.Publish
			p.Allow = append(p.Allow[:1:1], chatPermissions(t)...)
			u.Permissions.Publish = &p
		}
	}
	require.NoError(t, broker.ReloadOptions(more))
	before := strings.Count(read(t, opts.LogFile), "Violation")
	r.Until("chats are taken", func() bool { status, _ := send("/v1/traces", turn(2, true)); return status == http.StatusOK })
	r.Until("the turn counts", func() bool { return stored() == 7 }) // two agent events and two messages
	natsLog := read(t, opts.LogFile)
	assert.Equal(t, before+1, strings.Count(natsLog, "Violation"), natsLog)
	assert.Equal(t, 1, strings.Count(natsLog, `"$JS.API.STREAM.INFO.BOT_EVENTS"`), "the optional permission is tested once")
	assert.NotContains(t, r.Err.String(), "failed to elect", "the lease must need no further permissions")
}
