package event

// TickHeader marks a message with an empty payload as a tick. The exporter takes its time from
// message timestamps. Ticks keep that time advancing while no events arrive, so that idle chats
// still time out and days still end.
const TickHeader = "Bot-Tick"

func isTick(header map[string][]string, payload []byte) bool {
	return len(payload) == 0 && len(header[TickHeader]) > 0
}

// IsTick reports whether e is a tick: an empty message that only advances the exporter's clock.
func (e *Event) IsTick() bool { return e.Kind == None }
