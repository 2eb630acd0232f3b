package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// traffic feeds events to an Explainer. It fills in missing fields with a unique ID, the current
// time and a default web chat.
type traffic struct {
	*Explainer
	clock time.Time
	n     int
}

func newTraffic() *traffic {
	return &traffic{Explainer: New(collectors.Defaults()), clock: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)}
}

// sendAfter advances the clock by d, applies e and returns the explanation.
func (t *traffic) sendAfter(d time.Duration, e event.Event) string {
	t.clock, t.n = t.clock.Add(d), t.n+1
	if e.ID == "" {
		e.ID = fmt.Sprint(t.n)
	}
	if e.Bot == "" {
		e.Bot, e.Channel = "shop", "web"
	}
	if e.Chat == "" && !e.Kind.Has(event.Standalone) {
		e.Chat = "c"
	}
	if !e.HasTime {
		e.Time, e.HasTime = t.clock.UnixNano(), true
	}
	if e.Kind == event.ElementClicked && e.Element == 0 {
		e.Element = event.QuickReply
	}
	if e.Source == "" {
		e.Source = "/bots/shop"
	}
	var sent event.Event // a round trip through JSON fills in the schema's defaults
	if err := event.NewDecoder(event.Config{}).Decode(nil, e.AppendJSON(nil, ""), &sent); err != nil {
		panic(err)
	}
	return joinLines(t.Explain(t.clock.UnixNano(), &sent, nil))
}

func joinLines(lines []Line) string {
	var all []string
	for _, l := range lines {
		all = append(all, strings.TrimSpace(l.Chat+" "+l.Kind)+": "+l.Text)
	}
	return strings.Join(all, "\n")
}

func TestEventsOfChatAreExplained(t *testing.T) {
	explainer := newTraffic()
	faq := event.Agent{ID: "faq", Name: "FAQ"}
	for _, step := range []struct {
		after time.Duration
		event event.Event
		want  string
	}{
		{0, event.Event{Kind: event.ChatStarted, User: "ada", Device: "mobile"}, "chat.started: opens the chat; a new user (device mobile, browser unknown)"},
		{time.Second, event.Event{Kind: event.MessageUser, User: "ada", Message: "q"}, "message.user: waits for an answer; the user is seen"},
		{0, event.Event{Kind: event.MessageUser, User: "ada", Message: "q"}, "message.user: a further part of q, which counts once; the user is seen"},
		{0, event.Event{Kind: event.AgentTriggered, Agent: faq}, "agent.triggered: runs FAQ"},
		{1500 * time.Millisecond, event.Event{Kind: event.MessageBot, Message: "m", Agent: faq, Fallback: true}, "message.bot: answers after 1.5s; the bot did not understand"},
		{0, event.Event{Kind: event.MessageBot}, "message.bot: no user message waits for an answer"},
		{0, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Negative}, "feedback.given: rates m negative, an answer of FAQ; the user is seen"},
		{0, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Positive}, "feedback.given: changes the rating of m from negative to positive; the user is seen"},
		{0, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}, "handover.requested: asks for a human by takeover, cause: after_fallback; the user is seen"},
		{time.Minute, event.Event{Kind: event.HandoverAccepted}, "handover.accepted: an operator takes over after 1m0s"},
		{time.Second, event.Event{Kind: event.MessageOperator}, "message.operator: no user message waits for an answer; first response to the request for a human, after 1m1s"},
		{0, event.Event{Kind: event.HandoverAccepted}, "handover.accepted: an operator takes over, but no request waits"},
		{0, event.Event{Kind: event.Custom, Key: "sale"}, "custom: counts sale"},
		{0, event.Event{Kind: event.Custom, Key: "sale", ID: "1"}, "custom: changes nothing"},
		{0, event.Event{Kind: event.Custom, Key: "sale", Env: "test"}, "custom: is ignored: env is test"},
		{0, event.Event{Kind: event.ChatEnded, Resolved: true}, "chat.ended: closes the chat: escalated, 1m4s long, user messages: 1"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 4}, "csat.submitted: its chat is over; votes 4; nobody knows the user: data.user is absent"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 5, User: "ada"}, "csat.submitted: its chat is over; changes the vote from 4 to 5; the user is seen"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 3, Scale: 11, User: "bob"}, "csat.submitted: its chat is over; changes the vote from 5 to 2; 3 on a scale of 11; the one before was another user's: in a group, the last one counts; a new user (device unknown, browser unknown)"},
		{0, event.Event{Kind: event.MessageBot}, "message.bot: comes just after the end of its chat, and counts for itself"},
		{0, event.Event{Kind: event.ChatEnded, Chat: "x"}, "chat.ended: no such chat was opened"},
		{time.Hour, event.Event{Kind: event.MessageUser, User: "ada"}, "message.user: opens the chat again, as a new one; waits for an answer; soon after a chat of the same user that was escalated; the user is back after a break"},
		{0, event.Event{Kind: event.ChatEnded, HasTime: true, Time: 1}, "chat.ended: its time lies too far in the past, so that its stored time counts; closes the chat: abandoned, 0s long, user messages: 1"},
		{0, event.Event{Kind: event.MessageBot, Chat: "b", Proactive: true}, "message.bot: opens the chat, which starts when the user does something; written unasked"},
		{time.Minute, event.Event{Kind: event.ElementClicked, Chat: "b", User: "ada", Title: "Yes"}, `element.clicked: starts the chat; the user replies to the bot; a click on "Yes"; soon after a chat of the same user that was abandoned; the user is seen`},
	} {
		have := explainer.sendAfter(step.after, step.event)
		_, have, _ = strings.Cut(have, " web ")
		if _, rest, ok := strings.Cut(have, " "); ok && !step.event.Kind.Has(event.Standalone) {
			have = rest // strip the chat ID
		}
		require.Equal(t, step.want, have)
	}
}

