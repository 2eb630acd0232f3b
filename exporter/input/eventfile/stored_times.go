package eventfile

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Clock gives each message in a file a stored time, which is the time at which a NATS stream would
// have stored it. It also detects missing or unsorted timestamps. The zero value is ready to use.
type Clock struct {
	last, first, latest int64 // previous, minimum and maximum timestamp, in Unix nanoseconds

	messages, veryLate      uint64
	untimed, leadingUntimed uint64  // events without a time, and how many of them precede the first timestamp
	totalLag                float64 // sum of each message's lag behind the maximum timestamp so far, in nanoseconds
}

// maxDisorder limits how far out of order a file may be. An event that is older than an earlier
// event in the file by more than this causes a warning.
const maxDisorder = int64(time.Hour)

// Warnings describes the problems with the file's timestamps, in one sentence each.
func (c *Clock) Warnings() (list []string) {
	if text := c.OrderWarning(); text != "" {
		list = append(list, text)
	}
	return append(list, c.MissingTimeWarnings()...)
}

// MissingTimeWarnings is like Warnings, but leaves out the order of the events.
func (c *Clock) MissingTimeWarnings() (list []string) {
	text := fmt.Sprintf("events without a time (%d of %d) are counted at the time of the preceding event", c.untimed, c.messages)
	switch {
	case c.untimed == 0:
	case c.latest == 0:
		list = append(list, "no event has a time, so the events cannot be assigned to any period; set the time attribute "+
			"on every event")
	case c.leadingUntimed > 0:
		list = append(list, fmt.Sprintf("%s, except at the start of the file, where they belong to no period (%d); set the "+
			"time attribute on every event",
			text, c.leadingUntimed))
	default:
		list = append(list, text+"; set the time attribute on every event")
	}
	return list
}

// OrderWarning returns a warning if the file is not sorted by time, or "" if it is. The order
// matters because an event that follows a newer event is counted at the newer event's time.
//
// It warns if any message lags more than an hour behind an earlier one, or if the file is shuffled.
func (c *Clock) OrderWarning() string {
	switch {
	case c.veryLate > 0:
		return fmt.Sprintf("events that are more than an hour older than a preceding event (%d in this file) are counted "+
			"at the time of that event; sort the file by time", c.veryLate)
	case c.IsShuffled():
		return "the events are not sorted by time, so they are counted in file order; sort the file by time"
	}
	return ""
}

// IsShuffled reports whether the messages lag behind the newest earlier message by more than a tenth of the file's time span, on
// average. In a reversed or shuffled file, the average lag is half of that span. In a file that was written as events arrived, it is
// close to zero.
func (c *Clock) IsShuffled() bool {
	span := float64(c.latest - c.first)
	return span > float64(time.Second) && c.totalLag > span*float64(c.messages)/10
}

// Stored returns the stored time of the next message in Unix nanoseconds. If the file does not
// provide a stored time, it uses the event's time. If that is missing too, it uses the time of the
// previous message, which may belong to another chat, and marks a reply as [event.Event.Untimed].
func (c *Clock) Stored(m Message, e *event.Event, reject *event.Reject) int64 {
	c.messages++
	switch {
	case m.Stored != 0:
		c.last = m.Stored
	case reject == nil && e.HasTime:
		c.last = e.Time
	default:
		if reject == nil && !e.IsTick() {
			e.Untimed = e.Kind == event.MessageBot || e.Kind == event.MessageOperator || e.Kind == event.HandoverAccepted
			c.untimed++
			if c.latest == 0 {
				c.leadingUntimed++
			}
		}
		return c.last
	}
	if c.latest == 0 {
		c.first = c.last
	}
	if c.last < c.latest-maxDisorder {
		c.veryLate++
	}
	c.first = min(c.first, c.last)
	c.latest = max(c.latest, c.last)
	c.totalLag += float64(c.latest - c.last)
	return c.last
}
