package eventfile

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Clock says when the messages of a file count as stored. The zero value is for the first message.
type Clock struct {
	last, first, latest int64 // of the messages with a time

	messages, old  uint64
	untimed, early uint64  // without a time, and of them those before the first with one
	behind         float64 // how long before the latest one all messages are, added up
}

// late is by how much events may come after later ones before their file is taken for one that is not in order.
const late = int64(time.Hour)

// Doubts says what is wrong with the times of a file, one sentence each.
func (c *Clock) Doubts() (list []string) {
	if text := c.Unsorted(); text != "" {
		list = append(list, text)
	}
	switch text := fmt.Sprintf("events without a time: %d of %d; they count as of the one before them", c.untimed, c.messages); {
	case c.untimed == 0:
	case c.latest == 0:
		list = append(list, "no event has a time, so no period has any of them; give each event its time")
	case c.early > 0:
		list = append(list, fmt.Sprintf("%s, and those before the first time (%d) in no period; give each event its time", text, c.early))
	default:
		list = append(list, text+"; give each event its time")
	}
	return list
}

// Unsorted says whether many messages, or some by a lot, are older than one before them. They are folded at the time of
// that one. In a file that is newest first or not sorted at all, they are older by half of the time that it spans; in one
// that was written as events came, hardly.
func (c *Clock) Unsorted() string {
	switch span := float64(c.latest - c.first); {
	case c.old > 0:
		return fmt.Sprintf("%d events are more than an hour older than one before them, and count as if they had come then; sort the file by "+
			"time", c.old)
	case span > float64(time.Second) && c.behind > span*float64(c.messages)/10:
		return "the events are not in the order of their times, and count in the order of the file; sort it by time"
	}
	return ""
}

// Stored returns the stored time of the next message in Unix nanoseconds. Where the file has none, it is the time of the
// event, and without one that of the message before.
func (c *Clock) Stored(m Message, e *event.Event, reject *event.Reject) int64 {
	c.messages++
	switch {
	case m.Stored != 0:
		c.last = m.Stored
	case reject == nil && e.HasTime:
		c.last = e.Time
	default:
		if reject == nil && !e.IsTick() {
			c.untimed++
			if c.latest == 0 {
				c.early++
			}
		}
		return c.last
	}
	if c.latest == 0 {
		c.first = c.last
	}
	if c.last < c.latest-late {
		c.old++
	}
	c.first, c.latest = min(c.first, c.last), max(c.latest, c.last)
	c.behind += float64(c.latest - c.last)
	return c.last
}
