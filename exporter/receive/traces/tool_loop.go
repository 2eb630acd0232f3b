package traces

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const (
	// toolTimeout is how long the answer of a turn waits for the LLM call that follows a request for
	// a tool, if no span encloses the calls. After that, the request itself counts as the answer.
	toolTimeout = 3 * time.Minute
	// maxDeferredAnswers limits how many answers wait. Above the limit, the oldest stop waiting.
	maxDeferredAnswers = 5000
	// minCallTime is the shortest time in which a model can respond.
	minCallTime = 2 * time.Millisecond
)

// progress describes the LLM calls and tool calls that a turn has had so far.
type progress struct {
	lastActivity               uint64 // the latest end time of the turn's outermost spans and calls
	lastCallStart, lastCallEnd uint64
	requestedTools             []string // the tools that the last call requested
	history                    int      // highest number of user messages in the input of a call
	priorHistory               int      // history of the conversation's previous turn
	wantsTool, lastCallFailed  bool     // how the last call ended
	superseded                 bool     // the conversation has a later turn
}

// observe updates the progress of a turn with one of its spans.
func (t *turn) observe(n *node) {
	if n.kind == event.ToolCalled {
		t.lastActivity = max(t.lastActivity, n.end)
	}
	if !n.isChatCall() {
		return
	}
	if t.exchange != nil {
		t.exchange.observeCall(n)
	}
	t.lastActivity, t.history = max(t.lastActivity, n.end), max(t.history, n.userMessages())
	switch {
	case n.guessed && hasTokens(n) && t.lastCallEnd != 0 && n.duration() < minCallTime: // a usage record is no step of the loop
	case n.midpoint() >= t.lastCallEnd: // the next call
		n.ranTools = slices.DeleteFunc(n.toolsBefore(t), isPseudoTool)
		t.lastCallStart, t.lastCallEnd = n.start, n.end
		t.wantsTool = n.wantsTool()
		t.lastCallFailed = n.errorName != ""
		t.requestedTools = n.requestedTools()
	case n.wantsTool() && n.end > t.lastCallStart: // a parallel call, or a second span for the last call
		t.wantsTool = true
		if t.requestedTools == nil {
			t.requestedTools = n.requestedTools()
		}
	}
}

// toolsBefore returns the tools that the application ran between the turn's last call and the call n.
// A requested tool counts only if its result goes to the model, because applications also use tool
// requests to get structured output.
func (n *node) toolsBefore(t *turn) []string {
	role := n.contents.firstCall.lastRole()
	answered := n.answeredTools()
	switch {
	case t.lastCallFailed: // a retry repeats the input of the failed call
	case role == roleTool && answered != nil:
		return answered
	case role == roleTool, role == "":
		return slices.Clone(t.requestedTools)
	}
	return nil
}

// fit says how well a call that no turn encloses matches a turn.
type fit uint8

const (
	unrelated    fit = iota
	simultaneous     // the call ran during the turn, or a tool ran directly after it
	awaited          // the turn's last LLM call requested some tool
	requested        // the turn's last LLM call requested this tool
)

func (t *turn) fitOf(n *node) fit {
	otherConversation := n.chat.id != "" && n.chat.id != t.conversation.id && !isSessionAttribute(n.chat.attribute)
	if t.conversation.bot != n.bot || n.start < t.start || otherConversation {
		return unrelated
	}
	isTool := n.kind == event.ToolCalled
	switch {
	case isTool && t.wantsTool && !t.superseded && n.start < t.lastActivity+uint64(toolTimeout):
		if slices.Contains(t.requestedTools, toolOf(n)) {
			return requested
		}
		return awaited
	case n.start < t.end, isTool && n.start < t.lastActivity+minUserPause:
		return simultaneous
	}
	return unrelated
}

// deferredAnswer is the answer of a turn whose last LLM call has requested a tool.
type deferredAnswer struct {
	turn *turn
	step *chatStep
	due  int64
}

// isCurrent reports whether the turn still waits for this answer.
func (d deferredAnswer) isCurrent() bool { return d.turn.awaitsToolUntil == d.due }

// deferAnswer makes the answer of a turn wait for the end of its tool loop.
func (c *TurnAssembler) deferAnswer(e *exchange) {
	e.answered, e.awaitsToolUntil = false, c.now+int64(toolTimeout)
	c.deferred = append(c.deferred, deferredAnswer{e.turn, &chatStep{classifiedStep: e.step.stub()}, e.awaitsToolUntil})
}

// releaseAnswers adds the deferred answers whose wait has ended to w.
func (c *TurnAssembler) releaseAnswers(w *Completed) {
	for len(c.deferred) > 0 && (c.deferred[0].due <= c.now || !c.deferred[0].isCurrent() || len(c.deferred) > maxDeferredAnswers) {
		if d := c.deferred[0]; d.isCurrent() {
			d.turn.resume(d.step, w)
		}
		c.deferred[0], c.deferred = deferredAnswer{}, c.deferred[1:]
	}
}
