package turns

import (
	"slices"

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
	// A later step that succeeds is no sign of a delivery, because bots also save the chat and respond after an error.
	smallAfterLarge := call.hasSmallModel() && !main.hasSmallModel()
	followsParagraph := smallAfterLarge && main.textTokens() >= minParagraphTokens
	seemsDelivered := main.contents.streamed || n.parent.HasStatusOK() || followsParagraph
	return seemsDelivered && call.isLesserCallThan(main)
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
