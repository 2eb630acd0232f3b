package turns

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// This file decides which turn a span belongs to. The spans of a trace are examined from the outside
// in, and in the order of their start times. For each span, the first rule that applies decides:
//
//  1. A span inside a turn belongs to that turn ([node.enclosingTurn]).
//  2. A span whose parent has not arrived belongs to the turn of its previous sibling, if the gap
//     between them is shorter than minUserPause ([node.continuedTurn]).
//  3. A span without a conversation ID can take the ID of the LLM calls inside it, or of its HTTP
//     request ([node.adoptConversation], [node.adoptRequestIDs]). The remaining rules then apply.
//  4. Spans without a conversation ID, tool calls, embeddings and reranking calls, WebSocket
//     connections, and requests that only happen to have an ID never start a turn
//     ([node.canStartTurn], [node.hasIncidentalID]). Calls among them join the turn that requested
//     them or that was running at the time ([Assembler.turnBeside]). Work that is marked with
//     bot.chats=false neither starts nor answers a turn ([Assembler.turnOfBackground]).
//  5. A span is part of an existing turn if it contains the turn, shares its HTTP request, or comes
//     from another instrumentation that reports the same turn ([Assembler.sameTurn]).
//  6. The next step of a tool loop, or the retry of a failed LLM call, continues the turn and
//     provides its reply ([Turn.isContinuedBy]).
//  7. Other work directly before, during or after a turn, such as generating a title, belongs to
//     that turn ([Turn.isAccompaniedBy]). [node.replyRank] decides which span is the reply. If the
//     other work is counted first and is in another trace, the number of messages is still correct,
//     but that work determines the user, the time and the outcome of the reply.
//  8. Any other span starts a turn.
//
// The rules are frozen. TestTurnRules in package traces names the software that needs each of them.

const (
	// minUserPause is the shortest time in which a user can read a reply and write again. A span
	// that follows after a shorter gap is taken to continue the same turn.
	minUserPause = uint64(time.Second)
	// maxGatewayPause is the longest gap between two calls of one turn that an application sends
	// through an LLM gateway. The gateway's spans do not cover the application's work in between.
	maxGatewayPause = uint64(5 * time.Second)
)

// maxRecentTurns limits how many earlier turns of a conversation or trace are checked to see
// whether a new span belongs to one of them.
const maxRecentTurns = 8

// count assigns the span n and its descendants to conversation turns, and adds them to
// out. It returns the "done" slice with the visited spans appended.
func (a *Assembler) count(n *node, out *Completed, done []*node) []*node {
	n.counted = true
	n.request = n.enclosingRequest()
	n.turn = a.turnOf(n, out)
	if n.turn != nil {
		before := n.turn.progress
		n.turn.observe(n)
		n.turn.tally(n, &before)
	}
	n.shared = n
	if n.parent != nil && n.parent.turn == n.turn && n.parent.request == n.request {
		n.shared = n.parent.shared
	}
	n.Step.turn = n.turn
	n.firstTurn = n.turn
	n.nearestChat = n.chat.id
	if n.hasWaitingParent() {
		n.nearestChat = cmp.Or(n.chat.id, n.parent.nearestChat)
	}
	for _, child := range n.children {
		if !child.counted {
			done = a.count(child, out, done)
		} else if child.awaitsParent() {
			child.turn.resume(n.Step, out)
		}
		n.firstTurn = cmp.Or(n.firstTurn, child.firstTurn)
	}
	out.Steps = append(out.Steps, n.Step)
	for i := range n.Evaluations() {
		if n.Evaluations()[i].ByUser() {
			out.Votes = append(out.Votes, Vote{Step: n.Step, Index: i, arrivedAt: a.now})
		}
	}
	return append(done, n)
}

// turnOf returns the turn that the span n belongs to, or nil. It starts a new turn if necessary.
func (a *Assembler) turnOf(n *node, out *Completed) *Turn {
	if n.trace.voice {
		return a.voiceTurnOf(n, out)
	}
	if t := n.enclosingTurn(); t != nil {
		return t
	}
	if t := n.continuedTurn(); t != nil {
		return t
	}
	n.adoptConversation()
	n.adoptRequestIDs()
	if !n.canStartTurn() || n.hasIncidentalID() {
		return a.turnBeside(n)
	}
	of := conversation{n.Bot(), n.chat.id}
	if n.background {
		return a.turnOfBackground(n, of)
	}
	t := a.addToExistingTurn(n, of, out)
	if t == nil {
		return a.startTurn(n, of, out)
	}
	n.request.remember(t)
	n.trace.remember(t)
	return t
}

// addToExistingTurn adds the span n to a turn of its conversation. It returns that turn, or nil if
// the span belongs to none.
func (a *Assembler) addToExistingTurn(n *node, of conversation, out *Completed) *Turn {
	if t := a.sameTurn(n, of); t != nil {
		t.join(n, out)
		return t
	}
	for _, t := range slices.Backward(a.recentTurns[of]) {
		switch {
		case t.isContinuedBy(n):
			t.proceed(n, out)
			return t
		case t.isAccompaniedBy(n):
			t.accompany(n, out)
			return t
		}
	}
	return nil
}

