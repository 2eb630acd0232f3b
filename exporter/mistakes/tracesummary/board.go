package tracesummary

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// maxEntries limits the number of summaries on a Board, of which there is one for each receiver and service.
const maxEntries = 2 * MaxServices

// Board keeps the newest summary of each receiver and service. The zero value is an empty Board. It is not safe for concurrent use.
type Board struct {
	entries    bounded.Map[entryKey, *entry]
	chatEvents bounded.Map[string, bool] // the bots that send their chats as events
}

type entryKey struct{ receiver, service string }

type entry struct {
	Summary
	at time.Time
}

// Add adds a summary that was made at the given time. If the Board is full, it drops the oldest summary.
func (b *Board) Add(s Summary, at time.Time) {
	b.entries.Put(entryKey{s.Receiver, s.Service}, &entry{s, at}, maxEntries)
}

// AddMessage adds the summary in the headers of a stream message, if there is a valid summary. The argument "stored" is the message's
// timestamp in Unix nanoseconds.
func (b *Board) AddMessage(header map[string][]string, stored int64) {
	if s, ok := decode(header); ok {
		b.Add(s, time.Unix(0, stored))
	}
}

// Observe calls AddMessage or AddChatEvent as a valid event and the headers of its message require.
func (b *Board) Observe(e *event.Event, header map[string][]string, stored int64) {
	switch {
	case e.IsTick():
		b.AddMessage(header, stored)
	case mistakes.IsChatEvent(e):
		b.AddChatEvent(e.Bot)
	}
}

// AddChatEvent records that a bot sends its user messages as events. Such a bot must not also count chats from its traces, so it is
// not advised to.
func (b *Board) AddChatEvent(bot string) {
	_, known := b.chatEvents.Get(bot)
	if !known && len(bot) <= event.MaxName {
		b.chatEvents.Put(strings.Clone(bot), true, MaxServices)
	}
}

// Clone returns a copy of the Board, so that a caller can release its lock before it calls Reports.
func (b *Board) Clone() *Board {
	clone := &Board{}
	for key, e := range b.entries.All() {
		clone.entries.Put(key, e, maxEntries)
	}
	for bot := range b.chatEvents.All() {
		clone.chatEvents.Put(bot, true, MaxServices)
	}
	return clone
}

// Reports returns a report for each service that has a summary from within the [Retention] period. Services with warnings come first.
func (b *Board) Reports(now time.Time) []Report {
	byService := map[string][]Summary{}
	for key, e := range b.entries.All() {
		if now.Sub(e.at) < Retention {
			byService[key.service] = append(byService[key.service], e.Summary)
		}
	}
	var reports []Report
	var newest int64 // when the newest service appeared
	for service, summaries := range byService {
		r := Report{Summary: merge(summaries), sendsChatEvents: b.chatEvents.Peek(service)}
		reports = append(reports, r)
		newest = max(newest, r.FirstSeen)
	}
	// Naming a service makes it a new service. An unnamed service that fell silent before another appeared is therefore taken as fixed.
	reports = slices.DeleteFunc(reports, func(r Report) bool { return r.unnamed() && r.LastSeen < newest })
	for i := range reports {
		reports[i].Warnings = reports[i].warnings()
	}
	slices.SortFunc(reports, func(x, y Report) int {
		return cmp.Or(cmp.Compare(min(len(y.Warnings), 1), min(len(x.Warnings), 1)), cmp.Compare(x.Service, y.Service))
	})
	return reports
}
