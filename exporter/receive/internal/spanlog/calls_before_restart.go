package spanlog

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxScannedMessages is the number of recent events that SeenTraces searches for LLM calls.
const maxScannedMessages = 20_000

// SeenTraces prevents an agent's tokens from being counted twice across a receiver restart. An SDK
// exports the LLM calls while the agent runs, and their token total when it ends. A receiver that
// started in between would count the total as another call, so SeenTraces records which traces
// already have stored calls.
type SeenTraces struct {
	Config
	events  event.Config
	started time.Time
	once    sync.Once
	calls   map[string]bool // set of trace IDs; nil if the event stream could not be read
}

// NewSeenTraces returns the SeenTraces of a receiver that started at the given time. It reads the event stream on first use.
func NewSeenTraces(c Config, events event.Config, started time.Time) *SeenTraces {
	return &SeenTraces{Config: c, events: events, started: started}
}

// HasCalls reports whether LLM calls of the trace were stored before the receiver started. It
// searches only the last maxScannedMessages events. If the event stream cannot be read, HasCalls
// guesses: it returns true if the agent ended after the receiver started.
func (s *SeenTraces) HasCalls(trace string, ended time.Time) bool {
	s.once.Do(s.load)
	if s.calls == nil {
		return ended.After(s.started)
	}
	return s.calls[trace]
}

func (s *SeenTraces) load() {
	if s.Conn == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for _, request := range []string{"STREAM.INFO." + s.EventStream, "CONSUMER.CREATE." + s.EventStream + ".probe"} {
		if s.API.CheckPermission(ctx, s.Conn, request) != nil { // without permission, the real request would time out
			return
		}
	}
	calls := map[string]bool{}
	decoder := event.NewDecoder(s.events)
	err := jetstream.ReadLast(ctx, s.Conn, jetstream.Options{API: s.API, Stream: s.EventStream, Failed: s.Failed}, maxScannedMessages, 0,
		func(m stream.Message) {
			var e event.Event
			if decoder.Decode(m.Header, m.Data, &e) == nil && e.Kind == event.LLMCalled && strings.HasPrefix(e.Source, mistakes.TraceSourcePrefix) {
				trace, _, _ := strings.Cut(strings.Clone(e.ID), "/")
				calls[trace] = true
			}
		})
	if err == nil {
		s.calls = calls
	}
}
