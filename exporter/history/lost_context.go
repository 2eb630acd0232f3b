package history

import (
	"maps"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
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
	hasMissedSome := stored[ignoredTests] > replayed[ignoredTests] || stored.exceeds(replayed, casesSeries)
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

// lostLongConversations reports whether the replay has lost events of conversations that began before it. A help desk can keep a
// missed request or an alias alive for longer than OriginRetention.
func (c *comparison) lostLongConversations(day Range) bool {
	untilClosed := Range{day.From, day.To + int64(c.Settings.LongestTimeout())} // An acceptance may count only when its chat closes.
	lostAcceptances := c.stored.during(untilClosed).exceeds(c.replayed.during(untilClosed), acceptedLate)
	if lostAcceptances && c.lacksMessagesWithin(day, int64(session.CaseWindow+c.Settings.OriginRetention())) {
		return true
	}
	_, unknown := c.newlyDropped(day)
	replayed := c.replayed.during(day)
	for series, n := range c.stored.during(day).only(collectors.Events.Name) {
		if lost := n - replayed[series]; lost > 0 && lost <= unknown {
			return c.lacksMessagesWithin(day, day.From)
		}
	}
	return false
}

// countsWaitingEventsAgain reports whether the replay has counted events on a day that had waited only because it lacks their chats.
func (c *comparison) countsWaitingEventsAgain(day Range) bool {
	_, waiting := c.newlyDropped(Range{day.From - int64(session.CaseWindow), day.To})
	return waiting > 0 && !c.correctsMapping() && c.replayed.during(day).exceeds(c.stored.during(day), collectors.Events.Name)
}

// lostRatings reports whether the replay has counted ratings without the chats or the earlier ratings that they refer to.
func (c *comparison) lostRatings(day Range) bool {
	storedSteps := c.stored.during(day)
	replayedSteps := c.replayed.during(day)
	isChanged := func(metric string) bool { return len(storedSteps.changedPairs(replayedSteps, metric)) > 0 }
	sources := []string{collectors.ChatsOutcome.Name, collectors.CSATScore.Name, collectors.Feedback.Name}
	isCorrected := c.correctsMapping() && slices.ContainsFunc(sources, isChanged)
	if replayedSteps[badRatings] < storedSteps[badRatings] && !isCorrected {
		return true
	}
	stored := pairTally(c.storedDays, day)
	replayed := pairTally(c.Days, day)
	if repeatedRatings(replayedSteps, replayed) < repeatedRatings(storedSteps, stored) {
		return true
	}
	stored.add(storedSteps.only(repeatsSeries))
	replayed.add(replayedSteps.only(repeatsSeries))
	metrics := []string{
		repeatsSeries, collectors.FeedbackChanges.Name, collectors.CSATChanges.Name, collectors.SegmentCSATVotes.Name,
		collectors.AgentFeedback.Name,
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

// repeatedRatings derives the total of repeatsSeries, which the days of releases up to 0.12.0 lack.
func repeatedRatings(events, byPair tally) int64 {
	all := events[eventsOf(event.FeedbackGiven)] + events[eventsOf(event.CSATSubmitted)] + events[eventsOf(event.CSATOffered)]
	return all - byPair.sum(collectors.Feedback.Name, collectors.CSATScore.Name, collectors.CSATOffered.Name)
}

// lostRepeatContacts reports whether a bot and channel has other repeat contacts in the replay, but the same chats and users.
func (c *comparison) lostRepeatContacts(day Range) bool {
	stored := c.stored.during(day)
	replayed := c.replayed.during(day)
	corrected := stored.changedPairs(replayed, collectors.ChatsOutcome.Name)
	if c.correctsMapping() {
		maps.Copy(corrected, differingPairs(stored, replayed, activeUsers, recentUsers))
	}
	for pair := range stored.changedPairs(replayed, collectors.ChatsRecontacted.Name) {
		if !corrected[pair] {
			return true
		}
	}
	return false
}
