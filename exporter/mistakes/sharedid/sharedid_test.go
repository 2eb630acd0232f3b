package sharedid

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
)

// traffic describes chats in which the bot answers each user message. The ID functions get the
// numbers of the chat and of the turn; by default, they return unique IDs.
type traffic struct {
	chats, turns        int
	gap                 time.Duration // between two turns
	interleaved         bool          // all chats take their first turn, then all take their second turn, and so on
	chat, user, message func(chat, turn int) string
}

func constant(id string) func(int, int) string { return func(int, int) string { return id } }

// twoOfThree gives the same user to two of every three chats.
func twoOfThree(chat, _ int) string { return fmt.Sprint("u-", chat*(chat%3/2)) }

func (c traffic) problems() (found Problems) {
	var d Detector
	for n := range c.chats * c.turns {
		chat, turn := n/c.turns, n%c.turns
		if c.interleaved {
			chat, turn = n%c.chats, n/c.chats
		}
		id := func(f func(int, int) string, unique int) string {
			if f != nil {
				return f(chat, turn)
			}
			return fmt.Sprint("id-", unique)
		}
		e := event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: id(c.chat, chat), User: id(c.user, chat)}
		found |= d.Observe(&e, int64(n)*int64(c.gap))
		e.Kind, e.User, e.Message = event.MessageBot, "", id(c.message, n)
		for range 2 { // the response is streamed in two parts
			found |= d.Observe(&e, int64(n)*int64(c.gap))
		}
	}
	return found
}

func TestSharedIDsAreFoundFromTheirThresholds(t *testing.T) {
	for name, c := range map[string]struct {
		traffic
		want Problems
	}{
		"one user in concurrent chats":    {traffic{chats: 8, turns: 2, gap: time.Second, interleaved: true, user: constant("w1")}, SharedUser},
		"one user in a burst of chats":    {traffic{chats: 20, turns: 3, gap: time.Second, user: constant("w1")}, SharedUser},
		"one user in all chats":           {traffic{chats: 25, turns: 1, gap: 9 * time.Hour, user: constant("w1")}, SharedUser},
		"one user in most chats of a day": {traffic{chats: 37, turns: 1, gap: 20 * time.Minute, user: twoOfThree}, SharedUser},
		"one chat for all users":          {traffic{chats: 10, turns: 1, gap: time.Minute, chat: constant("c1")}, SharedChat},
		"a word as the message ID":        {traffic{chats: 5, turns: 1, gap: time.Minute, message: constant("fallback")}, SharedMessage},
		"a constant message ID":           {traffic{chats: 5, turns: 2, gap: time.Minute, message: constant("m-1")}, SharedMessage},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, c.problems())
			c.chats--
			require.Zero(t, c.problems(), "one chat fewer")
		})
	}
}

func TestSharedIDsAreFoundInHeavyTraffic(t *testing.T) {
	everyThird := func(chat, _ int) string { return fmt.Sprint("u-", chat*min(chat%3, 1)) }
	heavy := traffic{chats: 5000, turns: 2, gap: time.Millisecond, interleaved: true, user: everyThird, message: constant("m-1")}
	require.Equal(t, SharedUser|SharedMessage, heavy.problems())
}

func TestOrdinaryTrafficHasNoSharedIDs(t *testing.T) {
	for name, c := range map[string]traffic{
		"unique IDs":                 {chats: 1000, turns: 3, gap: time.Second, interleaved: true},
		"message sequence numbers":   {chats: 200, turns: 3, gap: time.Second, message: func(_, turn int) string { return fmt.Sprint(turn) }},
		"a developer with five tabs": {chats: 5, turns: 30, gap: time.Second, interleaved: true, user: constant("ada")},
		"three regular users":        {chats: 500, turns: 2, gap: time.Hour, user: func(chat, _ int) string { return fmt.Sprint(chat % 3) }},
		"a quiet bot's regular user": {chats: 200, turns: 1, gap: 6 * time.Hour, user: twoOfThree},
		"several group chats": {
			chats: 3, turns: 50, gap: time.Second, interleaved: true, user: func(_, turn int) string { return fmt.Sprint(turn) },
		},
	} {
		t.Run(name, func(t *testing.T) { require.Zero(t, c.problems()) })
	}
}

func TestSamplesAreLimitedAndMakeRoomForNewBots(t *testing.T) {
	var d Detector
	for i := range 2 * maxSamples {
		d.Observe(&event.Event{Kind: event.MessageUser, Bot: fmt.Sprint(i)}, 0)
	}
	require.Len(t, d.samples, maxSamples)
	d.Observe(&event.Event{Kind: event.MessageUser, Bot: "new"}, int64(resetInterval))
	require.Contains(t, d.samples, botChannel{bot: "new"})
}

