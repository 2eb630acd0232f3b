// Package receivetest provides the NATS server and the sample traces that the tests of the receiver's packages share.
package receivetest

import (
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// Broker is a connection to a NATS server that has the event stream BOT_EVENTS.
type Broker struct {
	T      testing.TB
	Conn   *nats.Conn
	Server *embedded.Server // nil if the test runs the server itself
}

// Start runs an embedded NATS server that does not sync its writes, until the test ends.
func Start(t testing.TB) Broker {
	t.Helper()
	return StartWith(t, embedded.Config{NoSync: true})
}

// StartWith is like Start, but uses the given server settings.
func StartWith(t testing.TB, c embedded.Config) Broker {
	t.Helper()
	server := natstest.EmbeddedWith(t, c)
	b := Connect(t, server.URL())
	b.Server = server
	return b
}

// Connect connects to a running NATS server and creates the event stream.
func Connect(t testing.TB, url string) Broker {
	t.Helper()
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{url}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	settings := jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}, DuplicateWindow: time.Hour}
	_, err = jetstream.EnsureStream(t.Context(), nc, settings)
	require.NoError(t, err)
	return Broker{T: t, Conn: nc}
}

// JetStream returns a JetStream client for the connection.
func (b *Broker) JetStream() api.JetStream {
	b.T.Helper()
	js, err := api.New(b.Conn)
	require.NoError(b.T, err)
	return js
}

// Stored returns the messages in the event stream, except for the summaries of traces, whose number depends on timing.
func (b *Broker) Stored() (all []stream.Message) {
	b.T.Helper()
	options := jetstream.Options{Stream: "BOT_EVENTS", Subjects: []string{"bot.events.>"}}
	err := jetstream.ReadLast(b.T.Context(), b.Conn, options, 1<<20, 0, func(m stream.Message) {
		if m.Header[tracesummary.Header] == nil {
			all = append(all, m)
		}
	})
	require.NoError(b.T, err)
	return all
}

// Messages returns all messages in the named stream.
func (b *Broker) Messages(name string) (all []stream.Message) {
	b.T.Helper()
	err := jetstream.ReadLast(b.T.Context(), b.Conn, jetstream.Options{Stream: name}, 1<<20, 0, func(m stream.Message) {
		all = append(all, m)
	})
	require.NoError(b.T, err)
	return all
}

// Payloads returns the payloads of all messages in the event stream, one per line.
func (b *Broker) Payloads() string {
	b.T.Helper()
	var text strings.Builder
	for _, m := range b.Stored() {
		text.Write(m.Data)
		text.WriteByte('\n')
	}
	return text.String()
}

// EditStream changes the configuration of the event stream.
func (b *Broker) EditStream(change func(*api.StreamConfig)) {
	b.T.Helper()
	js, err := api.New(b.Conn)
	require.NoError(b.T, err)
	handle, err := js.Stream(b.T.Context(), "BOT_EVENTS")
	require.NoError(b.T, err)
	c := handle.CachedInfo().Config
	change(&c)
	_, err = js.UpdateStream(b.T.Context(), c)
	require.NoError(b.T, err)
}

// Rejections returns the number of rejected events by cause, summed over the dead letters in the
// event stream. The keys have the form "KIND REASON: FIELD", as in "custom missing_field:
// data.channel".
func (b *Broker) Rejections() map[string]uint64 {
	b.T.Helper()
	found := map[string]uint64{}
	decoder := event.NewDecoder(event.Config{})
	for _, m := range b.Stored() {
		var e event.Event
		var reject *event.Reject
		if err := decoder.Decode(m.Header, m.Data, &e); err != nil {
			require.ErrorAs(b.T, err, &reject)
			found[reject.Kind.String()+" "+reject.Error()] += reject.ReceiverRejected
		}
	}
	return found
}

// InBatch reports whether a message was published in an atomic batch.
func InBatch(m stream.Message) bool { return m.Header["Nats-Batch-Id"] != nil }
