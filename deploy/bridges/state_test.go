package bridges

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

var statefulBridges = []string{"twilio", "chatwoot", "rasa"}

const bucketWarning = "Failed to use the NATS bucket"

// sendFixtures sends a platform's sample requests, and requires the events that a bridge publishes without interruptions.
func (run *bento) sendFixtures(t *testing.T, b *broker, beforeRequest func(i int)) {
	t.Helper()
	for i, body := range fixtures(t, run.name) {
		beforeRequest(i)
		status, answer := run.send(body)
		require.Equal(t, http.StatusOK, status, answer)
	}
	var events bytes.Buffer
	for _, m := range b.stored(t, 1) {
		events.Write(append(m.Data, '\n'))
	}
	require.Equal(t, string(read(t, filepath.Join(run.name, "events.ndjson"))), events.String())
}

func TestRestartsChangeNoEvent(t *testing.T) {
	t.Parallel()
	for name, requestsPerRestart := range map[string]int{"twilio": 5, "chatwoot": 7, "rasa": 29} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := startBroker(t)
			run := platformNamed(t, name).run(t, b)
			run.sendFixtures(t, b, func(i int) {
				if (i+1)%requestsPerRestart == 0 {
					run.Kill()
					assert.NotContains(t, run.Out.String(), "NATS bucket")
					run.start(t)
				}
			})

			bucket, err := b.js.KeyValue(t.Context(), "bot_bridges")
			require.NoError(t, err)
			status, err := bucket.Status(t.Context())
			require.NoError(t, err)
			assert.Equal(t, session.CaseWindow+24*time.Hour, status.TTL())
			assert.Contains(t, string(read(t, filepath.Join(name, name+".yaml"))), "memory: {default_ttl: 192h}")
			assert.EqualValues(t, 1, status.History())
			keys, err := bucket.Keys(t.Context())
			require.NoError(t, err)
			for _, key := range keys {
				assert.Regexp(t, "^[0-9a-f]{64}$", key, "a conversation's ID can be a phone number")
				entry, err := bucket.Get(t.Context(), key)
				require.NoError(t, err)
				assert.NotContains(t, strings.ToLower(string(entry.Value())), "sample", "message text must not be stored")
			}
		})
	}
}

// visitorMessage returns Twilio's request for a message in a web chat.
func visitorMessage(conversation string, index int) []byte {
	return fmt.Appendf(nil, `[{"type": "com.twilio.conversations.message.added", "id": "%[1]s-%[2]d",
		"data": {"ConversationSid": %[1]q, "Author": "visitor", "Index": %[2]d}}]`, conversation, index)
}

func TestStateIsSavedRightAfterAShortOutage(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	run := platformNamed(t, "twilio").run(t, b)
	run.send(visitorMessage("before", 0))

	b.Kill()
	var sender sync.WaitGroup
	sender.Go(func() { sendWithRetries(t, run, visitorMessage("before", 1), new(atomic.Int64)) })
	run.Until("a write has failed", func() bool { return strings.Contains(run.Out.String(), bucketWarning) })
	b.endOutage(t)
	sender.Wait()
	sendWithRetries(t, run, visitorMessage("after", 0), new(atomic.Int64))

	assert.Equal(t, 2, b.count(t, "KV_bot_bridges"))
}

func TestRestartedBridgeWaitsForTheStateDuringAShortOutage(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	run := platformNamed(t, "twilio").run(t, b)
	run.send(visitorMessage("old", 0))
	run.Kill()
	run.start(t)
	run.send(visitorMessage("new", 0))

	b.Kill()
	var sender sync.WaitGroup
	sender.Go(func() { sendWithRetries(t, run, visitorMessage("old", 10), new(atomic.Int64)) })
	run.Until("the bridge retries", func() bool { return strings.Contains(run.Out.String(), "bot_bridges; retrying") })
	b.endOutage(t)
	sender.Wait()
	assert.Equal(t, []string{"old message.user", "new message.user", "old message.user"}, b.storedChatsAndTypes(t))
}

// startRestrictedBroker starts NATS with the user bridge, who may publish only events and to the given subjects.
func startRestrictedBroker(t *testing.T, subjects ...string) *broker {
	t.Helper()
	b := startBroker(t)
	b.Kill()
	dir := t.TempDir()
	users := `no_auth_user: test
		authorization {users: [
			{user: test, password: test}
			{user: bridge, password: bridge, permissions: {subscribe: "_INBOX.>", publish: ["bot.events.>", "` + strings.Join(subjects, `", "`) + `"]}}
		]}`
	require.NoError(t, os.WriteFile(filepath.Join(dir, "nats.conf"), []byte(users), 0o600))
	host, port, err := net.SplitHostPort(b.Address)
	require.NoError(t, err)
	server := proctest.Start(t, exec.Command(proctest.Tool(t, "NATS_SERVER"), "--addr="+host, "--port="+port, "--jetstream",
		"--store_dir="+dir, "--config="+filepath.Join(dir, "nats.conf")))
	server.Until("the test has reconnected", func() bool {
		return strings.Contains(server.Err.String(), "Server is ready") && b.js.Conn().Flush() == nil
	})
	b.createEventStream(t)
	return b
}

func runAsBridgeUser(t *testing.T, b *broker) *bento {
	t.Helper()
	twilio := *platformNamed(t, "twilio")
	twilio.env = append([]string{"NATS_URL=nats://bridge:bridge@" + b.Address}, twilio.env...)
	return twilio.run(t, b)
}

func TestBridgeWithoutAccessToBucketWarnsAndUsesItsMemory(t *testing.T) {
	t.Parallel()
	b := startRestrictedBroker(t, "unused")
	run := runAsBridgeUser(t, b)
	run.sendFixtures(t, b, func(int) {})
	run.Until("the bridge has warned", func() bool { return strings.Contains(run.Out.String(), bucketWarning) })
}

func TestPermissionsInGuideSurviveRestart(t *testing.T) {
	t.Parallel()
	var subjects []string
	for _, match := range regexp.MustCompile("`(\\$[^`]*bot_bridges[^`]*)`").FindAllSubmatch(read(t, "README.md"), -1) {
		subjects = append(subjects, string(match[1]))
	}
	require.Len(t, subjects, 3)
	for creator, allowed := range map[string][]string{"bridge": subjects, "administrator": subjects[:2]} {
		t.Run("bucket created by "+creator, func(t *testing.T) {
			t.Parallel()
			b := startRestrictedBroker(t, allowed...)
			if creator == "administrator" {
				_, err := b.js.CreateKeyValue(t.Context(), jetstream.KeyValueConfig{Bucket: "bot_bridges", TTL: 192 * time.Hour})
				require.NoError(t, err)
			}
			run := runAsBridgeUser(t, b)
			last := len(fixtures(t, run.name)) - 1
			run.sendFixtures(t, b, func(i int) {
				if i == last {
					run.Kill()
					run.start(t)
				}
			})
		})
	}
}
