package history

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// comparison says where the messages of a replay differ from the messages of the stored days.
type comparison struct {
	stored, replayed stepTallies
	doubts           []Range
	lateStart        int64 // the start of the replay if it lacks earlier messages, or 0
}

// compare finds the times in which the replay lacks messages, or in which that cannot be ruled out.
func (c *Correction) compare(stored []File) *comparison {
	result := &comparison{}
	checked := Range{max(c.From, c.MissedUntil), c.To}
	result.stored = result.read(stored, checked)
	result.replayed = result.read(c.Days, checked)
	if c.IsLate {
		result.lateStart = c.From
	}
	first := stepOf(checked.From + 1)
	if c.IsLate || c.MissedUntil != 0 { // only one side has all of that step
		first = stepOf(checked.From) + 1
	}
	last := stepOf(c.To)
	for step := first; step <= last; step++ {
		allowsMore := c.IsRequested || step == last // the engine may have stopped between two messages of the same time
		if !hasSameMessages(result.stored[step], result.replayed[step], allowsMore) {
			result.doubts = append(result.doubts, Range{step.Start(), (step + 1).Start()})
		}
	}
	for _, f := range c.Days {
		lacksOpenChats := f.From < result.lateStart+int64(c.Settings.LongestTimeout()) // so it rejects events that inherit
		if !lacksOpenChats && isMisread(result.stored.during(f.Range), result.replayed.during(f.Range)) {
			result.doubts = append(result.doubts, f.Range)
		}
	}
	return result
}

// read returns the tallies of the files in r. The time that no intact file covers is in doubt.
func (c *comparison) read(files []File, r Range) stepTallies {
	sum := stepTallies{}
	var decoder Decoder
	covered := r.From
	for _, f := range overlapping(files, r) {
		day, err := decoder.Decode(f, true)
		if err != nil {
			continue
		}
		sum.add(day)
		c.doubtGap(covered, f.From)
		covered = f.To
	}
	c.doubtGap(covered, r.To)
	return sum
}

// doubtGap includes the end of the file before the gap, whose last step is incomplete.
func (c *comparison) doubtGap(from, to int64) {
	if from < to {
		c.doubts = append(c.doubts, Range{from - 1, to})
	}
}

// hasSameMessages reports whether a replay has every message of a stored step.
func hasSameMessages(stored, replayed tally, allowsMore bool) bool {
	if stored.exceeds(replayed, messagesSeries) {
		return false
	}
	messages := stored.sum(messagesSeries)
	if messages > 0 && (allowsMore || messages == replayed.sum(messagesSeries)) {
		return true
	}
	// A step of release 0.12.0 or earlier has only its events, whose number a mapping can change.
	if stored.messages() == replayed.messages() || stored.sum(outcomes...) == replayed.sum(outcomes...) {
		return true
	}
	hasMore := stored.sum(outcomes...) < replayed.sum(outcomes...)
	return allowsMore && hasMore && !stored.exceeds(replayed, collectors.Events.Name)
}

// isMisread reports whether the mapping cannot read the messages of a day, such as because their format has changed since.
func isMisread(stored, replayed tally) bool {
	events := collectors.Events.Name
	if stored.sum(events) > 0 && replayed.sum(events) == 0 {
		return true
	}
	rejected := replayed.sum(collectors.EventsRejected.Name) - stored.sum(collectors.EventsRejected.Name)
	for series, n := range stored {
		lost := n - replayed[series]
		if metricOf(series) == events && lost > n/10 && 2*rejected >= lost {
			return true
		}
	}
	return false
}

// lacksMessagesWithin reports whether the replay may lack messages in r, or in the given time before it.
func (c *comparison) lacksMessagesWithin(r Range, before int64) bool {
	r.From -= before
	return r.From < c.lateStart || slices.ContainsFunc(c.doubts, r.Overlaps)
}

// lostEventsOfUnknownChats reports whether the replay has dropped events in r that it could not assign to their chats.
func (c *comparison) lostEventsOfUnknownChats(r Range) bool {
	stored := c.stored.during(r)
	replayed := c.replayed.during(r)
	dropped := func(t tally) int64 { return t[ofUnknownChats] + t.sum(collectors.EventsRejected.Name) }
	return dropped(replayed) > dropped(stored) && stored.exceeds(replayed, collectors.Events.Name)
}
