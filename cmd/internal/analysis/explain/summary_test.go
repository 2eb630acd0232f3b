package explain

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Each mistake is told from the number on at which chance does not explain it.
func TestBounds(t *testing.T) {
	various := func(values, given int) variety {
		v := variety{given: given, values: map[string]struct{}{}}
		for i := range values {
			v.values[fmt.Sprint(i)] = struct{}{}
		}
		return v
	}
	for _, c := range []struct {
		fine, wrong func(*tally)
		says        string
	}{
		{func(p *tally) { p.answered = 1 }, func(p *tally) { p.answered = 0 }, "the bot never answers (user messages: 40)"},
		{func(p *tally) { p.asked, p.answered = 0, 0 }, func(p *tally) { p.asked, p.answered = 1, 0 }, "the bot never answers"},
		{func(p *tally) { p.chats, p.botOnly = 0, 3 }, func(p *tally) { p.chats, p.botOnly = 0, 4 }, "in all 4 chats only the bot speaks"},
		{func(p *tally) {}, func(p *tally) { p.wordless = 1 }, "leave chats unengaged: 1 of 20"},
		{func(p *tally) { p.nameless = 2 }, func(p *tally) { p.nameless = 3 }, "chats without a user: 3 of 20"},
		{func(p *tally) { p.single, p.botOnly = 20, 1 }, func(p *tally) { p.single, p.botOnly = 21, 1 }, "each of 21 chats has one event"},
		{func(p *tally) { p.single, p.chats = 3, 3 }, func(p *tally) { p.single, p.chats = 4, 4 }, "each of 4 chats has one event"},
		{func(p *tally) { p.users, p.chats = 1, 3 }, func(p *tally) { p.users, p.chats = 1, 4 }, "all 4 chats are of one user"},
		{func(p *tally) { p.accepted, p.requests = 5, 1 }, func(p *tally) { p.accepted = 1 }, "operators take over (1)"},
		{func(p *tally) { p.reused, p.sent = 25, 100 }, func(p *tally) { p.reused, p.sent = 26, 100 }, "one before: 26 of 100"},
		{func(p *tally) { p.reused, p.sent = 3, 3 }, func(p *tally) { p.reused, p.sent = 4, 4 }, "one before: 4 of 4"},
		{func(p *tally) { p.votes, p.best = 19, 4 }, func(p *tally) { p.votes, p.best = 20, 4 }, "no vote of 20 is above 4"},
		{func(p *tally) { p.votes, p.best = 20, 5 }, func(p *tally) { p.votes, p.best = 50, 3 }, "no vote of 50 is above 3"},
		{func(p *tally) { p.sources = various(1, 9) }, func(p *tally) { p.sources = various(2, 9) }, "come from 2 sources, 0 and 1,"},
		{func(p *tally) { p.sources = various(4, 9) }, func(p *tally) { p.sources = various(3, 9) }, "come from 3 sources, 0 and 1 and 2,"},
		{func(p *tally) { p.errors = various(20, 20) }, func(p *tally) { p.errors = various(21, 41) }, "data.error has 21 different values in 41"},
		{func(p *tally) { p.topics = various(21, 42) }, func(p *tally) { p.topics = various(21, 21) }, "data.topic has 21 different"},
		{func(p *tally) {}, func(p *tally) { p.agents = various(30, 30) }, "data.agent.id has 30 different"},
		{func(p *tally) {}, func(p *tally) { p.keys = various(30, 30) }, "data.event has 30 different"},
		{func(p *tally) { p.clamped = 10 }, func(p *tally) { p.clamped = 11 }, "times too far from when the event was stored: 11 of 100"},
		{func(p *tally) { p.least = time.Minute - 1 }, func(p *tally) { p.least = time.Minute }, "every event is at least 1m0s late"},
		{func(p *tally) { p.ahead = 10 }, func(p *tally) { p.ahead, p.least = 11, -2*time.Second }, "events happen up to 2s after they are stored"},
		{func(p *tally) {}, func(p *tally) { p.timed = 99 }, "events without a time: 1 of 100"},
		{func(p *tally) { p.repeated = 10 }, func(p *tally) { p.repeated = 11 }, "id was there before: 11, and 100 others"},
		{func(p *tally) { p.repeated, p.events, p.timed = 3, 1, 1 }, func(p *tally) { p.repeated, p.events, p.timed = 4, 1, 1 }, "before: 4, and 1 others"},
		{func(p *tally) { p.ignored = 50 }, func(p *tally) { p.ignored, p.events, p.timed = 1, 0, 0 }, "all events have env test"},
	} {
		for want, change := range map[string]func(*tally){"": c.fine, c.says: c.wrong} {
			p := &tally{bot: "shop", channel: "web", events: 100, timed: 100, asked: 40, answered: 30, chats: 20, users: 15, sent: 80}
			change(p)
			_, mistakes := (&Explainer{pairs: []*tally{p}}).Summary()
			if want == "" {
				require.Empty(t, mistakes, c.says)
				continue
			}
			require.Len(t, mistakes, 1, "%s: %q", c.says, mistakes)
			require.Contains(t, mistakes[0], want)
		}
	}
}

// What events say of a bot adds up in its summary.
func TestCounts(t *testing.T) {
	tell := newTraffic()
	faq := event.Agent{ID: "faq"}
	for _, e := range []event.Event{
		{Kind: event.MessageUser, User: "ada", Topic: "returns"},
		{Kind: event.AgentTriggered, Agent: faq},
		{Kind: event.ToolCalled, Tool: "crm", Error: "timeout", Agent: event.Agent{ID: "other"}},
		{Kind: event.MessageBot, Message: "a"},
		{Kind: event.MessageBot, Message: "a"}, // streamed
		{Kind: event.CSATSubmitted, Score: 4},
		{Kind: event.CSATSubmitted, Score: 2},
		{Kind: event.CSATSubmitted, Score: 9, Scale: 11},
		{Kind: event.HandoverRequested, Via: event.ViaTakeover},
		{Kind: event.HandoverAccepted},
		{Kind: event.Custom, Key: "sale"},
		{Kind: event.Custom, Key: "sale", ID: "1"},
		{Kind: event.Custom, Key: "sale", Env: "test"},
		{Kind: event.ChatEnded, HasTime: true, Time: 1},
	} {
		tell.after(2*time.Second, e)
	}
	tell.End()
	one := func(value string) variety { return variety{1, map[string]struct{}{value: {}}} }
	require.Equal(t, []*tally{{
		bot: "shop", channel: "web", events: 12, ignored: 1, repeated: 1, asked: 1, answered: 1, requests: 1, accepted: 1, sent: 3,
		votes: 2, best: 4, users: 1, chats: 1, outcomes: [len(tally{}.outcomes)]int{session.Escalated: 1}, timed: 12, clamped: 1,
		errors: one("timeout"), topics: one("returns"), agents: one("faq"), keys: one("sale"), sources: one("/bots/shop"),
	}}, tell.pairs)
}
