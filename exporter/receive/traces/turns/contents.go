package turns

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// contents summarizes a span together with its waiting descendants, so that the rules for turns
// need to visit each span only once.
type contents struct {
	// named is the first of the outermost descendants that have a conversation ID, or nil.
	named *node
	// mixed is set if those descendants have different IDs, or are not all LLM calls and tool calls.
	mixed       bool
	hasProperID bool // some span has a conversation ID that is not just a session ID
	hasLLMWork  bool // some span is an agent run or an LLM call that generates text
	hasTools    bool
	output      lastOutput

	reply               *node  // the result of replySpan
	mainCall            *node  // the result of findMainCall, or the span itself if it is an LLM call
	firstCall, lastCall *node  // LLM calls that generate text; nil if there are none
	start, end          uint64 // time range of the LLM calls and tool calls; end is 0 if there are none
	history             int    // highest number of user messages in the input of a call
	streamed            bool   // some call has streamed its response
	paused              bool   // the user had time to write between two of the calls
	newMessages         int    // number of those pauses that are followed by a call with a longer history
}

// survey sets the contents of a span and its waiting descendants, and sorts their children by time.
func (n *node) survey() {
	in := &contents{}
	n.contents = in
	n.ownName = n.NameDigest()
	n.background = n.IsBackground()
	if n.hasWaitingParent() && n.parent.background {
		n.background = true
	}
	slices.SortStableFunc(n.children, func(a, b *node) int { return cmp.Compare(a.waitingSince(), b.waitingSince()) })
	for _, child := range n.children {
		if !child.counted {
			child.survey()
			in.addNames(child)
			in.addWork(child.contents)
		}
	}
	in.mainCall = n.findMainCall()
	for _, child := range n.children {
		if !child.counted && child.affectsReply() {
			in.output.add(child.contents.output)
		}
	}
	in.output.addOwn(n)
	if n.chat.id != "" && !span.IsSessionAttribute(n.chat.attribute) {
		in.hasProperID = true
	}
	switch {
	case n.Kind() == event.AgentFinished:
		in.hasLLMWork = true
	case n.Kind() == event.ToolCalled: // calls within a tool do not belong to the conversation with the user
		*in = contents{hasProperID: in.hasProperID, hasLLMWork: in.hasLLMWork, hasTools: true, output: in.output, start: n.Start(), end: n.End()}
	case n.IsChatCall():
		in.hasLLMWork = true
		in.start = n.Start()
		in.end = n.End()
		// A pause within a call precedes a retry. A guessed call may instead be a session that reports its total tokens.
		in.paused = in.paused && n.IsGuessed()
		in.history = max(in.history, n.UserMessages())
		in.streamed = in.streamed || n.Text(span.FirstChunk)+n.Text(span.FirstChunkMillis) != ""
		// Of two nested spans for the same call, prefer the span that describes the messages.
		if in.firstCall == nil || n.LastRole() != "" {
			in.firstCall = n
			in.lastCall = n
		}
		in.mainCall = in.lastCall
	}
	if in.mainCall != nil && in.mainCall.job == span.UnknownJob {
		in.mainCall.job = n.Job()
	}
	in.reply = n.replySpan()
}

// waitingSince returns the start time of a span, or 0 if it has already been counted.
func (n *node) waitingSince() uint64 {
	if n.counted {
		return 0
	}
	return n.Start()
}

// addNames records the conversation IDs of a child span.
func (in *contents) addNames(child *node) {
	named := child.contents.named
	mixed := child.contents.mixed
	if child.chat.id != "" {
		named = child
		mixed = child.Kind() != event.LLMCalled && child.Kind() != event.ToolCalled
	}
	if named != nil {
		in.named = cmp.Or(in.named, named)
		in.mixed = in.mixed || mixed || named.chat.id != in.named.chat.id
	}
}

// addWork records the calls within a child span, which starts after the children added so far.
func (in *contents) addWork(next *contents) {
	in.hasProperID = in.hasProperID || next.hasProperID
	in.hasLLMWork = in.hasLLMWork || next.hasLLMWork
	if next.end == 0 {
		return
	}
	inToolLoop := in.endsWithToolRequest() || next.startsWithToolResult()
	switch {
	case in.end == 0:
		in.start = next.start
	case next.start >= in.end+minUserPause && !inToolLoop:
		in.paused = true
		if next.firstCall != nil && in.history > 0 && next.firstCall.UserMessages() > in.history {
			in.newMessages++
		}
	}
	in.firstCall = cmp.Or(in.firstCall, next.firstCall)
	in.lastCall = cmp.Or(next.lastCall, in.lastCall)
	in.end = max(in.end, next.end)
	in.history = max(in.history, next.history)
	in.newMessages += next.newMessages
	in.hasTools = in.hasTools || next.hasTools
	in.streamed = in.streamed || next.streamed
	in.paused = in.paused || next.paused
}

// replyRank says how likely a span is to have produced the reply rather than, for example, a title.
// Ranks are compared element by element. They prefer, in this order, an agent to a lone LLM call, a
// span that uses tools, a longer history, and a streamed response.
type replyRank [4]int32

func (n *node) replyRank() (rank replyRank) {
	in := n.contents
	if in.hasLLMWork {
		rank[0] = 2
		if n.IsChatCall() {
			rank[0] = 1
		}
	}
	if in.hasTools || in.endsWithToolRequest() {
		rank[1] = 1
	}
	rank[2] = int32(in.history)
	if in.streamed {
		rank[3] = 1
	}
	return rank
}

func (in *contents) endsWithToolRequest() bool { return in.lastCall != nil && in.lastCall.WantsTool() }

func (in *contents) startsWithToolResult() bool {
	return in.firstCall != nil && in.firstCall.LastRole() == span.RoleTool
}

// mayHaveSeveralMessages reports whether the user had time to write again, and the history does not rule that out.
func (in *contents) mayHaveSeveralMessages() bool {
	sameHistory := in.history > 0 && in.newMessages == 0
	return in.paused && !sameHistory
}
