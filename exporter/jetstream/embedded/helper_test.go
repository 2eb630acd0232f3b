package embedded

import (
	"strconv"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const streamName = "EVENTS"

func dial(t *testing.T, url string) *nats.Conn {
	t.Helper()
	nc, err := nats.Connect(url, nats.Timeout(proctest.Timeout))
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	return nc
}

func api(t *testing.T, nc *nats.Conn) jetstream.JetStream {
	t.Helper()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(proctest.Timeout))
	require.NoError(t, err)
	return js
}

func create(t *testing.T, nc *nats.Conn, changes ...func(*jetstream.StreamConfig)) jetstream.Stream {
	t.Helper()
	c := jetstream.StreamConfig{Name: streamName, Subjects: []string{"bot.events.>"}, AllowAtomicPublish: true}
	for _, change := range changes {
		change(&c)
	}
	s, err := api(t, nc).CreateStream(t.Context(), c)
	require.NoError(t, err)
	return s
}

// publish stores n messages whose bodies are consecutive numbers, starting at first.
func publish(t *testing.T, nc *nats.Conn, first, n int) {
	t.Helper()
	js := api(t, nc)
	for i := range n {
		_, err := js.Publish(t.Context(), "bot.events.x", []byte(strconv.Itoa(first+i)))
		require.NoError(t, err)
	}
}

// requireStored checks that the stream holds exactly the messages 0 to n-1, in order.
func requireStored(t *testing.T, nc *nats.Conn, n int) {
	t.Helper()
	s, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	require.EqualValues(t, n, s.CachedInfo().State.Msgs)
	for i := range n {
		m, err := s.GetMsg(t.Context(), uint64(i+1))
		require.NoError(t, err)
		require.Equal(t, strconv.Itoa(i), string(m.Data))
	}
}

// startWithLimit starts a server with the given storage limit and without a supervisor.
func startWithLimit(t *testing.T, limit int64) (*Server, Config) {
	t.Helper()
	c := Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	opts, err := c.options()
	require.NoError(t, err)
	opts.JetStreamMaxStore = limit
	e, err := StartWithOptions(t.Context(), opts, nil)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, e.Close()) })
	return e, c
}
