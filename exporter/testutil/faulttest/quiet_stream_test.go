package faulttest

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const closedChats = "bot_chats_outcome_total"

func question(chat string) []byte {
	return fmt.Appendf(nil, `{"specversion":"1.0","id":%q,"source":"s","type":"bot.message.user",`+
		`"data":{"bot":"shop","channel":"web","chat":%[1]q,"user":%[1]q}}`, chat)
}

// restoreExpiringChats creates a stream whose chats time out one after the other, from now on for ten minutes. The last message is
// on another subject than the chats.
func restoreExpiringChats(t *testing.T, server *embedded.Server, name, prefix string) {
	t.Helper()
	const idleTimeout, interval = 30 * time.Minute, 250 * time.Millisecond
	first := time.Now().Add(-idleTimeout - stream.ClockLag - interval)
	messages := func(yield func(embedded.Message) bool) {
		var at time.Time
		for at = first; at.Sub(first) < 10*time.Minute; at = at.Add(interval) {
			if !yield(embedded.Message{Subject: prefix + ".chats.web", Stored: at, Data: question(fmt.Sprint(name, at.UnixMilli()))}) {
				return
			}
		}
		yield(embedded.Message{Subject: prefix + ".other.web", Stored: at, Data: question(name)})
	}
	require.NoError(t, server.Restore(t.Context(), api.StreamConfig{Name: name, Subjects: []string{prefix + ".>"}}, messages))
}

// newEmbeddedDaemon returns an exporter whose own server has expiring chats.
func newEmbeddedDaemon(t *testing.T) *daemon {
	t.Helper()
	d := &daemon{t: t, storage: t.TempDir()}
	d.args = []string{"serve", "--storage.path=" + d.storage, "--nats.embedded", "--nats.embedded.address=" + proctest.Loopback() + ":0"}
	server, err := embedded.Start(t.Context(), embedded.Config{Address: "127.0.0.1:0", StoreDir: filepath.Join(d.storage, "nats"), NoSync: true})
	require.NoError(t, err)
	restoreExpiringChats(t, server, eventStream, "bot.events")
	require.NoError(t, server.Close())
	return d
}

// awaitClosedChats waits until each exporter has closed another chat.
func awaitClosedChats(exporters map[string]*daemon) {
	before := map[string]float64{}
	for name, d := range exporters {
		d.Ready()
		before[name] = d.Value(closedChats)
	}
	for name, d := range exporters {
		d.Until(name+": another chat has closed", func() bool { return d.Value(closedChats) > before[name] })
	}
}

// requireReplicasAgree checks that the replicas have closed the same chats right after a message.
func requireReplicasAgree(t *testing.T, s *services, a, b *daemon) {
	t.Helper()
	// If a replica is slow, the other may have advanced again, so each attempt has its own message.
	attempt := 0
	a.Until("the replicas have closed the same chats", func() bool {
		attempt++
		ack, err := s.js.Publish(t.Context(), "replicated.chats.web", question(fmt.Sprint("new", attempt)))
		require.NoError(t, err)
		a.Applied(int(ack.Sequence))
		b.Applied(int(ack.Sequence))
		return a.Value(closedChats) == b.Value(closedChats)
	})
}

// No message arrives, but chats time out all the time. The setups share one test, because it mostly waits for one stream check.
func TestNoCounterFallsThroughCrashesOnAQuietStream(t *testing.T) {
	inParallel(t)
	server := natstest.Embedded(t)
	for name, prefix := range map[string]string{
		eventStream: "bot.events", "REPLICATED": "replicated", "A": "a", "B": "b", "BOT_EVENTS_0": "bot.p.0", "BOT_EVENTS_1": "bot.p.1",
	} {
		restoreExpiringChats(t, server, name, prefix)
	}
	s := newServices(t, server.URL())
	b := &broker{url: server.URL()}
	mapping := "--mapping.file=" + testutil.TempFile(t, "chats.jq", `.data + {type: "message.user"}`)
	replica := []string{"--nats.stream=REPLICATED", "--nats.subjects=replicated.>", "--users.key-file=" + s.key}
	exporters := map[string]*daemon{
		"one stream":  newDaemon(t, b),
		"filter":      newDaemon(t, b, "--nats.subjects=bot.events.chats.>"),
		"list":        newDaemon(t, b, "--nats.stream=A,B", mapping),
		"replica":     newDaemon(t, b, replica...),
		"partition 0": newDaemon(t, b, "--partition=0/2"),
		"partition 1": newDaemon(t, b, "--partition=1/2"),
		"embedded":    newEmbeddedDaemon(t),
	}
	steadyReplica := newDaemon(t, b, replica...).start()
	const rareCheckpoints = "--checkpoint.interval=1h" // so that the scrapes are ahead of the checkpoint
	for _, d := range exporters {
		d.start(rareCheckpoints)
		scrapeEvery(t, d.Server, 100*time.Millisecond)
	}

	// The exporters crash after their first scrape, while they start, and after they have caught up again.
	for _, waitsForKPIs := range []bool{true, false, true} {
		for _, d := range exporters {
			if waitsForKPIs {
				d.Until("closed chats are served", func() bool { return d.Value(closedChats) > 0 })
			}
			d.Kill()
			d.start(rareCheckpoints)
		}
	}
	awaitClosedChats(exporters)

	// With a longer timeout, only the scrape watermark says that the scraped chats have closed.
	longerTimeout := "--config.file=" + testutil.TempFile(t, "config.yml", "chats: {idle_timeout: 2h}\n")
	scraped := map[string]float64{}
	for name, d := range exporters {
		scraped[name] = d.Value(closedChats)
		d.Kill()
		if name == "replica" {
			d.start()
		} else {
			d.start(longerTimeout)
		}
	}
	for name, d := range exporters {
		d.Ready()
		require.GreaterOrEqual(t, d.Value(closedChats), scraped[name], name)
	}
	steadyReplica.Ready()
	requireReplicasAgree(t, s, exporters["replica"], steadyReplica)
}
