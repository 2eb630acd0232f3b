package bridges

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// These programs stand in for the platforms. Each runs the shipped code at CODE for the events 1 and 2.
const (
	botFrameworkHost = `
		let logger
		const require = () => ({ TranscriptLoggerMiddleware: class { constructor(l) { logger = l } } })
		const adapter = { use() {} }
		CODE
		logger.logActivity({ id: 1 })
		logger.logActivity({ id: 2 })`
	botpressHost = `
		Date.now = () => 0 // a busy machine must not use up the time for retries
		const env = {}, event = {}
		const axios = { async post(url, body) {
			const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) })
			if (!response.ok) throw { response }
		} }
		CODE
		await send({ id: 1 }, 15)
		await send({ id: 2 }, 15)`
)

func requireNode(t *testing.T) {
	t.Helper()
	testutil.Slow(t)
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
}

func TestCodeForBotsRetriesInOrderUnlessTheErrorIsPermanent(t *testing.T) {
	requireNode(t)
	t.Parallel()
	send, _, _ := strings.Cut(string(read(t, "botpress/hooks.js")), "// Reports messages")
	for name, program := range map[string]string{
		"bot-framework": strings.Replace(botFrameworkHost, "CODE", string(read(t, "bot-framework/logger.js")), 1),
		"botpress":      strings.Replace(botpressHost, "CODE", send, 1),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const dropConnection = 0
			statuses := []int{dropConnection, http.StatusBadGateway, http.StatusOK, http.StatusUnauthorized}
			var mu sync.Mutex
			var bodies []string
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				mu.Lock()
				defer mu.Unlock()
				body, _ := io.ReadAll(r.Body)
				status := http.StatusOK
				if len(bodies) < len(statuses) {
					status = statuses[len(bodies)]
				}
				bodies = append(bodies, string(body))
				if status == dropConnection {
					panic(http.ErrAbortHandler)
				}
				w.WriteHeader(status)
			}))
			defer server.Close()
			program = strings.NewReplacer("http://127.0.0.1:8080", server.URL, "https://bridge.example", server.URL).Replace(program)
			assert.Zero(t, proctest.Start(t, exec.Command("node", "--input-type=module", "--eval", program)).ExitCode())
			mu.Lock()
			defer mu.Unlock()
			assert.Equal(t, []string{`{"id":1}`, `{"id":1}`, `{"id":1}`, `{"id":2}`}, bodies)
		})
	}
}

// botpressTurns runs the hooks on a simulated clock. The bridge is down until the given second.
const botpressTurns = `
	let now = 0, event, state = { session: {} }
	Date.now = () => now * 1000
	const setTimeout = (resolve, ms) => { now += ms / 1000; resolve() }
	const env = {}, metadata = {}
	const axios = { async post(url, body) {
		if (now < %d) throw new Error('refused')
		console.log(now + 's: sent ' + body.id)
	} }
	%s
	async function message(outgoingEvent) { %s }
	async function conversationEnd() { %s }
	async function turnEnd() { %s }
	async function turn(n, second) {
		now = second
		event = { id: 'question' + n, createdOn: new Date(Date.now()), state: JSON.parse(JSON.stringify(state)) }
		await message()
		await message({ id: 'reply' + n })
		if (now !== second) console.log('the reply was delayed')
		await turnEnd()
		state = event.state
	}
	%s
	console.log(now + 's: done')`

func TestBotpressHooksOutlastAnOutageWithoutDelayingTheReply(t *testing.T) {
	requireNode(t)
	t.Parallel()
	snippets := strings.Split(string(read(t, "botpress/hooks.js")), "\n// Reports ")
	code := func(i int) string { return "// " + snippets[i] + "\n" }
	for name, c := range map[string]struct {
		outage       int
		script, want string
	}{
		"no outage":      {0, "await turn(1, 0)", "0s: sent question1, 0s: sent reply1, 0s: done"},
		"after the turn": {14, "await turn(1, 0)", "14s: sent question1, 14s: sent reply1, 14s: done"},
		"in the next turn": {
			600, "await turn(1, 0); await turn(2, 900)",
			"900s: sent question1, 900s: sent reply1, 900s: sent question2, 900s: sent reply2, 900s: done",
		},
		"at the end": {
			49, "await turn(1, 0); await conversationEnd()", "49s: sent question1, 49s: sent reply1, 49s: sent question1, 49s: done",
		},
		"within the platform's timeout": {600, "await turn(1, 0); await conversationEnd()", "50s: done"},
		"too old to deduplicate":        {600, "await turn(1, 0); await turn(2, 3600)", "3600s: sent question2, 3600s: sent reply2, 3600s: done"},
	} {
		t.Run(name, func(t *testing.T) {
			program := fmt.Sprintf(botpressTurns, c.outage, code(0), code(1), code(2), code(3), c.script)
			node := proctest.Start(t, exec.Command("node", "--input-type=module", "--eval", program))
			assert.Zero(t, node.ExitCode(), node.Err.String())
			assert.Equal(t, c.want, strings.ReplaceAll(strings.TrimSpace(node.Out.String()), "\n", ", "))
		})
	}
}
