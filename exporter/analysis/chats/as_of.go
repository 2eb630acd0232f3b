package chats

import (
	"slices"
	"time"
)

// AsOf returns a record as it looked at the stream time now, but without the activity after the chat's last pause up to quietBy.
// It returns nil if the chat had not been quiet by then. An earlier period can thus be judged like the latest period, whose
// chats may yet continue or be rated.
func (r *Reader) AsOf(c *Record, quietBy, now int64) *Record {
	state := c
	for state != nil && state.Last > quietBy {
		state = state.earlier
	}
	if state == nil {
		return nil
	}
	for state.changed > now && state.earlier != nil && state.earlier.Last == state.Last {
		state = state.earlier
	}
	state.Segment = c.Segment // any event can reveal the segment
	state.SegmentOfEvents = c.SegmentOfEvents
	acceptedLater := !c.End.Unanswered && c.acceptedLateAt <= now
	if state.End.Unanswered && (acceptedLater || r.isUndecided(state, now)) {
		state = new(*state)
		state.End.Unanswered = false
	}
	return state
}

// notePause keeps the state of a record for AsOf, if an event follows a pause. An event outside the chat, such as a late rating,
// does not interrupt a pause in the chat's activity.
func (r *Reader) notePause(c *Record, clock int64, isActivity bool) {
	since := c.changed
	if isActivity {
		since = c.Last
	}
	if r.Quiet > 0 && c.IsChat() && clock-since >= int64(r.Quiet) {
		state := *c
		state.Parts = slices.Clone(c.Parts)
		state.copyTotals()
		c.earlier = &state
	}
	c.changed = clock
}

// isUndecided reports whether it is too early at the given time to count a chat's handover request as missed.
func (r *Reader) isUndecided(c *Record, now int64) bool {
	if c.Ended && c.endedAt <= now {
		return false
	}
	patience := max(r.Patience(), r.waitsByHour[r.hourOf(c.Last)].limit())
	return now-c.Last < int64(patience)
}

// Patience returns how long a chat that is still open must at least have been quiet before its handover request counts as missed.
func (r *Reader) Patience() time.Duration { return max(r.Quiet, r.waits.limit()) }

// waits holds how long the latest accepted handover requests have waited, oldest first.
type waits []int64

func (w *waits) add(wait int64) {
	const maxWaits = 100
	if len(*w) == maxWaits {
		*w = (*w)[1:]
	}
	*w = append(*w, wait)
}

// limit returns twice the time within which nearly all of the requests were accepted.
func (w *waits) limit() time.Duration {
	const quantile = 0.95
	if len(*w) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(*w))
	return 2 * time.Duration(sorted[int(quantile*float64(len(sorted)))])
}

// addWait records the wait of a request that was accepted at the given time.
func (r *Reader) addWait(accepted, wait int64) {
	r.waits.add(wait)
	r.waitsByHour[r.hourOf(accepted-wait)].add(wait)
}

func (r *Reader) hourOf(at int64) int { return time.Unix(0, at).In(r.zone).Hour() }
