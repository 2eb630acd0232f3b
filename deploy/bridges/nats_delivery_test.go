package bridges

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// ownChat has the event names of one chat in the shipped table. Its two user messages are identical.
var ownChat = []string{
	"conversation_started", "user_message", "user_message", "typing", "bot_message", "thumbs", "escalated", "agent_joined",
	"agent_message", "not_in_the_table", "not_in_the_table", "survey_answered", "conversation_ended",
}

// ownEvent returns an event without an ID or a time, in the format of the shipped table.
func ownEvent(name string, chat int) []byte {
	const format = `{"event": %q, "bot": "shop", "conversation_id": %d, "user_id": %[2]d, "value": "up", "stars": "4", "text": "Sample"}`
	return fmt.Appendf(nil, format, name, chat)
}

// guideCommand returns the first command in the NATS bridge's guide that matches the pattern.
func (b *broker) guideCommand(t *testing.T, subjects, pattern string) *exec.Cmd {
	t.Helper()
	line := regexp.MustCompile(pattern).Find(read(t, "nats/README.md"))
	program, arguments, found := strings.Cut(string(line), " ")
	require.True(t, found, "the guide has no command that matches %s", pattern)
	tool := proctest.Tool(t, map[string]string{"nats": "NATS_CLI", "bento": "BENTO"}[program])
	cmd := exec.Command("sh", "-c", `exec "$0" `+arguments, tool)
	cmd.Dir = "nats"
	cmd.Env = []string{"HOME=" + t.TempDir(), "NATS_URL=" + b.URL(), "BRIDGE_STREAM=SUPPORT", "BRIDGE_SUBJECTS=" + subjects}
	return cmd
}

func (b *broker) addConsumer(t *testing.T) *exec.Cmd {
	t.Helper()
	return b.guideCommand(t, "support.>", `nats consumer add .*`)
}

func (b *broker) startStreamBridge(t *testing.T) *proctest.Process {
	t.Helper()
	return proctest.Start(t, b.guideCommand(t, "support.>", `bento -c nats.yaml`))
}

func (b *broker) createSource(t *testing.T, retention jetstream.RetentionPolicy) {
	t.Helper()
	_, err := b.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support.>"}, Retention: retention})
	require.NoError(t, err)
}

func (b *broker) publishChat(t *testing.T, chat int) {
	t.Helper()
	for _, name := range ownChat {
		_, err := b.js.Publish(t.Context(), "support.chat", ownEvent(name, chat))
		require.NoError(t, err)
	}
}

func (b *broker) count(t *testing.T, name string) int {
	t.Helper()
	stream, err := b.js.Stream(t.Context(), name)
	require.NoError(t, err)
	return int(stream.CachedInfo().State.Msgs)
}

func (b *broker) awaitSource(t *testing.T, bridge *proctest.Process) {
	t.Helper()
	bridge.Until("the bridge has acknowledged all messages", func() bool {
		consumer, err := b.js.Consumer(t.Context(), "SUPPORT", "bot-bridge")
		require.NoError(t, err)
		// The number of pending messages can still be 0 just after a message was stored, so compare the positions.
		info := consumer.CachedInfo()
		return int(info.Delivered.Stream) >= b.count(t, "SUPPORT") && info.NumAckPending == 0
	})
}

func TestNATSBridgeCountsNewEventsOnceAndInOrderAcrossCrashes(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	b.createSource(t, jetstream.LimitsPolicy)
	b.publishChat(t, -1) // older than the consumer, so it must not count
	proctest.Run(t, b.addConsumer(t))
	chats := 0
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGKILL, syscall.SIGTERM} {
		for range 30 {
			b.publishChat(t, chats)
			chats++
		}
		before := b.count(t, "BOT_EVENTS")
		bridge := b.startStreamBridge(t)
		bridge.Until("the bridge publishes", func() bool { return b.count(t, "BOT_EVENTS") > before })
		bridge.Stop(signal)
	}
	bridge := b.startStreamBridge(t)
	b.awaitSource(t, bridge)
	assert.NotContains(t, bridge.Out.String()+bridge.Err.String(), "Sample")
	assert.Equal(t, (chats+1)*len(ownChat), b.count(t, "SUPPORT"), "the source stream must keep its messages")

	b.requireChatsCountedOnce(t, chats)
}

