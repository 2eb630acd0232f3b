package bridges

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// limitEvents makes the event stream refuse events that would take it beyond the given size. A size
// of -1 removes the limit.
func (b *broker) limitEvents(t *testing.T, size int64) {
	t.Helper()
	stream, err := b.js.Stream(t.Context(), "BOT_EVENTS")
	require.NoError(t, err)
	config := stream.CachedInfo().Config
	config.Discard = jetstream.DiscardNew
	config.MaxBytes = size
	_, err = b.js.UpdateStream(t.Context(), config)
	require.NoError(t, err)
}

// refusals returns how often the full stream has refused an event of the bridge.
func refusals(bridge *proctest.Process) int {
	return strings.Count(bridge.Out.String(), "Failed to send message to nats_jetstream: nats: maximum bytes exceeded")
}

// rasaFromStream writes a copy of the Rasa bridge that reads a stream, and returns its path. The
// tests have no RabbitMQ, but NATS also redelivers a rejected message at once.
func rasaFromStream(t *testing.T) string {
	t.Helper()
	const input = "input:\n  nats_jetstream: {urls: [\"${NATS_URL}\"], stream: SUPPORT, durable: bot-bridge, bind: true}\n  processors:"
	text := regexp.MustCompile(`(?s)input:\n  kafka:.*?\n  processors:`).ReplaceAllLiteral(read(t, "rasa/rasa.yaml"), []byte(input))
	config := filepath.Join(t.TempDir(), "rasa.yaml")
	require.NoError(t, os.WriteFile(config, text, 0o600))
	return config
}

func TestQueueBridgesPauseWhileStreamIsFull(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]string{"nats": natsConfig, "rasa": rasaFromStream(t)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := startBroker(t)
			b.limitEvents(t, 1)
			b.createSource(t, jetstream.LimitsPolicy)
			settings := jetstream.ConsumerConfig{Durable: "bot-bridge", MaxAckPending: 1, AckWait: time.Second}
			consumer, err := b.js.CreateConsumer(t.Context(), "SUPPORT", settings)
			require.NoError(t, err)
			rejections, err := b.js.Conn().SubscribeSync("$JS.EVENT.ADVISORY.CONSUMER.MSG_NAKED.>")
			require.NoError(t, err)
			const messages = 3
			for i := range messages {
				_, err = b.js.Publish(t.Context(), "support.chat", fmt.Appendf(nil, "dead letter %d", i))
				require.NoError(t, err)
			}

			cmd := exec.Command(proctest.Tool(t, "BENTO"), "-c", config, "--set", "http.enabled=false")
			cmd.Env = []string{"NATS_URL=" + b.URL(), "BRIDGE_STREAM=SUPPORT", "BOT=shop", "KAFKA_URL=unused"}
			bridge := proctest.Start(t, cmd)
			bridge.Until("NATS has redelivered the refused message twice", func() bool {
				info, err := consumer.Info(t.Context())
				require.NoError(t, err)
				return info.Delivered.Consumer > 2 && refusals(bridge) > 0
			})
			assert.Less(t, refusals(bridge), 100, "without a pause, there are thousands of attempts")

			b.limitEvents(t, -1)
			b.awaitSource(t, bridge)
			assert.Equal(t, messages, b.count(t, "BOT_EVENTS"))
			rejected, _, err := rejections.Pending()
			require.NoError(t, err)
			assert.Zero(t, rejected, "a rejected message is redelivered without a pause")
		})
	}
}

// The first event is too large for the space that is left in the stream, but later events would fit.
func TestNATSBridgeKeepsOrderWhileStreamIsFull(t *testing.T) {
	t.Parallel()
	const table = `root.name = "turn"
		root.fields = {"chat": $json.chat}
		root.events = [{"type": "message.user", "topic": $json.topic}, {"type": "message.bot"}]`
	b := startBroker(t)
	b.limitEvents(t, 1000)
	cmd := exec.Command(proctest.Tool(t, "BENTO"), "-c", configWithTable(t, table), "--set", "input.type=stdin")
	cmd.Env = []string{"NATS_URL=" + b.URL()}
	cmd.Stdin = strings.NewReader(`{"chat": 1, "topic": "` + strings.Repeat("x", 1000) + "\"}\x00" + `{"chat": 2}`)
	bridge := proctest.Start(t, cmd)
	bridge.Until("the bridge has retried", func() bool { return refusals(bridge) > 1 })

	b.limitEvents(t, -1)
	require.Zero(t, bridge.ExitCode())
	assert.Equal(t, []string{"1 message.user", "1 message.bot", "2 message.user", "2 message.bot"}, b.storedChatsAndTypes(t))
}

// storedChatsAndTypes returns the chat and the type of each event in the stream.
func (b *broker) storedChatsAndTypes(t *testing.T) (events []string) {
	t.Helper()
	for _, m := range b.stored(t, 1) {
		var e struct {
			Type string
			Data struct{ Chat string }
		}
		require.NoError(t, json.Unmarshal(m.Data, &e))
		events = append(events, e.Data.Chat+" "+strings.TrimPrefix(e.Type, "bot."))
	}
	return events
}

func TestWebhookBridgeLeavesRetriesToSenderWhileStreamIsFull(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	b.limitEvents(t, 1)
	run := platformNamed(t, "cloudevents").run(t, b)
	status, answer := run.send([]byte("dead letter"))
	assert.Equal(t, http.StatusBadGateway, status, answer)
	run.Until("the refusal is logged", func() bool { return refusals(run.Process) > 0 })
	assert.Equal(t, 1, refusals(run.Process))
}