// An idle chat is closed before the event that advances stream time past its timeout. End closes
// the remaining chats.
func TestIdleChatsAreClosed(t *testing.T) {
	explainer := newTraffic()
	explainer.sendAfter(0, event.Event{Kind: event.MessageUser, User: "ada"})
	require.Equal(t, "shop web c: closes after a time without activity: abandoned, 0s long, user messages: 1\n"+
		"shop web d message.bot: opens the chat, which starts when the user does something; no user message waits for an answer",
		explainer.sendAfter(time.Hour, event.Event{Kind: event.MessageBot, Chat: "d"}))
	explainer.sendAfter(0, event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "whatsapp", Chat: "e", User: "ada"})
	explainer.sendAfter(0, event.Event{
		Kind: event.HandoverRequested, Via: event.ViaTakeover, Bot: "shop", Channel: "whatsapp", Chat: "e", User: "ada",
		HasTime: true, Time: explainer.clock.Add(4 * time.Minute).UnixNano(), // the bot's clock is ahead
	})
	require.Equal(t, "shop web d: is still open; if nothing more comes, it closes: it does not count, as the user did nothing in it\n"+
		"shop whatsapp e: is still open; if nothing more comes, it closes: escalated, 4m0s long, user messages: 1, nobody accepted the request for a human", joinLines(explainer.End()))
	counts, _ := explainer.Summary()
	require.Equal(t, []string{"shop web: chats of users: 1, abandoned: 1", "shop whatsapp: chats of users: 1, escalated: 1"}, counts)
}

