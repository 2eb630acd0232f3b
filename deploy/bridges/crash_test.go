package bridges

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Bento and the NATS server are killed under load. If the sender retries unacknowledged requests,
// as platforms do, every event must be counted exactly once.
func TestEventsAreCountedOnceAcrossCrashes(t *testing.T) {
	for name, body := range map[string]string{
		"cloudevents": `{"specversion": "1.0", "id": "%d", "source": "/test", "type": "bot.message.user",
			"data": {"bot": "shop", "channel": "web", "chat": "%[2]d", "user": "%[2]d"}}`,
		"chatwoot": `{"event": "message_created", "id": %d, "message_type": "incoming", "content": "Hello", "conversation":
			{"id": %d, "channel": "Channel::WebWidget", "contact_inbox": {"contact_id": 1}}}`,
	} {
		t.Run(name, func(t *testing.T) { testCrash(t, platformNamed(t, name), body) })
	}
}

func testCrash(t *testing.T, p *platform, body string) {
	const writers, step = 4, 100
	b := startBroker(t)
	run := p.run(t, b)

	var accepted, failed atomic.Int64
	var enough atomic.Bool
	var all sync.WaitGroup
	for writer := range writers {
		all.Go(func() {
			for i := writer; !enough.Load() && sendWithRetries(t, run, fmt.Appendf(nil, body, i, writer), &failed); i += writers {
				accepted.Add(1)
			}
		})
	}
	more := func() {
		before := accepted.Load()
		run.Until("more requests are accepted", func() bool { return accepted.Load() >= before+step })
	}
	for _, kill := range []func(){
		func() { run.Kill(); run.start(t) },
		func() {
			b.Kill()
			// The Chatwoot bridge retries by itself instead of failing the request.
			failures := func() int { return int(failed.Load()) + strings.Count(run.Out.String(), "Failed to send message:") }
			before := failures()
			run.Until("an event fails because NATS is down", func() bool { return failures() > before })
			b.Start()
		},
		func() { b.Kill(); run.Kill(); b.Start(); run.start(t) },
	} {
		more()
		kill()
	}
	more()
	enough.Store(true)
	all.Wait()

	var stream bytes.Buffer
	for _, m := range b.stored(t, 1) {
		require.NoError(t, json.Compact(&stream, m.Data))
		stream.WriteByte('\n')
	}
	file := filepath.Join(t.TempDir(), "events.ndjson")
	require.NoError(t, os.WriteFile(file, stream.Bytes(), 0o600))
	out := proctest.Run(t, exec.Command(proctest.Program(t), "replay", file))
	assert.Contains(t, out, fmt.Sprintf("\nbot_messages_total{bot=\"shop\",channel=\"web\",sender=\"user\"} %d\n", accepted.Load()))
}

// sendWithRetries retries a request until it is accepted, and reports whether it was. Like Twilio
// and the OpenTelemetry Collector, it does not retry 4xx responses other than 429.
func sendWithRetries(t *testing.T, run *bento, body []byte, failed *atomic.Int64) bool {
	for start := time.Now(); time.Since(start) < proctest.Timeout; time.Sleep(5 * time.Millisecond) {
		status, answer := run.send(body)
		switch {
		case status/100 == 2:
			return true
		case status/100 == 4 && status != http.StatusTooManyRequests:
			t.Errorf("unexpected status %d, which platforms do not retry: %s", status, answer)
			return false
		case status != 0:
			failed.Add(1)
		}
	}
	return false
}
