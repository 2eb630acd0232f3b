package explain

import (
	"fmt"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// phrases collects the clauses that describe one event.
type phrases []string

func (p *phrases) add(format string, args ...any) { *p = append(*p, fmt.Sprintf(format, args...)) }

// event describes the content of the event itself.
func (p *phrases) event(f *session.Fact) {
	switch f.Kind {
	case event.MessageUser, event.MessageBot, event.MessageOperator:
		p.message(f)
	case event.HandoverRequested, event.HandoverAccepted:
		p.handover(f)
	case event.FeedbackGiven:
		p.rating(f)
	case event.CSATSubmitted:
		p.csat(f)
	case event.CSATOffered:
		p.add("a survey was shown")
	case event.ElementClicked:
		p.add("a click on %q", f.Title)
		if f.Operator {
			p.add("the user wants a human")
		}
	case event.AgentTriggered:
		p.add("runs %s", f.Agent.Label())
	case event.AgentFinished:
		p.add("the run of %s ends: %s", f.Agent.Label(), f.Result)
	case event.Custom:
		p.add("counts %s", f.Key)
	case event.LLMCalled:
		p.call(f.Model, f.Error)
	case event.ToolCalled:
		p.call(f.Tool, f.Error)
	case event.GuardrailChecked:
		p.add("%s: %s", f.Guardrail, f.Verdict)
	case event.EvaluationGiven:
		p.add("a judgement of %s", f.Evaluator)
	}
}

func (p *phrases) call(name, errText string) {
	if errText != "" {
		p.add("a call of %s, which failed: %s", name, errText)
		return
	}
	p.add("a call of %s", name)
}

func (p *phrases) message(f *session.Fact) {
	switch {
	case f.IsContinuation:
		p.add("a further part of %s, which counts once", f.Message)
	case f.Session == 0:
	case f.Kind == event.MessageUser && f.IsFirstAnswer:
		p.add("its answer came before it")
	case f.Kind == event.MessageUser:
		p.add("waits for an answer")
	case f.IsFirstAnswer:
		p.add("answers after %s", formatDuration(f.Response))
	case f.Proactive:
		p.add("written unasked")
	default:
		p.add("no user message waits for an answer")
	}
	if f.NewFallback {
		p.add("the bot did not understand")
	}
	if f.Accepted {
		p.add("an operator takes over after %s", formatDuration(f.Wait))
	}
	p.response(f)
}

func (p *phrases) response(f *session.Fact) {
	if f.IsFirstOperatorResponse {
		p.add("first response to the request for a human, after %s", formatDuration(f.FirstResponse))
	}
}

func (p *phrases) handover(f *session.Fact) {
	if f.Kind == event.HandoverRequested {
		p.add("asks for a human by %s, cause: %s", f.Via, f.Cause)
	}
	switch {
	case f.Kind == event.HandoverAccepted && f.Accepted:
		p.add("an operator takes over after %s", formatDuration(f.Wait))
	case f.Kind == event.HandoverAccepted:
		p.add("an operator takes over, but no request waits")
	case f.Accepted:
		p.add("it was accepted already")
		p.response(f)
	}
}

func (p *phrases) rating(f *session.Fact) {
	switch {
	case f.FirstRating && f.RatedAgent.Label() != "":
		p.add("rates %s %s, an answer of %s", f.Message, f.Rating, f.RatedAgent.Label())
	case f.FirstRating:
		p.add("rates %s %s", f.Message, f.Rating)
	case f.Rating == event.Withdrawn && f.ChangedFrom == event.Unrated:
		p.add("%s has no rating to take back", f.Message)
	case f.ChangedFrom != event.Unrated:
		p.add("changes the rating of %s from %s to %s", f.Message, f.ChangedFrom, f.Rating)
	default:
		p.add("%s was rated %s before", f.Message, f.Rating)
	}
}

func (p *phrases) csat(f *session.Fact) {
	switch {
	case f.FirstCSAT:
		p.add("votes %d", f.CSAT)
	case f.PreviousCSAT != 0:
		p.add("changes the vote from %d to %d", f.PreviousCSAT, f.CSAT)
	default:
		p.add("the vote was %d before", f.CSAT)
	}
	if f.Scale != event.DefaultScale {
		p.add("%d on a scale of %d", f.Score, f.Scale)
	}
}

// rater adds a clause if the event overwrites another user's rating of the same message or chat.
func (p *phrases) rater(f *session.Fact, raters map[string]string) {
	if f.Kind != event.FeedbackGiven && f.Kind != event.CSATSubmitted || f.User == "" {
		return
	}
	key := chatName(f.Event) + " " + f.Message
	if before := raters[key]; before != "" && before != f.User && (f.ChangedFrom != event.Unrated || f.PreviousCSAT != 0) {
		p.add("the one before was another user's: in a group, the last one counts")
	}
	raters[key] = strings.Clone(f.User)
}

// user describes what the event reveals about the user.
func (p *phrases) user(f *session.Fact) {
	if f.Recontacts != 0 {
		p.add("soon after a chat of the same user that was %s", f.Recontacts)
	}
	switch {
	case f.NewUser:
		p.add("a new user (device %s, browser %s)", f.Device, f.Browser)
	case f.IsReturnVisit:
		p.add("the user is back after a break")
	case f.Seen:
		p.add("the user is seen")
	case f.Kind.Has(event.SeesUser):
		p.add("nobody knows the user: data.user is absent")
	}
}

// notableDelay is the smallest delivery delay that an explanation mentions.
const notableDelay = time.Minute

func (p *phrases) time(f *session.Fact) {
	delay := time.Duration(f.Clock - f.At)
	switch {
	case f.Clamped != session.Unclamped:
		p.add("its time lies too far in the %s, so that its stored time counts", f.Clamped)
	case delay >= notableDelay:
		p.add("%s late", formatDuration(int64(delay)))
	}
}

// describeEnd describes how a chat ended.
func (t *Explainer) describeEnd(c *session.Chat) string {
	how := map[session.Reason]string{
		session.ReasonExplicit: "closes the chat",
		session.ReasonIdle:     "closes after a time without activity",
		session.ReasonEvicted:  "closes, as too many chats are open (chats.max_open)",
	}[c.Reason]
	if t.atEnd {
		how = "is still open; if nothing more comes, it closes"
	}
	switch {
	case c.ProactiveResult == session.Ignored:
		return how + ": the user did not reply to the bot"
	case !c.Started:
		return how + ": it does not count, as the user did nothing in it"
	}
	text := fmt.Sprintf("%s: %s, %s long, user messages: %d", how, c.Outcome, formatDuration(c.Duration), c.Messages)
	if c.Unanswered {
		text += ", nobody accepted the request for a human"
	}
	return text
}

// formatDuration formats a number of nanoseconds, rounded for display.
func formatDuration(nanos int64) string {
	d := time.Duration(nanos)
	switch {
	case d >= time.Minute:
		return d.Round(time.Second).String()
	case d >= time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return d.Round(time.Millisecond).String()
}
