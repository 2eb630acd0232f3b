package mistakes

import (
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// TraceSourcePrefix is the prefix of the source attribute of events that a receiver derived from
// traces.
const TraceSourcePrefix = "/opentelemetry/"

// IsChatEvent reports whether an event is a user message that a bot has sent itself, and that no receiver has derived from traces.
func IsChatEvent(e *event.Event) bool {
	return e.Kind == event.MessageUser && !strings.HasPrefix(e.Source, TraceSourcePrefix)
}

// trackedChats is the number of recent chats that are checked for double counting. It can be
// small, because a message that is reported both in a trace and as an event arrives twice
// within seconds.
const trackedChats = 4096

// chatSources records whether a chat's user messages have arrived in OpenTelemetry traces, as
// events, or both.
type chatSources struct {
	chat           uint64
	traces, events bool
}

// checkDoubleCounting warns if the user messages of a chat arrive both in traces and as events, which causes each message to be
// counted twice. It does nothing until it sees a user message derived from traces.
func (d *Detector) checkDoubleCounting(e *event.Event, stored int64) {
	traced := strings.HasPrefix(e.Source, TraceSourcePrefix)
	if d.chats == nil {
		if !traced {
			return
		}
		d.chats = make([]chatSources, trackedChats)
	}
	// The hash has no random seed, so that the same chats collide in every run.
	chat := 31*xxhash.Sum64String(e.Bot) + xxhash.Sum64String(e.Chat)
	slot := &d.chats[chat%trackedChats]
	if slot.chat != chat {
		*slot = chatSources{chat: chat}
	}
	slot.traces = slot.traces || traced
	slot.events = slot.events || !traced
	if !slot.traces || !slot.events {
		return
	}
	if w := d.warnings.raise(CountedTwice, warningKey{bot: e.Bot}, stored); w != nil {
		w.setText("chats are counted twice: " + DoubleCountHint)
		d.log.Warn(w.text(), "bot", e.Bot)
	}
}

// DoubleCountHint explains why a bot's chats are counted twice and how to fix it.
const DoubleCountHint = "the bot reports user messages both in traces and as events; " +
	"either stop sending events for these chats, or stop counting chats from traces by removing the resource attribute bot.chats=true " +
	"and the receiver's --receive.chats flag for this bot"
