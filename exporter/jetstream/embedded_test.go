package jetstream

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestEmbedded(t *testing.T) {
	t.Parallel()
	c := EmbeddedConfig{Address: "127.0.0.1:0", StoreDir: filepath.Join(t.TempDir(), "nats")}
	_, _ = c.options()
	e, err := StartEmbedded(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	require.True(t, e.server.JetStreamConfig().SyncAlways)
	info, err := os.Stat(c.StoreDir)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o700), info.Mode().Perm())

	_, err = StartEmbedded(t.Context(), c)
	require.ErrorIs(t, err, storage.ErrLocked)

	nc := dial(t, Config{URLs: []string{e.URL()}})
	create(t, nc)
	publish(t, nc, 0, 10)
	nc.Close()
	require.NoError(t, e.Close())
	require.NoError(t, e.Close())
	_, _ = c.options()
	require.Equal(t, roomIn(c.StoreDir).used, c.room.used, "each start takes the space anew")

	e, err = StartEmbedded(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	r := newReader(t, dial(t, Config{URLs: []string{e.URL()}}))
	r.until(10)
	r.exactly(0, 10)

	taken := EmbeddedConfig{Address: e.URL()[len("nats://"):], StoreDir: t.TempDir()}
	_, err = StartEmbedded(t.Context(), taken)
	require.ErrorContains(t, err, "does bot-exporter or a NATS server run already")
	taken.Address = "127.0.0.1:0"
	other, err := StartEmbedded(t.Context(), taken)
	require.NoError(t, err, "the directory is free again")
	require.NoError(t, other.Close())
}

