package reference

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// QuietStories generates the same kind of conversations as Stories and DeskStories, but with perfect delivery.
// Every event is stored at its event time, and each chat has a single user. users[i] is the user of
// messages[i]. Long gaps are filled with empty [Tick] messages, so that they do not look like clock
// jumps.
func QuietStories(seed int64, lines int) (messages []Message, users []string) {
	s := newStories(seed)
	s.generate(lines / 2)
	events := s.generateForDesk(lines)
	slices.SortStableFunc(events, func(a, b storyEvent) int { return a.at.Compare(b.at) })
	clock := events[0].at
	for i, ev := range events {
		for ; ev.at.Sub(clock) > 20*time.Hour; clock = clock.Add(20 * time.Hour) {
			messages = append(messages, Tick(clock.Add(20*time.Hour)))
			users = append(users, "")
		}
		clock = ev.at
		data := ev.data.without("env")
		for j, one := range data {
			if one.name == "chat" {
				data[j].value = strings.TrimSuffix(one.value, `"`) + "-" + ev.user + `"`
			}
		}
		line := members{
			{"specversion", `"1.0"`}, {"id", quote(fmt.Sprint("e", i))}, {"source", `"s"`}, {"type", quote("bot." + ev.kind)},
			{"time", quote(ev.at.Format(time.RFC3339Nano))}, {"data", data.json()},
		}
		messages = append(messages, Message{Stored: ev.at, Payload: line.line()})
		users = append(users, ev.user)
	}
	return messages, users
}

// Tick returns an empty message that only advances stream time.
func Tick(stored time.Time) Message {
	return Message{Stored: stored, Header: map[string][]string{TickHeader: {"1"}}}
}
