package chats

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Membership records the segment of a chat, as indexes into Reader.Values. Any event of the chat can
// set the segment, so the values are final only when all events have been read.
//
// If a short idle timeout splits a chat that the metrics count as one, the parts share a Membership.
type Membership struct {
	// Counted is the segment under which the metrics count the chat. It is the first segment that an
	// event reports while the chat is open.
	Counted uint32

	named     uint32 // the first segment that any event reports, even before the chat opens or after it ends
	unmatched int    // events that are not yet included in Reader.Matched
	resumable int64  // time until which the metrics keep the chat open, in Unix nanoseconds; see Reader.paused
}

// OfEvents returns the segment to which the chat's calls and ratings belong. Unlike Counted, it is
// also set if only an event outside the open chat has a segment, such as a late CSAT rating.
func (m *Membership) OfEvents() uint32 { return cmp.Or(m.Counted, m.named) }

// Selects reports whether the segment with the given ID passes the Segment filter.
func (r *Reader) Selects(segment uint32) bool {
	return r.Segment == "" || r.Values[segment].Name == r.Segment
}

// Segments returns the sorted names of the segments that occur in the selected bots and channels.
func (r *Reader) Segments() (names []string) {
	for _, v := range r.Values {
		if v.Dimension == Segment {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}

// trackSegment updates the Membership of an event's chat.
func (r *Reader) trackSegment(c *Chat, f *session.Fact) {
	open := f.Session != 0 || f.Kind.Has(event.Standalone) && f.ChatSegment != ""
	if m := r.paused[c.key]; m != nil {
		resumed := f.At < m.resumable
		if resumed {
			c.Membership, open = m, true
		}
		if !resumed || f.Session != 0 || f.Kind == event.ChatEnded {
			delete(r.paused, c.key)
		}
	}
	if c.Membership == nil {
		c.Membership = &Membership{}
	}
	m := c.Membership
	if f.Segment != "" && m.Counted == 0 && (open || m.named == 0) {
		n := r.Intern(DimensionValue{Segment, metric.Truncate(f.Segment), ""})
		if m.named = cmp.Or(m.named, n); open {
			m.Counted = n
		}
	}
	if m.unmatched++; r.Selects(m.OfEvents()) {
		r.Matched, m.unmatched = r.Matched+m.unmatched, 0
	}
}

// leavePausedChat is called when a chat opens. Its earlier events may have shared the Membership of a paused chat, but whether the
// chat continues the paused chat depends only on the event that opens it.
func (c *Chat) leavePausedChat() {
	if c.Membership.resumable != 0 {
		c.Membership = nil
	}
}

// pause remembers the Membership of a chat that has timed out earlier than it does in the metrics.
func (r *Reader) pause(c *Chat, clock int64) {
	timeout := idleTimeout(r.Configured, r.Values[c.ValueIDs[1]].Name)
	if c.HandoverRequested {
		timeout = max(timeout, r.Configured.OperatorTimeout)
	}
	c.Membership.resumable = c.Last + int64(timeout)
	r.paused[c.key] = c.Membership
	if len(r.paused) > 2*r.pausedAfterSweep {
		maps.DeleteFunc(r.paused, func(_ uint64, m *Membership) bool { return m.resumable < clock })
		r.pausedAfterSweep = len(r.paused)
	}
}

// idleTimeout returns the idle timeout of a channel. An exact name wins over a case-insensitive match.
func idleTimeout(cfg *session.Config, channel string) time.Duration {
	if timeout, ok := cfg.IdleTimeouts[channel]; ok {
		return timeout
	}
	var longest time.Duration
	for name, timeout := range cfg.IdleTimeouts {
		if strings.EqualFold(name, channel) {
			longest = max(longest, timeout)
		}
	}
	return cmp.Or(longest, cfg.IdleTimeout)
}
