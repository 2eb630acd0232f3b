package chatsample

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// splitTally finds chats whose events are divided between bots or channels. An equal chat ID alone proves nothing, because bots may
// each number their chats from 1, and a phone number is the same on several channels. One part must have what the other part lacks.
type splitTally struct {
	own   tallies[pair, kindCounts] // the parts that have user messages
	links tallies[[2]pair, link]    // keyed by the pair that has the user's messages, and the other pair
}

// link counts the chat IDs that two pairs have in common.
type link struct {
	separate int        // both parts are chats of their own
	strays   kindCounts // only the other part has the kind
}

func (t splitTally) add(parts []part) {
	for _, home := range parts {
		if !home.kinds.has(event.MessageUser) {
			continue
		}
		t.own.of(home.pair.Value()).add(home.kinds)
		for _, other := range parts {
			if other.pair == home.pair || other.deliberate || home.deliberate {
				continue
			}
			key := [2]pair{home.pair.Value(), other.pair.Value()}
			standsAlone := home.kinds.has(event.MessageBot) || key[0].bot != key[1].bot
			if standsAlone && other.kinds.has(event.MessageUser) {
				t.links.of(key).separate++
			} else {
				t.links.of(key).strays.add(other.kinds &^ home.kinds)
			}
		}
	}
}

func (t splitTally) problems() (list []Problem) {
	for key, l := range t.links {
		home, other := key[0], key[1]
		kinds := kindsWhere(func(k event.Kind) bool {
			n := l.strays[k]
			isSystematic := n > t.own[home][k] || t.own[other] == nil
			return isSystematic && n >= minSplitChats && n > 10*l.separate
		})
		if kinds == "" {
			continue
		}
		field, value := "channel", other.channel
		if home.bot != other.bot {
			field, value = "bot", other.bot
		}
		text := fmt.Sprintf("chats on channel %s are split, because their events of type %s have the %s %s; "+
			"use the same bot and channel throughout a chat, or let a mapping leave them out, so that the events inherit them",
			home.channel, kinds, field, value)
		list = append(list, Problem{Bot: home.bot, Text: text, split: key})
	}
	return list
}
