package mapping

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// storyResult holds what a story leaves behind after all its chats have timed out.
type storyResult struct {
	metrics string
	visits  map[session.Visit]int // the users of the whole story, as reports count them
}

// tell applies a story with a restart after every event.
func tell(t *testing.T, story []string) (*counter, storyResult) {
	c := newCounter(t, collectors.Defaults())
	visits := map[session.Visit]int{}
	for _, line := range append(story, "25h custom chat=") {
		c.set.OnFact(func(f *session.Fact) {
			for _, v := range f.Visits {
				if v.Previous == session.Never {
					visits[session.Visit{Cohort: v.Cohort, Device: v.Device, Browser: v.Browser}] += v.Users
				}
			}
		})
		c.say(line + " bot=shop channel=web")
		c.restart()
	}
	maps.DeleteFunc(visits, func(_ session.Visit, users int) bool { return users == 0 })
	var series []string
	for line := range strings.Lines(c.metrics()) {
		// Only the counter of user IDs tells anonymous users from named users.
		if !strings.HasSuffix(line, " 0\n") && !strings.HasPrefix(line, collectors.UserIDs.Name) {
			series = append(series, line)
		}
	}
	return c, storyResult{strings.Join(series, ""), visits}
}

// A story must count the same if its events name the users that "as=" stands for.
func TestAnonymousChatsCountAsIfTheyNamedTheirUsers(t *testing.T) {
	for name, c := range map[string]struct {
		story                     []string
		chats, users, recontacted int
	}{
		"two visitors": {[]string{"0s chat.started as=7", "1m message.user", "0s message.user chat=8 as=8 device=mobile"}, 2, 2, 0},
		"a visitor asks for a human agent, and rates the chat later": {
			[]string{"0s message.user as=7", "1m handover.requested", "1m message.operator", "1m chat.ended", "2h csat.submitted"}, 1, 1, 0,
		},
		"a visitor comes back": {[]string{"0s message.user as=7", "2h message.user", "2h message.user"}, 3, 1, 2},
		"a new person logs in": {[]string{"0s message.user as=ada", "1m message.user user=ada", "1m message.user"}, 1, 1, 0},
		"a login after a request": {
			[]string{"0s message.user as=ada", "1m handover.requested", "1m message.user user=ada"}, 1, 1, 0,
		},
		"only the bot names the person":     {[]string{"0s message.user as=ada", "1m message.bot user=ada"}, 1, 1, 0},
		"only the end names the person":     {[]string{"0s message.user as=ada", "1m chat.ended user=ada"}, 1, 1, 0},
		"only an LLM call names the person": {[]string{"0s message.user as=ada", "0s llm.called user=ada", "1m message.user"}, 1, 1, 0},
		"only a later survey names the person": {
			[]string{"0s message.user as=ada", "1m chat.ended", "2h csat.submitted user=ada"}, 1, 1, 0,
		},
		"the chat's ID is the person's ID": {[]string{"0s message.user as=7", "1m message.user user=7"}, 1, 1, 0},
		"a known person logs in": {
			[]string{"0s message.user user=ada chat=1", "2h message.user as=ada", "1m message.user user=ada"}, 2, 1, 1,
		},
		"a person logs in on a known device": {
			[]string{"0s message.user user=ada chat=1 device=mobile", "2h message.user as=ada", "1m message.user user=ada"}, 2, 1, 1,
		},
		"a person logs in on another device": {
			[]string{"0s message.user user=ada chat=1 device=mobile", "2h message.user as=ada device=tablet", "1m message.user user=ada"}, 2, 2, 1,
		},
		"a person logs in during every chat": {
			[]string{
				"0s message.user chat=1 as=ada", "1m message.user chat=1 user=ada", "2h message.user chat=2 as=ada",
				"1m message.user chat=2 user=ada", "2h message.user chat=3 as=ada", "1m message.user chat=3 user=ada",
			}, 3, 1, 2,
		},
		"a login after midnight": {
			[]string{"0s message.user user=ada chat=1", "14h55m chat.started as=ada", "10m message.user user=ada"}, 2, 1, 1,
		},
		"a visitor says thanks after the end": {[]string{"0s message.user as=7", "1s message.bot", "1m chat.ended", "1m message.user"}, 1, 1, 0},
		"a visitor asks again after the end, and logs in": {
			[]string{"0s message.user as=ada", "1s message.bot", "1m chat.ended", "1m message.user", "1s message.bot", "1m message.user user=ada"}, 2, 1, 1,
		},
		"a visitor comes back and logs in": {
			[]string{"0s message.user as=ada", "1m chat.ended", "10m message.user", "1m message.user user=ada"}, 2, 1, 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var named []string
			for _, line := range c.story {
				named = append(named, strings.Replace(line, " as=", " user=", 1))
			}
			_, want := tell(t, named)
			anonymous, got := tell(t, c.story)
			assert.Equal(t, c.chats, anonymous.total("bot_chats_started_total"), "chats")
			assert.Equal(t, c.users, anonymous.total("bot_users_active", `window="7d"`), "active users")
			assert.Equal(t, c.users, anonymous.total("bot_users_new_total"), "new users")
			assert.Equal(t, c.recontacted, anonymous.total("bot_chats_recontacted_total"), "repeat contacts")
			assert.Equal(t, want.metrics, got.metrics)
			assert.Equal(t, want.visits, got.visits)
		})
	}
}

