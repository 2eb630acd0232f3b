package bridges

import (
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
		await send({ id: 1 })
		await send({ id: 2 })`
)

func TestCodeForBotsRetriesInOrderUnlessTheErrorIsPermanent(t *testing.T) {
	testutil.Slow(t)
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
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