// enclosingTurn returns the turn of the span's parent, or nil. A background worker can keep the
// context of the request that started it. Its later spans therefore leave that request's turn if
// they show another conversation or a new user message.
func (n *node) enclosingTurn() *Turn {
	if n.parent == nil || n.parent.turn == nil {
		return nil
	}
	t := n.parent.turn
	if n.parent.request == nil || n.request != nil {
		return t
	}
	named := n
	if n.chat.id == "" {
		named = n.contents.named
	}
	if named == nil || !named.canStartTurn() {
		return t
	}
	if named.chat.id != t.conversation.id || t.precedesMessageIn(n) {
		return nil
	}
	return t
}

// continuedTurn returns the existing turn that the span n continues, or nil. It is needed if a
// parent span is so late that its children are counted without it. A child joins the turn of an
// earlier sibling if it starts too soon after that sibling for the user to have written again.
func (n *node) continuedTurn() *Turn {
	if n.isFinalRoot() {
		return nil
	}
	for _, known := range n.trace.latestTurns() {
		isSibling := known.missingParent == keyOf(n.Span.ParentID())
		followsAtOnce := known.start <= n.Start() && n.Start() < known.lastStepEnd+minUserPause
		fitsConversation := n.chat.id == "" || n.chat.id == known.conversation.id
		if isSibling && followsAtOnce && fitsConversation {
			if n.End() >= known.lastStepEnd && !n.background {
				known.lastStepEnd = n.End()
				known.lastStepFailed = n.failed()
			}
			known.end = known.lastStepEnd
			return known
		}
	}
	return nil
}

// adoptConversation gives a span the conversation ID of the LLM calls within it, if the span
// evidently handles a single user message. Some instrumentations put the ID only on their own calls.
func (n *node) adoptConversation() {
	in := n.contents
	if in.named == nil || in.mixed || n.chat.id != "" || n.HasRemoteParent() {
		return
	}
	fillsSpan := in.start < n.Start()+minUserPause && n.End() < in.end+minUserPause
	switch {
	case n.Kind() == event.AgentFinished && !in.mayHaveSeveralMessages(),
		n.IsChatCall() && !in.paused,
		!n.IsActivity() && in.hasTools && !in.paused && fillsSpan:
		n.chat = in.named.chat
	}
}

// adoptRequestIDs gives the conversation ID and user ID of an HTTP request to LLM work that arrives
// after the request was counted without a turn. A webhook, for example, responds at once and then
// replies in a background task.
func (n *node) adoptRequestIDs() {
	r := n.request
	arrivedLate := n.parent != nil && n.parent.Step == nil
	if !arrivedLate || r == nil || r.idAttribute == "" || r.conversation != keyOf(n.trace.conversation) ||
		!n.contents.hasLLMWork || n.contents.named != nil || n.chat.id != "" {
		return
	}
	if len(r.turns.entries) > 0 && r.turns.get(conversation{n.Bot(), n.trace.conversation}) == nil {
		return // the request has a turn with a proper conversation ID
	}
	n.chat = identifier{n.trace.conversation, r.idAttribute}
	if r.userAttribute != "" && n.findSpan(hasUser) == nil {
		n.user = identifier{n.trace.user, r.userAttribute}
	}
}

// canStartTurn reports whether the span n has a conversation ID and can represent a user's message.
func (n *node) canStartTurn() bool {
	switch {
	case n.ID() == "", n.chat.id == "", n.IsEvaluation(), n.Kind() == event.ToolCalled:
		return false
	case n.Kind() == event.LLMCalled:
		return n.IsChatCall()
	}
	return true
}

// hasIncidentalID reports whether a span has a conversation ID without being a turn. That applies to
// a connection whose turns have their own spans. It also applies to the spans of an HTTP request with
// a generic ID if they involve no LLM, or if the ID is a session and they contain a conversation.
func (n *node) hasIncidentalID() bool {
	if n.isConnection() && n.contents.named != nil {
		return true
	}
	id := n.chat.id
	attribute := n.chat.attribute
	if !span.IsGenericAttribute(attribute) || n.FollowsConvention() {
		return false
	}
	hasIDOfRequest := n.request != nil && n.request.conversation == keyOf(id)
	automatic := n.HasRemoteParent() || hasIDOfRequest || strings.Contains(n.Scope(), "instrumentation")
	if !automatic {
		return false
	}
	containsConversation := n.contents.hasProperID && span.IsSessionAttribute(attribute)
	return !n.contents.hasLLMWork || containsConversation
}

// turnBeside returns the turn of a tool call or LLM call that no turn's span encloses, or nil. A
// call with a conversation ID looks among the turns of that conversation, and any other call among
// the turns of its trace. It belongs to the turn that requested it or that was running at the time.
func (a *Assembler) turnBeside(n *node) (found *Turn) {
	if n.Kind() != event.ToolCalled && n.Kind() != event.LLMCalled {
		return nil
	}
	candidates := n.trace.latestTurns()
	if id := n.chat.id; id != "" && a.recentTurns[conversation{n.Bot(), id}] != nil {
		candidates = a.recentTurns[conversation{n.Bot(), id}]
	}
	best := unrelated
	for _, t := range candidates {
		if fit := t.fitOf(n); fit != unrelated && fit >= best {
			found = t
			best = fit
		}
	}
	return found
}

