package publish

import (
	"log/slog"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func newPublisher(t testing.TB, nc *nats.Conn) *Publisher {
	t.Helper()
	p, err := New(nc, "", jetstream.API{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return p
}
