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
	sent.InTranscript = e.InTranscript
	return joinLines(t.Explain(t.clock.UnixNano(), &sent, nil))
}

func joinLines(lines []Line) string {
	var all []string
	for _, l := range lines {
		all = append(all, strings.TrimSpace(l.Chat.String()+" "+l.Kind)+": "+l.Text)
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
		{0, event.Event{Kind: event.ChatStarted, User: "ada", Device: "mobile"}, "chat.started: chat opened; new user (device mobile, browser unknown)"},
		{time.Second, event.Event{Kind: event.MessageUser, User: "ada", Message: "q"}, "message.user: awaiting a response; user counted as active"},
		{0, event.Event{Kind: event.MessageUser, User: "ada", Message: "q"}, "message.user: continues message q, which is counted only once; user counted as active"},
		{0, event.Event{Kind: event.AgentTriggered, Agent: faq}, "agent.triggered: agent FAQ started"},
		{1500 * time.Millisecond, event.Event{Kind: event.MessageBot, Message: "m", Agent: faq, Fallback: true}, "message.bot: responded after 1.5s; fallback (the bot did not understand)"},
		{0, event.Event{Kind: event.MessageBot}, "message.bot: no user message was awaiting a response"},
		{0, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Negative}, "feedback.given: message m rated negative (response from agent FAQ); user counted as active"},
		{0, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Positive}, "feedback.given: rating of message m changed from negative to positive; user counted as active"},
		{0, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}, "handover.requested: handover requested (via: takeover, cause: after_fallback); user counted as active"},
		{time.Minute, event.Event{Kind: event.HandoverAccepted}, "handover.accepted: human agent took over after 1m0s"},
		{time.Second, event.Event{Kind: event.MessageOperator}, "message.operator: no user message was awaiting a response; first response came 1m1s after the handover request"},
		{0, event.Event{Kind: event.HandoverAccepted}, "handover.accepted: human agent took over, but no handover request was pending"},
		{0, event.Event{Kind: event.Custom, Key: "sale"}, "custom: custom event sale counted"},
		{0, event.Event{Kind: event.Custom, Key: "sale", ID: "1"}, "custom: skipped as a duplicate"},
		{0, event.Event{Kind: event.Custom, Key: "sale", Env: "test"}, "custom: ignored because data.env is test"},
		{0, event.Event{Kind: event.Custom, Key: "sale", Env: "prod"}, "custom: custom event sale counted"},
		{0, event.Event{Kind: event.Custom, Key: "sale", Env: "dev"}, "custom: ignored because data.env names a staging environment, and the bot also runs in production"},
		{0, event.Event{Kind: event.ChatEnded, Resolved: true}, "chat.ended: chat closed; outcome: escalated, duration: 1m4s, user messages: 1"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 4}, "csat.submitted: chat has already ended; CSAT rating 4; unknown user (data.user is absent)"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 5, User: "ada"}, "csat.submitted: chat has already ended; CSAT rating changed from 4 to 5; user counted as active"},
		{0, event.Event{Kind: event.CSATSubmitted, Score: 3, Scale: 11, User: "bob"}, "csat.submitted: chat has already ended; CSAT rating changed from 5 to 2; converted from 3 out of 11; replaces another user's rating, because only the last rating in a group chat is counted; new user (device unknown, browser unknown)"},
		{0, event.Event{Kind: event.MessageBot}, "message.bot: arrived just after its chat ended, so it is counted without reopening the chat"},
		{0, event.Event{Kind: event.ChatEnded, Chat: "x"}, "chat.ended: no open chat has this ID"},
		{time.Hour, event.Event{Kind: event.MessageUser, User: "ada"}, "message.user: may belong to an earlier chat, so the reaction decides whether it starts a new chat; awaiting a response; returning user"},
		{time.Second, event.Event{Kind: event.MessageBot}, "message.bot: chat is now counted; responded after 1s; repeat contact (the user's previous chat was escalated)"},
		{0, event.Event{Kind: event.ChatEnded}, "chat.ended: chat closed; outcome: contained, duration: 1s, user messages: 1"},
		{time.Hour, event.Event{Kind: event.MessageUser, User: "ada"}, "message.user: new chat opened with the ID of an earlier chat; awaiting a response; repeat contact (the user's previous chat was contained); returning user"},
		{0, event.Event{Kind: event.ChatEnded, HasTime: true, Time: 1}, "chat.ended: event time is too far in the past, so the time at which it was stored is used instead; chat closed; outcome: abandoned, duration: 0s, user messages: 1"},
		{0, event.Event{Kind: event.MessageBot, Chat: "b", Proactive: true}, "message.bot: chat opened, but not counted until the user acts; proactive message"},
		{time.Minute, event.Event{Kind: event.ElementClicked, Chat: "b", User: "ada", Title: "Yes"}, `element.clicked: chat is now counted; user replied to the proactive message; user clicked "Yes"; user counted as active`},
		{0, event.Event{Kind: event.ChatEnded, Chat: "b"}, "chat.ended: chat closed; outcome: unengaged, duration: 0s, user messages: 0"},
		{time.Minute, event.Event{Kind: event.MessageUser, Chat: "b", User: "ada"}, "message.user: may belong to an earlier chat, so the reaction decides whether it starts a new chat; awaiting a response; user counted as active"},
		{time.Second, event.Event{Kind: event.CSATSubmitted, Chat: "b", Score: 4}, "csat.submitted: CSAT rating 4; user counted as active"},
		{time.Hour / 4, event.Event{Kind: event.MessageBot, Chat: "b"}, "message.bot: probably a notice, a survey or the answer to a later message, so it has no response time"},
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
	require.Equal(t, "shop web c: chat timed out; outcome: abandoned, duration: 0s, user messages: 1\n"+
		"shop web d message.bot: chat opened, but not counted until the user acts; no user message was awaiting a response",
		explainer.sendAfter(time.Hour, event.Event{Kind: event.MessageBot, Chat: "d"}))
	explainer.sendAfter(0, event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "whatsapp", Chat: "e", User: "ada"})
	explainer.sendAfter(0, event.Event{
		Kind: event.HandoverRequested, Via: event.ViaTakeover, Bot: "shop", Channel: "whatsapp", Chat: "e", User: "ada",
		HasTime: true, Time: explainer.clock.Add(4 * time.Minute).UnixNano(), // the bot's clock is ahead
	})
	require.Equal(t, "shop web d: chat is still open and will time out unless more events arrive; the chat is not counted because no user started it\n"+
		"shop whatsapp e: chat is still open and will time out unless more events arrive; outcome: escalated, duration: 4m0s, user messages: 1; missed handover (no human agent accepted the request)", joinLines(explainer.End()))
	counts, _ := explainer.Summary()
	require.Equal(t, []string{"shop web: 1 user-started chat, 1 abandoned; 1 user, 0 fallbacks, 0 handover requests (0 accepted), 0 ratings; idle timeout 30m", "shop whatsapp: 1 user-started chat, 1 escalated; 1 user, 0 fallbacks, 1 handover request (0 accepted), 0 ratings; idle timeout 1d"}, counts)
}