func TestAnonymousUserIsActiveAtOnceAndNewWhenTheChatCloses(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s message.user bot=shop channel=web")
	assert.Equal(t, 1, c.total("bot_users_active", `window="1d"`))
	assert.Zero(t, c.total("bot_users_new_total"))
	c.say("1m chat.ended")
	assert.Equal(t, 1, c.total("bot_users_new_total"))
}

func TestAnonymousUserIsErasedByTheChatIDOrAfterALoginByTheUserID(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s message.user bot=shop channel=web chat=1")
	c.say("0s message.user bot=shop channel=web chat=2")
	c.say("0s message.user chat=2 user=ada")
	erase := c.set.Eraser()
	assert.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, erase("shop", []string{"web"}, "1"))
	assert.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1, Origins: 1}, erase("shop", []string{"web"}, "ada"))
	assert.Zero(t, erase("shop", []string{"web"}, "2"))
	assert.Zero(t, c.total("bot_users_active"))
}

func TestAnonymousUserIsForgottenAfterTheLongestWindowExceptOnAMessenger(t *testing.T) {
	for _, tc := range []struct {
		channel, user  string
		days, newUsers int
	}{
		{"web", "", 29, 1}, {"web", "", 30, 2}, {"web", " user=ada", 30, 1}, {"whatsapp", "", 30, 1},
		{"web", " user=7", 29, 1}, {"web", " user=7", 30, 2}, {"whatsapp", " user=7", 30, 1}, // The chat's ID is 7.
	} {
		t.Run(fmt.Sprint(tc), func(t *testing.T) {
			c := newCounter(t, collectors.Defaults())
			visit := func() {
				c.say("0s message.user bot=shop channel=" + tc.channel + tc.user)
				c.say("0s chat.ended")
			}
			visit()
			for range tc.days {
				c.say("24h custom chat= bot=shop channel=web")
			}
			c.restart()
			visit()
			assert.Equal(t, tc.newUsers, c.total("bot_users_new_total"))
			assert.Equal(t, 1, c.total("bot_users_active", `window="30d"`))
		})
	}
}

func TestUserWithTheIDOfAChatIsKeptOnlyIfTheIDIsPermanent(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	for _, line := range []string{
		"0s message.user channel=whatsapp chat=1 user=1",
		"0s message.user channel=web chat=2 user=2 device=mobile",
		"0s message.user channel=web chat=3 user=3",
		"0s message.user channel=web chat=4 user=4",
		"1m message.user channel=web chat=5 user=3",
		"2h message.user channel=web chat=4 user=4",
	} {
		c.say(line + " bot=shop")
	}
	c.restart()
	for range 31*24 + 1024 { // Each message sweeps one shard.
		c.say("1h custom chat= bot=shop channel=web")
	}
	erase := c.set.Eraser()
	assert.Equal(t, 1, erase("shop", []string{"whatsapp"}, "1").Users, "on a messenger")
	assert.Zero(t, erase("shop", []string{"web"}, "2"), "with one visit")
	assert.Equal(t, 1, erase("shop", []string{"web"}, "3").Users, "with another chat")
	assert.Equal(t, 1, erase("shop", []string{"web"}, "4").Users, "with another visit")
}

func TestAnonymousUserWhoNeverReturnsLeavesTheState(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s message.user bot=shop channel=web chat=1")
	c.say("0s message.user bot=shop channel=whatsapp chat=2")
	c.restart()
	for range 31 {
		c.say("24h custom chat= bot=shop channel=web")
	}
	for range 1024 { // Each message sweeps one shard.
		c.say("1h custom chat= bot=shop channel=web")
	}
	erase := c.set.Eraser()
	assert.Zero(t, erase("shop", []string{"web"}, "1"))
	assert.Equal(t, session.Erased{Users: 1, Persons: 1}, erase("shop", []string{"whatsapp"}, "2"))
}
