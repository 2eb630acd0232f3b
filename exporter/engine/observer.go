package engine

import (
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Observer watches the events that the engine applies, for example to advise their senders. Its state is not saved in checkpoints.
// The engine calls it while holding the mutex, so it must be fast, and must not change or retain its arguments.
type Observer interface {
	// Observe is called after an event of the message has been applied with the given settings. The fact is nil unless the event
	// was counted.
	Observe(m *stream.Message, result *mapping.Result, fact *session.Fact, settings *config.Config)
	// Reset is called before the engine reads the stream again with another mapping or subject filter.
	Reset()
}

type noObserver struct{}

func (noObserver) Observe(*stream.Message, *mapping.Result, *session.Fact, *config.Config) {}

func (noObserver) Reset() {}

// SetObserver sets the engine's only observer. It must be called before Run.
func (e *Engine) SetObserver(o Observer) { e.observer = o }

// BetweenBatches calls f while no message is being applied, so that f can read the observer's state. It passes the stream
// time of the last message in Unix nanoseconds, because a quiet stream does not show that a mistake has been corrected.
func (e *Engine) BetweenBatches(f func(now int64)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f(e.set.MessageClock())
}
