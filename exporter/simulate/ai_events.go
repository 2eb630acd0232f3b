package simulate

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// aiState holds the pending events about agents, LLM calls, tools, guardrails and evaluations. It
// has a separate random number generator, so that chats are identical with and without AI events.
type aiState struct {
	rng
	queue   taskQueue // when each pending event is due; task.index is the event's index in the pending field
	pending slab[aiEvent]
	ids     idGenerator
}

// aiEvent is a pending AI event and the user whose chat it belongs to.
type aiEvent struct {
	event event.Event
	user  string
}

// isNext reports whether the next AI event is due no later than the first task in the given queue
// of chat steps.
func (a *aiState) isNext(chats taskQueue) bool {
	return len(a.queue) > 0 && a.queue[0].at <= chats[0].at
}

// popAIEvent makes the next pending AI event the current event.
func (s *Simulator) popAIEvent() {
	due := s.ai.queue.pop()
	r := s.ai.pending.remove(due.index)
	s.now = due.at
	s.e = r.event
	s.user = r.user
}

// scheduleAIEvent schedules e as an event of the chat that happens after delay.
func (s *Simulator) scheduleAIEvent(c *chat, delay int64, e event.Event) {
	if s.cfg.NoAI {
		return
	}
	e.ID = s.ai.ids.new()
	e.Source = c.botChannel.source
	e.Bot = c.botChannel.bot
	e.Channel = channels[c.botChannel.channel].name
	e.Chat = c.id
	if c.test {
		e.Env = "test"
	}
	e.HasTime = true
	e.Time = s.now + delay
	s.ai.queue.push(task{s.now + delay + 1e6*(2+int64(10*s.ai.ExpFloat64())), s.ai.pending.put(&aiEvent{e, c.user})})
}

// Probabilities of AI events, from 0 to 1.
const (
	toolShare      = 0.5  // fraction of bot replies that involve a tool call
	guardShare     = 0.25 // fraction of LLM inputs and outputs that a guardrail checks
	gradeShare     = 0.2  // fraction of chats that get a quality evaluation
	verifyShare    = 0.15 // fraction of chats after which the user is asked whether the issue was resolved
	toolErrorShare = 0.015
)

// prepareReply schedules the guardrail checks, tool calls and LLM calls that precede a bot reply.
// The left argument is the time until the reply, in nanoseconds.
func (s *Simulator) prepareReply(c *chat, left int64) {
	d := s.ai.rng
	t := c.topic
	now := left / 50
	if t.model != nil && d.chance(guardShare) {
		s.checkGuardrail(c, now, "prompt_injection", event.InputSide)
	}
	if t.tool != "" && (c.toolBroken || d.chance(toolShare)) {
		if t.model != nil { // simulate the LLM call that decides to use the tool
			now += left / 4
			s.callModel(c, t.model, now, left/4)
		}
		if t.tool == knowledgeTool { // semantic search needs an embedding
			s.scheduleAIEvent(c, now, embedder.successfulCall(d, left/50))
		}
		took := int64(float64(left-now) * (0.3 + 0.3*d.Float64()))
		if t.model == nil {
			took = (left - now) * 9 / 10
		}
		now += took
		e := event.Event{Kind: event.ToolCalled, Tool: t.tool, Agent: t.agent, HasDuration: true, Duration: uint64(took)}
		if c.toolBroken || d.chance(toolErrorShare) {
			e.Error = failures[1+d.IntN(2)]
		}
		s.scheduleAIEvent(c, now, e)
	}
	if t.model == nil {
		return
	}
	s.callModel(c, t.model, left*95/100, left*95/100-now)
	if d.chance(guardShare) {
		s.checkGuardrail(c, left*98/100, "personal_data", event.OutputSide)
	}
}

// callModel schedules an LLM call. Its last two arguments are the time from now until the call
// ends, and the call's duration, both in nanoseconds. Some calls fail after half of the duration,
// and a call to the standby model then succeeds in the other half.
func (s *Simulator) callModel(c *chat, m *model, at, took int64) {
	if s.ai.chance(s.behavior(c.botChannel, s.currentTime()).ModelErrorShare) {
		took /= 2
		e := m.failedCall(s.ai.rng, took)
		e.Agent = c.topic.agent
		s.scheduleAIEvent(c, at-took, e)
		m = m.standby
	}
	e := m.successfulCall(s.ai.rng, took)
	e.Agent = c.topic.agent
	s.scheduleAIEvent(c, at, e)
}

func (s *Simulator) checkGuardrail(c *chat, at int64, name string, side event.Side) {
	verdict := event.Passed + event.Verdict(s.ai.pickOfThree(0.96, 0.03))
	e := event.Event{Kind: event.GuardrailChecked, Guardrail: name, Side: side, Verdict: verdict}
	s.scheduleAIEvent(c, at, e)
}

// startAgentRun ends the chat's current agent run, if any, and starts a run for the current topic.
func (s *Simulator) startAgentRun(c *chat) {
	if c.running == &c.topic.agent || s.ai.chance(0.6) {
		s.finishAgentRun(c, event.Success)
	} else {
		s.finishAgentRun(c, event.Switched)
	}
	c.running = &c.topic.agent
}

func (s *Simulator) finishAgentRun(c *chat, result event.Result) {
	if c.running != nil {
		s.scheduleAIEvent(c, 1e6, event.Event{Kind: event.AgentFinished, Agent: *c.running, Result: result})
		c.running = nil
	}
}

// finishAIWork ends the chat's last agent run and sometimes schedules evaluations of the outcome.
func (s *Simulator) finishAIWork(c *chat) {
	if c.running == nil {
		return
	}
	d := s.ai.rng
	good := !c.replyFailed && !c.requested
	switch {
	case !good:
		s.finishAgentRun(c, event.Failed)
	case c.silent && d.chance(0.4):
		s.finishAgentRun(c, event.Dropped)
	default:
		s.finishAgentRun(c, event.Success)
	}
	if d.chance(gradeShare) {
		grade := 0.95 - 0.1*d.ExpFloat64()
		if !good {
			grade -= 0.4
		}
		e := event.Event{Kind: event.EvaluationGiven, Evaluator: "answer_quality", Label: "pass", HasGrade: true,
			Grade: uint64(max(grade, 0)*100) * 1e7}
		if grade < 0.5 {
			e.Label = "fail"
		}
		s.scheduleAIEvent(c, d.wait(15, 0.5), e)
	}
	if d.chance(verifyShare) {
		e := event.Event{Kind: event.EvaluationGiven, Evaluator: "resolution", Label: "unresolved"}
		passRate := 0.3
		if good {
			passRate = 0.85
		}
		if d.chance(passRate) {
			e.Label = "resolved"
		}
		s.scheduleAIEvent(c, d.wait(120, 0.8), e)
	}
}

// isProviderDown reports whether the role's LLM provider has an outage. There is one outage of 10
// to 25 minutes every 12 hours.
func (s *Simulator) isProviderDown(r Role, at time.Time) bool {
	const period = 12 * 3600
	now := uint64(at.Unix())
	draw := mix(mix(s.cfg.Seed+uint64(r)) + now/period)
	begin := draw % (11 * 3600)
	length := 600 + draw>>32%900
	into := now % period
	return begin <= into && into < begin+length
}
