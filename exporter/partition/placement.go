package partition

import (
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Of returns the partition in which the server puts a subject whose hashed tokens are these: partition(N, 1, 2, 3) in a
// mapping. It is the FNV-1a hash of the tokens without their dots, modulo N.
func Of(count int, tokens ...string) int {
	const offset, prime = 2166136261, 16777619
	h := uint32(offset)
	for _, t := range tokens {
		for i := range len(t) {
			h = (h ^ uint32(t[i])) * prime
		}
	}
	return int(h % uint32(count))
}

// Misplaced says why an event does not belong in the partition, or "" when it does. subject is that of the stored message:
// <prefix>.<partition>.<bot>.<channel>.<key>. It runs for every event.
func (p Partition) Misplaced(subject, bot, channel string) string {
	own := len(p.Prefix) + 1 // where the partition stands
	dots, n := [4]int{}, 0
	for i := own; i < len(subject) && n < len(dots); i++ {
		if subject[i] == '.' {
			dots[n] = i
			n++
		}
	}
	switch {
	case n == 0 || subject[:own-1] != p.Prefix || subject[own-1] != '.' || subject[own:dots[0]] != strconv.Itoa(p.Index):
		return "its subject is not one of the partition"
	case n != 3:
		return "its subject does not end in bot, channel and key"
	}
	first, second, key := subject[dots[0]+1:dots[1]], subject[dots[1]+1:dots[2]], subject[dots[2]+1:]
	switch {
	case !names(first, bot):
		return "its subject names another bot"
	case !names(second, channel):
		return "its subject names another channel"
	case Of(p.Count, first, second, key) != p.Index:
		return "its subject belongs to another partition"
	}
	return ""
}

func names(token, value string) bool { return token == value || token == event.Token(value) }
