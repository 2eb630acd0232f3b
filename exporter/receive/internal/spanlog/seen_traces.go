package spanlog

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxRecalled is how many stored messages a receiver looks through for calls of before its start.
const maxRecalled = 20_000

// SeenTraces knows the traces of which calls were stored before the receiver began. An SDK sends the calls of an agent while that runs, and
// the sum of their tokens at its end: a receiver that began in between would take that for one more call.
type SeenTraces struct {
	Config
	events event.Config
	began  time.Time
	once   sync.Once
	calls  map[string]bool // by trace; nil where the stream cannot be read
}

// NewSeenTraces returns the SeenTraces of a receiver that started at the given time. It reads the event stream on first use.
func NewSeenTraces(c Config, events event.Config, started time.Time) *SeenTraces {
	return &SeenTraces{Config: c, events: events, began: started}
}

// HasCalls reports whether calls of a trace count already. Where nobody can tell, they do for an agent that ran when the receiver began.
func (r *SeenTraces) HasCalls(trace string, ended time.Time) bool {
	r.once.Do(r.read)
	if r.calls == nil {
		return ended.After(r.began)
	}
	return r.calls[trace]
}

func (r *SeenTraces) read() {
	if r.Conn == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for _, request := range []string{"STREAM.INFO." + r.Events, "CONSUMER.CREATE." + r.Events + ".probe"} {
		if r.API.Refusal(ctx, r.Conn, request) != nil { // without permission, the real request would wait for an answer in vain
			return
		}
	}
	calls, decoder := map[string]bool{}, event.NewDecoder(r.events)
	err := jetstream.ReadLast(ctx, r.Conn, jetstream.Options{API: r.API, Stream: r.Events, Failed: r.Failed}, maxRecalled, 0,
		func(m stream.Message) {
			var e event.Event
			if decoder.Decode(m.Header, m.Data, &e) == nil && e.Kind == event.LLMCalled && strings.HasPrefix(e.Source, exporter.TracedSource) {
				trace, _, _ := strings.Cut(strings.Clone(e.ID), "/")
				calls[trace] = true
			}
		})
	if err == nil {
		r.calls = calls
	}
}
