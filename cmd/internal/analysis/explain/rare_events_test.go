package explain

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// The test covers events that arrive out of order, corrected ratings, failures and evictions.
func TestRareEventsAreExplained(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.Session.MaxChats = 2
	explainer := newTraffic()
	explainer.Explainer = New(cfg)
	handover := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover, User: "ada"}
	rating := func(r event.Rating) event.Event {
		return event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: r, User: "ada"}
	}
	csat := event.Event{Kind: event.CSATSubmitted, Score: 2, User: "ada"}
	early := func(d time.Duration, e event.Event) event.Event { // backdates e, so that it arrives out of order
		e.Time, e.HasTime = explainer.clock.Add(-d).UnixNano(), true
		return e
	}
	for _, step := range []struct {
		after time.Duration
		event func() event.Event
		want  string
	}{
		{0, func() event.Event { return event.Event{Kind: event.MessageUser, User: "ada"} }, ""},
		{2 * time.Second, func() event.Event { return handover }, ""},
		{7260 * time.Millisecond, func() event.Event { return event.Event{Kind: event.MessageOperator} },
			"c message.operator: answers after 9.3s; an operator takes over after 7.3s; first response to the request for a human, after 7.3s"},
		{time.Second, func() event.Event { return event.Event{Kind: event.HandoverAccepted, Chat: "d"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageUser, Chat: "d", User: "ada"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.HandoverAccepted, Chat: "d"} },
			"d handover.accepted: an operator takes over, but no request waits"},
		{time.Second, func() event.Event { e := early(3*time.Second, handover); e.Chat = "d"; return e },
			"d handover.requested: asks for a human by takeover, cause: direct; it was accepted already; the user is seen"},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageBot, Chat: "d"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageBot, Chat: "d"} }, ""},
		{time.Second, func() event.Event {
			return early(2*time.Second, event.Event{Kind: event.MessageUser, Chat: "d", User: "ada"})
		}, "d message.user: its answer came before it; the user is seen"},
		{time.Second, func() event.Event { return rating(event.Withdrawn) },
			"c feedback.given: m has no rating to take back; the user is seen"},
		{time.Second, func() event.Event { return rating(event.Positive) }, ""},
		{time.Second, func() event.Event { return rating(event.Positive) },
			"c feedback.given: m was rated positive before; the user is seen"},
		{time.Second, func() event.Event { return csat }, ""},
		{time.Second, func() event.Event { return csat }, "c csat.submitted: the vote was 2 before; the user is seen"},
		{time.Second, func() event.Event { return event.Event{Kind: event.ToolCalled, Tool: "crm", Error: "timeout"} },
			"tool.called: a call of crm, which failed: timeout"},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageBot, Chat: "e", Proactive: true} },
			"c: closes, as too many chats are open (chats.max_open): escalated, 9.3s long, user messages: 1\n" +
				"e message.bot: opens the chat, which starts when the user does something; written unasked"},
		{25 * time.Hour, func() event.Event { return event.Event{Kind: event.CSATOffered, Chat: "f"} },
			"e: closes after a time without activity: the user did not reply to the bot\n" +
				"d: closes after a time without activity: escalated, 5s long, user messages: 2\n" +
				"f csat.offered: no such chat was opened; a survey was shown"},
	} {
		explainer.clock = explainer.clock.Add(step.after)
		have := explainer.sendAfter(0, step.event())
		if step.want != "" {
			require.Equal(t, step.want, strings.ReplaceAll(have, "shop web ", ""))
		}
	}
}
