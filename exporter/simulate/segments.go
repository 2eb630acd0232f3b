package simulate

import "hash/fnv"

// The shop reports the membership plan of each user as the segment. The bank reports no segments,
// so that the traffic contains both kinds of bot.
var (
	plans       = [...]string{"free", "plus", "family", "business", "enterprise"}
	planWeights = weights(46, 27, 15, 9, 3)
)

// segment returns the segment for the given user ID or, if an event has no user, event ID. It hashes
// the ID instead of drawing a random number, so a user always has the same segment, and segments do
// not affect the rest of the traffic.
func (r Role) segment(id string) string {
	if r != Shop {
		return ""
	}
	h := fnv.New64a()
	h.Write([]byte(id))
	return plans[planWeights.at(float64(mix(h.Sum64())&0xffff)/0x10000)]
}
