package history

import (
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// comparison says where a replay differs from the stored days.
type comparison struct {
	*Correction
	storedDays       []File
	stored, replayed stepTallies
	doubts           []doubt

	// otherHandovers has the bots and channels for which a corrected mapping has changed the users who asked for a human agent,
	// but not the active users. The stored numbers are then worse than those of a replay that lacks earlier visits.
	otherHandovers map[string]bool
}

// doubt is a time in which the replay lacks messages, or in which that cannot be ruled out.
type doubt struct {
	Range
	reason Reason
}

// firstReason returns the reason of the first doubt that overlaps r, or "".
func firstReason(doubts []doubt, r Range) Reason {
	for _, d := range doubts {
		if d.Overlaps(r) {
			return d.reason
		}
	}
	return ""
}

func (c *Correction) compare(stored []File) *comparison {
	result := &comparison{Correction: c, storedDays: stored}
	checked := Range{max(c.From, c.Recount.MissedUntil), c.To}
	result.stored = result.read(stored, checked)
	result.replayed = result.read(c.Days, checked)
	result.compareMessages(checked)
	storedSum, replayedSum := tally{}, tally{}
	for _, f := range c.Days {
		if firstReason(result.doubts, f.Range) == "" && !result.expectsRejections(f.Range) && result.isMisread(f.Range) {
			result.doubts = append(result.doubts, doubt{f.Range, misread})
		}
		if !result.lacksMessagesWithin(f.Range, warmUp(c.Settings)) {
			storedSum.add(result.stored.during(f.Range))
			replayedSum.add(result.replayed.during(f.Range))
		}
	}
	if c.correctsMapping() && !c.KeepsUsers {
		result.otherHandovers = differingPairs(storedSum, replayedSum, handoverUsers)
		for pair := range differingPairs(storedSum, replayedSum, activeUsers) {
			delete(result.otherHandovers, pair)
		}
	}
	return result
}

// expectsRejections reports whether rejections on a day are likely to be events whose chats the replay lacks, and so say nothing
// about the mapping.
func (c *comparison) expectsRejections(day Range) bool {
	reach := c.Settings.OriginRetention()
	if day.From < c.Recount.OtherMappingUntil {
		reach = c.Settings.LongestTimeout()
	}
	return c.Before != "" && day.From < c.From+int64(reach)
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
		c.doubts = append(c.doubts, doubt{Range{from - 1, to}, otherMessages})
	}
}

// compareMessages doubts each step in r whose messages differ.
func (c *comparison) compareMessages(r Range) {
	first := stepOf(r.From + 1)
	if c.Before != "" || c.Recount.MissedUntil != 0 { // only one side has all of that step
		first = stepOf(r.From) + 1
	}
	last := stepOf(r.To)
	allowsMore := c.IsRequested
	for step := last; step >= first; step-- {
		mayBeCut := step == last // the engine may have stopped between two messages of the same time
		if !hasSameMessages(c.stored[step], c.replayed[step], allowsMore || mayBeCut) {
			c.doubts = append(c.doubts, doubt{Range{step.Start(), (step + 1).Start()}, otherMessages})
			allowsMore = false // further messages of earlier steps may have been counted here, as the backlog of a stream is
		}
	}
}

// hasSameMessages reports whether a replay has every message of a stored step.
func hasSameMessages(stored, replayed tally, allowsMore bool) bool {
	if stored.exceeds(replayed, messagesSeries) {
		return false
	}
	// Many further messages fill every group of subjects, and would hide that other subjects are gone.
	allowsMore = allowsMore && !stored.hasEventsMissingIn(replayed)
	messages := stored.sum(messagesSeries)
	if messages > 0 && (allowsMore || messages == replayed.sum(messagesSeries)) {
		return true
	}
	// A step of release 0.12.0 or earlier has only its events, whose number a mapping can change.
	if stored.messages() == replayed.messages() || stored.sum(outcomes...) == replayed.sum(outcomes...) {
		return true
	}
	return allowsMore && stored.sum(outcomes...) < replayed.sum(outcomes...)
}

