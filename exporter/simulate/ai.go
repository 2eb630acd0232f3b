package simulate

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// ai holds what agents, models, tools, guardrails and graders are going to report. It has dice of its own: chats are the same
// with it and without.
type ai struct {
	dice
	agenda  agenda // by index of reports
	reports shelf[report]
	ids     ids
}

// report is an event of what goes on behind a chat, and the person whose chat it is.
type report struct {
	event  event.Event
	person string
}

// isNext reports whether something is due before the next appointment of the chats.
func (a *ai) isNext(chats agenda) bool { return len(a.agenda) > 0 && a.agenda[0].at <= chats[0].at }

// reported makes the next report the current event.
func (s *Simulator) reported() {
	due := s.ai.agenda.pop()
	r := s.ai.reports.take(due.who)
	s.now, s.e, s.person = due.at, r.event, r.person
}

// report has an event happen behind a chat after the delay.
func (s *Simulator) report(c *chat, delay int64, e event.Event) {
	if s.cfg.NoAI {
		return
	}
	e.ID, e.Source, e.Bot, e.Channel, e.Chat = s.ai.ids.new(), c.line.source, c.line.bot, channels[c.line.channel].name, c.id
	if c.test {
		e.Env = "test"
	}
	e.HasTime, e.Time = true, s.now+delay
	s.ai.agenda.push(appointment{s.now + delay + 1e6*(2+int64(10*s.ai.ExpFloat64())), s.ai.reports.put(&report{e, c.user})})
}

// Shares of what the machinery does.
const (
	toolShare   = 0.5  // answers for which a tool is used
	guardShare  = 0.25 // messages that a guardrail looks at, on either side of a model
	gradeShare  = 0.2  // chats that are graded
	verifyShare = 0.15 // chats after which the user is asked whether the matter was settled
	toolErrors  = 0.015
)

// works tells what happens until the bot answers, so many nanoseconds from now: a tool is used, and a model writes.
func (s *Simulator) works(c *chat, left int64) {
	d, t := s.ai.dice, c.topic
	now := left / 50
	if t.model != nil && d.chance(guardShare) {
		s.guard(c, now, "prompt_injection", event.InputSide)
	}
	if t.tool != "" && d.chance(toolShare) {
		if t.model != nil { // which decides to use it
			now += left / 4
			s.calls(c, t.model, now, left/4)
		}
		if t.tool == knowledge { // is searched by meaning
			s.report(c, now, embedder.answers(d, left/50))
		}
		took := int64(float64(left-now) * (0.3 + 0.3*d.Float64()))
		if t.model == nil {
			took = (left - now) * 9 / 10
		}
		now += took
		e := event.Event{Kind: event.ToolCalled, Tool: t.tool, Agent: t.agent, HasDuration: true, Duration: uint64(took)}
		if d.chance(toolErrors) {
			e.Error = failures[1+d.IntN(2)]
		}
		s.report(c, now, e)
	}
	if t.model == nil {
		return
	}
	s.calls(c, t.model, left*95/100, left*95/100-now)
	if d.chance(guardShare) {
		s.guard(c, left*98/100, "personal_data", event.OutputSide)
	}
}

// calls has a model answer at a time, after so many nanoseconds. If it fails, the standby answers in the second half of them.
func (s *Simulator) calls(c *chat, m *model, at, took int64) {
	if s.ai.chance(s.behavior(c.line, s.moment()).ModelErrorShare) {
		took /= 2
		e := m.fails(s.ai.dice, took)
		e.Agent = c.topic.agent
		s.report(c, at-took, e)
		m = m.standby
	}
	e := m.answers(s.ai.dice, took)
	e.Agent = c.topic.agent
	s.report(c, at, e)
}

func (s *Simulator) guard(c *chat, at int64, name string, side event.Side) {
	e := event.Event{Kind: event.GuardrailChecked, Guardrail: name, Side: side, Verdict: event.Passed + event.Verdict(s.ai.turn3(0.96, 0.03))}
	s.report(c, at, e)
}

// runs begins the run of an agent, and ends that of the one before.
func (s *Simulator) runs(c *chat) {
	if c.running == &c.topic.agent || s.ai.chance(0.6) {
		s.stops(c, event.Success)
	} else {
		s.stops(c, event.Switched)
	}
	c.running = &c.topic.agent
}

func (s *Simulator) stops(c *chat, how event.Result) {
	if c.running != nil {
		s.report(c, 1e6, event.Event{Kind: event.AgentFinished, Agent: *c.running, Result: how})
		c.running = nil
	}
}

// concludes ends the last run of a chat, whose outcome some graders look at.
func (s *Simulator) concludes(c *chat) {
	if c.running == nil {
		return
	}
	d := s.ai.dice
	good := !c.wrong && !c.asked
	switch {
	case !good:
		s.stops(c, event.Failed)
	case c.silent && d.chance(0.4):
		s.stops(c, event.Dropped)
	default:
		s.stops(c, event.Success)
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
		s.report(c, d.wait(15, 0.5), e)
	}
	if d.chance(verifyShare) {
		e := event.Event{Kind: event.EvaluationGiven, Evaluator: "resolution", Label: "unresolved"}
		if good && d.chance(0.85) || !good && d.chance(0.3) {
			e.Label = "resolved"
		}
		s.report(c, d.wait(120, 0.8), e)
	}
}

// isDown reports whether the provider of an assistant's models has an outage: one in half a day, for 10 to 25 minutes.
func (s *Simulator) isDown(r Role, at time.Time) bool {
	const period = 12 * 3600
	now := uint64(at.Unix())
	draw := mix(mix(s.cfg.Seed+uint64(r)) + now/period)
	begin, length := draw%(11*3600), 600+draw>>32%900
	into := now % period
	return begin <= into && into < begin+length
}
