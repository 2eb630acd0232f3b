package turns

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// This file describes turns and spans for diagnostics. Nothing in it affects an event.

// Summary describes a completed turn.
type Summary struct {
	Service, Trace                       string
	Conversation, User                   string // User is empty if the spans do not identify the user
	ConversationAttribute, UserAttribute string
	Asked, Answered                      bool
	FailedWithoutCalls                   bool // the turn has an error, but neither an LLM call nor a failed tool that explains it
	LostSpan                             bool // such a turn has made a request whose parent span is missing
	Resumed                              bool // an earlier Summary has described the turn while it was still running
	Duration                             time.Duration
	HasCalls                             bool // the turn has an LLM call that generates text
	HasOtherWork                         bool // the turn has tool calls, embeddings or similar calls
	// ToolRequests is the number of LLM calls that requested tools, and UncountedRequests is how many of them have no tool call.
	ToolRequests, UncountedRequests int
	ExtraTools                      bool // the turn has more tool calls than requests
	Connection                      bool // the turn's span is a WebSocket or another long-lived connection
	SeveralMessages                 bool // the turn's LLM calls show that the user wrote more than once
}

// Turns returns a summary of each turn that has started or resumed.
func (c *Completed) Turns() []Summary {
	summaries := make([]Summary, len(c.Exchanges))
	for i, e := range c.Exchanges {
		summaries[i] = e.summary
	}
	return summaries
}

// summarize completes the summary of a finalized turn.
func (a *Assembler) summarize(e *Exchange) {
	s := &e.summary
	s.Service = e.conversation.bot
	s.Trace, _, _ = strings.Cut(e.id, "/")
	s.Conversation = e.conversation.id
	s.User = e.user
	s.Asked = e.Asked
	s.Answered = e.Answered
	s.Resumed = e.lateAnswer
	s.Duration = time.Duration(span.Interval{Start: e.start, End: max(e.end, e.AnsweredAt)}.Length())
	s.HasCalls = e.totals.hasCalls
	s.HasOtherWork = e.totals.hasOtherWork
	s.ExtraTools = e.totals.tools > e.totals.requests
	s.ToolRequests = int(e.totals.requests)
	s.UncountedRequests = e.totals.uncountedRequests(a.stateOf(s.Service).hasToolSpans)
}

// describeFailure looks for signs that a new turn has failed in an LLM call whose span was never sent.
func (e *Exchange) describeFailure() {
	if e.Answered || e.totals.hasCalls || e.reply.ending() != endsWithError {
		return
	}
	hasFailed := func(s *Step) bool { return s.IsActivity() && !s.IsAgent() && !s.Succeeded() }
	if e.reply.findSpan(hasFailed) != nil {
		return
	}
	e.summary.FailedWithoutCalls = true
	trace := e.reply.trace
	if len(trace.turns) > 1 { // searching a long trace for each of its turns would take quadratic time
		return
	}
	for _, entry := range trace.spans.entries {
		n := entry.value
		isOrphan := n.Step != nil && !n.counted && n.missing != nil
		if isOrphan && n.IsOutgoingPost() && e.start <= n.Start() && n.Start() < e.end {
			e.summary.LostSpan = true
		}
	}
}

// totals counts the work in a turn.
type totals struct {
	requests     int32 // LLM calls that requested tools
	results      int32 // LLM calls whose messages show that tools ran before them
	tools        int32 // spans that can have served a request
	namesTools   bool  // the messages name the tools
	hasCalls     bool
	hasOtherWork bool
}

// tally adds a span to the turn's totals. The argument "before" is the turn's progress without that span.
func (t *Turn) tally(n *node, before *progress) {
	if !t.totals.hasCalls && (n.IsChatCall() || span.MayHaveOwnCalls(n)) {
		t.totals.hasCalls = true
		n.lateCall = t.exchange == nil
	}
	if !n.IsChatCall() {
		if n.IsActivity() && !n.IsAgent() {
			t.totals.hasOtherWork = true
		}
		if t.servesToolRequest(n) {
			t.totals.tools++
		}
		return
	}
	isNextCall := t.lastCallEnd != before.lastCallEnd
	isSameRequest := before.wantsTool && !isNextCall
	if t.wantsTool && !isSameRequest {
		t.totals.requests++
	}
	// If a response does not show its request, the tool's result in the next input does.
	followsAnswer := isNextCall && before.lastCallEnd != 0 && !before.wantsTool && !before.lastCallFailed
	if followsAnswer && n.LastRole() == span.RoleTool && t.totals.requests == 0 {
		t.totals.requests++
	}
	if len(n.ranTools) > 0 {
		t.totals.results++
	}
	if len(n.ranTools) > 0 || len(t.requestedTools) > 0 {
		t.totals.namesTools = true
	}
}

