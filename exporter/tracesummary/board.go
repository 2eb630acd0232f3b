package tracesummary

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// maxEntries limits the number of summaries on a Board, of which there is one for each receiver and service.
const maxEntries = 2 * MaxServices

// Board keeps the newest summary of each receiver and service. The zero value is an empty Board. It is not safe for concurrent use.
type Board struct {
	entries    map[entryKey]entry
	chatEvents map[string]bool // the bots that send their chats as events
}

type entryKey struct{ receiver, service string }

type entry struct {
	Summary
	at time.Time
}

// Add adds a summary that was made at the given time. If the Board is full, it drops the oldest summaries.
func (b *Board) Add(s Summary, at time.Time) {
	if b.entries == nil {
		b.entries = map[entryKey]entry{}
	}
	b.entries[entryKey{s.Receiver, s.Service}] = entry{s, at}
	if len(b.entries) <= maxEntries {
		return
	}
	// Drop many summaries at once, so that the cost of sorting is spread over many calls.
	keys := slices.SortedFunc(maps.Keys(b.entries), func(x, y entryKey) int { return b.entries[x].at.Compare(b.entries[y].at) })
	for _, key := range keys[:maxEntries/4] {
		delete(b.entries, key)
	}
}

// AddMessage adds the summary in the headers of a stream message, if there is a valid summary. The argument "stored" is the message's
// timestamp in Unix nanoseconds.
func (b *Board) AddMessage(header map[string][]string, stored int64) {
	if s, ok := decode(header); ok {
		b.Add(s, time.Unix(0, stored))
	}
}

// AddChatEvent records that a bot sends its user messages as events. Such a bot must not also count chats from its traces, so it is
// not advised to.
func (b *Board) AddChatEvent(bot string) {
	if b.chatEvents == nil {
		b.chatEvents = map[string]bool{}
	}
	if !b.chatEvents[bot] && len(b.chatEvents) < MaxServices && len(bot) <= event.MaxName {
		b.chatEvents[strings.Clone(bot)] = true
	}
}

// Clone returns a copy of the Board, so that a caller can release its lock before it calls Reports.
func (b *Board) Clone() *Board { return &Board{maps.Clone(b.entries), maps.Clone(b.chatEvents)} }

// Reports returns a report for each service that has a summary from within the [Retention] period. Services with warnings come first.
func (b *Board) Reports(now time.Time) []Report {
	byService := map[string][]Summary{}
	for key := range b.entries {
		if e := b.entries[key]; now.Sub(e.at) < Retention {
			byService[key.service] = append(byService[key.service], e.Summary)
		}
	}
	var reports []Report
	var newest int64 // when the newest service appeared
	for service, summaries := range byService {
		r := Report{Summary: merge(summaries), sendsChatEvents: b.chatEvents[service]}
		reports, newest = append(reports, r), max(newest, r.FirstSeen)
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
