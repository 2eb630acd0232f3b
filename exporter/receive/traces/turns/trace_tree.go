package turns

import (
	"cmp"
	"container/list"
	"hash/maphash"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// key is the hash of a trace ID or span ID. Keeping hashes instead of IDs saves most of the memory
// of a trace whose spans have been counted. Results do not depend on the seed, unless two IDs have
// the same 64-bit hash.
type key uint64

var keySeed = maphash.MakeSeed()

func keyOf(id string) key { return key(maphash.String(keySeed, id)) }

// traceKey returns the key of the trace that a span ID belongs to.
func traceKey(spanID string) key {
	id, _, _ := strings.Cut(spanID, "/")
	return keyOf(id)
}

// traceTree holds the spans of one trace.
type traceTree struct {
	key key
	// spans has an entry for each span that has arrived, and for each missing parent. Counted spans
	// of the same turn and HTTP request share one node (see node.shared).
	spans      smallMap[key, *node]
	waiting    int // number of spans that are not counted yet
	keptNodes  int // approximate number of nodes that stay in memory after their spans are counted
	lastSpanAt int64
	countedAt  int64 // when the trace's last span was counted

	queue   *traceQueue
	element *list.Element
	size    int64 // estimated memory in bytes, as included in queue.size

	voice bool
	// conversation is the first conversation ID that any span of this trace had. It is used for the
	// turns of voice agents, whose turn spans have no conversation ID of their own.
	conversation  string
	user          string
	userCertainty userCertainty
	userSpokeLast bool // the latest voice turn was the user's speech
	turns         []*Turn
	responses     []response // the trace's keys in Assembler.responses
}

// node is a span in a traceTree, or a placeholder for a parent span that has not arrived.
type node struct {
	*Step    // nil in a placeholder, and after the span has been counted
	key      key
	trace    *traceTree
	parent   *node
	ancestor *node // shortcut to an ancestor, usually the topmost, so that root() need not visit every parent
	children []*node
	missing  *missingParent // set in a placeholder and in its waiting children

	size           int64 // estimated memory in bytes while the span waits
	arrivedAt      int64
	firstArrivalAt int64 // earliest arrival time of the span and its waiting descendants
	due            int64 // position in the heap of deadlines; a lower bound of dueAt
	heapIndex      int32
	scheduled      bool // the node is in the heap of deadlines
	inGracePeriod  bool // the node is scheduled and does not wait for its parent
	turnStep       bool // the span is an LLM call with a conversation ID, or contains one without being an agent run
	counted        bool

	// The following fields are set when the span is counted.
	contents        *contents // nil again after the span has been counted
	ownName         span.NameDigest
	background      bool         // the sender has marked the span or an ancestor with bot.chats=false
	job             span.Job     // of an LLM call, from its own name or an ancestor's name
	failedSideWork  bool         // see findMainCall
	precedesCalls   bool         // the turn had no LLM call before this span
	resumesHandover bool         // see trackApproval
	turn            *Turn        // the turn that the span belongs to, or nil
	firstTurn       *Turn        // the span's own turn, or else the first turn among its descendants
	request         *httpRequest // the enclosing HTTP server span, if any
	shared          *node        // the outermost span with the same turn and request, which may be this span
}

// missingParent describes a span that has not arrived, judging by its children.
type missingParent struct {
	lastChildStart uint64
	firstUser      key // user of the first child that is an LLM call with a user ID
	// longLived is set if the span is a WebSocket connection or the context of a background worker, so
	// that its children do not wait for it.
	longLived bool
	// likelyTurn is set if a child looks like a step of a turn (node.turnStep). The missing span is then
	// probably a turn that is still running, so its children wait as long as possible.
	likelyTurn bool
}

// servesSeveralUsers records a new child, and reports whether the children have LLM calls for
// different users. The missing span then cannot be a turn.
func (m *missingParent) servesSeveralUsers(child *node) bool {
	id := child.user.id
	if !child.turnStep || id == "" {
		return false
	}
	m.firstUser = cmp.Or(m.firstUser, keyOf(id))
	return m.firstUser != keyOf(id)
}

func (n *node) isPlaceholder() bool { return n.Step == nil && !n.counted }

// hasWaitingParent reports whether the span's parent has arrived, and has not been released after an earlier count.
func (n *node) hasWaitingParent() bool { return n.parent != nil && n.parent.Step != nil }

// insert adds a span to a trace and returns its node. It returns nil if the trace already has a
// span with the same ID.
func (a *Assembler) insert(t *traceTree, s *Step) *node {
	id := keyOf(s.ID())
	if s.ID() == "" { // keep spans without an ID apart, so that each is rejected
		id = key(len(t.spans.entries))
	}
	n := t.spans.get(id)
	switch {
	case n == nil:
		n = &node{key: id, trace: t}
		t.spans.put(id, n)
	case !n.isPlaceholder():
		return nil
	}
	n.Step = s
	n.arrivedAt = a.now
	n.missing = nil
	t.lastSpanAt = a.now
	n.firstArrivalAt = a.now
	n.turnStep = n.Kind() == event.LLMCalled && !t.voice && n.canStartTurn()
	for _, child := range n.children {
		if child.counted {
			continue
		}
		child.parent = n
		child.ancestor = n
		child.missing = nil
		a.unschedule(child)
		n.firstArrivalAt = min(n.firstArrivalAt, child.firstArrivalAt)
		if child.turnStep && !n.IsAgent() {
			n.turnStep = true
		}
	}
	if s.ParentID() != "" {
		a.attach(n)
	}
	a.describeTrace(t, s)
	a.retain(n)
	return n
}

// attach connects a new node to its parent, or to a placeholder if the parent has not arrived.
func (a *Assembler) attach(n *node) {
	id := keyOf(n.Span.ParentID())
	parent := n.trace.spans.get(id)
	if parent == nil {
		parent = &node{key: id, trace: n.trace, missing: &missingParent{}}
		n.trace.spans.put(id, parent)
	}
	switch {
	case parent.counted:
		n.parent = parent
	case parent.isPlaceholder():
		parent.children = append(parent.children, n)
		n.missing = parent.missing
		n.missing.lastChildStart = max(n.missing.lastChildStart, n.Start())
		n.missing.likelyTurn = n.missing.likelyTurn || n.turnStep
		if !n.missing.longLived && (n.IsSocketMessage() || n.missing.servesSeveralUsers(n)) {
			n.missing.longLived = true
			for _, sibling := range parent.children {
				a.reschedule(sibling)
			}
		}
	case parent.root() != n: // malformed traces can contain cycles
		n.parent = parent
		n.ancestor = parent
		parent.children = append(parent.children, n)
	}
}

// describeTrace records the properties of a new span that apply to its whole trace.
func (a *Assembler) describeTrace(t *traceTree, s *Step) {
	hadVoiceTurns := t.voice && t.conversation != ""
	t.voice = t.voice || s.IsVoiceAgent()
	if t.conversation == "" {
		t.conversation = strings.Clone(s.chat.id)
	}
	if t.userCertainty != certainUser {
		t.noteCaller(s)
	}
	if t.voice && t.conversation != "" && !hadVoiceTurns { // voice turns no longer wait for their parent
		for _, e := range t.spans.entries {
			a.reschedule(e.value)
		}
	}
}

// root returns the outermost waiting ancestor of n. It caches the result in the nodes that it visits
// (path compression), because spans can be deeply nested.
func (n *node) root() *node {
	top := n
	for top.ancestor != nil {
		top = top.ancestor
	}
	for n != top {
		next := n.ancestor
		n.ancestor = top
		n = next
	}
	return top
}