// servesToolRequest reports whether a span can be the work that a model has requested. Frameworks also offer retrievers, other
// agents and their final answer as tools.
func (t *Turn) servesToolRequest(n *node) bool {
	switch {
	case n.hasWaitingParent() && n.parent.Kind() == event.ToolCalled: // a duplicate or a part, unless it is another tool
		return n.IsToolExecution() && n.DedupKey() != n.parent.DedupKey()
	case n.IsToolExecution():
		return true
	case !t.wantsTool:
		return false
	}
	return n.Kind() == event.ToolCalled || n.IsAgent() || span.IsPseudoTool(span.ToolOf(n))
}

// uncountedRequests returns the number of tool requests for which no tool call is counted.
func (t totals) uncountedRequests(botHasToolSpans bool) int {
	switch {
	case !t.namesTools:
		return int(max(0, t.requests-t.tools))
	case botHasToolSpans: // a request without a result may only ask for structured output
		return int(max(0, t.results-t.tools))
	}
	return 0 // the tool calls are counted from the messages
}

// Purpose says what a span outside any turn seems to be for.
type Purpose uint8

// These are the values of Purpose. A span inherits the purpose of its parent, unless its own purpose is further down this list.
const (
	UnknownPurpose Purpose = iota
	// ServesUser means that the span looks like the work on a message, so a turn is probably missing.
	ServesUser
	// SideWork means that the span's HTTP request has a turn with its own LLM calls.
	SideWork
	// Background means that the sender has marked the span with bot.chats=false.
	Background
)

// findPurposes sets the purposes of the counted spans, among which each span follows its descendants.
func findPurposes(done []*node) {
	for _, n := range slices.Backward(done) {
		if n.turn != nil {
			continue
		}
		n.purpose = n.ownPurpose()
		n.afterTurn = n.request != nil && n.request.hasTurnBefore(n)
		if n.hasWaitingParent() {
			n.purpose = max(n.purpose, n.parent.purpose)
		}
		if n.chat.id != "" && n.firstTurn == nil && n.purpose <= ServesUser {
			n.lacksCalls = !n.contents.hasLLMWork && !n.isConnection() && n.hasIncidentalID()
		}
	}
}

func (n *node) ownPurpose() Purpose {
	inRequest := n.request != nil
	switch {
	case n.IsBackground():
		return Background
	case inRequest && n.request.hasTurnWithCalls():
		return SideWork
	case inRequest, n.IsServer(), n.IsAgent(), n.user.id != "", n.UserMessages() > 1, n.WantsTool():
		return ServesUser
	}
	return UnknownPurpose
}

func (r *httpRequest) hasTurnWithCalls() bool {
	turns := r.turns.entries
	return len(turns) > 0 && turns[0].value.totals.hasCalls
}

func (r *httpRequest) hasTurnBefore(n *node) bool {
	turns := r.turns.entries
	return len(turns) > 0 && turns[0].value.end <= n.Start()
}

// IsAfterTurn reports whether a span outside any turn has started after the turn of its HTTP request had ended.
func (s *Step) IsAfterTurn() bool { return s.afterTurn }

// Purpose returns the purpose of a span outside any turn.
func (s *Step) Purpose() Purpose { return s.purpose }

// IsLateCall reports whether the span is the first LLM call of a turn that was already counted without calls.
func (s *Step) IsLateCall() bool { return s.lateCall }

// IgnoredID returns the attribute with the span's conversation ID, if the span is no turn only because it has no LLM call.
// Otherwise, it returns "".
func (s *Step) IgnoredID() string {
	if !s.lacksCalls {
		return ""
	}
	return s.chat.attribute
}
