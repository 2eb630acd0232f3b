package engine

import (
	"cmp"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	historyRecent = 1024
	// historyLevels is the number of rates at which the history samples older messages. Level 0
	// samples every 1,024th message, and each further level samples half as often.
	historyLevels = 64 - 10
)

// appliedHistory remembers a sample of the applied messages, so that the engine can compare them with the
// stream. It keeps the first message, the last 1,024 messages, and the last message that had a
// payload.
//
// It also keeps older messages at exponentially growing distances. For each power of two d up to
// the number of applied messages, it has a message that is between d and 2d messages old.
type appliedHistory struct {
	count     uint64
	first     stream.Applied
	lastEvent stream.Applied                   // the last message that was not a tick (an empty message that only advances stream time)
	recent    [historyRecent]stream.Applied    // the newest messages, in a ring buffer indexed by Applied.Count
	older     [historyLevels][2]stream.Applied // the two newest samples of each level (see historyLevels), oldest first
}

// noPayload is the hash of an empty payload. It identifies ticks, which are empty messages that
// only advance the stream's clock.
var noPayload = xxhash.Sum64(nil)

// add records a as the newest applied message.
func (h *appliedHistory) add(a stream.Applied) {
	if h.count == 0 {
		h.first = a
	}
	if a.Hash != noPayload {
		h.lastEvent = a
	}
	h.count = a.Count
	h.recent[a.Count%historyRecent] = a
	n := a.Count
	for level := 0; level < historyLevels && n%historyRecent == 0; level++ {
		h.older[level] = [2]stream.Applied{h.older[level][1], a}
		n /= 2
	}
}

// list returns the messages remembered, oldest first.
func (h *appliedHistory) list() []stream.Applied {
	all := []stream.Applied{h.first, h.lastEvent}
	for _, pair := range &h.older {
		all = append(all, pair[:]...)
	}
	all = append(all, h.recent[:]...)
	all = slices.DeleteFunc(all, func(a stream.Applied) bool { return a.Count == 0 })
	slices.SortFunc(all, func(a, b stream.Applied) int { return cmp.Compare(a.Count, b.Count) })
	return slices.CompactFunc(all, func(a, b stream.Applied) bool { return a.Count == b.Count })
}

// restore replaces the history with the messages in list.
func (h *appliedHistory) restore(list []stream.Applied) {
	*h = appliedHistory{}
	for _, a := range list {
		h.add(a)
	}
}

// truncate discards all messages after last, which becomes the newest message.
func (h *appliedHistory) truncate(last stream.Applied) {
	list := slices.DeleteFunc(h.list(), func(a stream.Applied) bool { return a.Count >= last.Count })
	h.restore(append(list, last))
}
