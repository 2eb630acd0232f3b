package turns

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// ending says how the work in a span has ended.
type ending uint8

const (
	endsWell ending = iota
	endsWithError
	endsCanceled
)

// failed reports whether the span has left the user without a reply. A user's stop cannot always be
// told from a timeout, so canceled work has failed unless the model had already produced output.
func (n *node) failed() bool {
	end := n.ending()
	if end == endsCanceled {
		return !n.contents.output.produced
	}
	return end == endsWithError
}

// ending returns how the span has ended. If the span itself does not say, it takes the ending of a
// child span, normally the child that ended last. Errors in earlier children are ignored, because a
// retry may have succeeded.
func (n *node) ending() ending {
	isOK := n.HasStatusOK()
	switch {
	case n.EndedWithError():
		return endsWithError
	case isOK && !n.IsFromFramework(): // the application says that it has handled whatever went wrong
		return endsWell
	case n.WasCanceled():
		return endsCanceled
	case n.EndedByControlFlow():
		return endsWell
	case isOK: // frameworks set that status whatever has happened inside
		return endingOf(n.lastLLMWork())
	case n.IsRequest(): // the server span itself rarely reflects an agent's errors
		return endingOf(n.contents.reply)
	}
	return n.endingOfLastStep()
}

// endingOf is like [node.ending], but also accepts nil.
func endingOf(n *node) ending {
	if n == nil {
		return endsWell
	}
	return n.ending()
}

// lastLLMWork returns the child with the last LLM call or agent run that the reply depends on, or nil.
func (n *node) lastLLMWork() *node {
	if n.IsChatCall() && span.HasOutput(n) {
		return nil
	}
	return n.lastChild(func(child *node) bool {
		return child.contents.hasLLMWork && child.Kind() != event.ToolCalled && child.Job() != span.ForTitle
	})
}

// endingOfLastStep returns the ending of a span that has no status.
func (n *node) endingOfLastStep() ending {
	last := n.lastChild(func(child *node) bool { return child.Scope() == n.Scope() })
	// A span that the application has put around a framework often does not record exceptions.
	reply := n.contents.reply
	if !n.IsActivity() && reply != nil && reply.Scope() != n.Scope() && reply.Kind() != event.ToolCalled {
		if last == nil || last.End() <= reply.Start() {
			return reply.ending()
		}
	}
	// A framework may catch the error of an LLM call that another instrumentation reports, and may then run further steps.
	work := n.lastLLMWork()
	if work == last || n.Kind() == event.ToolCalled {
		work = nil
	}
	if last == nil || work != nil && work.End() > last.End() {
		return endingOf(work)
	}
	end := last.ending()
	// Applications routinely cancel helper tasks, such as a typing indicator, when the reply is complete.
	isCanceledHelper := end == endsCanceled && !last.contents.hasLLMWork
	if end == endsWell || isCanceledHelper {
		return endingOf(work)
	}
	// A later LLM call, tool call or agent run from another instrumentation may have succeeded.
	recovered := slices.ContainsFunc(n.children, func(child *node) bool {
		return child.affectsReply() && child.IsActivity() && child.End() > last.End() && !child.failed()
	})
	if recovered {
		return endsWell
	}
	return end
}

// lastChild returns the waiting child that ended last among those that pass the test, or nil.
func (n *node) lastChild(test func(child *node) bool) (last *node) {
	for _, child := range n.children {
		if !child.affectsReply() || !test(child) {
			continue
		}
		if last == nil || child.End() > last.End() {
			last = child
		}
	}
	return last
}

// lastOutput says whether the last LLM call within a span has produced output.
type lastOutput struct {
	span.Interval // of the call; zero if the span has no LLM calls
	produced      bool
}

// add takes another call into account, which starts after the calls that were added so far. Calls that
// end together are judged together, because they were canceled at once or report the same call.
func (o *lastOutput) add(next lastOutput) {
	switch {
	case next.End == 0 && o.End == 0:
		o.produced = o.produced || next.produced
	case next.Start >= o.End, next.End > o.End+span.UnwindTime:
		*o = next
	case o.EndGap(next.Interval) <= span.UnwindTime:
		o.End = max(o.End, next.End)
		o.produced = o.produced || next.produced
	}
}

// addOwn takes the enclosing span into account, after all its children.
func (o *lastOutput) addOwn(n *node) {
	_, spoke := n.Latency() // a voice agent reports the latency when it starts to speak
	hasCalls := o.End != 0
	switch {
	case n.IsChatCall():
		o.Interval = n.Interval()
		o.produced = o.produced || span.HasOutput(n)
	case spoke:
		o.produced = true
	case !hasCalls: // an agent's token total says nothing about its last call, unless it is the only evidence
		o.produced = o.produced || span.HasOutput(n)
	}
}

// replySpan returns the descendant that most likely produced the reply, or nil. The contents of the
// span's children must be set.
func (n *node) replySpan() (found *node) {
	rank := func(o *node) int {
		switch o.Kind() {
		case event.ToolCalled:
			return 0
		case event.LLMCalled:
			return 1
		}
		return 2 // an agent run or one of its steps
	}
	for _, child := range n.children {
		if !child.affectsReply() {
			continue
		}
		if !child.IsActivity() && child.chat.id == "" {
			child = child.contents.reply
		}
		if child == nil {
			continue
		}
		if found == nil || cmp.Or(cmp.Compare(rank(child), rank(found)), cmp.Compare(child.End(), found.End())) > 0 {
			found = child
		}
	}
	return found
}

// reconcileTree applies [span.ReconcileOutcomes] to a span and its waiting descendants.
func reconcileTree(root *node) {
	var steps []*span.Step
	var collect func(*node)
	collect = func(n *node) {
		steps = append(steps, &n.classified)
		for _, child := range n.children {
			if !child.counted {
				collect(child)
			}
		}
	}
	collect(root)
	span.ReconcileOutcomes(steps)
}
