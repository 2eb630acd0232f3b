package deploytest

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// BenchmarkStreamList compares the exporter's CPU time per message for a list of three streams and for one stream with the same
// messages. The goal for list/one is at most 1.15.
func BenchmarkStreamList(b *testing.B) {
	const messages = 300_000
	mapping := "--mapping.file=" + testutil.TempFile(b, "support.jq", bridgeTableAsMapping)
	broker := newListBroker(b, messages)
	cost := func(streams string) float64 {
		return broker.count(b, messages, mapping, "--nats.stream="+streams).exporter
	}
	var one, list float64
	for b.Loop() { // The symmetrical order cancels a steady change in the machine's speed.
		one += cost("ALL")
		list += cost("USERS,BOT,SURVEY")
		list += cost("USERS,BOT,SURVEY")
		one += cost("ALL")
	}
	runs := float64(2 * b.N)
	b.ReportMetric(one/runs, "µs-exporter/one")
	b.ReportMetric(list/runs, "µs-exporter/list")
	b.ReportMetric(list/one, "list/one")
}

// newListBroker stores n messages in the stream ALL, and again in USERS, BOT and SURVEY. Nearly every message of the list is in
// another stream than the previous message.
func newListBroker(b *testing.B, n int) supportBroker {
	b.Helper()
	start := time.Now().Add(-time.Minute) // A list holds back the newest messages.
	streams := map[string][]embedded.Message{}
	for i := range n {
		m := embedded.Message{Stored: start.Add(time.Duration(i) * time.Microsecond), Data: supportMessage(i)}
		for _, name := range []string{"ALL", serviceOf(m.Data)} {
			m.Subject = name
			streams[name] = append(streams[name], m)
		}
	}
	server := natstest.Embedded(b)
	for name, messages := range streams {
		settings := jetstream.StreamConfig{Name: name, Subjects: []string{name}}
		require.NoError(b, server.Restore(b.Context(), settings, slices.Values(messages)))
	}
	return supportBroker{url: server.URL()}
}

// serviceOf returns the stream of the list that stores a supportMessage.
func serviceOf(message []byte) string {
	switch {
	case bytes.Contains(message, []byte(`"bot_message"`)):
		return "BOT"
	case bytes.Contains(message, []byte(`"survey_answered"`)):
		return "SURVEY"
	}
	return "USERS"
}
