package explain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
)

// Each table entry sets the statistics twice: just below a warning's threshold, which must cause no
// warning, and at the threshold, which must cause it.
func TestWarningsStartAtTheirThresholds(t *testing.T) {
	distinct := func(values, given int) distinctValues {
		v := distinctValues{total: given, values: map[string]struct{}{}}
		for i := range values {
			v.values[fmt.Sprint(i)] = struct{}{}
		}
		return v
	}
	for _, c := range []struct {
		below, reached func(*channelStats)
		warning        string
	}{
		{func(p *channelStats) { p.replies = 1 }, func(p *channelStats) { p.replies = 0 }, "found 40 user messages but no bot responses"},
		{func(p *channelStats) { p.userMessages, p.replies = 0, 0 }, func(p *channelStats) { p.userMessages, p.replies = 1, 0 }, "found 1 user message but no bot responses"},
		{func(p *channelStats) { p.chats, p.botOnly = 0, 3 }, func(p *channelStats) { p.chats, p.botOnly = 0, 4 }, "all 4 chats have bot activity but no user activity"},
		{func(p *channelStats) {}, func(p *channelStats) { p.clickOnly = 1 }, "1 of 20 chats ended as unengaged"},
		{func(p *channelStats) { p.anonymous = 2 }, func(p *channelStats) { p.anonymous = 3 }, "no user ID in 3 of 20 chats"},
		{func(p *channelStats) { p.singleEvent, p.botOnly = 20, 1 }, func(p *channelStats) { p.singleEvent, p.botOnly = 21, 1 }, "all 21 chats have only one event"},
		{func(p *channelStats) { p.singleEvent, p.chats = 3, 3 }, func(p *channelStats) { p.singleEvent, p.chats = 4, 4 }, "all 4 chats have only one event"},
		{func(p *channelStats) { p.users, p.chats = 1, 3 }, func(p *channelStats) { p.users, p.chats = 1, 4 }, "all 4 chats have the same user"},
		{func(p *channelStats) { p.reusedIDs, p.messages = 25, 100 }, func(p *channelStats) { p.reusedIDs, p.messages = 26, 100 }, "26 of 100 messages reuse"},
		{func(p *channelStats) { p.reusedIDs, p.messages = 3, 3 }, func(p *channelStats) { p.reusedIDs, p.messages = 4, 4 }, "4 of 4 messages reuse"},
		{func(p *channelStats) { p.csatRatings, p.maxScore = 19, 4 }, func(p *channelStats) { p.csatRatings, p.maxScore = 20, 4 }, "none of the 20 CSAT ratings is above 4"},
		{func(p *channelStats) { p.csatRatings, p.maxScore = 20, 5 }, func(p *channelStats) { p.csatRatings, p.maxScore = 50, 3 }, "none of the 50 CSAT ratings is above 3"},
		{func(p *channelStats) { p.sources = distinct(1, 9) }, func(p *channelStats) { p.sources = distinct(2, 9) }, "from 2 sources (0, 1)"},
		{func(p *channelStats) { p.sources = distinct(4, 9) }, func(p *channelStats) { p.sources = distinct(3, 9) }, "from 3 sources (0, 1, 2)"},
		{func(p *channelStats) { p.errors = distinct(20, 20) }, func(p *channelStats) { p.errors = distinct(21, 41) }, "data.error has 21 different values in 41"},
		{func(p *channelStats) { p.topics = distinct(21, 42) }, func(p *channelStats) { p.topics = distinct(21, 21) }, "data.topic has 21 different"},
		{func(p *channelStats) {}, func(p *channelStats) { p.segmentChanges = 1 }, "data.segment differs from the chat's first segment in 1 event"},
		{func(p *channelStats) { p.segments = distinct(26, 30) }, func(p *channelStats) { p.segments = distinct(27, 30) }, "data.segment has 27 different values in 30 chats"},
		{func(p *channelStats) {}, func(p *channelStats) { p.agents = distinct(30, 30) }, "data.agent.id has 30 different"},
		{func(p *channelStats) {}, func(p *channelStats) { p.keys = distinct(30, 30) }, "data.event has 30 different"},
		{func(p *channelStats) { p.clamped = 10 }, func(p *channelStats) { p.clamped = 11 }, "the event time is too far from the time of storage in 11 of 100"},
		{func(p *channelStats) { p.minDelay = time.Minute - 1 }, func(p *channelStats) { p.minDelay = time.Minute }, "every event arrived at least 1m0s late"},
		{func(p *channelStats) { p.future = 10 }, func(p *channelStats) { p.future, p.minDelay = 11, -2*time.Second }, "event times are up to 2s in the future"},
		{func(p *channelStats) {}, func(p *channelStats) { p.timed = 99 }, "no time attribute in 1 of 100 events"},
		{func(p *channelStats) { p.duplicates = 10 }, func(p *channelStats) { p.duplicates = 11 }, "11 of 111 events were skipped as duplicates"},
		{func(p *channelStats) { p.duplicates, p.events, p.timed = 3, 1, 1 }, func(p *channelStats) { p.duplicates, p.events, p.timed = 4, 1, 1 }, "4 of 5 events were skipped as duplicates"},
		{func(p *channelStats) { p.ignored = 50 }, func(p *channelStats) { p.ignored, p.events, p.timed = 1, 0, 0 }, "all events were ignored because data.env is test"},
	} {
		t.Run(c.warning, func(t *testing.T) {
			for want, change := range map[string]func(*channelStats){"": c.below, c.warning: c.reached} {
				p := &channelStats{bot: "shop", channel: "web", events: 100, timed: 100, userMessages: 40, replies: 30, botMessages: 30, chats: 20, users: 15, messages: 80}
				change(p)
				_, warnings := (&Explainer{allStats: []*channelStats{p}}).Summary()
				if want == "" {
					require.Empty(t, warnings, c.warning)
					continue
				}
				require.Len(t, warnings, 1, "%s: %q", c.warning, warnings)
				require.Contains(t, warnings[0], want)
			}
		})
	}
}