// sameTurn returns an existing turn that the span n is certainly a part of, or nil: a turn among
// its descendants, in the same HTTP request, or reported by another instrumentation at the same time.
func (a *Assembler) sameTurn(n *node, of conversation) *Turn {
	known := n.findTurn(of)
	if known == nil && n.request != nil {
		known = n.request.turns.get(of)
	}
	if known != nil {
		return known
	}
	for _, twin := range a.recentTurns[of] {
		if twin.origin.Value().scope != n.Scope() && twin.start < n.End() && n.Start() < twin.end && twin.bareCall == n.IsChatCall() {
			return twin
		}
	}
	return nil
}

// findTurn returns an existing turn of the given conversation among the descendants of n, or nil.
// Such a turn exists if, for example, an agent in another process finished long before n ended.
func (n *node) findTurn(of conversation) *Turn {
	for _, child := range n.children {
		for _, known := range []*Turn{child.turn, child.firstTurn} {
			if known != nil && known.conversation == of {
				return known
			}
		}
		if !child.counted {
			if known := child.findTurn(of); known != nil {
				return known
			}
		}
	}
	return nil
}

// isContinuedBy reports whether the span n is the next step of the turn's tool loop, or a retry of
// its failed LLM call.
func (t *Turn) isContinuedBy(n *node) bool {
	first := n.contents.firstCall
	if first == nil || n.Start() < max(t.start, t.lastCallStart) || t.superseded {
		return false
	}
	immediate := n.Start() < t.lastActivity+minUserPause
	role := first.LastRole()
	switch {
	case !n.IsChatCall():
		return immediate && role == span.RoleTool
	case role == span.RoleTool: // some applications add a search result to each user message
		return t.wantsTool || t.history == 0 || first.UserMessages() <= t.history
	case t.precedesMessageIn(n): // some models get a tool's result as a user message
		return t.wantsTool && immediate && n.Start() >= t.lastCallEnd && !n.request.servesApplication(t)
	case t.wantsTool && immediate:
		return true
	case n.request.servesApplication(t):
		return false
	case t.wantsTool:
		return role == "" && n.Start() < t.lastActivity+uint64(toolTimeout)
	}
	return immediate && t.lastCallFailed && t.bareCall && t.signature == n.signature()
}

// isAccompaniedBy reports whether the span n does other work for the turn, such as generating a
// title. Such work runs at the same time as the turn or directly before or after it, and differs
// from the spans that represent user messages.
func (t *Turn) isAccompaniedBy(n *node) bool {
	pause := minUserPause
	if n.IsChatCall() && n.request != nil && n.request.hasCaller && t.trace == n.trace.key {
		pause = maxGatewayPause
	}
	switch {
	case n.Start() >= t.lastActivity+pause, t.start >= n.End()+pause:
		return false
	case n.signature() != t.signature:
		return true
	}
	otherUser := t.user != "" && n.user.id != "" && n.user.id != t.user
	return n.IsChatCall() && !otherUser && !n.request.servesApplication(t) && !t.precedesMessageIn(n)
}

// precedesMessageIn reports whether the first LLM call in the span n has a user message that the
// turn's calls did not have. The turn must already have seen its own message, because a call that
// checks the input often gets only that one message instead of the whole history.
func (t *Turn) precedesMessageIn(n *node) bool {
	call := n.contents.firstCall
	return call != nil && call.LastRole() == span.RoleUser && call.UserMessages() > t.history && t.history > t.priorHistory
}

// startTurn starts a turn with the span n. The earlier turns of the conversation are then over,
// because the user has written again.
func (a *Assembler) startTurn(n *node, of conversation, out *Completed) *Turn {
	created := newTurn(n, of)
	for _, earlier := range n.trace.latestTurns() {
		if earlier.awaitsParent && earlier.missingParent == created.missingParent {
			earlier.resume(n.Step, out)
		}
	}
	of = created.conversation // has its own copies of the strings
	a.stateOf(of.bot).hasTurns = true
	recent := a.recentTurns[of]
	for _, earlier := range recent {
		if earlier.start > created.start {
			continue
		}
		earlier.superseded = true
		created.priorHistory = earlier.history
		if earlier.awaitsToolUntil != 0 {
			earlier.resume(n.Step, out)
		}
	}
	n.request.remember(created)
	n.trace.remember(created)
	out.Exchanges = append(out.Exchanges, created.exchange)
	a.recentTurns[of] = append(slices.Delete(recent, 0, max(0, len(recent)+1-maxRecentTurns)), created)
	return created
}

// remember records that the trace has a span of the given turn.
func (t *traceTree) remember(known *Turn) {
	if !slices.Contains(t.latestTurns(), known) {
		t.turns = append(t.turns, known)
	}
}

// latestTurns returns the turns that a new span of the trace is compared with.
func (t *traceTree) latestTurns() []*Turn { return t.turns[max(0, len(t.turns)-maxRecentTurns):] }
