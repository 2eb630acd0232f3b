package dedup

import (
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// An agent run's token total is counted as an LLM call only if the run's calls have no spans. A run
// usually ends long after its calls, whose spans may by then have been forgotten, or may have gone to
// another receiver. This file holds the evidence that remains in these cases.

// maxForgottenParents is the number of entries at which a generation of [forgottenCalls] is full.
const maxForgottenParents = 200_000

// forgottenCalls remembers only which spans had an LLM call inside them, after the Deduplicator has
// discarded the details. The zero value is ready to use.
type forgottenCalls struct {
	current, previous map[digest]struct{}
}

// parentOfCall identifies a span that has not arrived, and the bot of an LLM call inside it.
type parentOfCall struct {
	span digest
	bot  string
}

// addFrom records the LLM calls of a generation that is about to be discarded.
func (f *forgottenCalls) addFrom(g *generation) {
	for parent, nested := range g.descendants {
		for _, d := range nested {
			if d.call && !d.delivery.failed() {
				f.add(parentOfCall{parent, d.bot})
			}
		}
	}
}

func (f *forgottenCalls) add(parent parentOfCall) {
	if f.current == nil || len(f.current) >= maxForgottenParents {
		f.previous = f.current
		f.current = map[digest]struct{}{}
	}
	f.current[digestOf(parent)] = struct{}{}
}

// wereInside reports whether a forgotten LLM call was nested in the span.
func (f *forgottenCalls) wereInside(s *Step) bool {
	if f.current == nil {
		return false
	}
	id := digestOf(parentOfCall{s.idDigest, s.Bot()})
	_, isCurrent := f.current[id]
	_, isPrevious := f.previous[id]
	return isCurrent || isPrevious
}

const (
	// maxInstrumentedAgents limits the size of [instrumentedAgents] and [detachedCalls].
	maxInstrumentedAgents = 10_000
	// maxRunsWithoutCalls is after how many runs in a row without an LLM call span an agent is no longer taken to
	// be instrumented. Behind a load balancer, some run would long have arrived together with one of its calls.
	maxRunsWithoutCalls = 30
)

// instrumentedAgents holds the agents whose LLM calls have had their own spans. It maps each to the
// number of its runs since then.
type instrumentedAgents struct{ runs bounded.Map[agentKey, int] }

// agentKey identifies an agent. It includes the model, because an instrumentation covers only some providers.
type agentKey struct{ bot, name, model digest }

func (s *Step) agentKey() agentKey {
	return agentKey{digestOf(s.Bot()), digestOf(span.AgentOf(s)), digestOf(s.Text(span.Model))}
}

// add records that a span of an LLM call has arrived for the agent.
func (a *instrumentedAgents) add(agent agentKey) {
	a.runs.Put(agent, 0, maxInstrumentedAgents)
}

// addCaller records the agent that an LLM call names, whose run may go to another receiver. The run's
// span may or may not have the model.
func (a *instrumentedAgents) addCaller(call *Step) {
	name := digestOf(span.TruncateName(call.Text(span.AgentName)))
	if name != 0 && span.HasTokens(call) {
		a.add(agentKey{digestOf(call.Bot()), name, digestOf(call.Text(span.Model))})
		a.add(agentKey{digestOf(call.Bot()), name, 0})
	}
}

// explainsMissingCalls reports whether the calls of a run probably went to another receiver, and counts the run.
func (a *instrumentedAgents) explainsMissingCalls(run *Step) bool {
	agent := run.agentKey()
	runs, known := a.runs.Get(agent)
	if !known {
		return false
	}
	if runs == maxRunsWithoutCalls {
		a.runs.Delete(agent)
		return false
	}
	a.runs.Put(agent, runs+1, maxInstrumentedAgents)
	return true
}

// detachedCalls remembers the start of each agent's latest LLM call that has arrived without a parent. Such
// a call is never found inside its run if the trace context was lost, or if a filter drops a span between the two.
type detachedCalls struct {
	latest bounded.Map[callerKey, uint64]
}

// callerKey identifies an agent within a trace. The trace is 0 for calls that start their own traces.
type callerKey struct{ bot, name, trace digest }

func (c *detachedCalls) add(call *Step) {
	key := callerKey{bot: digestOf(call.Bot()), name: digestOf(span.TruncateName(call.Text(span.AgentName)))}
	if key.name == 0 {
		return
	}
	if call.ParentID() != "" {
		key.trace = digestOf(call.Trace())
	}
	c.latest.Put(key, max(call.Start(), c.latest.Peek(key)), maxInstrumentedAgents)
}

// mayBelongTo reports whether the run's agent has made a detached call since the run started.
func (c *detachedCalls) mayBelongTo(run *Step) bool {
	agent := run.agentKey()
	for _, trace := range []digest{0, digestOf(run.Trace())} {
		start, ok := c.latest.Get(callerKey{agent.bot, agent.name, trace})
		if ok && start >= run.Start() {
			return true
		}
	}
	return false
}

// dropTotalsOfInstrumentedAgents keeps the token totals of runs from being counted if their calls are
// probably counted elsewhere. The span stream needs no such guess, because it has the spans of all receivers.
func (d *Deduplicator) dropTotalsOfInstrumentedAgents(steps []*Step) {
	for _, s := range steps {
		if s.IsChatCall() && s.parentStep == nil {
			d.instrumented.addCaller(s)
			d.detached.add(s)
		}
	}
	for _, s := range steps {
		if s.HasOwnCalls() && s.HasOwnEvent() {
			s.called = d.mayHaveMissedCalls(s) && d.instrumented.explainsMissingCalls(s)
		}
	}
}

// mayHaveMissedCalls reports whether a run can have call spans although none was found inside it.
func (d *Deduplicator) mayHaveMissedCalls(run *Step) bool {
	if d.detached.mayBelongTo(run) {
		return true
	}
	return d.HadCallsElsewhere != nil && d.HadCallsElsewhere(run.Bot(), run.Duration())
}