func TestEventsAddUpInChannelStats(t *testing.T) {
	explainer := newTraffic()
	faq := event.Agent{ID: "faq"}
	for _, e := range []event.Event{
		{Kind: event.MessageUser, User: "ada", Topic: "returns"},
		{Kind: event.AgentTriggered, Agent: faq},
		{Kind: event.ToolCalled, Tool: "crm", Error: "timeout", Agent: event.Agent{ID: "other"}},
		{Kind: event.MessageBot, Message: "a"},
		{Kind: event.MessageBot, Message: "a"}, // second part of a streamed message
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
		explainer.sendAfter(2*time.Second, e)
	}
	explainer.End()
	one := func(value string) distinctValues { return distinctValues{1, map[string]struct{}{value: {}}} }
	require.Equal(t, []*channelStats{{
		bot: "shop", channel: "web", events: 12, ignored: 1, duplicates: 1, directMessages: 3, userMessages: 1, replies: 1, botMessages: 2, requests: 1, messages: 3,
		idleTimeout: 30 * time.Minute, answered: 1, ratings: 1, replacedCSAT: 2,
		handoverTopics: map[string]int{"returns": 1}, otherTopics: map[string]int{},
		csatRatings: 2, maxScore: 4, users: 1, chats: 1, outcomes: [len(channelStats{}.outcomes)]int{session.Escalated: 1}, timed: 12, clamped: 1, tooOld: 1,
		errors: one("timeout"), topics: one("returns"), agents: one("faq"), keys: one("sale"), sources: one("/bots/shop"),
	}}, explainer.allStats)
}

func TestBotThatSendsOnlyTracesIsNotToldToSendEvents(t *testing.T) {
	explainer := newTraffic()
	for i := range 4 {
		explainer.sendAfter(0, event.Event{Kind: event.MessageBot, Chat: fmt.Sprint(i), Source: mistakes.TraceSourcePrefix + "shop"})
	}
	explainer.End()
	_, warnings := explainer.Summary()
	require.Empty(t, warnings)
	explainer.sendAfter(0, event.Event{Kind: event.MessageBot})
	_, warnings = explainer.Summary()
	require.Len(t, warnings, 2)
}

func TestOnlyOldEventsGetTheAdviceAboutPastChats(t *testing.T) {
	for age, want := range map[time.Duration]bool{59 * time.Minute: false, time.Hour: true, 9999 * time.Hour: true, -time.Hour: false} {
		explainer := newTraffic()
		explainer.sendAfter(0, event.Event{Kind: event.Custom, Key: "k", HasTime: true, Time: explainer.clock.Add(-age).UnixNano()})
		_, warnings := explainer.Summary()
		require.Len(t, warnings, 1, age)
		require.Equal(t, want, strings.HasSuffix(warnings[0], mistakes.PastChatsAdvice), age)
	}
}

func TestSegmentPerChatIsReported(t *testing.T) {
	explainer := newTraffic()
	for i := range 21 {
		id := fmt.Sprint("id-", i)
		explainer.sendAfter(0, event.Event{Kind: event.MessageUser, Chat: id, User: id, Segment: id})
		explainer.sendAfter(0, event.Event{Kind: event.MessageBot, Chat: id})
	}
	require.Equal(t, `shop web id-0 llm.called: call to m succeeded; counted for segment "id-0"`,
		explainer.sendAfter(0, event.Event{Kind: event.LLMCalled, Chat: "id-0", Provider: "p", Model: "m", Cost: 1, HasCost: true, Currency: "EUR"}))
	explainer.End()
	_, warnings := explainer.Summary()
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "data.segment has 21 different values in 21 chats")
}

func TestDistinctValuesAreLimited(t *testing.T) {
	var v distinctValues
	for i := range 1001 {
		v.add(fmt.Sprint(i))
	}
	require.Equal(t, [2]int{1000, 1001}, [2]int{len(v.values), v.total})
}