// isMisread reports whether the mapping cannot read the messages of a day, such as because their format has changed since. One
// message can hold any number of events, so a single new rejection may explain any loss.
func (c *comparison) isMisread(day Range) bool {
	stored := c.stored.during(day)
	replayed := c.replayed.during(day)
	if stored.sum(collectors.Events.Name) > 0 && replayed.sum(collectors.Events.Name) == 0 {
		return true
	}
	rejected, _ := c.newlyDropped(day)
	return rejected > 0 && stored.hasEventsMissingIn(replayed)
}

// newlyDropped returns the numbers of events in r that the stored days may have counted, but that the replay has rejected, or has
// ignored because it does not know their chats.
func (c *comparison) newlyDropped(r Range) (rejected, unknown int64) {
	for step, replayed := range c.replayed {
		if !r.touches(step) {
			continue
		}
		stored := c.stored[step]
		unknown += max(0, replayed[ofUnknownChats]-stored[ofUnknownChats])
		for series, n := range replayed {
			switch {
			case metricOf(series) != collectors.EventsRejected.Name || n == stored[series]:
			case c.correctsMapping(): // the rejections that it has ended can hide new ones
				rejected += n
			default:
				rejected += max(0, n-stored[series])
			}
		}
	}
	return rejected, unknown
}

// differingPairs returns the bots and channels whose users differ by more than erased users and logins can explain.
func differingPairs(a, b tally, metrics ...string) map[string]bool {
	const minShare, minCount = 0.05, 3
	all := tally{}
	all.add(a)
	all.add(b)
	pairs := map[string]bool{}
	for series := range all {
		name, pair, _ := strings.Cut(series, labelSeparator)
		difference := math.Abs(float64(a[series] - b[series]))
		if slices.Contains(metrics, name) && difference >= max(minShare*float64(a[series]), minCount) {
			pairs[pair] = true
		}
	}
	return pairs
}

// hasOtherUsers reports whether a corrected mapping has changed who the users of a day are.
func (c *comparison) hasOtherUsers(day Range) bool {
	return c.correctsMapping() && len(differingPairs(c.stored.during(day), c.replayed.during(day), activeUsers, recentUsers)) > 0
}

// lacksVisits reports whether the replay may not know the earlier visits of a day's users.
func (c *comparison) lacksVisits(day Range) bool {
	return c.KeepsUsers || c.lacksMessagesWithin(day, day.From)
}

// lacksMessagesWithin reports whether the replay may lack messages in r, or in the given time before it.
func (c *comparison) lacksMessagesWithin(r Range, before int64) bool {
	r.From -= before
	return c.Before != "" && r.From < c.From || firstReason(c.doubts, r) != ""
}

// objection returns the reason why a day of the replay could be worse than the stored days, or "".
func (c *comparison) objection(day Range) Reason {
	if reason := firstReason(c.doubts, day); reason != "" {
		return reason
	}
	stored := c.stored.during(day)
	replayed := c.replayed.during(day)
	mayBeCut := func(open Range) bool { return c.lacksMessagesWithin(open, int64(c.Settings.LongestTimeout())) }
	mayLackChats := c.lacksMessagesWithin(day, int64(c.Settings.OriginRetention()))
	overflow := stored.sum(collectors.LabelOverflow.Name)
	switch {
	case c.lacksMessagesWithin(day, warmUp(c.Settings)),
		c.Chats.hasCutChats(day, mayBeCut),
		c.countedIgnored(day),
		(mayLackChats || !c.correctsMapping()) && c.droppedEvents(day),
		mayLackChats && (c.lostRatings(day) || c.lostRepeatContacts(day)),
		c.lostLongConversations(day),
		c.countsWaitingEventsAgain(day):
		return lacksChats
	case stored.exceeds(replayed, collectors.Events.Name) && !c.mayRemoveEvents(stored):
		return otherMessages
	case !c.correctsMapping() && replayed.sum(collectors.LabelOverflow.Name) > overflow+overflow/10:
		return otherLabels
	}
	return ""
}

// mayRemoveEvents reports whether a correction can explain that a day has fewer events of some kind. No counting rule does that. On
// a day that has no numbers of messages, the events of an added subject may instead have replaced those of a purged subject.
func (c *comparison) mayRemoveEvents(stored tally) bool {
	mayHaveOtherMessages := c.HasOtherSubjects && stored.sum(messagesSeries) == 0
	return c.correctsInput() && !mayHaveOtherMessages
}
