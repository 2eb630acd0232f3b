package traces

import (
	"cmp"
	"slices"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// turn is one user message together with the bot's work on the reply.
type turn struct {
	id            string // the turn's ID, which is the ID of its earliest outermost span
	trace         *traceTree
	conversation  conversation
	chat          string
	request       *node // the enclosing HTTP server span; a request has at most one turn per conversation
	scope         string
	missingParent string  // ID of the parent span that had not arrived when the turn was counted; empty if none
	lastStepEnd   uint64  // end time of the turn's latest span among the children of missingParent
	roots         []*node // the turn's outermost spans; nil after finalize
	start         uint64
	end           uint64

	user, language string
	asked          bool // the turn has a user message
	answered       bool
	askedAt        uint64
	answeredAt     uint64
	voice          bool
	first          *Step // the span that provides the bot, channel and environment; nil until finalize is called
	agent          *Step // the outermost agent run, or nil

	handoverRequested bool
}

// join adds an outermost span to the turn and extends the turn's time range. It has no effect after
// the turn has been finalized.
func (t *turn) join(n *node) {
	if t.first != nil {
		return
	}
	t.roots = append(t.roots, n)
	if n.start < t.start {
		t.start, t.id = n.start, n.id
	}
	t.end = max(t.end, n.end)
}

// finalize derives the user, language, agent, outcome and message times from the turn's spans.
func (t *turn) finalize() {
	last := slices.MaxFunc(t.roots, func(a, b *node) int { return cmp.Compare(a.end, b.end) })
	t.first = t.roots[0].Step
	for _, top := range t.roots {
		t.user = cmp.Or(t.user, top.find(user))
		t.language = cmp.Or(t.language, top.find(language))
		if t.agent == nil {
			t.agent = top.firstAgent()
		}
	}
	for _, top := range t.roots {
		for around := top.parent; around != nil && around.Step != nil && t.user == ""; around = around.parent {
			t.user = around.text(user)
		}
	}
	if t.voice {
		t.user = cmp.Or(t.user, t.trace.user)
	}
	t.asked, t.answered, t.askedAt, t.answeredAt = true, !last.failed(), t.start, t.end
	if t.voice {
		t.applyVoiceTiming(last)
	}
	t.roots = nil
}

// applyVoiceTiming sets the times of the user's message and the bot's reply in a voice turn. If the
// user's speech has its own span, the message time is the end of that span. If one span covers both
// speech and reply, it is the start of the turn. The reply time is the span's start plus its
// reported latency, if it has one.
func (t *turn) applyVoiceTiming(n *node) {
	if n.name == userTurn {
		t.answered, t.askedAt = false, n.end
		return
	}
	t.asked = n.name != agentTurn
	if wait, known := n.latency(); known {
		t.answeredAt = min(n.end, n.start+uint64(wait*1e9))
	}
}

// find returns the value of a field in the span or, failing that, in its first descendant that has
// the field.
func (n *node) find(f field) string {
	if text := n.text(f); text != "" {
		return text
	}
	for _, child := range n.children {
		if child.Step == nil {
			continue
		}
		if text := child.find(f); text != "" {
			return text
		}
	}
	return ""
}

func (n *node) firstAgent() *Step {
	if n.kind == event.AgentFinished {
		return n.Step
	}
	for _, child := range n.children {
		if child.Step == nil {
			continue
		}
		if s := child.firstAgent(); s != nil {
			return s
		}
	}
	return nil
}

// failed reports whether the span ended with an error. If its status is unset, it takes the result
// of a child span, normally the child that ended last. Errors in earlier children are ignored,
// because a retry may have succeeded.
func (n *node) failed() bool {
	if n.errorName != "" || n.raised && n.attrs.text(langSmith.attribute) != "" { // LangSmith always sets the status to OK
		return true
	}
	if n.status == trace.Status_STATUS_CODE_OK {
		return false
	}
	if n.isRequest() {
		answer := n.replySpan()
		return answer != nil && answer.failed()
	}
	var last *node
	for _, child := range n.children {
		if child.Step != nil && child.scope == n.scope && !child.evaluationOnly && (last == nil || child.end > last.end) {
			last = child
		}
	}
	// The span has not failed if a later LLM call, tool call or agent run from another
	// instrumentation succeeded.
	return last != nil && last.failed() && !slices.ContainsFunc(n.children, func(child *node) bool {
		return child.Step != nil && child.hasOwnEvent() && child.end > last.end && !child.failed()
	})
}

// replySpan returns the descendant of an HTTP server span that most likely produced the reply. The
// server span itself rarely reflects an agent's errors.
func (n *node) replySpan() (found *node) {
	rank := func(o *node) int {
		switch o.kind {
		case event.ToolCalled:
			return 0
		case event.LLMCalled:
			return 1
		}
		return 2 // an agent run or one of its steps
	}
	for _, child := range n.children {
		if child.Step == nil || child.evaluationOnly {
			continue
		}
		if !child.hasOwnEvent() && child.text(chat) == "" {
			child = child.replySpan()
		}
		if child != nil && (found == nil || cmp.Or(cmp.Compare(rank(child), rank(found)), cmp.Compare(child.end, found.end)) > 0) {
			found = child
		}
	}
	return found
}

func (t *turn) forget(c *TurnAssembler) {
	list := slices.DeleteFunc(c.recentTurns[t.conversation], func(o *turn) bool { return o == t })
	if len(list) == 0 {
		delete(c.recentTurns, t.conversation)
		return
	}
	c.recentTurns[t.conversation] = list
}
