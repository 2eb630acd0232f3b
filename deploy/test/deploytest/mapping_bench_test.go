package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// bridgeTableAsMapping translates the same messages as the table in the NATS bridge.
const bridgeTableAsMapping = `
{bot, channel: "web", chat: .conversation_id, user: .user_id, time: .timestamp}
+ if   .event == "conversation_started" then {type: "chat.started"}
  elif .event == "user_message"         then {type: "message.user"}
  elif .event == "bot_message"          then {type: "message.bot", fallback}
  elif .event == "survey_answered"      then {type: "csat.submitted", score: .stars}
  elif .event == "conversation_ended"   then {type: "chat.ended"}
  else error end`

// supportMessage returns the nth message of a bot with 1,000 users. It has about 330 bytes, and yields one event.
func supportMessage(n int) []byte {
	names := []string{
		"conversation_started", "user_message", "bot_message", "user_message", "bot_message", "user_message", "bot_message",
		"survey_answered", "conversation_ended",
	}
	chat := n / len(names)
	return fmt.Appendf(nil, `{"event":%q,"bot":"shop","conversation_id":%d,"user_id":"user-%d","timestamp":%d,"fallback":false,"stars":4,`+
		`"text":"My order was due on Monday, and the tracking page has not changed since. Can you tell me where it is?",`+
		`"client":{"locale":"en-GB","app":"4.2.1","screen":[390,844]}}`, names[n%len(names)], 1<<53+chat, chat%1000, time.Now().UnixMilli())
}

// BenchmarkMapping measures the CPU time of all processes for counting a stored message in three ways: as an event, with a mapping, and
// through the NATS bridge. It also measures the exporter's memory at ten times the messages. The bridge needs the variable BENTO.
func BenchmarkMapping(b *testing.B) {
	const few, many, bridged = 100_000, 1_000_000, 5000
	program := filepath.Join(b.TempDir(), "support.jq")
	require.NoError(b, os.WriteFile(program, []byte(bridgeTableAsMapping), 0o600))
	withMapping := []string{"--nats.stream=SUPPORT", "--mapping.file=" + program}
	small := newSupportBroker(b, few, true)
	large := newSupportBroker(b, many, true)
	for b.Loop() {
		own := large.count(b, many)
		mapped := large.count(b, many, withMapping...)
		bridge := newSupportBroker(b, bridged, false).countThroughBridge(b, bridged)
		b.ReportMetric(own.exporter, "µs-exporter/event")
		b.ReportMetric(mapped.exporter, "µs-exporter/mapped")
		b.ReportMetric(own.total, "µs-all/event")
		b.ReportMetric(mapped.total, "µs-all/mapped")
		b.ReportMetric(bridge, "µs-all/bridged")
		b.ReportMetric(mapped.exporter/own.exporter, "mapped/event")
		b.ReportMetric(bridge/mapped.total, "bridged/mapped")
		b.ReportMetric(small.count(b, few, withMapping...).megabytes, "MB-100k")
		b.ReportMetric(mapped.megabytes, "MB-1M")
		b.ReportMetric(own.megabytes, "MB-1M-events")
	}
}

// supportBroker is a NATS server in this process, with the streams SUPPORT and BOT_EVENTS.
type supportBroker struct {
	url string
	js  jetstream.JetStream
}

// newSupportBroker stores n messages in SUPPORT and, optionally, their events in BOT_EVENTS.
func newSupportBroker(b *testing.B, n int, withEvents bool) supportBroker {
	b.Helper()
	url := natstest.Embedded(b).URL()
	nc, err := nats.Connect(url)
	require.NoError(b, err)
	b.Cleanup(nc.Close)
	js, err := jetstream.New(nc, jetstream.WithPublishAsyncMaxPending(2000))
	require.NoError(b, err)
	for name, subjects := range map[string]string{"SUPPORT": "support.>", "BOT_EVENTS": "bot.events.>"} {
		_, err = js.CreateStream(b.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{subjects}})
		require.NoError(b, err)
	}
	program, err := mapping.Parse(bridgeTableAsMapping)
	require.NoError(b, err)
	translator := mapping.NewTranslator(program, event.Config{})
	publish := func(subject string, data []byte) {
		_, err := js.PublishAsync(subject, data, jetstream.WithStallWait(proctest.Timeout))
		require.NoError(b, err)
	}
	for i := range n {
		m := stream.Message{Seq: uint64(i), Data: supportMessage(i)}
		publish("support.chat", m.Data)
		if withEvents {
			translator.Reset()
			outputs := translator.Translate(&m)
			publish("bot.events.shop.web", outputs[0].Payload)
		}
	}
	<-js.PublishAsyncComplete()
	return supportBroker{url, js}
}

// countingCost has the CPU time for a message in microseconds, and the exporter's resident memory at the end.
type countingCost struct{ exporter, total, megabytes float64 }

// count runs a new exporter until it has counted n events.
func (s supportBroker) count(b *testing.B, n int, flags ...string) countingCost {
	b.Helper()
	before := watchdog.CPUTime()
	flags = append([]string{"--nats.url=" + s.url, "--storage.path=" + b.TempDir(), "--web.listen-address=127.0.0.1:0"}, flags...)
	p := proctest.Listening(proctest.Start(b, exec.Command(proctest.Program(b), flags...)))
	defer p.Kill()
	p.Ready()
	_, page := p.Get("/metrics")
	require.InDelta(b, n, proctest.Value(page, "bot_events_total"), 0)
	exporter := sample(page, "process_cpu_seconds_total") * 1e6 / float64(n)
	server := float64((watchdog.CPUTime() - before).Microseconds()) / float64(n)
	return countingCost{exporter, exporter + server, sample(page, "process_resident_memory_bytes") / 1e6}
}

// countThroughBridge returns the CPU time of Bento and NATS for a message, in microseconds. It leaves out the exporter, whose start
// would dominate at so few messages.
func (s supportBroker) countThroughBridge(b *testing.B, n int) float64 {
	b.Helper()
	_, err := s.js.CreateConsumer(b.Context(), "SUPPORT", jetstream.ConsumerConfig{Durable: "bot-bridge", MaxAckPending: 1})
	require.NoError(b, err)
	events, err := s.js.Stream(b.Context(), "BOT_EVENTS")
	require.NoError(b, err)
	cmd := exec.Command(proctest.Tool(b, "BENTO"), "-c", filepath.Join(root, "deploy/bridges/nats/nats.yaml"))
	cmd.Env = []string{"NATS_URL=" + s.url, "BRIDGE_STREAM=SUPPORT"}
	before := watchdog.CPUTime()
	bridge := proctest.Start(b, cmd)
	bridge.Until("the bridge has translated all messages", func() bool {
		info, err := events.Info(b.Context())
		require.NoError(b, err)
		return info.State.Msgs == uint64(n)
	})
	bridge.Kill()
	used := watchdog.CPUTime() - before + cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return float64(used.Microseconds()) / float64(n)
}
