// Package enginetest runs an engine without NATS or a disk, for the tests of the packages that read its state.
package enginetest

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Run runs the engine until the test ends, and waits until it has applied the messages that the source has now.
func Run(tb testing.TB, e *engine.Engine, source *Source) {
	tb.Helper()
	last := uint64(len(source.Messages))
	var running sync.WaitGroup
	running.Go(func() { _ = e.Run(tb.Context(), source) }) // Some tests make the last checkpoint fail.
	tb.Cleanup(running.Wait)
	WaitUntilLive(tb, e, last)
}

// WaitUntilLive waits until the engine is live and has applied the message with the given sequence number.
func WaitUntilLive(tb testing.TB, e *engine.Engine, seq uint64) {
	tb.Helper()
	proctest.Until(tb, "the engine is live", func() bool {
		s := e.Status()
		return s.Phase == engine.PhaseLive && s.Position.Seq >= seq
	}, func() string { return e.Status().Reason })
}

// Source is an in-memory stream source whose messages the test supplies.
type Source struct {
	mu        sync.Mutex
	Messages  []stream.Message
	more      chan struct{}
	BatchSize int
	from      int   // index of the first message in the next batch
	err       error // if set, returned by Open, Check and Next
}

// NewSource returns a stream with the given messages.
func NewSource(messages ...stream.Message) *Source {
	return &Source{Messages: messages, more: make(chan struct{}, 1), BatchSize: 1000}
}

// Publish appends messages to the stream.
func (s *Source) Publish(m ...stream.Message) {
	s.mu.Lock()
	s.Messages = append(s.Messages, m...)
	s.mu.Unlock()
	s.wake()
}

// Fail makes the source return err from now on.
func (s *Source) Fail(err error) {
	s.mu.Lock()
	s.err = err
	s.mu.Unlock()
	s.wake()
}

func (s *Source) wake() {
	select {
	case s.more <- struct{}{}:
	default:
	}
}

func (s *Source) info() stream.Info {
	n := uint64(len(s.Messages))
	return stream.Info{Name: "TEST", Created: time.Unix(1_700_000_000, 0), First: 1, Last: n, Pending: n - uint64(s.from), Replicas: 1}
}

// Open implements [stream.Source].
func (s *Source) Open(context.Context, stream.Position) (stream.Info, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.info(), s.err
}

// Check implements [stream.Source].
func (s *Source) Check(ctx context.Context, at stream.Position) (stream.Info, error) {
	return s.Open(ctx, at)
}

// Peek implements [stream.Source].
func (s *Source) Peek(context.Context, stream.Position) (*stream.Message, stream.Info, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.from < len(s.Messages) {
		return &s.Messages[s.from], s.info(), nil
	}
	return nil, s.info(), nil
}

// Next implements [stream.Source].
func (s *Source) Next(ctx context.Context) (stream.Batch, error) {
	for {
		s.mu.Lock()
		next := s.Messages[s.from:min(len(s.Messages), s.from+s.BatchSize)]
		s.from += len(next)
		left, err := uint64(len(s.Messages)-s.from), s.err
		s.mu.Unlock()
		if err != nil || len(next) > 0 {
			return stream.Batch{Messages: next, Pending: left}, err
		}
		select {
		case <-ctx.Done():
			return stream.Batch{}, ctx.Err()
		case <-s.more:
		}
	}
}

// Close implements [stream.Source].
func (s *Source) Close() error { return nil }

// Store is a store that persists nothing. If Err is set, Save fails with it.
type Store struct{ Err error }

// Load implements [engine.Store].
func (n Store) Load() (*engine.Checkpoint, error) { return nil, engine.ErrNoCheckpoint }

// Save implements [engine.Store].
func (n Store) Save(*engine.Checkpoint) error { return n.Err }

// Watermark implements [engine.Store].
func (Store) Watermark() (stream.Position, error) { return stream.Position{}, nil }

// SaveDay implements [engine.Store].
func (Store) SaveDay(history.File) error { return nil }

// SetWatermark implements [engine.Store].
func (Store) SetWatermark(stream.Position) error { return nil }

// Close implements [engine.Store].
func (Store) Close() error { return nil }
