package history

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// An event can refer to a chat, a message or a rating of more than a week before. The functions in this file look for signs that a
// replay has counted such events without what they refer to.

// countedIgnored reports whether the replay may have counted duplicates, tests or replies to the help desk that only earlier messages
// reveal, in the chats that close on a day.
func (c *comparison) countedIgnored(day Range) bool {
	day.From -= int64(c.Settings.LongestTimeout())
	stored := c.stored.during(day)
	replayed := c.replayed.during(day)
	hasOtherDuplicates := stored.sum(collectors.EventsDuplicate.Name) != replayed.sum(collectors.EventsDuplicate.Name)
	if hasOtherDuplicates && c.lacksMessagesWithin(day, int64(c.Settings.DedupWindow)) {
		return true
	}
	hasMissedSome := stored[ignoredTests] > replayed[ignoredTests] || stored[casesSeries] > replayed[casesSeries]
	return hasMissedSome && c.lacksMessagesWithin(day, int64(c.Settings.OriginRetention()))
}

// droppedEvents reports whether the replay has dropped events of chats that it does not know, and that may close on a day. A
// correction can hide them in the totals, so it also looks for a loss that they explain in any metric of a bot and channel.
func (c *comparison) droppedEvents(day Range) bool {
	day.From -= int64(c.Settings.LongestTimeout())
	rejected, unknown := c.newlyDropped(day)
	dropped := rejected + unknown
	if dropped == 0 {
		return false
	}
	replayed := pairTally(c.Days, day)
	for series, n := range pairTally(c.storedDays, day) {
		if lost := n - replayed[series]; lost > 0 && lost <= dropped {
			return true
		}
	}
	return c.stored.during(day).exceeds(c.replayed.during(day), collectors.Events.Name)
}

// lostRatings reports whether the replay has counted ratings without the chats or the earlier ratings that they refer to.
func (c *comparison) lostRatings(day Range) bool {
	lostBadRatings := c.replayed.during(day)[badRatings] < c.stored.during(day)[badRatings]
	if lostBadRatings && !c.correctsMapping() { // a mapping also decides on scores and outcomes
		return true
	}
	stored := pairTally(c.storedDays, day)
	replayed := pairTally(c.Days, day)
	if repeatedRatings(c.replayed.during(day), replayed) < repeatedRatings(c.stored.during(day), stored) {
		return true
	}
	metrics := []string{
		collectors.FeedbackChanges.Name, collectors.CSATChanges.Name, collectors.SegmentCSATVotes.Name, collectors.AgentFeedback.Name,
	}
	for series, n := range stored {
		name, pair, _ := strings.Cut(series, labelSeparator)
		messages := collectors.Messages.Name + labelSeparator + pair
		isRenamed := stored[messages] > 0 && replayed[messages] == 0
		if slices.Contains(metrics, name) && n > replayed[series] && !isRenamed {
			return true
		}
	}
	return false
}

// repeatedRatings returns the number of ratings and surveys that have repeated or changed an earlier one.
func repeatedRatings(events, byPair tally) int64 {
	all := events[eventsOf(event.FeedbackGiven)] + events[eventsOf(event.CSATSubmitted)] + events[eventsOf(event.CSATOffered)]
	return all - byPair.sum(collectors.Feedback.Name, collectors.CSATScore.Name, collectors.CSATOffered.Name)
}

// lostRepeatContacts reports whether the replay has other repeat contacts although it has the same chats.
func (c *comparison) lostRepeatContacts(day Range) bool {
	stored := c.stored.during(day)
	replayed := c.replayed.during(day)
	hasSameChats := stored.equals(replayed, collectors.ChatsOutcome.Name)
	return !c.correctsMapping() && hasSameChats && !stored.equals(replayed, collectors.ChatsRecontacted.Name)
}
