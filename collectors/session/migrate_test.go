package session

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// putLegacyChat writes a chat in the format of version 1.
func putLegacyChat(w *codec.Writer, c *legacyChat) {
	for _, v := range []uint64{c.key.Hi, c.key.Lo, c.user.Hi, c.user.Lo} {
		w.Word(v)
	}
	for _, v := range []int64{c.start, c.last, c.unanswered, c.waiting} {
		w.Int(v)
	}
	for _, v := range []uint64{uint64(c.messages), 7, 7, uint64(c.positive), uint64(c.negative), 0, 0, uint64(c.pair), c.flags, 7} {
		w.Uint(v)
	}
}

// legacyState restores a State from a version 1 checkpoint that contains the given chats and one
// user. The user was last seen in the hour that contains the given time.
func legacyState(t *testing.T, clock time.Time, list map[string]legacyChat) *State {
	t.Helper()
	pairs := metric.NewPairs(10, 10)
	pairs.Origin = 1
	pairs.Intern("shop", "web", 1)
	pairs.Intern("shop", "whatsapp", 1)
	state, hour := New(Defaults(), pairs), hourOf(clock.UnixNano())
	user := state.hash.identity(state.hash.hash('u', "shop", "web", "ada"), 1, 1)

	small := codec.NewWriter(nil)
	small.Int(clock.UnixNano())
	for range 2 { // devices and browsers
		small.Uint(1)
		small.String(unknown)
	}
	// Write the remaining fields in the order that loadSmall reads them: empty lists of names and
	// agents, the current hour, the cleanup position, one group with one active user, and the
	// cohorts of both channels. The user counts as new on the web channel.
	for _, v := range []uint64{0, 0, uint64(hour), 0, 0, 1, 0, 1, 1, 1, uint64(hour), 1, 2, 1, uint64(hour), 1, 0, 0, 0, 0, 0} {
		small.Uint(v)
	}
	small.Int(EndOfDay(clock).UnixNano())
	small.Uint(0)

	var users table.Map[userV1]
	u, _ := users.Put(user)
	*u = userV1{uint64(hour) | uint64(hour)<<32, 0}
	var days table.Map[uint32]
	var chats table.Slab[legacyChat]
	for id, c := range list {
		c.key = state.hash.hash('c', "shop", "web", id)
		*chats.Edit(chats.New()) = c
	}
	var dedup table.Recent
	sections := map[string]func(*codec.Writer){
		"session":       func(w *codec.Writer) { w.Raw(small.Bytes()) },
		"session.users": users.Freeze(func(w *codec.Writer, u *userV1) { w.Word(u[0]); w.Word(u[1]) }),
		"session.days":  days.Freeze(nil), "session.chats": chats.Freeze(putLegacyChat), "session.dedup": dedup.Freeze(),
	}
	require.NoError(t, state.Restore(func(name string, _ uint64, get func(*codec.Reader)) error {
		if sections[name] == nil {
			return codec.ErrMissingSection
		}
		w := codec.NewWriter(nil)
		sections[name](w)
		r := codec.NewVersionReader(1, w.Bytes())
		get(r)
		return r.Close()
	}))
	return state
}

// userV1 is a user in version 1. It holds the hours of the last activity, first visit, last return
// and last handover request.
type userV1 [2]uint64

