package traces

import (
	"cmp"
	"slices"
	"strings"
	"unique"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// turn is one user message together with the bot's work on the reply. It holds only what later
// spans and user feedback need, because it stays in memory for a day.
type turn struct {
	id           string // the ID of the turn's earliest outermost span
	conversation conversation
	origin       unique.Handle[origin]
	user         string
	segment      segmentName // from the attributes of the turn's spans; see assignSegments
	start, end   uint64
	shift        int64 // nanoseconds that are added to the times of the turn's events; see CorrectClocks

	missingParent  key    // the parent span that had not arrived when the turn was counted; 0 if none
	lastStepEnd    uint64 // end time of the turn's latest span among the children of missingParent
	lastStepFailed bool

	// These fields describe the span that represents the turn, for comparison with later spans.
	trace     key
	signature key
	rank      replyRank
	bareCall  bool // the span is an LLM call
	progress

	voice     bool
	lastSplit *turn // the latest turn that was split from this voice turn

	exchange          *exchange // set while the turn's spans are being counted
	awaitsToolUntil   int64     // when the answer stops waiting for the end of a tool loop; 0 if it does not wait
	hasAnswer         bool
	awaitsParent      bool // the turn has not ended, so it gets its answer when missingParent arrives
	handoverRequested bool
}

// origin holds the properties that many turns have in common.
type origin struct{ bot, channel, environment, scope, version, resourceSegment string }

// exchange holds the details of the user message and the answer that a turn produces.
type exchange struct {
	*turn
	step          *chatStep // the span that the messages are attributed to
	lateAnswer    bool      // the user message was counted earlier, while the turn was still running
	followsSpeech bool      // the previous voice turn was the user's speech
	summary       Turn

	// These spans are nil after finalize.
	roots               []*node // the turn's outermost spans
	reply               *node   // the outermost span that determines the answer
	firstCall, lastCall *node

	language            string
	agent               *chatStep // the outermost agent run, or nil
	asked, answered     bool
	askedAt, answeredAt uint64
}

// newTurn returns a turn that starts with the span n.
func newTurn(n *node, of conversation) *turn {
	channel := "web"
	if n.trace.voice {
		channel = "voice"
	}
	t := &turn{
		id: strings.Clone(n.id), user: strings.Clone(n.user.id), start: n.start, end: n.end, voice: n.trace.voice,
		origin: unique.Make(origin{n.bot, cmp.Or(n.channel, channel), environmentOf(n), n.scope, n.botVersion(), n.resourceSegment()}),
		trace:  n.trace.key, signature: n.signature(), rank: n.replyRank(), bareCall: n.isChatCall(), progress: progress{lastActivity: n.end},
	}
	t.conversation = conversation{t.origin.Value().bot, strings.Clone(of.id)}
	t.exchange = &exchange{turn: t, roots: []*node{n}, reply: n, step: n.chatStep}
	if !n.isFinalRoot() {
		t.missingParent, t.lastStepEnd, t.lastStepFailed = keyOf(n.Span.parent), n.end, n.failed()
	}
	return t
}

// join adds an outermost span to the turn and extends the turn's time range. It has no effect after
// the turn has been answered, or on a voice turn.
func (t *turn) join(n *node, w *Completed) {
	if t.awaitsParent || t.awaitsToolUntil != 0 {
		t.resume(n.chatStep, w)
	}
	if e := t.include(n); e != nil {
		if t.end = max(t.end, n.end); e.reply == nil || n.end > e.reply.end {
			e.reply = n
		}
	}
}

// proceed adds the next step of a tool loop, or a retry, to the turn.
func (t *turn) proceed(n *node, w *Completed) {
	if t.exchange == nil && !t.hasAnswer && !t.voice {
		t.resume(n.chatStep, w)
	}
	t.join(n, w)
}

// accompany adds other work to the turn. The work affects the answer only if it is more likely to
// have produced the reply than the turn's spans so far.
func (t *turn) accompany(n *node, w *Completed) {
	rank := n.replyRank()
	endsBeforeMessage := n.end < t.start && (t.exchange == nil || t.exchange.lateAnswer)
	if t.voice || endsBeforeMessage || slices.Compare(rank[:], t.rank[:]) <= 0 {
		t.include(n)
		return
	}
	t.trace, t.rank, t.signature, t.bareCall = n.trace.key, rank, n.signature(), n.isChatCall()
	if t.proceed(n, w); t.exchange != nil {
		t.exchange.reply, t.end = n, n.end
	}
}

// include makes n one of the turn's outermost spans. It returns the turn's exchange, which is nil
// if the turn's messages have already been counted. It is also nil for a voice turn, because only
// the framework's own span determines the messages.
func (t *turn) include(n *node) *exchange {
	if t.lastActivity = max(t.lastActivity, n.end); t.voice {
		return nil
	}
	e := t.exchange
	if e != nil {
		if e.roots = append(e.roots, n); n.start < t.start && !e.lateAnswer {
			t.start, t.id = n.start, strings.Clone(n.id)
		}
	}
	return e
}

// resume prepares the answer of a turn that was counted while it was still running, and attributes
// it to the step s.
func (t *turn) resume(s *chatStep, w *Completed) {
	t.awaitsParent, t.awaitsToolUntil, t.exchange = false, 0, &exchange{turn: t, step: s, lateAnswer: true}
	w.exchanges = append(w.exchanges, t.exchange)
}

// awaitsParent reports whether the span belongs to a turn that is still running.
func (n *node) awaitsParent() bool { return n.turn != nil && n.turn.awaitsParent }

func (e *exchange) observeCall(n *node) {
	if e.summary.Calls++; e.lastCall == nil || n.end > e.lastCall.end {
		e.firstCall, e.lastCall = cmp.Or(e.firstCall, n), n
	}
}

// finalize derives the user, language, agent, outcome and message times from the turn's spans.
func (c *TurnAssembler) finalize(e *exchange) {
	defer func() {
		e.hasAnswer = e.hasAnswer || e.answered
		e.turn.exchange, e.roots, e.reply, e.firstCall, e.lastCall = nil, nil, nil, nil, nil
	}()
	e.asked, e.answered, e.askedAt, e.answeredAt = !e.lateAnswer, !e.lastStepFailed, e.start, e.end
	if e.reply == nil { // a late answer for a turn that ended with its last step
		return
	}
	e.answered = !e.decidingSpan().failed()
	for _, root := range e.roots {
		if named := root.findSpan(hasLanguage); named != nil {
			e.language = cmp.Or(e.language, named.text(language))
		}
		if e.agent == nil {
			e.agent = root.findSpan((*chatStep).IsAgent)
		}
	}
	if !e.lateAnswer {
		e.describe()
	}
	switch {
	case e.voice:
		e.finalizeVoice(e.reply)
	case !e.lateAnswer && e.isRunning():
		e.answered, e.awaitsParent = false, true
	case e.awaitsTool():
		c.deferAnswer(e)
	}
}

// decidingSpan returns the span that decides the turn's outcome. If a canceled span does not contain
// the turn's LLM calls, for example because the context was not passed on, the last call decides.
func (e *exchange) decidingSpan() *node {
	callsAreElsewhere := e.lastCall != nil && e.reply.contents.lastCall == nil
	if e.reply.wasCanceled() && callsAreElsewhere && hasOutput(e.lastCall) {
		return e.lastCall
	}
	return e.reply
}

// describe finds the user of a new turn, and fills in the turn's summary.
func (e *exchange) describe() {
	first := e.roots[0]
	if named := e.findUser(); named != nil {
		e.user = named.user.id
		e.summary.UserAttribute = named.user.attribute
	}
	if e.voice {
		e.user = first.trace.caller()
	}
	e.user = strings.Clone(e.user)
	e.summary.ConversationAttribute = first.chat.attribute
	e.summary.Connection = first.isConnection()
	// An agent can report tool results as user messages, and one longer history can be a coincidence.
	e.summary.SeveralMessages = !e.voice && first.kind != event.AgentFinished && first.contents.newMessages > 1
}

// isRunning reports whether a turn has not ended yet. An LLM call with a missing parent may be only
// a step of its turn. That turn is over if the call has produced a final answer, or if the user has
// written again, which a later child of the same parent indicates.
func (e *exchange) isRunning() bool {
	last := e.reply
	return e.missingParent != 0 && last.kind == event.LLMCalled && last.missing != nil && !last.hasFinalAnswer() &&
		last.missing.lastChildStart < e.lastStepEnd+minUserPause
}

// awaitsTool reports whether the turn's reply is an LLM call that has requested a tool, and nothing
// shows that the turn has ended with that request.
func (e *exchange) awaitsTool() bool {
	return e.answered && e.wantsTool && e.reply.isChatCall() && !e.superseded && !e.reply.request.servesApplication(e.turn) &&
		!e.handoverRequested
}

// findUser returns the first of the turn's spans that has a user ID, or else the nearest such span
// around them. It returns nil if there is none.
func (e *exchange) findUser() *chatStep {
	for _, root := range e.roots {
		if named := root.findSpan(hasUser); named != nil {
			return named
		}
	}
	for _, root := range e.roots {
		around := root.parent
		for level := 0; level < maxLevels && around != nil && around.chatStep != nil; level++ {
			if around.user.id != "" {
				return around.chatStep
			}
			around = around.parent
		}
	}
	return nil
}

// findSpan returns the span or else its first waiting descendant that passes the test. It returns nil if there is none.
func (n *node) findSpan(test func(*chatStep) bool) *chatStep {
	if test(n.chatStep) {
		return n.chatStep
	}
	for _, child := range n.children {
		if child.chatStep == nil {
			continue
		}
		if found := child.findSpan(test); found != nil {
			return found
		}
	}
	return nil
}

func hasUser(s *chatStep) bool     { return s.user.id != "" }
func hasLanguage(s *chatStep) bool { return s.text(language) != "" }

func (t *turn) userID() string { return shortenID(cmp.Or(t.user, t.conversation.id)) }

// eventSegment returns the segment of the turn's events, or "".
func (t *turn) eventSegment() string {
	return cmp.Or(t.segment.String(), t.origin.Value().resourceSegment)
}

// chatID returns the conversation ID as events have it.
func (t *turn) chatID() string { return shortenID(t.conversation.id) }

// source returns the bot, channel, environment and version of the turn.
func (t *turn) source() origin { return t.origin.Value() }

// isLate reports whether the turn was counted only after it had given up waiting for a parent span.
func (t *turn) isLate() bool { return t.missingParent != 0 }