// A server that cannot be started anew makes the process unhealthy until it can.
func TestEmbeddedMended(t *testing.T) {
	t.Parallel()
	var log proctest.Output
	e, err := StartEmbedded(t.Context(), EmbeddedConfig{Address: "127.0.0.1:0", StoreDir: t.TempDir(), Logger: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	defer e.Close()
	require.True(t, e.Healthy())
	nc := dial(t, Config{Embedded: e})
	create(t, nc)
	publish(t, nc, 0, 10)
	shutdown(e.now())
	taken, err := net.Listen("tcp", strings.TrimPrefix(e.URL(), "nats://"))
	require.NoError(t, err)
	e.failed.Store(true) // as after a first attempt
	require.Eventually(t, func() bool { return strings.Contains(log.String(), "cannot start NATS server anew") }, patience, tick)
	require.False(t, e.Healthy())
	require.NoError(t, taken.Close())
	require.Eventually(t, e.Healthy, patience, tick)
	back(t, nc)
	publish(t, nc, 10, 10)
	newReader(t, nc).until(20)
}

func TestEmbeddedRefused(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "file", "")
	for _, c := range []EmbeddedConfig{
		{Address: "127.0.0.1:0"},
		{Address: "127.0.0.1", StoreDir: t.TempDir()},
		{Address: "127.0.0.1:nats", StoreDir: t.TempDir()},
		{Address: "127.0.0.1:66666", StoreDir: t.TempDir()},
		{Address: "192.0.2.1:0", StoreDir: t.TempDir()},
		{Address: "127.0.0.1:0", StoreDir: file},
	} {
		_, err := StartEmbedded(t.Context(), c)
		require.Error(t, err, "%+v", c)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := StartEmbedded(ctx, EmbeddedConfig{Address: "127.0.0.1:0", StoreDir: t.TempDir()})
	require.ErrorIs(t, err, context.Canceled)
}

func TestServerLog(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	l := &serverLog{log: slog.New(slog.NewTextHandler(&b, nil))}
	l.Noticef("notice %d", 1)
	l.Debugf("debug %d", 1)
	l.Tracef("trace %d", 1)
	require.Empty(t, b.String())
	l.Warnf("warn %d", 1)
	l.Errorf("error %d", 1)
	require.Contains(t, b.String(), "warn 1")
	require.Contains(t, b.String(), "error 1")
	l.Errorf("processing error, proto=%q", "somebody said")
	l.Errorf("client Parse Error: %q", "somebody said")
	require.NotContains(t, b.String(), "said")
	require.NoError(t, l.fatalError())
	l.Fatalf("fatal %d", 1)
	l.Fatalf("fatal %d", 2)
	require.EqualError(t, l.fatalError(), "fatal 1")
}

// A stream of an earlier version takes batches after the next start, and stays as it was otherwise.
func TestEmbeddedAllowsBatches(t *testing.T) {
	t.Parallel()
	c := EmbeddedConfig{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	start := func() (*Embedded, *nats.Conn) {
		e, err := StartEmbedded(t.Context(), c)
		require.NoError(t, err)
		t.Cleanup(func() { e.Close() })
		return e, dial(t, Config{URLs: []string{e.URL()}})
	}
	e, nc := start()
	before := create(t, nc, func(c *jetstream.StreamConfig) { c.AllowAtomicPublish, c.MaxAge = false, time.Hour }).CachedInfo().Config
	_, err := api(t, nc).CreateStream(t.Context(), jetstream.StreamConfig{Name: "COPY", Mirror: &jetstream.StreamSource{Name: streamName}})
	require.NoError(t, err)
	_, err = api(t, nc).CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "REPUBLISHED", Subjects: []string{"origin.>"}, RePublish: &jetstream.RePublish{Source: "origin.>", Destination: "copy.>"},
	})
	require.NoError(t, err)
	require.NoError(t, e.Close())

	_, nc = start()
	republished, err := api(t, nc).Stream(t.Context(), "REPUBLISHED")
	require.NoError(t, err)
	require.False(t, republished.CachedInfo().Config.AllowAtomicPublish, "the copy would lose batched messages")
	stream, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	after := stream.CachedInfo().Config
	before.AllowAtomicPublish, before.Metadata = true, after.Metadata // which the server writes
	require.Equal(t, before, after)
}

// A server that is killed while it creates or changes a stream leaves its settings without their checksum, or with that of before. The
// next one has the stream all the same, with its messages.
func TestEmbeddedKilledAtStream(t *testing.T) {
	t.Parallel()
	c := EmbeddedConfig{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	sum := filepath.Join(c.StoreDir, "jetstream", "$G", "streams", streamName, "meta.sum")
	for i, leave := range []func() error{
		func() error { return nil },
		func() error { return os.Remove(sum) },
		func() error { return os.WriteFile(sum, []byte("0123456789abcdef"), 0o600) },
	} {
		e, err := StartEmbedded(t.Context(), c)
		require.NoError(t, err)
		nc := dial(t, Config{URLs: []string{e.URL()}})
		if i == 0 {
			create(t, nc)
		}
		_, err = api(t, nc).Publish(t.Context(), "bot.events.x", []byte("{}"))
		require.NoError(t, err)
		stream, err := api(t, nc).Stream(t.Context(), streamName)
		require.NoError(t, err)
		require.EqualValues(t, i+1, stream.CachedInfo().State.Msgs)
		require.NoError(t, e.Close())
		require.NoError(t, leave())
	}
}

// old is a strict server before 2.12.
type old struct{ jetstream.JetStream }

func (o old) CreateStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	if c.AllowAtomicPublish {
		return nil, &jetstream.APIError{Code: 400, ErrorCode: 10025, Description: `invalid JSON: json: unknown field "allow_atomic"`}
	}
	return o.JetStream.CreateStream(ctx, c)
}

func TestCreateOnOldServer(t *testing.T) {
	t.Parallel()
	js := lenient{old{api(t, client(t, serve(t)))}}
	stream, err := js.CreateStream(t.Context(), StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}.Config())
	require.NoError(t, err)
	require.False(t, stream.CachedInfo().Config.AllowAtomicPublish)
}