// Each entry simulates one integration mistake in nine chats, which must cause exactly one warning.
// The map key is the start of that warning.
func TestIntegrationMistakesAreDetected(t *testing.T) {
	user := func(i int) string { return fmt.Sprint("user-", i) }
	for want, chat := range map[string]func(i int) []event.Event{
		"": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}}
		},
		"found 9 user messages but no bot responses": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.ChatEnded}}
		},
		"all 9 chats have bot activity but no user activity": func(int) []event.Event {
			return []event.Event{{Kind: event.MessageBot}, {Kind: event.MessageBot}}
		},
		"no user ID in 9 of 9 chats": func(int) []event.Event {
			return []event.Event{{Kind: event.ElementClicked, Element: event.Link}, {Kind: event.MessageBot}}
		},
		"9 of 9 chats ended as unengaged because quick reply clicks had no message.user event": func(i int) []event.Event {
			return []event.Event{{Kind: event.ChatStarted, User: user(i)}, {Kind: event.ElementClicked}, {Kind: event.MessageBot}}
		},
		"chats from 2 sources (/bots/0, /bots/1) are counted as one bot": func(i int) []event.Event {
			from := fmt.Sprint("/bots/", i%2)
			return []event.Event{{Kind: event.MessageUser, User: user(i), Source: from}, {Kind: event.MessageBot, Source: from}}
		},
		"all 18 chats have only one event": func(i int) []event.Event {
			return []event.Event{{Kind: event.ChatStarted, User: user(i)}, {Kind: event.ElementClicked, Element: event.Link, Chat: "other" + user(i), User: user(i)}}
		},
		"all 9 chats have the same user": func(int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: "u-1"}, {Kind: event.MessageBot}}
		},
		"18 of 36 messages reuse an earlier message ID": func(i int) []event.Event {
			question, answer := event.Event{Kind: event.MessageUser, User: user(i), Message: "q"}, event.Event{Kind: event.MessageBot, Message: "a"}
			return []event.Event{question, answer, question, answer}
		},
		"none of the 27 CSAT ratings is above 3": func(i int) []event.Event {
			vote := event.Event{Kind: event.CSATSubmitted, Score: uint8(i%3 + 1), User: user(i)}
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}, vote, vote, vote}
		},
		"data.error has 27 different values in 27 events, and each value creates new time series; use a small set of fixed names, such as timeout": func(i int) []event.Event {
			call := func(n int) event.Event {
				return event.Event{Kind: event.ToolCalled, Tool: "crm", Error: fmt.Sprintf("timeout_%d_%d", i, n)}
			}
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot}, call(1), call(2), call(3)}
		},
		"the event time is too far from the time of storage in 18 of 18": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i), Time: 1, HasTime: true}, {Kind: event.MessageBot, Time: 1, HasTime: true}}
		},
		"8 of 18 events were skipped as duplicates": func(i int) []event.Event {
			return []event.Event{{Kind: event.MessageUser, User: user(i)}, {Kind: event.MessageBot, ID: "the same"}}
		},
		"all events were ignored because data.env is test": func(i int) []event.Event {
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
		-time.Hour:      "every event arrived at least 1h0m0s late",
		2 * time.Minute: "event times are up to 2m0s in the future",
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

func TestAgeOfATranscriptIsNoClockSkew(t *testing.T) {
	explainer := newTraffic()
	for i := range 10 {
		at := explainer.clock.Add(-48 * time.Hour).UnixNano()
		kind := []event.Kind{event.MessageUser, event.MessageBot}[i%2]
		explainer.sendAfter(time.Second, event.Event{Kind: kind, User: "ada", Time: at, HasTime: true, InTranscript: true})
	}
	explainer.End()
	_, mistakes := explainer.Summary()
	require.Empty(t, mistakes)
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

func TestSegmentOfChatIsExplained(t *testing.T) {
	explainer := newTraffic()
	send := func(e event.Event) string { return explainer.sendAfter(time.Second, e) }
	send(event.Event{Kind: event.MessageUser, User: "ada", Segment: "acme"})
	require.NotContains(t, send(event.Event{Kind: event.MessageBot, Segment: "acme"}), "segment")
	require.Contains(t, send(event.Event{Kind: event.MessageBot, Segment: "zeta"}), `the chat keeps its first segment, "acme"`)
	require.Contains(t, send(event.Event{Kind: event.ChatEnded}), `user messages: 1, segment: "acme"`)
	require.Contains(t, send(event.Event{Kind: event.CSATSubmitted, Score: 4}), `CSAT rating 4; counted for segment "acme"`)
	_, mistakes := explainer.Summary()
	require.Len(t, mistakes, 1)
	require.Contains(t, mistakes[0], "data.segment differs from the chat's first segment in 1 event")
}
