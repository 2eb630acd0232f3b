package traces

import (
	"cmp"
	"container/heap"
	"slices"
	"strings"
	"time"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// minUserPause is the shortest time in which a user can read a reply and write again. A span that
// follows after a shorter gap is taken to continue the same turn.
const minUserPause = uint64(time.Second)

// maxRecentTurns limits how many earlier turns of a conversation or trace are checked to see
// whether a new span belongs to one of them.
const maxRecentTurns = 8

// Completed holds the spans that are ready to be counted, and the conversation turns, handover
// requests and user feedback found in them.
type Completed struct {
	Evicted Evictions // traces that were dropped to stay within the memory limit

	steps     []*Step
	turns     []*turn
	handovers []*Step // tool calls that requested a handover
	votes     []vote
}

// Turn summarizes a completed turn for diagnostics.
type Turn struct {
	Service string
	HasUser bool // the spans identify the user
}

// Turns returns a summary of each new turn.
func (w *Completed) Turns() (turns []Turn) {
	for _, t := range w.turns {
		turns = append(turns, Turn{t.conversation.bot, t.user != ""})
	}
	return turns
}

// Complete removes and returns the buffered spans, turns and feedback whose wait has ended by the
// given time, in Unix nanoseconds. If more than maxPendingSpans spans are buffered, it also returns
// some early. The function isHandoverTool reports whether calling a tool counts as a handover
// request.
func (c *TurnAssembler) Complete(at int64, isHandoverTool func(tool string) bool) *Completed {
	c.now = max(c.now, at)
	w := &Completed{}
	var roots []*node
	in := map[*node]*traceTree{}
	for len(c.deadlines) > 0 && (c.deadlines[0].at <= c.now || c.pendingSpans > maxPendingSpans) {
		a, _ := heap.Pop(&c.deadlines).(deadline)
		if !a.isCurrent() {
			continue
		}
		t := a.trace
		t.roots = slices.DeleteFunc(t.roots, func(n *node) bool {
			due := t.dueAt(n) <= max(c.now, a.at)
			if due {
				roots, in[n] = append(roots, n), t
			}
			return due
		})
		if c.schedule(t); t.deadline == 0 {
			t.countedAt = c.now
			t.enqueue(&c.recentTraces)
		}
	}
	slices.SortFunc(roots, func(a, b *node) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id)) })
	var done []*node
	for _, top := range roots {
		done = c.count(in[top], top, w, done)
	}
	for _, t := range w.turns {
		t.finalize()
	}
	for _, n := range done {
		if n.turn != nil && n.kind == event.ToolCalled && !n.turn.handoverRequested && isHandoverTool(n.toolName()) {
			n.turn.handoverRequested = true
			w.handovers = append(w.handovers, n.Step)
		}
	}
	for _, n := range done {
		n.Step, n.children = nil, nil // free the spans' memory; the result keeps its own references
	}
	c.resolveVotes(w)
	c.expire()
	w.Evicted = c.evict()
	return w
}

// count assigns the span n and its descendants to conversation turns, and adds them to the result
// w. It returns the "done" slice with the visited spans appended.
func (c *TurnAssembler) count(t *traceTree, n *node, w *Completed, done []*node) []*node {
	if n.counted {
		return done
	}
	c.pendingSpans--
	if n.counted = true; n.parent != nil {
		n.turn, n.request = n.parent.turn, n.parent.request
	}
	if n.isRequest() {
		n.request = n
	}
	if n.turn == nil {
		n.turn = t.continuedTurn(n)
	}
	if n.turn == nil && t.isTurn(n) {
		n.turn = c.turnOf(t, n, w)
	}
	n.Step.turn, n.inChats = n.turn, true
	n.firstTurn = n.turn
	for _, child := range n.children {
		done = c.count(t, child, w, done)
		if n.firstTurn == nil {
			n.firstTurn = child.firstTurn
		}
	}
	w.steps = append(w.steps, n.Step)
	for i := range n.evaluations {
		if n.evaluations[i].byUser {
			w.votes = append(w.votes, vote{step: n.Step, index: i, arrivedAt: c.now})
		}
	}
	return append(done, n)
}

const switchingProtocols = 101 // HTTP status of a WebSocket upgrade

// isRequest reports whether the span is an HTTP server span for a single request. Server spans
// without a method, or with a WebSocket upgrade, represent long-lived connections.
func (s *Span) isRequest() bool {
	for _, name := range []string{"http.response.status_code", "http.status_code"} {
		if status, _ := s.attrs.number(name); status == switchingProtocols {
			return false
		}
	}
	return s.spanKind == trace.Span_SPAN_KIND_SERVER && (s.attrs.get("http.request.method") != nil || s.attrs.get("http.method") != nil ||
		s.attrs.get("method") != nil)
}

