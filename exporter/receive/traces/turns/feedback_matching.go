package turns

import "slices"

// maxPendingVotes limits how many ratings wait for the turn that they rate. Above the limit, the
// oldest are counted as evaluations.
const maxPendingVotes = 5000

// maxAwaitedKeys is the size above which pendingVotes.awaited is rebuilt, to drop the keys of votes that no longer wait.
const maxAwaitedKeys = 4 * maxPendingVotes

// Vote is a user's feedback on a reply: thumbs up, thumbs down or a CSAT rating. It can also be any
// Langfuse score, because scores wait for their turn in the same way.
type Vote struct {
	Step        *Step
	Index       int // index into Step.Evaluations()
	arrivedAt   int64
	Turn        *Turn  // the rated turn, or nil if it is unknown
	scoreNumber uint64 // position of a score in the order of arrival
	needsScale  bool   // the score's scale is not decided yet, because its bot was unknown when it arrived
}

// pendingVotes holds user feedback whose rated turn is not known yet.
type pendingVotes struct {
	list    []Vote       // oldest first
	awaited map[key]bool // the traces, conversations and responses that the votes refer to
	scores  scoreState
}

// waiting returns the number of votes that are not counted yet.
func (p *pendingVotes) waiting() int {
	return len(p.list) + len(p.scores.immediate) + len(p.scores.delayed)
}

// deadline returns when the next score is due to be matched, or the oldest vote stops waiting for its
// turn, whichever comes first.
func (p *pendingVotes) deadline() (at int64, ok bool) {
	at, ok = p.scores.deadline()
	if len(p.list) > 0 && (!ok || p.list[0].timeout() < at) {
		return p.list[0].timeout(), true
	}
	return at, ok
}

func (v *Vote) timeout() int64 { return v.arrivedAt + int64(ParentTimeout) }

// resolveVotes matches new and pending user feedback to the turns that it rates, and returns the
// feedback that is ready to be counted. The roots are the spans that have just been counted into out.
//
// Feedback can arrive before its turn, because SDKs export logs and scores sooner than spans. If the
// turn does not arrive within ParentTimeout, the feedback is counted as a plain evaluation.
func (a *Assembler) resolveVotes(out *Completed, roots []*node) (ready []Vote) {
	p := &a.votes
	hasResponse := a.indexResponses(out.Steps)
	a.attachEvaluations(out.Steps)
	added := slices.Concat(out.Votes, p.scores.takeDue(a.now))
	if hasResponse || len(p.awaited) > maxAwaitedKeys ||
		slices.ContainsFunc(roots, func(n *node) bool { return p.awaited[n.trace.key] }) ||
		slices.ContainsFunc(out.Exchanges, func(e *Exchange) bool { return p.awaited[keyOf(e.conversation.id)] }) {
		added = append(p.list, added...)
		p.list = nil
		p.awaited = nil
	}
	for _, v := range added {
		if a.matchVote(&v) {
			ready = append(ready, v)
		} else {
			p.postpone(v)
		}
	}
	for len(p.list) > 0 {
		if p.list[0].timeout() > a.now && len(p.list) <= maxPendingVotes {
			break
		}
		if !p.list[0].Step.IsScoreDeletion() { // deleting a score that is not a known vote has no effect
			ready = append(ready, p.list[0])
		}
		p.list[0] = Vote{}
		p.list = p.list[1:]
	}
	return ready
}

// matchVote finds the turn of a vote, and reports whether it is known.
func (a *Assembler) matchVote(v *Vote) bool {
	if v.Step.IsScore() {
		return a.matchScore(v)
	}
	// The response ID comes first, because a vote can be recorded during a later turn.
	v.Turn = a.turnOfResponse(v.Step, v.Index)
	if v.Turn == nil {
		v.Turn = a.ratedTurn(v.Step)
	}
	return v.Turn != nil
}

// postpone makes a vote wait for its turn.
func (p *pendingVotes) postpone(v Vote) {
	p.list = append(p.list, v)
	if p.awaited == nil {
		p.awaited = map[key]bool{}
	}
	for _, id := range v.Step.ratedSpans() {
		p.awaited[traceKey(id)] = true
	}
	if id := v.Step.Evaluations()[v.Index].Response(); id != "" {
		p.awaited[keyOf(id)] = true
	}
	if v.Step.IsScore() && len(v.Step.Links()) == 0 {
		p.awaited[keyOf(v.Step.ScoredSession())] = true
	}
}

// ratedSpans returns the IDs of the spans that a feedback span may refer to.
func (s *Step) ratedSpans() []string { return append(slices.Clip(s.Links()), s.ParentID()) }

// ratedTurn returns the turn that a feedback span refers to through a link or its parent span. A
// span without links falls back to the turn in which it was recorded. The result is nil if the turn
// is unknown.
func (a *Assembler) ratedTurn(s *Step) *Turn {
	for _, id := range s.ratedSpans() {
		t := a.traces[traceKey(id)]
		if t == nil {
			continue
		}
		switch n := t.spans.get(keyOf(id)); {
		case n != nil && n.turn != nil:
			return n.turn
		case len(t.turns) == 1:
			return t.turns[0]
		case n != nil && n.request != nil && n.request.key == keyOf(id) && len(n.request.turns.entries) > 0:
			turns := n.request.turns.entries
			return turns[len(turns)-1].value
		}
	}
	if len(s.Links()) > 0 {
		return nil // the linked turn has not arrived yet
	}
	return s.turn
}