// feed passes single messages to a Detector. Its methods return the problems of the last message.
type feed struct {
	Detector
	now   time.Duration
	chats int // number of generated chat IDs
}

func (f *feed) send(e event.Event) Problems { return f.Observe(&e, 1e18+int64(f.now)) }

func (f *feed) write(chat, user any) Problems {
	return f.send(event.Event{Kind: event.MessageUser, Chat: fmt.Sprint(chat), User: fmt.Sprint(user)})
}

// start starts n chats, each after a pause. If user is empty, each chat has its own user.
func (f *feed) start(n int, user string, pause time.Duration) (last Problems) {
	for range n {
		f.now += pause
		f.chats++
		last = f.write(f.chats, cmp.Or(user, fmt.Sprint(f.chats)))
	}
	return last
}

// Each case has a parameter, and gives the values on both sides of its threshold.
func TestEachRuleAppliesExactlyFromItsThreshold(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		want            Problems
		found, notFound int64
		run             func(f *feed, n int64) Problems
	}{
		"a chat is active for ten minutes": {SharedUser, -1, 0, func(f *feed, n int64) Problems {
			f.start(19, "ada", 0)
			return f.start(1, "ada", 10*time.Minute+time.Duration(n))
		}},
		"events can be out of order": {SharedUser, 1, 0, func(f *feed, n int64) Problems {
			f.start(19, "ada", 0)
			return f.start(1, "ada", -10*time.Minute+time.Duration(n))
		}},
		"activity counts from the last message": {SharedUser, 20, 19, func(f *feed, n int64) Problems {
			f.start(20, "ada", time.Hour)
			f.now += time.Hour
			f.chats = 0
			return f.start(int(n), "ada", 0)
		}},
		"more than half of the chats": {SharedUser, 24, 25, func(f *feed, n int64) Problems {
			f.start(int(n), "", 0)
			return f.start(25, "ada", time.Minute)
		}},
		"half of the chats within a day": {SharedUser, -1, 0, func(f *feed, n int64) Problems {
			f.start(10, "", 0)
			f.start(24, "ada", 0)
			return f.start(1, "ada", day+time.Duration(n))
		}},
		"90% of the chats in any period": {SharedUser, 27, 26, func(f *feed, n int64) Problems {
			f.start(3, "", 0)
			return f.start(int(n), "ada", day)
		}},
		"a chat stops being interleaved after a pause": {SharedUser, -1, 0, func(f *feed, n int64) (last Problems) {
			for _, pause := range []time.Duration{0, 0, 10*time.Minute + time.Duration(n)} {
				f.now += pause
				f.chats = 0
				last = f.start(8, "ada", 0)
			}
			return last
		}},
		"a chat stays interleaved while the user writes in it": {SharedUser, 8, 7, func(f *feed, n int64) Problems {
			for i := range 2 * n {
				f.write(i%n, "ada")
			}
			return f.write(n-1, "ada")
		}},
		"joining the chat of another user is no return": {SharedUser, 0, 1, func(f *feed, n int64) Problems {
			f.write(0, n)
			f.start(7, "0", 0)
			f.chats = -1
			return f.start(8, "0", 0)
		}},
		"only distinct users of a chat count": {SharedChat, 10, 9, func(f *feed, n int64) (last Problems) {
			for i := range int64(30) {
				last = f.write("c", i%n)
			}
			return last
		}},
		"a chat has most messages since it started": {SharedChat, 10, 11, func(f *feed, n int64) Problems {
			f.start(30, "", 0)
			for user := range 9 {
				f.write("c", user)
				f.send(event.Event{Kind: event.MessageBot, Chat: "c"})
			}
			f.start(int(n), "", 0)
			return f.write("c", "ada")
		}},
		"the sample has 64 chats": {SharedUser, 44, 45, func(f *feed, n int64) Problems {
			f.start(int(n), "", 0)
			return f.start(20, "ada", 0)
		}},
		"a chat is held for two minutes after it was added": {SharedUser, 0, -1, func(f *feed, n int64) Problems {
			f.start(64, "", 0)
			f.now = 2*time.Minute + time.Duration(n)
			f.write(1, 1)
			return f.start(20, "ada", 0)
		}},
		"a replaced chat loses its user": {SharedUser, 6, 7, func(f *feed, n int64) Problems {
			f.start(64, "ada", day)
			for i := range n {
				f.send(event.Event{Kind: event.MessageBot, Chat: fmt.Sprint("new", i)})
			}
			return f.write(64, "ada")
		}},
		"a reused message ID affects over a third of the chats": {SharedMessage, 9, 10, func(f *feed, n int64) Problems {
			f.start(int(n), "", 0)
			reply := event.Event{Kind: event.MessageBot, Message: "m-1"}
			return f.inFiveChats(reply, event.Event{Kind: event.MessageUser}, reply)
		}},
		"there are 200 samples": {SharedUser, 199, 200, func(f *feed, n int64) Problems {
			f.useChannels(int(n))
			return f.start(20, "ada", 0)
		}},
		"full samples are discarded after an hour": {SharedUser, 0, -1, func(f *feed, n int64) Problems {
			f.useChannels(200)
			f.now = time.Hour + time.Duration(n)
			return f.start(20, "ada", 0)
		}},
		"samples are kept while there is room": {SharedUser, 199, 200, func(f *feed, n int64) Problems {
			f.start(24, "ada", day)
			f.useChannels(int(n))
			return f.start(1, "ada", 0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, c.run(&feed{}, c.found))
			require.Zero(t, c.run(&feed{}, c.notFound))
		})
	}
}

