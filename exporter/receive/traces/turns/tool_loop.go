package turns

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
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
func (t *Turn) observe(n *node) {
	n.precedesCalls = t.lastCallEnd == 0
	if n.Kind() == event.ToolCalled {
		t.lastActivity = max(t.lastActivity, n.End())
	}
	if !n.IsChatCall() {
		return
	}
	if t.exchange != nil {
		t.exchange.observeCall(n)
	}
	t.lastActivity = max(t.lastActivity, n.End())
	t.history = max(t.history, n.UserMessages())
	switch {
	case n.IsGuessed() && span.HasTokens(n) && t.lastCallEnd != 0 && n.Duration() < minCallTime: // a usage record is no step of the loop
	case n.Midpoint() >= t.lastCallEnd: // the next call
		n.ranTools = slices.DeleteFunc(n.toolsBefore(t), span.IsPseudoTool)
		t.lastCallStart = n.Start()
		t.lastCallEnd = n.End()
		t.wantsTool = n.WantsTool()
		t.lastCallFailed = n.ErrorName() != ""
		t.requestedTools = n.RequestedTools()
	case n.WantsTool() && n.End() > t.lastCallStart: // a parallel call, or a second span for the last call
		t.wantsTool = true
		if t.requestedTools == nil {
			t.requestedTools = n.RequestedTools()
		}
	}
}

// toolsBefore returns the tools that the application ran between the turn's last call and the call n.
// A requested tool counts only if its result goes to the model, because applications also use tool
// requests to get structured output.
func (n *node) toolsBefore(t *Turn) []string {
	role := n.contents.firstCall.LastRole()
	answered := n.AnsweredTools()
	switch {
	case t.lastCallFailed: // a retry repeats the input of the failed call
	case role == span.RoleTool && answered != nil:
		return answered
	case role == span.RoleTool, role == "":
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

func (t *Turn) fitOf(n *node) fit {
	otherConversation := n.chat.id != "" && n.chat.id != t.conversation.id && !span.IsSessionAttribute(n.chat.attribute)
	if t.conversation.bot != n.Bot() || n.Start() < t.start || otherConversation {
		return unrelated
	}
	isTool := n.Kind() == event.ToolCalled
	switch {
	case isTool && t.wantsTool && !t.superseded && n.Start() < t.lastActivity+uint64(toolTimeout):
		if slices.Contains(t.requestedTools, span.ToolOf(n)) {
			return requested
		}
		return awaited
	case n.Start() < t.end, isTool && n.Start() < t.lastActivity+minUserPause:
		return simultaneous
	}
	return unrelated
}

// deferredAnswer is the answer of a turn whose last LLM call has requested a tool.
type deferredAnswer struct {
	turn *Turn
	step *Step
	due  int64
}

// isCurrent reports whether the turn still waits for this answer.
func (d deferredAnswer) isCurrent() bool { return d.turn.awaitsToolUntil == d.due }

// deferAnswer makes the answer of a turn wait for the end of its tool loop.
func (a *Assembler) deferAnswer(e *Exchange) {
	e.Answered = false
	e.awaitsToolUntil = a.now + int64(toolTimeout)
	a.deferred = append(a.deferred, deferredAnswer{e.Turn, &Step{classified: e.Step.Stub(), turn: e.Turn}, e.awaitsToolUntil})
}

// releaseAnswers adds the deferred answers whose wait has ended to out.
func (a *Assembler) releaseAnswers(out *Completed) {
	for len(a.deferred) > 0 {
		d := a.deferred[0]
		keepsWaiting := d.isCurrent() && d.due > a.now && len(a.deferred) <= maxDeferredAnswers
		if keepsWaiting {
			return
		}
		if d.isCurrent() {
			d.turn.resume(d.step, out)
		}
		a.deferred[0] = deferredAnswer{}
		a.deferred = a.deferred[1:]
	}
}
