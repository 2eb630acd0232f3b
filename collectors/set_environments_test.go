package collectors

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestStagingCountsOnlyUntilTheBotRunsInProduction(t *testing.T) {
	const user, reply, call = event.MessageUser, event.MessageBot, event.LLMCalled
	type sent struct {
		env   string
		kind  event.Kind
		count int
	}
	for name, c := range map[string]struct {
		before       []sent
		chats, calls Disposition
	}{
		"staging alone":              {[]sent{{"staging", user, 9}, {"staging", reply, 9}}, Counted, Counted},
		"named production":           {[]sent{{"prod-eu", user, 1}}, Ignored, Ignored},
		"production in Qatar":        {[]sent{{"prod-qa", user, 1}}, Ignored, Ignored},
		"chats without a name":       {[]sent{{"", user, 5}, {"", reply, 5}}, Ignored, Counted},
		"calls without a name":       {[]sent{{"default", call, 5}}, Counted, Ignored},
		"examples sent by hand":      {[]sent{{"", user, 2}, {"", reply, 2}}, Counted, Counted},
		"a help desk without a name": {[]sent{{"", user, 9}, {"", event.MessageOperator, 9}}, Counted, Counted},
		"a help desk in production":  {[]sent{{"production", event.MessageOperator, 9}}, Counted, Counted},
		"preproduction":              {[]sent{{"pre-prod", user, 9}, {"pre-prod", reply, 9}}, Counted, Counted},
	} {
		t.Run(name, func(t *testing.T) {
			set := New(Defaults())
			id := 0
			apply := func(bot, env string, kind event.Kind) Disposition {
				id++
				e := event.Event{Kind: kind, ID: fmt.Sprint(id), Bot: bot, Channel: "web", Chat: "c", User: "u", Env: env}
				return set.Apply(1e18, &e, nil)
			}
			for _, s := range c.before {
				for range s.count {
					apply("shop", s.env, s.kind)
				}
			}
			set = set.Reconfigure(Defaults()) // saves and loads the state

			assert.Equal(t, c.chats, apply("shop", "Staging", user))
			assert.Equal(t, c.calls, apply("shop", "dev2", call))
			assert.Equal(t, Counted, apply("shop", "eu", user))
			assert.Equal(t, Counted, apply("another bot", "staging", user))
			everything := Defaults()
			everything.IncludeTest = true
			set = set.Reconfigure(everything)
			assert.Equal(t, Counted, apply("shop", "staging", user))
		})
	}
}

func TestMappedChatKeepsTheEnvironmentOfItsFirstMessage(t *testing.T) {
	set := New(Defaults())
	chat := func(id, env string) (last Disposition) {
		for i, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.MessageUser, event.MessageBot, event.HandoverRequested} {
			e := event.Event{Mapped: true, Kind: kind, Bot: "shop", Channel: "web", Chat: id, User: id}
			if i == 0 {
				e.Env = env
			}
			last = set.Apply(1e18, &e, nil)
		}
		return last
	}
	for i := range 10 {
		assert.Equal(t, Counted, chat(fmt.Sprint("trial-", i), "staging"))
	}
	assert.Equal(t, Counted, chat("real", "production"))
	assert.Equal(t, Ignored, chat("copy", "staging"))
}

func TestFewEventsFromProductionSilenceStagingOnlyForADay(t *testing.T) {
	for events, want := range map[int]Disposition{10: Counted, lastingEvents: Ignored} {
		set := New(Defaults())
		apply := func(hours time.Duration, id int, env string) Disposition {
			e := event.Event{Kind: event.MessageUser, ID: fmt.Sprint(env, id), Bot: "shop", Channel: "web", Chat: "c", User: "u", Env: env}
			return set.Apply(1e18+int64(hours*time.Hour), &e, nil)
		}
		for id := range events {
			apply(0, id, "production")
		}
		set = set.Reconfigure(Defaults()) // saves and loads the state

		assert.Equal(t, Ignored, apply(23, 1, "staging"))
		assert.Equal(t, want, apply(25, 2, "staging"))
	}
}
