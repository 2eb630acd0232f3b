package embedded

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	client "github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestServerPersistsMessagesAndLocksDirectory(t *testing.T) {
	t.Parallel()
	c := Config{Address: "127.0.0.1:0", StoreDir: filepath.Join(t.TempDir(), "nats")}
	_, _ = c.options()
	e, err := Start(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	require.True(t, e.server.JetStreamConfig().SyncAlways)
	info, err := os.Stat(c.StoreDir)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o700), info.Mode().Perm())

	_, err = Start(t.Context(), c)
	require.ErrorIs(t, err, storage.ErrLocked)

	nc := dial(t, e.URL())
	create(t, nc)
	publish(t, nc, 0, 10)
	nc.Close()
	require.NoError(t, e.Close())
	require.NoError(t, e.Close())
	_, _ = c.options()
	require.Equal(t, measureSpace(c.StoreDir).used, c.space.used, "every start measures the space again")

	e, err = Start(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	requireStored(t, dial(t, e.URL()), 10)

	taken := Config{Address: e.URL()[len("nats://"):], StoreDir: t.TempDir()}
	_, err = Start(t.Context(), taken)
	require.ErrorContains(t, err, "bot-exporter or a NATS server is already running")
	taken.Address = "127.0.0.1:0"
	other, err := Start(t.Context(), taken)
	require.NoError(t, err, "the directory is free again")
	require.NoError(t, other.Close())
}

func TestServerIsUnhealthyUntilRestartSucceeds(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	var log proctest.Output
	e, err := Start(t.Context(), Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), Logger: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	defer e.Close()
	require.True(t, e.Healthy())
	nc, err := client.Connect(t.Context(), client.Config{Embedded: e})
	require.NoError(t, err)
	defer nc.Close()
	proctest.Until(t, "the client connects", nc.IsConnected, log.String)
	create(t, nc)
	publish(t, nc, 0, 10)
	shutdown(e.NATS())
	taken, err := net.Listen("tcp", strings.TrimPrefix(e.URL(), "nats://"))
	require.NoError(t, err)
	e.restartFailed.Store(true) // simulate a failed restart
	require.Eventually(t, func() bool { return strings.Contains(log.String(), "failed to restart embedded NATS server") }, proctest.Timeout, 10*time.Millisecond)
	require.False(t, e.Healthy())
	require.NoError(t, taken.Close())
	require.Eventually(t, e.Healthy, proctest.Timeout, 10*time.Millisecond)
	proctest.Until(t, "the client reconnects", func() bool { return nc.FlushTimeout(time.Second) == nil }, log.String)
	publish(t, nc, 10, 10)
	requireStored(t, nc, 20)
}

func TestStartRejectsInvalidConfig(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for name, c := range map[string]Config{
		"no directory":        {Address: "127.0.0.1:0"},
		"no port":             {Address: "127.0.0.1", StoreDir: t.TempDir()},
		"named port":          {Address: "127.0.0.1:nats", StoreDir: t.TempDir()},
		"port out of range":   {Address: "127.0.0.1:66666", StoreDir: t.TempDir()},
		"foreign address":     {Address: "192.0.2.1:0", StoreDir: t.TempDir()},
		"directory is a file": {Address: "127.0.0.1:0", StoreDir: file},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Start(t.Context(), c)
			require.Error(t, err)
		})
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Start(ctx, Config{Address: "127.0.0.1:0", StoreDir: t.TempDir()})
	require.ErrorIs(t, err, context.Canceled)
}