func TestVersion1ChatsContinueAfterRestore(t *testing.T) {
	clock := time.Date(2026, 3, 2, 9, 30, 0, 0, time.UTC)
	at := func(minutes int) int64 { return clock.Add(time.Duration(minutes) * time.Minute).UnixNano() }
	state := legacyState(t, clock, map[string]legacyChat{
		"asked":    {start: at(-20), last: at(-10), waiting: at(-15), messages: 2, flags: legacyWaiting | legacyRequested},
		"ticket":   {start: at(-20), last: at(-9), messages: 1, flags: legacyRequested},
		"question": {start: at(-8), last: at(-8), unanswered: at(-8), messages: 1, positive: 2, negative: 1, flags: legacyUnanswered},
		"fallback": {start: at(-9), last: at(-7), messages: 3, flags: legacyFallback},
		"button":   {start: at(-7), last: at(-6), messages: 1, flags: legacyOperatorButton},
		"quiet":    {start: at(-5), last: at(-5)},
		"away":     {start: at(-65), last: at(-60), pair: 1},
	})
	require.Equal(t, []float64{6, 1}, state.OpenChats(nil, 0))
	require.Equal(t, []float64{1, 0}, state.Waiting(nil, 0))
	require.Equal(t, []float64{900, 0}, state.OldestWait(nil, 0))
	for _, c := range []Cohort{CohortNew, CohortReturning, CohortRequestedHandover} {
		require.EqualValues(t, map[Cohort]int{CohortNew: 1}[c], state.CohortSize(0, c, 0, 0), c)
	}

	apply := func(kind event.Kind, chat, user string) Fact {
		e := event.Event{Kind: kind, Bot: "shop", Channel: "web", Chat: chat, User: user, Via: event.ViaTicket, Input: event.InputText}
		return *state.Apply(&e, state.Clock())
	}
	seen := apply(event.MessageUser, "quiet", "ada")
	require.False(t, seen.NewUser, "the user was restored")
	require.False(t, seen.IsReturnVisit, "the visit continues")
	require.Equal(t, NotStarted, seen.Initiator, "the chat had already started")
	answer := apply(event.MessageBot, "question", "")
	require.True(t, answer.IsFirstAnswer)
	require.Equal(t, int64(8*time.Minute), answer.Response)
	require.Equal(t, event.CauseAfterFallback, apply(event.HandoverRequested, "fallback", "").Cause)
	require.Equal(t, event.CauseOperatorButton, apply(event.HandoverRequested, "button", "").Cause)
	require.False(t, apply(event.HandoverRequested, "ticket", "").FirstRequest)

	closed := []string{}
	for _, minutes := range []int{29, 30, 229, 230, 23*60 - 1, 23 * 60} {
		if f := state.Advance(at(minutes)); f != nil {
			for _, c := range f.Closed {
				closed = append(closed, fmt.Sprintf("%d: after %02d, %s, %d messages, %s, unanswered %t", minutes, c.Duration/nanosPerMinute, c.Outcome,
					c.Messages, c.Mix, c.Unanswered))
			}
		}
	}
	require.ElementsMatch(t, []string{
		"30: after 05, abandoned, 1 messages, none, unanswered false",
		"30: after 07, escalated, 1 messages, none, unanswered false",
		"30: after 08, contained, 1 messages, more_positive, unanswered false",
		"30: after 09, escalated, 3 messages, none, unanswered false",
		"30: after 20, escalated, 1 messages, none, unanswered false",
		"230: after 10, escalated, 2 messages, none, unanswered true",   // the timeout after a takeover request is four hours
		"1380: after 05, unengaged, 0 messages, none, unanswered false", // the timeout on WhatsApp is one day
	}, closed)
}

// Checkpoint version 3 must still load, although its records differ from version 4. A rating took
// two bits instead of three, a person had no last chat, and a chat had no last message IDs.
func TestVersion3RecordsAreDecoded(t *testing.T) {
	state := New(Defaults(), metric.NewPairs(1, 1))
	state.name("phone")
	state.name("Firefox")
	state.agents.Admit("faq")
	w := codec.NewWriter(nil)
	w.Uint(9) // session
	w.Uint(1<<4 | uint64(event.KindWorkflow)<<2 | uint64(event.Neutral))
	w.Word(500<<(2*nameBits) | 1<<nameBits | 2)
	last := chat{user: id(1), start: 1, last: 2, session: 3, messages: 4, flags: flagStarted, lastMessage: [3]uint32{7, 8, 9}}
	putChatV5(w, &last)

	r := codec.NewVersionReader(3, w.Bytes())
	var m ratedMessage
	var p person
	var c chat
	state.getRatedMessageV3(r, &m)
	state.getPersonProfile(r, &p)
	getChatV5(r, &c)
	require.NoError(t, r.Err())
	require.Equal(t, ratedMessage{9, packRating(1, event.KindWorkflow, event.Neutral)}, m)
	require.Equal(t, person{seen: 500, device: 1, browser: 2}, p)
	last.lastMessage = [3]uint32{}
	require.Equal(t, last, c)
}

// putChatV5 writes a chat as releases up to 0.12.0 did.
func putChatV5(w *codec.Writer, c *chat) {
	w.Uint(uint64(c.session))
	w.Word(c.user.Hi)
	w.Word(c.user.Lo)
	for _, v := range []int64{c.start, c.last, c.touched, c.unanswered, c.answer, 7, c.handover, 7, c.requested} {
		w.Int(v)
	}
	for _, v := range []uint64{uint64(c.messages), 0, 0, 0, 0, 0, uint64(c.pair), uint64(c.flags), uint64(c.class), 7, 8, 9} {
		w.Uint(v)
	}
}
