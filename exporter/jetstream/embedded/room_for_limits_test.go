package embedded

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestReserveIsWrittenOnceAndDoesNotCountAsUsed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e, err := Start(t.Context(), Config{Address: "127.0.0.1:0", StoreDir: dir, NoSync: true})
	require.NoError(t, err)
	defer e.Close()
	first, err := os.ReadFile(filepath.Join(dir, "reserve"))
	require.NoError(t, err)
	size := len(first)
	require.Equal(t, 1<<20, size)
	require.NotEqual(t, make([]byte, 16), first[:16], "zeros could be compressed")
	require.Less(t, measureSpace(dir).used, int64(size))

	require.NoError(t, createReserve(dir))
	second, err := os.ReadFile(filepath.Join(dir, "reserve"))
	require.NoError(t, err)
	require.Equal(t, first[:16], second[:16])
	require.Error(t, createReserve(filepath.Join(dir, "missing")))
	require.Error(t, checkWritable(filepath.Join(dir, "missing")))
}

func TestStorageLimitIsRaisedOnlyForAnOversizedStream(t *testing.T) {
	t.Parallel()
	const oversized = int64(1 << 55)
	e, c := startWithLimit(t, oversized)
	create(t, dial(t, e.URL()), func(c *jetstream.StreamConfig) { c.MaxBytes = oversized })
	running := e.NATS()
	require.NoError(t, e.allowSmallerStream(t.Context(), c))
	require.Same(t, running, e.NATS(), "the stream still fits")
	require.NoError(t, e.Close())

	e, err := Start(t.Context(), c)
	require.NoError(t, err)
	defer e.Close()
	require.Equal(t, oversized, e.NATS().JetStreamConfig().MaxStore)
}