func TestServerLogRedactsPayloadsAndKeepsFirstFatalError(t *testing.T) {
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

// A stream created by an earlier version gets allow_atomic at the next start, and its other
// settings stay the same.
func TestOldStreamsGetAtomicPublish(t *testing.T) {
	t.Parallel()
	c := Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	start := func() (*Server, *nats.Conn) {
		e, err := Start(t.Context(), c)
		require.NoError(t, err)
		t.Cleanup(func() { e.Close() })
		return e, dial(t, e.URL())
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
	before.AllowAtomicPublish, before.Metadata = true, after.Metadata // the server manages the metadata
	require.Equal(t, before, after)
}

// A server that is killed while it updates a stream can leave the new checksum beside the old metadata.
func TestInterruptedUpdateOfAStreamIsFinished(t *testing.T) {
	t.Parallel()
	c := Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	meta := filepath.Join(c.StoreDir, "jetstream", "$G", "streams", streamName, "meta.inf")
	e, err := Start(t.Context(), c)
	require.NoError(t, err)
	nc := dial(t, e.URL())
	create(t, nc)
	_, err = api(t, nc).Publish(t.Context(), "bot.events.x", []byte("{}"))
	require.NoError(t, err)
	oldMeta := testutil.ReadText(t, meta)
	stream, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	edited := stream.CachedInfo().Config
	edited.MaxAge = 30 * 24 * time.Hour
	_, err = api(t, nc).UpdateStream(t.Context(), edited)
	require.NoError(t, err)
	require.NoError(t, e.Close())
	require.NoError(t, os.Rename(meta, meta+".new"))
	require.NoError(t, os.WriteFile(meta, []byte(oldMeta), 0o600))

	e, err = Start(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	stream, err = api(t, dial(t, e.URL())).Stream(t.Context(), streamName)
	require.NoError(t, err)
	require.Equal(t, edited.MaxAge, stream.CachedInfo().Config.MaxAge)
	require.EqualValues(t, 1, stream.CachedInfo().State.Msgs)
}

// The server of release 0.12.0 could leave a missing or outdated checksum when it was killed.
func TestStreamWithoutAValidChecksumKeepsItsMessagesWhenItIsCreatedAgain(t *testing.T) {
	t.Parallel()
	c := Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	sum := filepath.Join(c.StoreDir, "jetstream", "$G", "streams", streamName, "meta.sum")
	for i, leave := range []func() error{
		func() error { return os.Remove(sum) },
		func() error { return os.WriteFile(sum, []byte("0123456789abcdef"), 0o600) },
		func() error { return nil },
	} {
		e, err := Start(t.Context(), c)
		require.NoError(t, err)
		nc := dial(t, e.URL())
		create(t, nc)
		_, err = api(t, nc).Publish(t.Context(), "bot.events.x", []byte("{}"))
		require.NoError(t, err)
		stream, err := api(t, nc).Stream(t.Context(), streamName)
		require.NoError(t, err)
		require.EqualValues(t, i+1, stream.CachedInfo().State.Msgs)
		require.NoError(t, e.Close())
		require.NoError(t, leave())
	}
}

// The NATS server's storage limit is three quarters of its used space plus the free space. The
// limit is raised if it would leave the server less than half of the free space.
func TestStorageLimitFollowsDiskSpace(t *testing.T) {
	t.Parallel()
	const gb = 1 << 30
	for r, want := range map[diskSpace]int64{{0, 400}: 300, {100, 300}: 300, {300, 100}: 350, {400, 0}: 400, {}: 1} {
		t.Run(fmt.Sprintf("%+v", r), func(t *testing.T) {
			require.Equal(t, want, r.limit(), r)
		})
	}
	for _, c := range []struct {
		before, now diskSpace
		grown       bool
	}{
		{diskSpace{gb, 63 * gb}, diskSpace{2 * gb, 62 * gb}, false},
		{diskSpace{gb, 63 * gb}, diskSpace{gb, 64 * gb}, false},
		{diskSpace{gb, 63 * gb}, diskSpace{gb, 64*gb + 1}, true},
		{diskSpace{0, 6400 * gb}, diskSpace{0, 6401*gb + 1}, true},
		{diskSpace{gb, 63 * gb}, diskSpace{gb, 10 * gb}, false},
	} {
		require.Equal(t, c.grown, c.now.grown(c.before), c)
	}
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "a"), 0o700))
	for name, size := range map[string]int{"x": 10, "a/y": 200} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), make([]byte, size), 0o600))
	}
	r := measureSpace(dir)
	require.EqualValues(t, 210, r.used)
	require.Positive(t, r.free)
	require.NoError(t, checkWritable(dir))
	require.Equal(t, r.used, measureSpace(dir).used, "the test file is removed")
	require.Error(t, checkWritable(filepath.Join(dir, "none")))
}

func TestRestartIntervalIsWithinBounds(t *testing.T) {
	require.Greater(t, superviseInterval, 100*time.Millisecond, "every check writes a file")
	require.Less(t, superviseInterval, 10*time.Second, "events are rejected until the restart")
}

