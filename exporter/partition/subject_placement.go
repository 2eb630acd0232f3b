package partition

import (
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Of returns the partition that the NATS mapping function partition(count, 1, 2, 3) chooses for the
// given subject tokens. It is the FNV-1a hash of the concatenated tokens, modulo count.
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

// Misplaced returns the reason why an event does not belong in the partition, or "" if it does
// belong. The subject is the stored message's subject, in the form
// <prefix>.<partition>.<bot>.<channel>.<key>. Misplaced is called for every event, so it must be
// fast.
func (p Partition) Misplaced(subject, bot, channel string) string {
	indexStart := len(p.Prefix) + 1 // offset of the partition index in subject
	dots := [4]int{}
	n := 0
	for i := indexStart; i < len(subject) && n < len(dots); i++ {
		if subject[i] == '.' {
			dots[n] = i
			n++
		}
	}
	switch {
	case n == 0 || subject[:indexStart-1] != p.Prefix || subject[indexStart-1] != '.' || subject[indexStart:dots[0]] != strconv.Itoa(p.Index):
		return "the subject does not start with this partition's prefix and index"
	case n != 3:
		return "the subject does not end in BOT.CHANNEL.KEY"
	}
	first := subject[dots[0]+1 : dots[1]]
	second := subject[dots[1]+1 : dots[2]]
	key := subject[dots[2]+1:]
	switch {
	case !tokenMatches(first, bot):
		return "the bot in the subject differs from the bot in the event"
	case !tokenMatches(second, channel):
		return "the channel in the subject differs from the channel in the event"
	case Of(p.Count, first, second, key) != p.Index:
		return "the subject hashes to a different partition"
	}
	return ""
}

func tokenMatches(token, value string) bool {
	return token == value || token == event.SubjectToken(value)
}
