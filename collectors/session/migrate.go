package session

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// This file reads checkpoint version 1. That version had no person records, which hold the data
// that a user's devices share. It also kept ratings only within open chats. The tables of persons
// and ratings therefore start empty after an upgrade.

// fromV1 converts a user record from checkpoint version 1 to the current layout. Version 1 stored
// the last activity as an hour instead of a minute. It also kept the group index in the top bytes
// of the first three fields instead of the last three.
func (u *user) fromV1() user {
	last := packedHour(u.last)
	converted := *u
	converted.last = last.hour()*60 + 59
	converted.setGroup(last.upper() | u.first.upper()<<8 | u.returned.upper()<<16)
	return converted
}

// legacyChat is an open chat in version 1.
type legacyChat struct {
	key, user                        table.Key
	start, last, unanswered, waiting int64
	messages                         uint32
	positive, negative               uint32
	device, browser                  name
	pair                             metric.Pair
	flags                            uint64
}

// Chat flags in version 1.
const (
	legacyUnanswered = 1 << iota
	legacyWaiting
	legacyRequested
	legacyFallback
	legacyOperatorButton
)

func getLegacyChat(r *codec.Reader, c *legacyChat) {
	c.key = (table.Key{Hi: r.Word(), Lo: r.Word()})
	if c.key == (table.Key{}) { // unused record
		return
	}
	c.user = table.Key{Hi: r.Word(), Lo: r.Word()}
	c.start = r.Int()
	c.last = r.Int()
	c.unanswered = r.Int()
	c.waiting = r.Int()
	c.messages = uint32(r.Uint())
	_, _ = r.Uint(), r.Uint() // skip two fields about ratings, which are no longer used
	c.positive = uint32(r.Uint())
	c.negative = uint32(r.Uint())
	c.device = name(r.Uint())
	c.browser = name(r.Uint())
	c.pair = metric.Pair(r.Uint())
	c.flags = r.Uint()
	_ = r.Uint() // skip the timeout, which is now derived from the channel
}

// loadLegacyChats converts the open chats of version 1. They are all marked as started, because
// version 1 counted a chat as started when it opened.
func (t *State) loadLegacyChats(r *codec.Reader) {
	var slab table.Slab[legacyChat]
	slab.Restore(r, getLegacyChat)
	for i, used := range slab.Used() {
		if !used || r.Err() != nil {
			continue
		}
		c := slab.At(uint32(i))
		if c.key.Hi == 0 || t.chats.Get(c.key.Hi) != 0 || int(c.pair) >= t.pairs.Len() {
			r.Fail()
			return
		}
		_, channel := t.pairs.Labels(c.pair)
		converted := t.chats.Edit(t.chats.Add(c.key.Hi))
		t.chats.opened++
		*converted = chat{
			user: c.user, start: min(c.start, c.last), last: c.last, touched: min(c.last, t.clock), unanswered: c.unanswered,
			handover: pending{at: c.waiting}, requested: c.waiting, messages: c.messages, session: t.chats.opened, positive: c.positive,
			negative: c.negative,
			device:   c.device, browser: c.browser, pair: c.pair, flags: flagStarted | flagNewReply,
			class: t.chats.classes[strings.ToLower(channel)],
		}
		for flag, flags := range map[uint64]chatFlags{
			legacyUnanswered:     flagUnanswered,
			legacyWaiting:        flagWaiting | flagTakeover,
			legacyRequested:      flagRequested | flagEscalated,
			legacyFallback:       flagFallback | flagLastFallback,
			legacyOperatorButton: flagOperatorButton,
		} {
			converted.set(flags, c.flags&flag != 0)
		}
		converted.set(flagUserSession, t.chats.userSessions[strings.ToLower(channel)])
	}
}

// assignOpenChats assigns the open chats to their users, in the order in which the chats started.
// It is needed after loading a checkpoint from a release up to 0.4.0. That release has already
// compared each open chat with the user's last closed chat, so those repeat contacts are not
// counted again.
func (t *State) assignOpenChats() {
	var open []uint32
	for i, used := range t.chats.Used() {
		if used && t.chats.At(uint32(i)).hasPerson() {
			open = append(open, uint32(i))
		}
	}
	slices.SortFunc(open, func(i, j uint32) int {
		a, b := t.chats.At(i), t.chats.At(j)
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.session, b.session))
	})
	for _, i := range open { // an index may be left over from before a rollback
		if p, ok := t.users.persons.Get(t.chats.At(i).user); ok && p.lastChat != 0 {
			stored, _ := t.users.persons.Put(t.chats.At(i).user)
			stored.lastChat = 0
		}
	}
	for _, i := range open {
		t.assignPerson(i, t.chats.At(i).user, t.chats.At(i).last)
	}
}

// LastSeen calls f for each hour in which some user was last seen. It passes the user's (bot,
// channel) pair and the start of the hour in Unix nanoseconds. Only the hours that are kept for the
// rolling windows are available.
func (t *State) LastSeen(f func(metric.Pair, int64)) {
	for i := range t.users.groups {
		for _, h := range t.users.groups[i].active.hours {
			if h.n > 0 {
				f(t.users.groups[i].pair, int64(h.hour-1)*nanosPerHour)
			}
		}
	}
}
