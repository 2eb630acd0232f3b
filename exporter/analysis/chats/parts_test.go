package chats

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

func TestEventsCountForTheReleaseThatCausedThem(t *testing.T) {
	const (
		user, bot  = ` message.user "user":"ada"`, ` message.bot "message":"m"`
		thumb      = ` feedback.given "message":"m","rating":"positive"`
		evaluation = ` evaluation.given "evaluator":"tone","score":1`
		survey     = ` csat.offered`
		vote       = ` csat.submitted "score":4`
	)
	byID := eventsByKind.By(func(f *session.Fact) string { return f.ID })
	for name, c := range map[string]struct {
		events []string // each starts with its source and, optionally, its version
		sides  string   // of each event: o for old, n for new, and - for neither
		owner  Side
	}{
		"neither release":              {[]string{"widget" + user}, "-", NoSide},
		"shared widget":                {[]string{"widget" + user, "api@2" + bot, "widget" + user}, "nnn", NewSide},
		"back and forth":               {[]string{"old" + user, "api@2" + bot, "old" + user, "old" + bot}, "onoo", OldSide},
		"version overrides source":     {[]string{"old@2" + user, "old" + bot}, "nn", NewSide},
		"source keeps its version":     {[]string{"api@2" + user, "old" + bot, "api" + user}, "non", NewSide},
		"only a turn moves the chat":   {[]string{"old" + user, `api@2 custom "event":"order"`}, "oo", OldSide},
		"ratings follow the reply":     {[]string{"old" + user, "api@2" + bot, "old" + user, "old" + thumb, "old" + evaluation}, "ononn", OldSide},
		"surveys follow the outcome":   {[]string{"old" + user, "api@2 handover.requested", "old" + bot, "old" + survey, "old" + vote}, "ononn", NewSide},
		"late call leaves the outcome": {[]string{"old" + user, "old chat.ended", `api@2 tool.called "tool":"crm"`}, "oon", OldSide},
	} {
		t.Run(name, func(t *testing.T) {
			var story strings.Builder
			for i, e := range c.events {
				fmt.Fprintf(&story, "08:00:%02d shop/%s\n", i, strings.Replace(e, " ", " web a ", 1))
			}
			r, records := readStory(t, Options{Old: "/shop/old", New: "2", Tallies: []*collectors.Tally{byID}}, story.String())
			parts := records[0].Parts
			var sides []byte
			for _, id := range r.Items(byID) {
				i := slices.IndexFunc(parts, func(p Part) bool { return r.Counter(byID, id).InPart(&p) == 1 })
				sides = append(sides, "-on"[parts[i].Side])
			}
			assert.Equal(t, c.sides, string(sides))
			assert.Equal(t, c.owner, parts[records[0].Owner].Side)
			assert.LessOrEqual(t, len(parts), 2)
		})
	}
}

func TestRepeatedMessageCountsForTheReleaseThatDidNotReply(t *testing.T) {
	o := Options{Old: "/shop/v1", New: "/shop/v2", Tallies: []*collectors.Tally{repeatedMessages}}
	r, records := readStory(t, o, `08:00:00 shop/v2 web a message.user "user":"ada"
		08:00:01 shop/v2 web a message.bot
		08:01:00 shop/v1 web a message.user "user":"ada"
		08:03:00 shop/v2 web a message.user "user":"ada"`)
	got := map[Side]float64{}
	for _, p := range records[0].Parts {
		got[p.Side] = r.Counter(repeatedMessages, "").InPart(&p)
	}
	assert.Equal(t, map[Side]float64{OldSide: 1, NewSide: 0}, got)
}

func TestEventWithoutAVersionHasNoSideIfNoReleasesAreCompared(t *testing.T) {
	r, _ := New(collectors.Defaults(), Options{})
	assert.Equal(t, NoSide, r.SideOf("", "/shop"))
}

func TestMessagesRequestsAndCallsServeATurn(t *testing.T) {
	assert.ElementsMatch(t, []event.Kind{
		event.MessageUser, event.MessageBot, event.HandoverRequested, event.LLMCalled, event.ToolCalled, event.GuardrailChecked,
		event.AgentFinished,
	}, slices.DeleteFunc(slices.Clone(event.Kinds()), func(k event.Kind) bool { return !ServesTurn(k) }))
}
