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

// pause is what people take to read and to write, and agents do not between two steps.
const pause = uint64(time.Second)

// maxRecent is how many turns of a conversation are compared with new ones.
const maxRecent = 8

// Whole holds spans around which nothing more is to come, and what they say of chats.
type Whole struct {
	Evicted Evictions // traces that were dropped to make room

	steps  []*Step
	turns  []*turn
	humans []*Step // tools by which a person was asked for
	votes  []vote
}

// Turn is what there is to know of a new one.
type Turn struct {
	Service string
	User    bool // it is named
}

// Turns returns the new ones.
func (w *Whole) Turns() (turns []Turn) {
	for _, t := range w.turns {
		turns = append(turns, Turn{t.of.bot, t.user != ""})
	}
	return turns
}

// Whole returns what is whole at a time, in Unix nanoseconds. human reports whether a tool asks for a person.
func (c *Chats) Whole(at int64, human func(tool string) bool) *Whole {
	c.now = max(c.now, at)
	w := &Whole{}
	var tops []*node
	in := map[*node]*tree{}
	for len(c.due) > 0 && (c.due[0].at <= c.now || c.waits > maxWaiting) {
		a, _ := heap.Pop(&c.due).(appointment)
		if !a.holds() {
			continue
		}
		t := a.of
		t.tops = slices.DeleteFunc(t.tops, func(n *node) bool {
			due := t.dueAt(n) <= max(c.now, a.at)
			if due {
				tops, in[n] = append(tops, n), t
			}
			return due
		})
		if c.plan(t); t.next == 0 {
			t.countedAt = c.now
			t.enqueue(&c.recentTraces)
		}
	}
	slices.SortFunc(tops, func(a, b *node) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.id, b.id)) })
	var done []*node
	for _, top := range tops {
		done = c.count(in[top], top, w, done)
	}
	for _, t := range w.turns {
		t.tell()
	}
	for _, n := range done {
		if n.turn != nil && n.kind == event.ToolCalled && !n.turn.human && human(n.toolName()) {
			n.turn.human = true
			w.humans = append(w.humans, n.Step)
		}
	}
	for _, n := range done {
		n.Step, n.children = nil, nil // its events are made
	}
	c.place(w)
	c.expire()
	w.Evicted = c.evict()
	return w
}

// count takes a span and those within it, and finds their turns.
func (c *Chats) count(t *tree, n *node, w *Whole, done []*node) []*node {
	if n.done {
		return done
	}
	c.waits--
	if n.done = true; n.parent != nil {
		n.turn, n.request = n.parent.turn, n.parent.request
	}
	if n.isRequest() {
		n.request = n
	}
	if n.turn == nil {
		n.turn = t.goesOn(n)
	}
	if n.turn == nil && t.isTurn(n) {
		n.turn = c.turnOf(t, n, w)
	}
	n.Step.turn, n.inChats = n.turn, true
	n.within = n.turn
	for _, child := range n.children {
		done = c.count(t, child, w, done)
		if n.within == nil {
			n.within = child.within
		}
	}
	w.steps = append(w.steps, n.Step)
	for i := range n.said {
		if n.said[i].byUser {
			w.votes = append(w.votes, vote{step: n.Step, index: i, came: c.now})
		}
	}
	return append(done, n)
}

const switchingProtocols = 101 // the status of a WebSocket

// isRequest reports whether a span is a server's request. One without a method, or with the status of a WebSocket, is a connection that
// stays open.
func (s *Span) isRequest() bool {
	for _, name := range []string{"http.response.status_code", "http.status_code"} {
		if status, _ := s.is.number(name); status == switchingProtocols {
			return false
		}
	}
	return s.role == trace.Span_SPAN_KIND_SERVER && (s.is.get("http.request.method") != nil || s.is.get("http.method") != nil ||
		s.is.get("method") != nil)
}

// serves reports whether the span around it is in another process.
func (s *Span) serves() bool {
	return s.role == trace.Span_SPAN_KIND_SERVER || s.role == trace.Span_SPAN_KIND_CONSUMER
}

// goesOn returns the turn of which a span is one more step: the one around all of them has not come for so long that they count.
func (t *tree) goesOn(n *node) *turn {
	if t.isSure(n) || t.voice {
		return nil
	}
	for _, known := range t.turns[max(0, len(t.turns)-maxRecent):] {
		if known.lacks == n.Span.parent && known.start <= n.start && n.start < known.until+pause &&
			(n.text(chat) == "" || n.text(chat) == known.chat) {
			known.until = max(known.until, n.end)
			known.end = known.until
			return known
		}
	}
	return nil
}

// isTurn reports whether a span around which there is no turn is one.
func (t *tree) isTurn(n *node) bool {
	if t.voice {
		return n.isVoiceTurn() && t.conversation != ""
	}
	byItself := n.kind == event.ToolCalled || n.kind == event.LLMCalled &&
		(n.operation == event.OperationEmbeddings || n.operation == event.OperationOther)
	return n.text(chat) != "" && !n.judges && !byItself
}

// turnOf returns the turn that a span begins, or belongs to.
func (c *Chats) turnOf(t *tree, n *node, w *Whole) *turn {
	id := cmp.Or(n.text(chat), t.conversation)
	of := conversation{n.bot, id}
	if !t.voice {
		known := n.holds(of)
		if known == nil && n.request != nil {
			known = n.request.turns[of]
		}
		if known != nil {
			known.join(n)
			return known
		}
	}
	for _, twin := range c.recent[of] {
		if !t.voice && twin.scope != n.scope && twin.start < n.end && n.start < twin.end {
			twin.join(n)
			return twin
		}
	}
	new := &turn{id: n.id, in: t, of: of, chat: id, request: n.request, scope: n.scope, start: n.start, end: n.end, voice: t.voice}
	if new.join(n); !t.isSure(n) {
		new.lacks, new.until = n.Span.parent, n.end
	}
	if n.request != nil {
		if n.request.turns == nil {
			n.request.turns = map[conversation]*turn{}
		}
		n.request.turns[of] = new
	}
	t.turns, w.turns = append(t.turns, new), append(w.turns, new)
	c.recent[of] = append(c.recent[of], new)
	c.recent[of] = c.recent[of][max(0, len(c.recent[of])-maxRecent):]
	return new
}

// holds returns a turn of a conversation that was found within a span, such as by an agent in another process that had ended long
// before.
func (n *node) holds(of conversation) *turn {
	for _, child := range n.children {
		for _, known := range []*turn{child.turn, child.within} {
			if known != nil && known.of == of {
				return known
			}
		}
		if !child.done {
			if known := child.holds(of); known != nil {
				return known
			}
		}
	}
	return nil
}

// HumanTools are usual names of tools that ask for a person.
var HumanTools = []string{
	"transfer_to_human", "transfer_to_human_agent", "handoff_to_human", "hand_over_to_human", "escalate_to_human", "request_human",
	"talk_to_human", "connect_to_human",
	"transfer_to_live_agent", "transfer_to_operator", "human_handoff", "human_handover", "live_agent_handoff", "escalate_to_support",
	"create_support_ticket",
}

// AsksForHuman returns a function that reports whether a tool is in a list, however its words are divided.
func AsksForHuman(tools []string) func(tool string) bool {
	plain := func(name string) string { return dividers.Replace(strings.ToLower(name)) }
	known := map[string]bool{}
	for _, name := range tools {
		known[plain(name)] = true
	}
	return func(tool string) bool { return known[plain(tool)] }
}
