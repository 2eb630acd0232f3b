package turns

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// This file tells the LLM call that writes the reply from side work, such as generating a title. A reply followed by a
// failed title looks much like a routing call followed by a failed reply. In doubt, the later call is the reply, so
// that an outage stays visible.

const (
	// minSentenceTokens is more than a classifier or a guardrail needs for its verdict.
	minSentenceTokens = 10
	// minParagraphTokens is more than a routing decision or a rewritten question needs.
	minParagraphTokens = 50
)

// findMainCall returns the LLM call among the descendants that most likely writes the reply, or nil. It also marks
// the children that are side work and have failed. The contents of the children must be set.
func (n *node) findMainCall() (main *node) {
	for _, child := range n.children {
		if child.hasMainCall() && !child.isSideWorkOf(main) {
			main = child.contents.mainCall
		}
	}
	for _, child := range n.children {
		if !child.hasMainCall() {
			continue
		}
		succeeded := child.Succeeded() && child.contents.mainCall.Succeeded()
		child.failedSideWork = !succeeded && child.isSideWorkOf(main)
	}
	return main
}

func (n *node) hasMainCall() bool { return !n.counted && !n.background && n.contents.mainCall != nil }

func (n *node) isForTitle() bool { return n.job == span.ForTitle }

// affectsReply reports whether a child span has a say in the outcome and the time of the reply.
func (n *node) affectsReply() bool {
	return n.Step != nil && !n.IsEvaluation() && !n.background && !n.failedSideWork
}

// isSideWorkOf reports whether a child span only accompanies the reply in the call "main", which may be nil.
func (n *node) isSideWorkOf(main *node) bool {
	call := n.contents.mainCall
	switch {
	case main == nil, main == call, main.isForTitle(), !main.Succeeded(), main.WantsTool():
		return false
	case n.contents.hasTools, n.contents.startsWithToolResult():
		return false
	case call.isForTitle():
		return true
	case call.job == span.ForReply, call.contents.streamed, !main.mayBeReply():
		return false
	}
	seemsDelivered := main.contents.streamed || n.parent.HasStatusOK()
	return seemsDelivered && call.isLesserCallThan(main)
}

// deliversReplyDespite reports whether failed LLM work, such as a check, lies between a reply and a successful step.
func (n *node) deliversReplyDespite(work *node) bool {
	continues := slices.ContainsFunc(n.children, func(child *node) bool {
		return child.affectsReply() && child.End() > work.End() && child.Succeeded() && !child.contents.hasLLMWork
	})
	return continues && work.contents.hasLLMWork && n.replyBefore(work.End(), nil) != nil
}

// replyBefore returns the last LLM call before a time that can have written the reply, or nil. The argument "reply" is the result
// for the earlier spans. An agent run stands in for calls that have no spans.
func (n *node) replyBefore(until uint64, reply *node) *node {
	for _, child := range n.children {
		switch {
		case !child.affectsReply(), child.Start() >= until, child.Job() == span.ForTitle:
		case child.Kind() == event.ToolCalled, child.contents.endsWithToolRequest(): // the reply needs the tool's result
			reply = nil
		case !child.Succeeded():
			if reply != nil && child.supersedes(reply) {
				reply = nil
			}
		case child.lastLLMWork() != nil, !child.IsChatCall() && !child.IsAgent():
			reply = child.replyBefore(until, reply)
		case child.mayBeReply():
			reply = child
		}
	}
	return reply
}

// supersedes reports whether the work in a span shows that an earlier LLM call has only prepared the reply.
func (n *node) supersedes(earlier *node) bool {
	call := n.contents.mainCall
	switch {
	case n.contents.hasTools, n.contents.startsWithToolResult():
		return true
	case call == nil:
		return false
	case call.job == span.ForReply, call.contents.streamed:
		return true
	case earlier.job == span.ForReply, earlier.contents.streamed:
		return false
	case call.contents.history > max(1, earlier.contents.history):
		return true
	}
	hasLargerModel := earlier.hasSmallModel() && !call.hasSmallModel()
	return hasLargerModel && earlier.textTokens() < minParagraphTokens
}

func (n *node) hasSmallModel() bool { return span.IsSmallModel(span.ModelOnly(span.ModelOf(n))) }

// isLesserCallThan reports whether an LLM call has a smaller job than the call "main", judging by their names, models and inputs.
func (n *node) isLesserCallThan(main *node) bool {
	if main.job == span.ForReply {
		return true
	}
	history := n.contents.history
	if history > max(1, main.contents.history) {
		return false
	}
	if n.hasSmallModel() != main.hasSmallModel() {
		return n.hasSmallModel()
	}
	model := span.ModelOnly(span.ModelOf(n))
	mainModel := span.ModelOnly(span.ModelOf(main))
	hasOtherModel := model != "" && model != mainModel
	hasLessHistory := history > 0 && history < main.contents.history
	if !hasOtherModel && !hasLessHistory {
		return false
	}
	return main.textTokens() >= minParagraphTokens
}

// mayBeReply reports whether an LLM call can have written a complete reply.
func (n *node) mayBeReply() bool {
	tokens := n.textTokens()
	isVerdict := tokens > 0 && tokens < minSentenceTokens
	return n.Succeeded() && !n.WantsTool() && !n.isForTitle() && !isVerdict
}

// textTokens returns the output tokens of an LLM call without its reasoning tokens, or 0 if they are unknown.
func (n *node) textTokens() float64 {
	output, _ := n.Amount(span.OutputTokens)
	reasoning, _ := n.Amount(span.Reasoning)
	if reasoning >= output { // the library counts the two separately
		return output
	}
	return output - reasoning
}

// turnOfBackground returns the turn that background work accompanies, or nil. The turn's messages stay as they are.
func (a *Assembler) turnOfBackground(n *node, of conversation) *Turn {
	if t := a.sameTurn(n, of); t != nil {
		return t
	}
	for _, t := range slices.Backward(a.recentTurns[of]) {
		if t.start <= n.Start() {
			return t
		}
	}
	return nil
}