func TestConfigIsTranslatedToServerOptions(t *testing.T) {
	t.Parallel()
	c := Config{Address: "127.0.0.2:65535", StoreDir: t.TempDir()}
	opts, err := c.options()
	require.NoError(t, err)
	require.Positive(t, c.space.free)
	require.Equal(t, &server.Options{
		ServerName: stream.SyncingServerName, Host: "127.0.0.2", Port: 65535, NoSigs: true, NoLog: true, MaxPayload: 1 << 20, SyncAlways: true,
		JetStream: true, DisableJetStreamBanner: true, StoreDir: c.StoreDir, JetStreamMaxMemory: 64 << 20, JetStreamMaxStore: c.space.limit(),
	}, opts)

	c.NoSync = true
	for eventSize, payload := range map[int]int32{2 << 20: 2<<20 + 8<<10, 100 << 20: 64 << 20} {
		c.MaxEventSize = eventSize
		opts, err = c.options()
		require.NoError(t, err)
		require.Equal(t, payload, opts.MaxPayload)
	}
	require.False(t, opts.SyncAlways)
	require.Equal(t, stream.SyncingServerName+"-no-sync", opts.ServerName)

	c.Mappings = map[string]string{"a": "b..c"}
	_, err = c.options()
	require.ErrorContains(t, err, "invalid subject mapping from a to b..c: ")
}

func TestSupervisorRestartsAServerWithItsAddressAndMappings(t *testing.T) {
	t.Parallel()
	e, err := Start(t.Context(), Config{
		Address: proctest.Loopback() + ":0", StoreDir: t.TempDir(), NoSync: true, Mappings: map[string]string{"bot.events.x": "mapped"},
	})
	require.NoError(t, err)
	defer e.Close()
	address := e.URL()
	old := e.NATS()
	require.True(t, e.Healthy())
	require.True(t, (*Server)(nil).Healthy())
	require.Empty(t, writeError(old))
	require.False(t, atLimit(old))

	e.restartFailed.Store(true)
	proctest.Until(t, "the server is healthy again", e.Healthy, nil)

	require.False(t, old.Running())
	nc := dial(t, address)
	create(t, nc, func(c *jetstream.StreamConfig) { c.Subjects = []string{"mapped"} })
	publish(t, nc, 0, 1)
	requireStored(t, nc, 1)
}

func TestSupervisorRaisesAReachedLimitIfTheDiskHasGrown(t *testing.T) {
	t.Parallel()
	e, c := startWithLimit(t, 10)
	nc := dial(t, e.URL())
	create(t, nc)
	publish(t, nc, 0, 1)
	require.True(t, atLimit(e.NATS()))
	old := e.NATS()
	c.space = diskSpace{free: 10}
	e.supervisor.Go(func() { e.supervise(t.Context(), &c) })

	proctest.Until(t, "the server restarts", func() bool { return e.NATS() != old }, nil)

	nc = dial(t, e.URL())
	publish(t, nc, 1, 1)
	requireStored(t, nc, 2)
}

func TestDisabledJetStreamCountsAsAWriteError(t *testing.T) {
	t.Parallel()
	e, _ := startWithLimit(t, 1<<20)
	require.NoError(t, e.NATS().DisableJetStream()) // as the server does if the disk is full
	require.NotEmpty(t, writeError(e.NATS()))
}

func TestWriteCheckLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	before := proctest.OpenFiles(t)
	require.NoError(t, checkWritable(dir))
	require.LessOrEqual(t, proctest.OpenFiles(t), before)
	require.Zero(t, measureSpace(dir).used)
}

func TestDebugLogHasNoServerDetailsOrPayloads(t *testing.T) {
	t.Parallel()
	var log proctest.Output
	logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	e, err := Start(t.Context(), Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true, Logger: logger})
	require.NoError(t, err)
	defer e.Close()
	nc := dial(t, e.URL())

	require.NoError(t, nc.Publish("bot.events.x", []byte("secret")))
	require.NoError(t, nc.Flush())

	require.NotContains(t, log.String(), "secret")
	require.NotContains(t, log.String(), "Client connection created")
}
