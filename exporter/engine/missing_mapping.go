package engine

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// keepsMapping reports whether the engine uses the checkpoint's mapping although no mapping is configured. The flag may have
// been forgotten, and the bots' messages would then be rejected for good.
func (e *Engine) keepsMapping() bool { return e.cfg.Mapping == nil && e.active.Mapping != nil }

// isOwnEvent reports whether a message is a valid event without a mapping, which shows that the bots have moved to the exporter's format.
func (e *Engine) isOwnEvent(m *stream.Message) bool {
	var decoded event.Event
	err := e.plainDecoder.Decode(m.Header, m.Data, &decoded)
	return err == nil && !decoded.IsTick() && !m.Skip
}
