package session

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// This file reads version 1. It had no persons, and no ratings and votes beyond the open chat: these begin anew.

// former is a user of version 1: four hours, whose upper bytes hold the group in another order.
func (u *user) former() user {
	last := sharedHour(u.last)
	now := *u
	now.last = last.hour()*60 + 59
	now.setGroup(last.upper() | u.first.upper()<<8 | u.returned.upper()<<16)
	return now
}

// formerChat is an open chat of version 1.
type formerChat struct {
	key, user                        table.Key
	start, last, unanswered, waiting int64
	messages                         uint32
	positive, negative               uint32
	device, browser                  name
	pair                             metric.Pair
	flags                            uint64
}

// flags of version 1
const (
	formerUnanswered = 1 << iota
	formerWaiting
	formerRequested
	formerFallback
	formerOperatorButton
)

func getFormerChat(r *codec.Reader, c *formerChat) {
	if c.key = (table.Key{Hi: r.Word(), Lo: r.Word()}); c.key == (table.Key{}) { // free
		return
	}
	c.user = table.Key{Hi: r.Word(), Lo: r.Word()}
	c.start, c.last, c.unanswered, c.waiting = r.Int(), r.Int(), r.Int(), r.Int()
	c.messages = uint32(r.Uint())
	_, _ = r.Uint(), r.Uint() // ratings
	c.positive, c.negative = uint32(r.Uint()), uint32(r.Uint())
	c.device, c.browser, c.pair = name(r.Uint()), name(r.Uint()), metric.Pair(r.Uint())
	c.flags = r.Uint()
	_ = r.Uint() // timeout
}

// loadFormerChats goes on with the open chats. Each was counted as started when it was opened.
func (t *State) loadFormerChats(r *codec.Reader) {
	var slab table.Slab[formerChat]
	slab.Restore(r, getFormerChat)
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
		now := t.chats.Edit(t.chats.Add(c.key.Hi))
		t.chats.opened++
		*now = chat{
			user: c.user, start: min(c.start, c.last), last: c.last, touched: min(c.last, t.clock), unanswered: c.unanswered,
			handover: pending{at: c.waiting}, requested: c.waiting, messages: c.messages, session: t.chats.opened, positive: c.positive,
			negative: c.negative,
			device:   c.device, browser: c.browser, pair: c.pair, flags: flagStarted | flagNextBegins,
			class: t.chats.classes[strings.ToLower(channel)],
		}
		for flag, flags := range map[uint64]chatFlags{
			formerUnanswered:     flagUnanswered,
			formerWaiting:        flagWaiting | flagTakeover,
			formerRequested:      flagRequested | flagEscalated,
			formerFallback:       flagFallback | flagLastFallback,
			formerOperatorButton: flagOperatorButton,
		} {
			now.set(flags, c.flags&flag != 0)
		}
		now.set(flagUserSession, t.chats.userSessions[strings.ToLower(channel)])
	}
}
