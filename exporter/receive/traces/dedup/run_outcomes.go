package dedup

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// workOutcome is what an LLM call or an agent run tells the enclosing runs.
type workOutcome uint8

const (
	workFailed workOutcome = 1 << iota
	workAnswered
)

// reportOutcome tells the enclosing agent runs if a step has failed, or has given a final answer.
func (b *batch) reportOutcome(s *Step) {
	d := descendant{bot: s.Bot(), byAgent: true, delivery: b.delivery}
	isCall := s.IsChatCall()
	switch {
	case !isCall && s.Kind() != event.AgentFinished:
		return
	case s.EndedWithError():
		d.outcome = workFailed
	case isCall && !s.WantsTool() && (span.HasTokens(s) || span.HasOutput(s)):
		d.outcome = workAnswered
	default:
		return
	}
	b.notifyAncestors(s.parentDigest, d)
}

// RunFailed reports whether an agent run has failed. Frameworks set the status OK whatever has happened inside a run. Unlike the
// spans of a turn, those of a request may be only a part of the run, so the run must also have had no answer at all.
func (s *Step) RunFailed() bool {
	isHandled := s.HasStatusOK() && !s.IsFromFramework()
	return s.EndedWithError() || s.work == workFailed && !isHandled && !s.EndedByControlFlow()
}
