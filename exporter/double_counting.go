package exporter

import (
	"hash/maphash"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// TracedSource begins the source of events that a receiver made of traces.
const TracedSource = "/opentelemetry/"

const (
	// chatsCompared is how many chats are known: the two messages of a turn come within seconds.
	chatsCompared = 4096
	// doubledFor is how long the first page says so, after the last message that came twice.
	doubledFor = time.Hour
	maxDoubled = 100 // assistants
)

// doubles finds assistants whose chats come from traces and as events of their own, which counts each message twice. It is in no
// checkpoint, and does nothing until users' messages come from traces.
type doubles struct {
	seed  maphash.Seed
	chats []heardFrom      // by hash; a later chat takes the place of an earlier one
	found map[string]int64 // when it was last seen of an assistant, in stored time
}

// heardFrom is a chat and where messages of its user came from.
type heardFrom struct {
	chat           uint64
	traces, events bool
}

// hear takes a message of a user that was counted.
func (d *doubles) hear(e *event.Event, stored int64, log *slog.Logger) {
	traced := strings.HasPrefix(e.Source, TracedSource)
	if d.chats == nil {
		if !traced {
			return
		}
		d.seed, d.chats, d.found = maphash.MakeSeed(), make([]heardFrom, chatsCompared), map[string]int64{}
	}
	chat := maphash.Comparable(d.seed, [2]string{e.Bot, e.Chat})
	at := &d.chats[chat%chatsCompared]
	if at.chat != chat {
		*at = heardFrom{chat: chat}
	}
	at.traces, at.events = at.traces || traced, at.events || !traced
	if !at.traces || !at.events {
		return
	}
	if _, known := d.found[e.Bot]; !known {
		if len(d.found) == maxDoubled {
			return
		}
		log.Warn("chats count twice: "+DoubledCure, "bot", e.Bot)
	}
	d.found[strings.Clone(e.Bot)] = stored
}

// DoubledCure follows the name of an assistant whose chats count twice.
const DoubledCure = "users' messages come from traces and as events; send no events of these chats, or take them no longer from traces, " +
	"by bot.chats=true or --chats"

// now returns the assistants of which it was seen lately.
func (d *doubles) now(clock int64) (bots []string) {
	for _, bot := range slices.Sorted(maps.Keys(d.found)) {
		if clock-d.found[bot] < int64(doubledFor) {
			bots = append(bots, bot)
		}
	}
	return bots
}
