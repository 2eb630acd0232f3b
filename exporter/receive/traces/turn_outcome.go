package traces

import (
	"cmp"
	"slices"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// failed reports whether the span ended with an error. If its status is unset, it takes the result
// of a child span, normally the child that ended last. Errors in earlier children are ignored,
// because a retry may have succeeded.
func (n *node) failed() bool {
	if n.errorName != "" || n.raised && n.attrs.text(langSmith.attribute) != "" { // LangSmith always sets the status to OK
		return true
	}
	if n.status == trace.Status_STATUS_CODE_OK || n.controlFlow {
		return false
	}
	if n.isRequest() { // the server span itself rarely reflects an agent's errors
		answer := n.contents.reply
		return answer != nil && answer.failed()
	}
	var last *node
	for _, child := range n.children {
		if child.Step != nil && child.scope == n.scope && !child.evaluationOnly && (last == nil || child.end > last.end) {
			last = child
		}
	}
	// A span that the application has put around a framework often does not record exceptions.
	if n.dedupKey == "" {
		if answer := n.contents.reply; answer != nil && answer.scope != n.scope && answer.kind != event.ToolCalled &&
			(last == nil || last.end <= answer.start) {
			return answer.failed()
		}
	}
	// The span has not failed if a later LLM call, tool call or agent run from another
	// instrumentation succeeded.
	return last != nil && last.failed() && !slices.ContainsFunc(n.children, func(child *node) bool {
		return child.Step != nil && child.hasOwnEvent() && child.end > last.end && !child.failed()
	})
}

// replySpan returns the descendant that most likely produced the reply, or nil. The contents of the
// span's children must be set.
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
			child = child.contents.reply
		}
		if child != nil && (found == nil || cmp.Or(cmp.Compare(rank(child), rank(found)), cmp.Compare(child.end, found.end)) > 0) {
			found = child
		}
	}
	return found
}
