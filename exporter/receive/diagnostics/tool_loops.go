package diagnostics

import (
	"cmp"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// observeToolLoops records for each tool call whether it lies inside an LLM span that covers several requests to the model.
func observeToolLoops(steps []*traces.Step, services *serviceCache, arrival time.Time) {
	nested := map[*dedup.Step]span.Interval{} // for each LLM span, the time range of the tools and agents inside it
	for _, step := range steps {
		if call := enclosingCall(step); call != nil {
			work := cmp.Or(nested[call], step.Interval())
			nested[call] = span.Interval{Start: min(work.Start, step.Start()), End: max(work.End, step.End())}
		}
	}
	for _, step := range steps {
		if !step.IsToolExecution() || step.Parent() == nil { // a parent in another batch may be an LLM span
			continue
		}
		if s := services.get(step.Bot()); s != nil {
			call := enclosingCall(step)
			s.compare(tracesummary.ToolLoopInCall, call != nil && asksModelAgain(call, nested[call]), arrival)
		}
	}
}

// enclosingCall returns the counted LLM call in which a call or an agent run is directly nested, or nil.
func enclosingCall(step *traces.Step) *dedup.Step {
	if !step.IsActivity() {
		return nil
	}
	parent := step.Parent()
	for level := 0; parent != nil && !parent.IsActivity() && level < span.MaxLevels; level++ {
		parent = parent.Parent()
	}
	if parent == nil || !parent.IsChatCall() || !parent.HasOwnEvent() {
		return nil
	}
	return parent
}

// asksModelAgain reports whether an LLM span continues after its nested work for long enough to cover another request. Nesting alone
// proves nothing, because Google ADK and the Vercel AI SDK keep the span of a single request open while its tools run.
func asksModelAgain(call *dedup.Step, work span.Interval) bool {
	before := span.Interval{Start: call.Start(), End: work.Start}.Length()
	after := span.Interval{Start: work.End, End: call.End()}.Length()
	return !call.WantsTool() && after >= max(uint64(minCallTime), before/2)
}
