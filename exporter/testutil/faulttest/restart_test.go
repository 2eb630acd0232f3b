package faulttest

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The broker restarts under a running engine, and then the engine restarts from its checkpoint. The engine runs in the test
// process, so this test builds no program and is fast enough for -short.
func TestStateAfterRestartsEqualsUninterruptedReplay(t *testing.T) {
	b, cfg := newBroker(t), config.Defaults()
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(func() { store.Close() })

	eng, stop := startEngine(t, b, cfg, store)
	require.NoError(t, b.publish(500))
	waitCaughtUp(t, eng, b)
	b.restart(func() {})
	require.NoError(t, b.publish(500))
	waitCaughtUp(t, eng, b)
	require.NoError(t, stop())

	require.NoError(t, b.publish(500))
	eng, stop = startEngine(t, b, cfg, store)
	waitCaughtUp(t, eng, b)
	require.NoError(t, stop())

	got, err := store.Load()
	require.NoError(t, err)
	require.EqualValues(t, b.sent, got.Seq)
	b.requireEqualsReplay(got, cfg)
}

// startEngine runs an engine on the broker's stream until stop is called or the test ends.
func startEngine(t *testing.T, b *broker, cfg config.Config, store engine.Store) (eng *engine.Engine, stop func() error) {
	t.Helper()
	eng, err := engine.New(cfg, store, slog.New(slog.NewTextHandler(t.Output(), nil)))
	require.NoError(t, err)
	source, err := jetstream.NewSource(b.nc, jetstream.Options{Stream: eventStream})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- eng.Run(ctx, source) }()
	stop = sync.OnceValue(func() error {
		cancel()
		return <-done
	})
	t.Cleanup(func() { _ = stop() })
	return eng, stop
}

func waitCaughtUp(t *testing.T, eng *engine.Engine, b *broker) {
	t.Helper()
	proctest.Until(t, "all messages are applied", func() bool { return eng.Position().Seq == uint64(b.sent) },
		func() string { return fmt.Sprintf("%d of %d", eng.Position().Seq, b.sent) })
}