// Each entry simulates one integration mistake in nine chats, which must cause exactly one warning.
// The map key is the start of that warning.
func TestIntegrationMistakesAreDetected(t *testing.T) {
	user := func(i int) string { return fmt.Sprint("user-", i) }
	for want, chat := range map[string]func(i int) []event.Event{
		"": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}}
		},
		"the bot never answers (user messages: 9)": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.ChatEnded}}
		},
		"in all 9 chats only the bot speaks": func(int) []event.Event {
			return []event.Event{{Kind: event.MessageBot}, {Kind: event.MessageBot}}
		},
		"chats without a user: 9 of 9": func(int) []event.Event {
			return []event.Event{{Kind: event.ElementClicked, Element: event.Link}, {Kind: event.MessageBot}}
		},
		"clicks on quick replies without a message.user leave chats unengaged: 9 of 9": func(i int) []event.Event {
			return []event.Event{{Kind: event.ChatStarted, User: user(i)}, {Kind: event.ElementClicked}, {Kind: event.MessageBot}}
		},
		"chats come from 2 sources, /bots/0 and /bots/1, and count as those of one assistant": func(i int) []event.Event {
			from := fmt.Sprint("/bots/", i%2)
			return []event.Event{{Kind: event.MessageUser, User: user(i), Source: from}, {Kind: event.MessageBot, Source: from}}
		},
		"each of 18 chats has one event only": func(i int) []event.Event {
			return []event.Event{{Kind: event.ChatStarted, User: user(i)}, {Kind: event.ElementClicked, Element: event.Link, Chat: "other" + user(i), User: user(i)}}
		},
		"all 9 chats are of one user": func(int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: "user"}, {Kind: event.MessageBot}}
		},
		"operators take over (9), but nobody asked for them": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.HandoverAccepted}, {Kind: event.MessageOperator}}
		},
		"messages with the id of one before: 18 of 36": func(i int) []event.Event {
			question, answer := event.Event{Kind: event.MessageUser, User: user(i), Message: "q"}, event.Event{Kind: event.MessageBot, Message: "a"}
			return []event.Event{question, answer, question, answer}
		},
		"no vote of 27 is above 3": func(i int) []event.Event {
			vote := event.Event{Kind: event.CSATSubmitted, Score: uint8(i%3 + 1), User: user(i)}
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}, vote, vote, vote}
		},
		"data.error has 27 different values in 27 events, and each becomes a label; send a short, fixed name such as timeout": func(i int) []event.Event {
			call := func(n int) event.Event {
				return event.Event{Kind: event.ToolCalled, Tool: "crm", Error: fmt.Sprintf("request %d-%d timed out", i, n)}
			}
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}, call(1), call(2), call(3)}
		},
		"times too far from when the event was stored: 18 of 18": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i), Time: 1, HasTime: true}, {Kind: event.MessageBot, Time: 1, HasTime: true}}
		},
		"events whose id was there before: 8, and 10 others": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot, ID: "the same"}}
		},
		"all events have env test": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i), Env: "test"}}
		},
	} {
		t.Run(cmp.Or(want, "no mistake"), func(t *testing.T) {
			explainer := newTraffic()
			for i := range 9 {
				for _, e := range chat(i) {
					if e.Chat == "" {
						e.Chat = fmt.Sprint("chat-", i)
					}
					explainer.sendAfter(time.Second, e)
				}
			}
			explainer.End()
			_, mistakes := explainer.Summary()
			if want == "" {
				require.Empty(t, mistakes)
				return
			}
			require.Len(t, mistakes, 1, "%s: %q", want, mistakes)
			require.Regexp(t, "^"+regexp.QuoteMeta("shop web: "+want), mistakes[0])
		})
	}
}

// A wrong clock or time zone on the bot shifts the time of every event, and must cause a warning.
func TestClockSkewIsDetected(t *testing.T) {
	for skew, want := range map[time.Duration]string{
		-time.Hour:      "every event is at least 1h0m0s late",
		2 * time.Minute: "events happen up to 2m0s after they are stored",
	} {
		t.Run(skew.String(), func(t *testing.T) {
			explainer := newTraffic()
			for i := range 9 {
				at := explainer.clock.Add(time.Second + skew).UnixNano()
				explainer.sendAfter(time.Second, event.Event{Kind: []event.Kind{event.MessageUser, event.MessageBot}[i%2], User: "ada", Time: at, HasTime: true})
			}
			explainer.End()
			_, mistakes := explainer.Summary()
			require.Len(t, mistakes, 1)
			require.Contains(t, mistakes[0], want)
		})
	}
}

// Simulated traffic includes occasional clock skew and human agents who join without a request.
// Neither must cause a warning.
func TestSimulatedTrafficCausesNoWarnings(t *testing.T) {
	explainer := New(collectors.Defaults())
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)})
	for range 20_000 {
		at, e := sim.Next()
		for _, l := range explainer.Explain(at.UnixNano(), e, nil) {
			require.NotEmpty(t, l.Text, l)
		}
	}
	explainer.End()
	require.Empty(t, explainer.open)
	counts, mistakes := explainer.Summary()
	require.Len(t, counts, 6)
	require.Empty(t, mistakes)
}
