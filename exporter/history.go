package exporter

import (
	"cmp"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	historyRecent = 1024
	historyLevels = 64 - 10 // beyond the recent ones: every 1,024th message, and half as many with each level
)

// history remembers some of the messages applied: the last 1,024, two for each power of two further back (so that one lies
// between any distance and its double), the first, and the last with a payload.
type history struct {
	count  uint64
	first  stream.Applied
	event  stream.Applied                   // the last that was no tick
	recent [historyRecent]stream.Applied    // by Count
	older  [historyLevels][2]stream.Applied // the latest two whose Count is a multiple of 1,024, 2,048, ...; the latest comes last
}

// noPayload is the hash of ticks, and of nothing that could be an event.
var noPayload = xxhash.Sum64(nil)

// add appends a message.
func (h *history) add(a stream.Applied) {
	if h.count == 0 {
		h.first = a
	}
	if a.Hash != noPayload {
		h.event = a
	}
	h.count = a.Count
	h.recent[a.Count%historyRecent] = a
	for level, n := 0, a.Count; level < historyLevels && n%historyRecent == 0; level, n = level+1, n/2 {
		h.older[level] = [2]stream.Applied{h.older[level][1], a}
	}
}

// list returns the messages remembered, oldest first.
func (h *history) list() []stream.Applied {
	all := []stream.Applied{h.first, h.event}
	for _, pair := range &h.older {
		all = append(all, pair[:]...)
	}
	all = append(all, h.recent[:]...)
	all = slices.DeleteFunc(all, func(a stream.Applied) bool { return a.Count == 0 })
	slices.SortFunc(all, func(a, b stream.Applied) int { return cmp.Compare(a.Count, b.Count) })
	return slices.CompactFunc(all, func(a, b stream.Applied) bool { return a.Count == b.Count })
}

// restore replaces the history by a list.
func (h *history) restore(list []stream.Applied) {
	*h = history{}
	for _, a := range list {
		h.add(a)
	}
}

// cut forgets all messages after last, which becomes the newest.
func (h *history) cut(last stream.Applied) {
	list := slices.DeleteFunc(h.list(), func(a stream.Applied) bool { return a.Count >= last.Count })
	h.restore(append(list, last))
}
