package explain

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// What seldom happens is put into words, too: events that overtake each other, corrections, failures.
func TestSeldomWords(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.Session.MaxChats = 2
	tell := newTraffic()
	tell.Explainer = New(cfg)
	asks := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover, User: "ada"}
	rates := func(r event.Rating) event.Event {
		return event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: r, User: "ada"}
	}
	votes := event.Event{Kind: event.CSATSubmitted, Score: 2, User: "ada"}
	early := func(d time.Duration, e event.Event) event.Event { // stored after what it caused
		e.Time, e.HasTime = tell.clock.Add(-d).UnixNano(), true
		return e
	}
	for _, step := range []struct {
		after time.Duration
		event func() event.Event
		says  string
	}{
		{0, func() event.Event { return event.Event{Kind: event.MessageUser, User: "ada"} }, ""},
		{2 * time.Second, func() event.Event { return asks }, ""},
		{7260 * time.Millisecond, func() event.Event { return event.Event{Kind: event.MessageOperator} },
			"c message.operator: answers after 9.3s; an operator takes over after 7.3s; first response to the request for a human, after 7.3s"},
		{time.Second, func() event.Event { return event.Event{Kind: event.HandoverAccepted, Chat: "d"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageUser, Chat: "d", User: "ada"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.HandoverAccepted, Chat: "d"} },
			"d handover.accepted: an operator takes over, but no request waits"},
		{time.Second, func() event.Event { e := early(3*time.Second, asks); e.Chat = "d"; return e },
			"d handover.requested: asks for a human by takeover, cause: direct; it was accepted already; the user is seen"},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageBot, Chat: "d"} }, ""},
		{time.Second, func() event.Event { return event.Event{Kind: event.MessageBot, Chat: "d"} }, ""},
		{time.Second, func() event.Event {
			return early(2*time.Second, event.Event{Kind: event.MessageUser, Chat: "d", User: "ada"})
		}, "d message.user: its answer came before it; the user is seen"},
		{time.Second, func() event.Event { return rates(event.Withdrawn) },
			"c feedback.given: m has no rating to take back; the user is seen"},
		{time.Second, func() event.Event { return rates(event.Positive) }, ""},
		{time.Second, func() event.Event { return rates(event.Positive) },
			"c feedback.given: m was rated positive before; the user is seen"},
		{time.Second, func() event.Event { return votes }, ""},
		{time.Second, func() event.Event { return votes }, "c csat.submitted: the vote was 2 before; the user is seen"},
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
		tell.clock = tell.clock.Add(step.after)
		have := tell.after(0, step.event())
		if step.says != "" {
			require.Equal(t, step.says, strings.ReplaceAll(have, "shop web ", ""))
		}
	}
}
