package turns

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// This file matches Langfuse scores to turns. A score names no service, so it takes its bot from its
// turn. It is not part of the scored trace, so it does not affect how that trace is counted.

const (
	// sessionScoreDelay is how long a score for a whole session waits before it is matched, so that the
	// session's last turn has been exported and counted.
	sessionScoreDelay = 2 * GracePeriod
	// maxWithdrawableVotes limits how many of the latest votes can be withdrawn by deleting their score.
	maxWithdrawableVotes = 10_000
)

// scoreState holds the scores that have just arrived, and what is needed to match them.
type scoreState struct {
	immediate, delayed []Vote // oldest first; the delayed scores name only a session
	count              uint64 // number of scores and deletions so far

	withdrawable bounded.Map[key, Vote] // the latest thumbs for each score ID, without the step
}

// addScore queues a score or the deletion of a score. It reports whether the score's bot is already
// known, without which its scale cannot be decided.
func (a *Assembler) addScore(s *Step) (hasBot bool) {
	if len(s.Evaluations()) == 0 { // a failed evaluation that was sent over OTLP with the scope of a score
		return false
	}
	if s.Bot() == span.UnknownService {
		s.classified = s.WithBot("") // if the score finds no turn either, it is rejected instead of creating a bot
	}
	if s.IsSessionScore() {
		// Several bots can use the same session ID, and the scored turn may not have been counted yet.
		// The bot is therefore known only when the score is matched.
		a.votes.scores.add(Vote{Step: s, arrivedAt: a.now, needsScale: true})
		return false
	}
	if t := a.scoredTurn(s); t != nil {
		s.classified = s.WithBot(t.conversation.bot)
	}
	hasBot = s.Bot() != ""
	a.votes.scores.add(Vote{Step: s, arrivedAt: a.now, needsScale: !hasBot})
	return hasBot
}

// decideLateScales decides the scales of the completed scores whose bot was unknown when they arrived.
func (a *Assembler) decideLateScales(votes []Vote) {
	var late []*span.Step
	for _, v := range votes {
		if v.needsScale {
			late = append(late, &v.Step.classified)
		}
	}
	a.scales.Decide(late)
}

// Scores returns the completed Langfuse scores that have a bot.
func (c *Completed) Scores() (steps []*Step) {
	for _, v := range c.Votes {
		if s := v.Step; s.IsScore() && !s.IsScoreDeletion() && s.Bot() != "" {
			steps = append(steps, s)
		}
	}
	return steps
}

// add queues a score or the deletion of a score.
func (p *scoreState) add(v Vote) {
	s := v.Step
	p.count++
	v.scoreNumber = p.count
	if s.IsSessionScore() {
		p.delayed = append(p.delayed, v)
	} else {
		p.immediate = append(p.immediate, v)
	}
}

// deadline returns when the next queued score is due to be matched.
func (p *scoreState) deadline() (at int64, ok bool) {
	switch {
	case len(p.immediate) > 0:
		return p.immediate[0].arrivedAt, true
	case len(p.delayed) > maxPendingVotes:
		return p.delayed[len(p.delayed)-1].arrivedAt, true
	case len(p.delayed) > 0:
		return p.delayed[0].arrivedAt + int64(sessionScoreDelay), true
	}
	return 0, false
}

// takeDue removes and returns the queued scores that are due to be matched.
func (p *scoreState) takeDue(now int64) (due []Vote) {
	due = p.immediate
	p.immediate = nil
	for at, ok := p.deadline(); ok && at <= now; at, ok = p.deadline() {
		v := p.delayed[0]
		p.delayed[0] = Vote{}
		p.delayed = p.delayed[1:]
		v.arrivedAt = now
		due = append(due, v)
	}
	return due
}

// matchScore finds the turn of a score or deletion, and prepares v for translation. It
// reports whether the turn is known.
func (a *Assembler) matchScore(v *Vote) bool {
	s := v.Step
	e := &s.Evaluations()[0]
	id := traceKey(s.ID())
	if s.IsScoreDeletion() {
		given, ok := a.votes.scores.withdrawable.Get(id)
		if !ok || given.scoreNumber > v.scoreNumber {
			return false
		}
		v.Turn = given.Turn
	} else {
		v.Turn = a.scoredTurn(s)
	}
	if v.Turn == nil {
		return false
	}
	s.classified = s.WithBot(v.Turn.conversation.bot)
	if !e.ByUser() {
		s.turn = v.Turn
		v.Turn = nil // a vote without a turn is written as an evaluation
		return true
	}
	// Applications reuse a score's ID when the user changes the vote, and the user may change it back.
	// The time keeps that vote from being deduplicated. If a retry gets a new time because the score has
	// no timestamp, the exporter still counts the vote once, because repeating a rating has no effect.
	s.classified = s.WithTimeInID()
	if thumbs, _, _ := e.Rating(); thumbs == event.Positive || thumbs == event.Negative {
		a.votes.scores.withdrawable.Put(id, Vote{Turn: v.Turn, scoreNumber: v.scoreNumber}, maxWithdrawableVotes)
	}
	return true
}

// scoredTurn returns the turn that a score refers to, or nil. A score for a whole trace or session
// refers to the last turn that started before the score was given.
func (a *Assembler) scoredTurn(s *Step) *Turn {
	if len(s.Links()) == 0 {
		return lastTurnBefore(s.End(), a.sessionTurns(s))
	}
	if !s.IsTraceScore() {
		return a.ratedTurn(s)
	}
	t := a.traces[traceKey(s.Links()[0])]
	if t == nil {
		return nil
	}
	return lastTurnBefore(s.End(), t.latestTurns())
}

// sessionTurns returns the recent turns of the session that a score names. If the score's bot has no
// such session, the result has the turns of all bots that do.
func (a *Assembler) sessionTurns(s *Step) (turns []*Turn) {
	id := s.ScoredSession()
	if own := a.recentTurns[conversation{s.Bot(), id}]; own != nil {
		return own
	}
	for bot := range a.bots.All() {
		turns = append(turns, a.recentTurns[conversation{bot, id}]...)
	}
	return turns
}

// lastTurnBefore returns the last turn that started by the given time. If all turns started later, the
// clocks of the senders differ, so it returns the first turn. It returns nil if there are no turns.
func lastTurnBefore(at uint64, turns []*Turn) *Turn {
	if len(turns) == 0 {
		return nil
	}
	turns = slices.SortedFunc(slices.Values(turns), func(a, b *Turn) int {
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id))
	})
	for _, t := range slices.Backward(turns) {
		if t.start <= at {
			return t
		}
	}
	return turns[0]
}
