package event

// TickHeader marks a message with an empty payload as a tick. Receivers publish ticks for their headers, and releases up to 0.12.0
// published them to advance the exporter's clock.
const TickHeader = "Bot-Tick"

func isTick(header map[string][]string, payload []byte) bool {
	return len(payload) == 0 && len(header[TickHeader]) > 0
}

// IsTick reports whether e is a tick: an empty message that only advances the exporter's clock.
func (e *Event) IsTick() bool { return e.Kind == None }
