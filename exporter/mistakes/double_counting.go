package mistakes

import (
	"hash/maphash"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/bounded"
)

// TraceSourcePrefix is the prefix of the source attribute of events that a receiver derived from
// traces.
const TraceSourcePrefix = "/opentelemetry/"

const (
	// trackedChats is the number of recent chats that are checked for double counting. It can be
	// small, because a message that is reported both in a trace and as an event arrives twice
	// within seconds.
	trackedChats = 4096
	// doubleCountWarningTTL is how long the status page warns about a bot after its last
	// double-counted message.
	doubleCountWarningTTL = time.Hour
	maxDoubleCountedBots  = 100 // maximum number of bots that the status page warns about
)

// doubleCountDetector finds bots whose chats arrive both as traces and as events, which causes each
// message to be counted twice. It stays inactive until it sees a user message derived from traces,
// and it is not saved in checkpoints.
type doubleCountDetector struct {
	seed     maphash.Seed
	chats    []chatSources              // hash table of recent chats; on a collision, the newer chat replaces the older chat
	lastSeen bounded.Map[string, int64] // stored time of each bot's last double-counted message
}

// chatSources records whether a chat's user messages have arrived in OpenTelemetry traces, as
// events, or both.
type chatSources struct {
	chat           uint64
	traces, events bool
}

// observe records whether a counted user message came from a trace or from an event. It logs a
// warning the first time that one of a bot's chats has messages from both sources.
func (d *doubleCountDetector) observe(e *event.Event, stored int64, log *slog.Logger) {
	traced := strings.HasPrefix(e.Source, TraceSourcePrefix)
	if d.chats == nil {
		if !traced {
			return
		}
		d.seed = maphash.MakeSeed()
		d.chats = make([]chatSources, trackedChats)
	}
	chat := maphash.Comparable(d.seed, [2]string{e.Bot, e.Chat})
	slot := &d.chats[chat%trackedChats]
	if slot.chat != chat {
		*slot = chatSources{chat: chat}
	}
	slot.traces = slot.traces || traced
	slot.events = slot.events || !traced
	if !slot.traces || !slot.events {
		return
	}
	if _, known := d.lastSeen.Get(e.Bot); !known {
		expired := func(last int64) bool { return stored-last >= int64(doubleCountWarningTTL) }
		if !d.lastSeen.MakeRoom(maxDoubleCountedBots, expired) {
			return
		}
		log.Warn("chats are counted twice: "+DoubleCountHint, "bot", e.Bot)
	}
	d.lastSeen.Put(strings.Clone(e.Bot), stored, maxDoubleCountedBots)
}

// DoubleCountHint explains why a bot's chats are counted twice and how to fix it.
const DoubleCountHint = "the bot reports user messages both in traces and as events; " +
	"either stop sending events for these chats, or stop counting chats from traces by removing the resource attribute bot.chats=true " +
	"and the receiver's --receive.chats flag for this bot"

// recentBots returns the bots whose messages have recently been counted twice.
func (d *doubleCountDetector) recentBots(now int64) (bots []string) {
	for bot, last := range d.lastSeen.All() {
		if now-last < int64(doubleCountWarningTTL) {
			bots = append(bots, bot)
		}
	}
	slices.Sort(bots)
	return bots
}