// requireChatsCountedOnce checks that the events stream contains exactly the given number of chats,
// in order, and that an exporter counts them.
func (b *broker) requireChatsCountedOnce(t *testing.T, chats int) {
	t.Helper()
	var types strings.Builder
	for _, m := range b.stored(t, 1) {
		var e translatedEvent
		require.NoError(t, json.Unmarshal(m.Data, &e))
		require.NotContains(t, string(m.Data), "Sample")
		types.WriteString(strings.TrimPrefix(e.Type, "bot.") + " ")
	}
	const oneChat = "chat.started message.user message.user message.bot feedback.given handover.requested handover.accepted " +
		"message.operator dead_letter dead_letter csat.submitted chat.ended "
	require.Equal(t, strings.Repeat(oneChat, chats), types.String())

	serve := exec.Command(proctest.Program(t), "--nats.url="+b.URL(), "--storage.path="+t.TempDir(), "--web.listen-address=127.0.0.1:0")
	exporter := proctest.Listening(proctest.Start(t, serve))
	exporter.Applied(b.count(t, "BOT_EVENTS"))
	assert.EqualValues(t, 2*chats, exporter.Value("bot_messages_total", `sender="user"`))
	assert.EqualValues(t, chats, exporter.Value("bot_handover_requests_total"))
	assert.EqualValues(t, 2*chats, exporter.Value("bot_events_rejected_total"))
}

func TestNATSBridgeTellsRedeliveriesFromARecreatedStream(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	readAll := func() int {
		_, err := b.js.CreateConsumer(t.Context(), "SUPPORT", jetstream.ConsumerConfig{Durable: "bot-bridge"})
		require.NoError(t, err)
		bridge := b.startStreamBridge(t)
		defer bridge.Kill()
		b.awaitSource(t, bridge)
		ids := map[string]bool{}
		for _, m := range b.stored(t, 1) {
			ids[m.Header.Get("Nats-Msg-Id")] = true
		}
		return len(ids)
	}
	b.createSource(t, jetstream.LimitsPolicy)
	b.publishChat(t, 1)
	require.Equal(t, 12, readAll())

	require.NoError(t, b.js.DeleteConsumer(t.Context(), "SUPPORT", "bot-bridge"))
	assert.Equal(t, 12, readAll(), "redelivered messages must keep their IDs")

	require.NoError(t, b.js.DeleteStream(t.Context(), "SUPPORT"))
	b.createSource(t, jetstream.LimitsPolicy)
	b.publishChat(t, 1)
	assert.Equal(t, 24, readAll(), "new messages with the same sequence numbers must get new IDs")
}

func TestNATSBridgeLeavesWorkQueuesAlone(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	b.createSource(t, jetstream.WorkQueuePolicy)
	b.publishChat(t, 1)
	out, err := b.addConsumer(t).CombinedOutput()
	require.Error(t, err)
	assert.Contains(t, string(out), "workqueue")
	b.startStreamBridge(t).Find(regexp.MustCompile(`(consumer not found)`))
	assert.Equal(t, len(ownChat), b.count(t, "SUPPORT"))
}

// The bridge subscribes to all subjects, so it also receives its own events and their acknowledgments.
func TestNATSBridgeNeitherAnswersRequestsNorLoops(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	subscriber := b.guideCommand(t, ">", `nats sub \S+ --queue[^|]*`)
	pipe, err := subscriber.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, subscriber.Start())
	defer subscriber.Wait()
	defer subscriber.Process.Kill()
	cmd := b.guideCommand(t, ">", `bento -c nats.yaml --set input.type=stdin`)
	cmd.Stdin = pipe
	bridge := proctest.Start(t, cmd)

	nc := b.js.Conn()
	bridge.Until("the bridge has subscribed", func() bool {
		require.NoError(t, nc.Publish("support.chat", ownEvent("conversation_started", 1)))
		return b.count(t, "BOT_EVENTS") > 0
	})
	storedEvents := func(eventType string) (n int) {
		for _, m := range b.stored(t, 1) {
			n += strings.Count(string(m.Data), eventType)
		}
		return n
	}
	replies, err := nc.SubscribeSync(nats.NewInbox())
	require.NoError(t, err)
	require.NoError(t, nc.Publish("bot.events.tick", nil))
	const requests = 5
	for i := range requests {
		require.NoError(t, nc.PublishRequest("support.chat", replies.Subject, []byte("not JSON")))
		require.NoError(t, nc.PublishRequest("support.chat", replies.Subject, ownEvent("user_message", 1)))
		bridge.Until("the request is translated", func() bool { return storedEvents("bot.message.user") > i })
	}
	assert.Equal(t, requests, storedEvents("bot.message.user"))
	assert.Equal(t, requests, storedEvents("bot.dead_letter"))
	answers, _, err := replies.Pending()
	require.NoError(t, err)
	assert.Zero(t, answers)
}
