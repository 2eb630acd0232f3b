package turns

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// endTolerance is how much later than the enclosing span an instrumentation may end the span of a finished call.
const endTolerance = uint64(20 * time.Millisecond)

// replyEnd returns when the reply in a turn's span was complete. That is normally the end of the span, but a
// handler that returns a stream ends its span while the model is still writing.
func (n *node) replyEnd() uint64 {
	var before, first, last *node // the last call within the span's time, and the calls that outlast it
	for _, call := range n.appendReplyCalls(nil) {
		switch {
		case call.End() <= n.End()+endTolerance:
			before = call
		case first == nil:
			first = call
			last = call
		case n.isRequestOpenDuring(first) && !n.isRequestOpenDuring(call): // the response is already complete
		case call.End() > last.End() && call.continuesReplyOf(last):
			last = call
		}
	}
	if first == nil || !n.streamsReply(before, first) {
		return n.End()
	}
	return last.End()
}

// appendReplyCalls appends the LLM calls within a span that can be a part of the reply. An agent run stands in for
// calls that have no spans.
func (n *node) appendReplyCalls(calls []*node) []*node {
	for _, child := range n.children {
		switch {
		case !child.affectsReply(), child.isForTitle(), child.Kind() == event.ToolCalled:
		case child.IsChatCall(), child.IsAgent() && child.contents.lastCall == nil:
			calls = append(calls, child)
		default:
			calls = child.appendReplyCalls(calls)
		}
	}
	return calls
}

// streamsReply reports whether a call that outlasts the turn's span works on the reply, rather than in the
// background. The argument "before" is the last call that ended in time, or nil.
func (n *node) streamsReply(before, late *node) bool {
	startsAtOnce := late.Start() < n.End()+minUserPause
	switch {
	case before != nil && before.mayBeReply():
		return startsAtOnce && late.contents.streamed && !before.contents.streamed
	case n.isRequestOpenDuring(late):
		return true
	case n.request == nil && before == nil:
		return startsAtOnce
	}
	return startsAtOnce && late.contents.streamed
}

// continuesReplyOf reports whether a call can be the next step of a reply. Once the model has streamed its answer, a
// call that does not stream is side work.
func (n *node) continuesReplyOf(previous *node) bool {
	return n.contents.streamed || !previous.contents.streamed || previous.WantsTool() || !previous.Succeeded()
}

// isRequestOpenDuring reports whether the span has an HTTP request that lasts for most of the call.
func (n *node) isRequestOpenDuring(call *node) bool {
	return n.request != nil && n.request.end > max(call.Midpoint(), n.End()+endTolerance)
}
