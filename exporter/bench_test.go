package exporter

import (
	"context"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// stored makes up messages as the broker would deliver them.
func stored(n int) []Message {
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	list := make([]Message, n)
	for i := range list {
		at, e := sim.Next()
		list[i] = Message{Seq: uint64(i + 1), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")}
	}
	return list
}

// memory is a stream whose messages are at hand.
type memory struct {
	Source
	left []Message
}

func (m *memory) Open(context.Context, Position) (StreamInfo, error) {
	return StreamInfo{First: 1, Last: uint64(len(m.left)), Pending: uint64(len(m.left))}, nil
}

func (m *memory) Ahead(context.Context, Position) (*Message, StreamInfo, error) {
	return nil, StreamInfo{}, io.EOF
}

func (m *memory) Next(context.Context) (b Batch, err error) {
	b.Messages = m.left[:min(len(m.left), 512)]
	if m.left = m.left[len(b.Messages):]; len(b.Messages) == 0 {
		return b, io.EOF
	}
	b.Pending = uint64(len(m.left))
	return b, nil
}

// BenchmarkCatchUp is how fast an exporter counts that does not wait for messages.
func BenchmarkCatchUp(b *testing.B) {
	messages := stored(300_000)
	for b.Loop() {
		e, err := New(Defaults(), &shelf{}, slog.New(slog.DiscardHandler))
		require.NoError(b, err)
		e.source = &memory{left: messages}
		require.ErrorIs(b, e.follow(b.Context(), &backoff{}), io.EOF)
		require.EqualValues(b, len(messages), e.Position().Seq)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(messages)), "ns/event")
}