// hasRemoteParent reports whether the span's kind implies that its parent is in another process.
func (s *Span) hasRemoteParent() bool {
	return s.spanKind == trace.Span_SPAN_KIND_SERVER || s.spanKind == trace.Span_SPAN_KIND_CONSUMER
}

// continuedTurn returns the existing turn that the span n continues, or nil. It is needed if a
// parent span is so late that its children are counted without it. A child joins the turn of an
// earlier sibling if it starts too soon after that sibling for the user to have written again.
func (t *traceTree) continuedTurn(n *node) *turn {
	if t.isFinalRoot(n) || t.voice {
		return nil
	}
	for _, known := range t.turns[max(0, len(t.turns)-maxRecentTurns):] {
		if known.missingParent == n.Span.parent && known.start <= n.start && n.start < known.lastStepEnd+minUserPause &&
			(n.text(chat) == "" || n.text(chat) == known.chat) {
			known.lastStepEnd = max(known.lastStepEnd, n.end)
			known.end = known.lastStepEnd
			return known
		}
	}
	return nil
}

// isTurn reports whether the span n can start a conversation turn. It assumes that no ancestor of n
// belongs to a turn.
func (t *traceTree) isTurn(n *node) bool {
	if t.voice {
		return n.isVoiceTurn() && t.conversation != ""
	}
	byItself := n.kind == event.ToolCalled || n.kind == event.LLMCalled &&
		(n.operation == event.OperationEmbeddings || n.operation == event.OperationOther)
	return n.text(chat) != "" && !n.evaluationOnly && !byItself
}

// turnOf returns the conversation turn for the span n. It reuses a turn of the same conversation
// from n's descendants, from the same HTTP request, or from another instrumentation at the same
// time. If there is none, or the trace is from a voice agent, it starts a new turn.
func (c *TurnAssembler) turnOf(t *traceTree, n *node, w *Completed) *turn {
	id := cmp.Or(n.text(chat), t.conversation)
	of := conversation{n.bot, id}
	if !t.voice {
		known := n.findTurn(of)
		if known == nil && n.request != nil {
			known = n.request.turns[of]
		}
		if known != nil {
			known.join(n)
			return known
		}
	}
	for _, twin := range c.recentTurns[of] {
		if !t.voice && twin.scope != n.scope && twin.start < n.end && n.start < twin.end {
			twin.join(n)
			return twin
		}
	}
	created := &turn{
		id: n.id, trace: t, conversation: of, chat: id, request: n.request, scope: n.scope, start: n.start, end: n.end, voice: t.voice,
	}
	if created.join(n); !t.isFinalRoot(n) {
		created.missingParent, created.lastStepEnd = n.Span.parent, n.end
	}
	if n.request != nil {
		if n.request.turns == nil {
			n.request.turns = map[conversation]*turn{}
		}
		n.request.turns[of] = created
	}
	t.turns, w.turns = append(t.turns, created), append(w.turns, created)
	c.recentTurns[of] = append(c.recentTurns[of], created)
	c.recentTurns[of] = c.recentTurns[of][max(0, len(c.recentTurns[of])-maxRecentTurns):]
	return created
}

// findTurn returns an existing turn of the given conversation among the descendants of n, or nil.
// Such a turn exists if, for example, an agent in another process finished long before n ended.
func (n *node) findTurn(of conversation) *turn {
	for _, child := range n.children {
		for _, known := range []*turn{child.turn, child.firstTurn} {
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

// HandoverTools lists common names of tools that request a handover to a human agent.
var HandoverTools = []string{
	"transfer_to_human", "transfer_to_human_agent", "handoff_to_human", "hand_over_to_human", "escalate_to_human", "request_human",
	"talk_to_human", "connect_to_human",
	"transfer_to_live_agent", "transfer_to_operator", "human_handoff", "human_handover", "live_agent_handoff", "escalate_to_support",
	"create_support_ticket",
}

// HandoverToolMatcher returns a function that reports whether a tool is in the list, ignoring case
// and word separators.
func HandoverToolMatcher(tools []string) func(tool string) bool {
	plain := func(name string) string { return separators.Replace(strings.ToLower(name)) }
	known := map[string]bool{}
	for _, name := range tools {
		known[plain(name)] = true
	}
	return func(tool string) bool { return known[plain(tool)] }
}
