package turns

import (
	"cmp"
	"slices"
	"strings"
	"unique"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Turn is one user message together with the bot's work on the reply. It holds only what later
// spans and user feedback need, because it stays in memory for a day.
type Turn struct {
	id           string // the ID of the turn's earliest outermost span
	conversation conversation
	origin       unique.Handle[Origin]
	user         string
	segment      dedup.Segment // from the attributes of the turn's spans; see assignSegments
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
	totals totals

	voice     bool
	lastSplit *Turn // the latest turn that was split from this voice turn

	exchange          *Exchange // set while the turn's spans are being counted
	awaitsToolUntil   int64     // when the answer stops waiting for the end of a tool loop; 0 if it does not wait
	hasAnswer         bool
	awaitsParent      bool // the turn has not ended, so it gets its answer when missingParent arrives
	handoverRequested bool
	handoverPending   bool // the handover tool was requested or interrupted, and has not run to its end
}

// Origin holds the properties that many turns have in common.
type Origin struct{ Bot, Channel, Environment, scope, Version, resourceSegment string }

// Exchange holds the details of the user message and the answer that a turn produces.
type Exchange struct {
	*Turn
	Step          *Step // the span that the messages are attributed to
	lateAnswer    bool  // the user message was counted earlier, while the turn was still running
	followsSpeech bool  // the previous voice turn was the user's speech
	summary       Summary

	// These spans are nil after finalize.
	roots               []*node // the turn's outermost spans
	reply               *node   // the outermost span that determines the answer
	firstCall, lastCall *node

	Language            string
	Agent               *Step // the outermost agent run, or nil
	Asked, Answered     bool
	AskedAt, AnsweredAt uint64
}

// newTurn returns a turn that starts with the span n.
func newTurn(n *node, of conversation) *Turn {
	channel := "web"
	if n.trace.voice {
		channel = "voice"
	}
	t := &Turn{
		id: strings.Clone(n.ID()), user: strings.Clone(n.user.id), start: n.Start(), end: n.End(), voice: n.trace.voice,
		origin: unique.Make(Origin{n.Bot(), cmp.Or(n.Channel(), channel), span.EnvironmentOf(n), n.Scope(), n.BotVersion(), n.ResourceSegment()}),
		trace:  n.trace.key, signature: n.signature(), rank: n.replyRank(), bareCall: n.IsChatCall(), progress: progress{lastActivity: n.End()},
	}
	t.conversation = conversation{t.origin.Value().Bot, strings.Clone(of.id)}
	t.exchange = &Exchange{Turn: t, roots: []*node{n}, reply: n, Step: n.Step}
	if !n.isFinalRoot() {
		t.missingParent = keyOf(n.Span.ParentID())
		t.lastStepEnd = n.End()
		t.lastStepFailed = n.failed()
	}
	return t
}

// join adds an outermost span to the turn and extends the turn's time range. It has no effect after
// the turn has been answered, or on a voice turn.
func (t *Turn) join(n *node, out *Completed) {
	if t.awaitsParent || t.awaitsToolUntil != 0 {
		t.resume(n.Step, out)
	}
	if e := t.include(n); e != nil {
		t.end = max(t.end, n.End())
		if e.reply == nil || n.End() > e.reply.End() {
			e.reply = n
		}
	}
}

// proceed adds the next step of a tool loop, or a retry, to the turn.
func (t *Turn) proceed(n *node, out *Completed) {
	if t.exchange == nil && !t.hasAnswer && !t.voice {
		t.resume(n.Step, out)
	}
	t.join(n, out)
}

// accompany adds other work to the turn. The work affects the answer only if it is more likely to
// have produced the reply than the turn's spans so far.
func (t *Turn) accompany(n *node, out *Completed) {
	rank := n.replyRank()
	messageIsCounted := t.exchange == nil || t.exchange.lateAnswer
	endsBeforeMessage := messageIsCounted && n.End() < t.start
	if t.voice || endsBeforeMessage || slices.Compare(rank[:], t.rank[:]) <= 0 {
		t.include(n)
		return
	}
	t.trace = n.trace.key
	t.rank = rank
	t.signature = n.signature()
	t.bareCall = n.IsChatCall()
	t.proceed(n, out)
	if t.exchange != nil {
		t.exchange.reply = n
		t.end = n.End()
	}
}

// include makes n one of the turn's outermost spans. It returns the turn's exchange, which is nil
// if the turn's messages have already been counted. It is also nil for a voice turn, because only
// the framework's own span determines the messages.
func (t *Turn) include(n *node) *Exchange {
	t.lastActivity = max(t.lastActivity, n.End())
	if t.voice {
		return nil
	}
	e := t.exchange
	if e != nil {
		e.roots = append(e.roots, n)
		if n.Start() < t.start && !e.lateAnswer {
			t.start = n.Start()
			t.id = strings.Clone(n.ID())
		}
	}
	return e
}

// resume prepares the answer of a turn that was counted while it was still running, and attributes
// it to the step s.
func (t *Turn) resume(s *Step, out *Completed) {
	t.awaitsParent = false
	t.awaitsToolUntil = 0
	t.exchange = &Exchange{Turn: t, Step: s, lateAnswer: true}
	out.Exchanges = append(out.Exchanges, t.exchange)
}

// awaitsParent reports whether the span belongs to a turn that is still running.
func (n *node) awaitsParent() bool { return n.turn != nil && n.turn.awaitsParent }

func (e *Exchange) observeCall(n *node) {
	if e.lastCall == nil || n.End() > e.lastCall.End() {
		e.firstCall = cmp.Or(e.firstCall, n)
		e.lastCall = n
	}
}

// finalize derives the user, language, agent, outcome and message times from the turn's spans.
func (a *Assembler) finalize(e *Exchange) {
	defer func() {
		e.hasAnswer = e.hasAnswer || e.Answered
		e.Turn.exchange = nil
		e.roots = nil
		e.reply = nil
		e.firstCall = nil
		e.lastCall = nil
	}()
	e.Asked = !e.lateAnswer
	e.Answered = !e.lastStepFailed
	e.AskedAt = e.start
	e.AnsweredAt = e.end
	if e.reply == nil { // a late answer for a turn that ended with its last step
		return
	}
	e.Answered = !e.decidingSpan().failed()
	if !e.voice {
		e.AnsweredAt = max(e.end, e.reply.replyEnd())
	}
	for _, root := range e.roots {
		if named := root.findSpan(hasLanguage); named != nil {
			e.Language = cmp.Or(e.Language, named.Text(span.Language))
		}
		if e.Agent == nil {
			e.Agent = root.findSpan((*Step).IsAgent)
		}
	}
	if !e.lateAnswer {
		e.describe()
		e.describeFailure()
	}
	switch {
	case e.voice:
		e.finalizeVoice(e.reply)
	case !e.lateAnswer && e.isRunning():
		e.Answered = false
		e.awaitsParent = true
	case e.awaitsTool():
		a.deferAnswer(e)
	}
}

// decidingSpan returns the span that decides the turn's outcome. If a canceled span does not contain
// the turn's LLM calls, for example because the context was not passed on, the last call decides.
func (e *Exchange) decidingSpan() *node {
	callsAreElsewhere := e.lastCall != nil && e.reply.contents.lastCall == nil
	if e.reply.WasCanceled() && callsAreElsewhere && span.HasOutput(e.lastCall) {
		return e.lastCall
	}
	return e.reply
}

// describe finds the user of a new turn, and fills in the turn's summary.
func (e *Exchange) describe() {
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
	e.summary.SeveralMessages = !e.voice && first.Kind() != event.AgentFinished && first.contents.newMessages > 1
}

// isRunning reports whether a turn has not ended yet. An LLM call with a missing parent may be only
// a step of its turn. That turn is over if the call has produced a final answer, or if the user has
// written again, which a later child of the same parent indicates.
func (e *Exchange) isRunning() bool {
	last := e.reply
	return e.missingParent != 0 && last.Kind() == event.LLMCalled && last.missing != nil && !last.HasFinalAnswer() &&
		last.missing.lastChildStart < e.lastStepEnd+minUserPause
}

// awaitsTool reports whether the turn's reply is an LLM call that has requested a tool, and nothing
// shows that the turn has ended with that request.
func (e *Exchange) awaitsTool() bool {
	return e.Answered && e.wantsTool && e.reply.IsChatCall() && !e.superseded && !e.reply.request.servesApplication(e.Turn) &&
		!e.handoverRequested
}

// findUser returns the first of the turn's spans that has a user ID, or else the nearest such span
// around them. It returns nil if there is none.
func (e *Exchange) findUser() *Step {
	for _, root := range e.roots {
		if named := root.findSpan(hasUser); named != nil {
			return named
		}
	}
	for _, root := range e.roots {
		around := root.parent
		for level := 0; level < span.MaxLevels && around != nil && around.Step != nil; level++ {
			if around.user.id != "" {
				return around.Step
			}
			around = around.parent
		}
	}
	return nil
}

// findSpan returns the span or else its first waiting descendant that passes the test. It returns nil if there is none.
func (n *node) findSpan(test func(*Step) bool) *Step {
	if test(n.Step) {
		return n.Step
	}
	for _, child := range n.children {
		if child.Step == nil {
			continue
		}
		if found := child.findSpan(test); found != nil {
			return found
		}
	}
	return nil
}

func hasUser(s *Step) bool     { return s.user.id != "" }
func hasLanguage(s *Step) bool { return s.Text(span.Language) != "" }

// UserID returns the user as events have it. An unknown user gets the conversation ID.
func (t *Turn) UserID() string { return span.ShortenID(cmp.Or(t.user, t.conversation.id)) }

// EventSegment returns the segment of the turn's events, or "".
func (t *Turn) EventSegment() string {
	return cmp.Or(t.segment.String(), t.origin.Value().resourceSegment)
}

// ChatID returns the conversation ID as events have it.
func (t *Turn) ChatID() string { return span.ShortenID(t.conversation.id) }

// Origin returns the bot, channel, environment and version of the turn.
func (t *Turn) Origin() Origin { return t.origin.Value() }

// IsLate reports whether the turn was counted only after it had given up waiting for a parent span.
func (t *Turn) IsLate() bool { return t.missingParent != 0 }

// ID returns the ID of the turn's earliest outermost span.
func (t *Turn) ID() string { return t.id }

// Start returns the start time in Unix nanoseconds.
func (t *Turn) Start() uint64 { return t.start }

// IsVoice reports whether the turn belongs to a voice agent.
func (t *Turn) IsVoice() bool { return t.voice }
