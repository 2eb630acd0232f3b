package event

// TickHeader marks a message with an empty payload as a tick. Chats time out and days end according
// to message timestamps, so ticks keep stream time moving while no events arrive.
const TickHeader = "Bot-Tick"

func isTick(header map[string][]string, payload []byte) bool {
	return len(payload) == 0 && len(header[TickHeader]) > 0
}

// IsTick reports whether e was decoded from a tick rather than an event.
func (e *Event) IsTick() bool { return e.Kind == None }
