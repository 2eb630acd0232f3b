package engine

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// simulatedMessages returns n simulated events as the broker would deliver them.
func simulatedMessages(n int) []stream.Message {
	if n > len(sharedMessages()) {
		return simulateMessages(n)
	}
	return slices.Clip(slices.Clone(sharedMessages()[:n]))
}

// sharedMessages is enough for most tests. They must not modify the payloads.
var sharedMessages = sync.OnceValue(func() []stream.Message { return simulateMessages(8000) })

func simulateMessages(n int) []stream.Message {
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	list := make([]stream.Message, n)
	for i := range list {
		at, e := sim.Next()
		list[i] = stream.Message{Seq: uint64(i + 1), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")}
	}
	return list
}

// sliceSource is a source that delivers messages from a slice without waiting.
type sliceSource struct {
	stream.Source
	remaining []stream.Message
}

func (m *sliceSource) Open(context.Context, stream.Position) (stream.Info, error) {
	return stream.Info{First: 1, Last: uint64(len(m.remaining)), Pending: uint64(len(m.remaining))}, nil
}

func (m *sliceSource) Peek(context.Context, stream.Position) (*stream.Message, stream.Info, error) {
	return nil, stream.Info{}, io.EOF
}

func (m *sliceSource) Next(context.Context) (b stream.Batch, err error) {
	b.Messages = m.remaining[:min(len(m.remaining), 512)]
	if m.remaining = m.remaining[len(b.Messages):]; len(b.Messages) == 0 {
		return b, io.EOF
	}
	b.Pending = uint64(len(m.remaining))
	return b, nil
}

// BenchmarkCatchUp measures the engine's throughput when it never has to wait for messages.
func BenchmarkCatchUp(b *testing.B) {
	messages := simulatedMessages(300_000)
	for b.Loop() {
		e, err := New(config.Defaults(), &memoryStore{}, slog.New(slog.DiscardHandler))
		require.NoError(b, err)
		e.source = &sliceSource{remaining: messages}
		require.ErrorIs(b, e.follow(b.Context(), &backoff{}), io.EOF)
		require.EqualValues(b, len(messages), e.Position().Seq)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(messages)), "ns/event")
}