func (f *feed) useChannels(n int) {
	for i := range n {
		f.send(event.Event{Kind: event.MessageUser, Channel: fmt.Sprint(i)})
	}
}

func (f *feed) inFiveChats(events ...event.Event) (last Problems) {
	for i := range 5 {
		for _, e := range events {
			e.Chat = fmt.Sprint("c-", i)
			last = f.send(e)
		}
	}
	return last
}

func TestOnlyWordsAndReusedMessageIDsAreSuspicious(t *testing.T) {
	user := func(id string) event.Event { return event.Event{Kind: event.MessageUser, Message: id} }
	bot := func(id string) event.Event { return event.Event{Kind: event.MessageBot, Message: id} }
	operator := func(id string) event.Event { return event.Event{Kind: event.MessageOperator, Message: id} }
	for name, c := range map[string]struct {
		events []event.Event
		want   Problems
	}{
		"two letters":             {[]event.Event{bot("ok")}, SharedMessage},
		"punctuation":             {[]event.Event{user("a/b:c")}, SharedMessage},
		"one letter":              {[]event.Event{bot("a")}, 0},
		"lowest digit":            {[]event.Event{bot("0m")}, 0},
		"highest digit":           {[]event.Event{bot("m9")}, 0},
		"campaign":                {[]event.Event{{Kind: event.MessageBot, Message: "sale", Proactive: true}}, 0},
		"not a message":           {[]event.Event{{Kind: event.FeedbackGiven, Message: "ok"}}, 0},
		"reused by the user":      {[]event.Event{user("1"), bot(""), user("1")}, SharedMessage},
		"reused by a human agent": {[]event.Event{operator("1"), user(""), operator("1")}, SharedMessage},
		"streamed":                {[]event.Event{bot("1"), bot("1")}, 0},
		"used by two senders":     {[]event.Event{user("1"), bot("1")}, 0},
		"not consecutive":         {[]event.Event{bot("1"), bot(""), user(""), bot("1")}, 0},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, new(feed).inFiveChats(c.events...)) })
	}
	var f feed
	f.start(50, "", 0)
	require.Equal(t, SharedMessage, f.inFiveChats(bot("ok")), "a word needs no share of the chats")
}

func TestOneEventCanRevealSeveralProblems(t *testing.T) {
	var f feed
	f.start(15, "ada", 0)
	require.Equal(t, SharedUser|SharedMessage, f.inFiveChats(event.Event{Kind: event.MessageUser, User: "ada", Message: "text"}))
}

func TestBacklogIsJudgedByEventTime(t *testing.T) {
	var f feed
	for i := range int64(20) {
		e := event.Event{Kind: event.MessageUser, Chat: fmt.Sprint(i), User: "ada", HasTime: true, Time: i * int64(time.Minute)}
		require.Zero(t, f.send(e))
	}
}

func TestEachProblemIsDescribedAndExplainedByItsOwnField(t *testing.T) {
	require.Equal(t, [...]Problems{SharedUser, SharedChat, SharedMessage}, All)
	for problem, want := range map[Problems]lint.Finding{
		SharedUser: {Field: "data.user", Text: "has the same value in more chats than one person is likely to have, so it is probably a " +
			"placeholder, and everyone with this ID is counted as one user; send each person's own ID, or the chat ID if the person is unknown"},
		SharedChat: {Field: "data.chat", Text: "has the same value for many users, so their conversations are counted as one chat; " +
			"give each conversation its own ID"},
		SharedMessage: {Field: "data.message", Text: "has the same value in many chats, and consecutive messages with the same value are " +
			"counted as one message; data.message is the ID of the message, not its text or type, so give each message its own ID"},
	} {
		require.Equal(t, want, problem.Finding())
		require.True(t, problem.ExplainedBy([]lint.BadID{{Field: "data.bot"}, {Field: want.Field}}))
		require.False(t, problem.ExplainedBy([]lint.BadID{{Field: "data.bot"}}))
	}
}
