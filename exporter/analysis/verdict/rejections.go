package verdict

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/rejections"
)

// maxUnexplainedRate is the number of rejected events per chat that raises a doubt if they have neither a source nor a history.
const maxUnexplainedRate = 0.05

type rejectKey struct {
	rejections.Class
	source   string // empty if it could not be read
	side     chats.Side
	interval int64 // see looseInterval
}

// maxRejectKeys limits memory if rejected events have arbitrary sources. Further events are counted
// without their source.
const maxRejectKeys = 1 << 20

// onReject counts a rejected event. The event holds the fields that were read before the fault.
func (c *Collector) onReject(stored int64, e *event.Event, r *event.Reject) {
	key := rejectKey{Class: rejections.Class{Kind: r.Kind, Reason: r.Reason}, interval: stored / looseInterval}
	if e != nil && r.ReceiverRejected == 0 {
		otherBot := c.Bot != "" && e.Bot != "" && e.Bot != c.Bot
		otherSegment := c.Segment != "" && e.Segment != "" && metric.Truncate(e.Segment) != c.Segment
		if otherBot || otherSegment {
			return
		}
		key.side = c.SideOf(e.Version, e.Source)
		if len(c.rejected) < maxRejectKeys {
			key.source = c.Name(e.Source)
		}
	}
	c.rejected[key] += float64(max(1, r.ReceiverRejected))
}

// noteSource records the source of an event that matches the filters.
func (c *Collector) noteSource(f *session.Fact) {
	if !c.Matches(f) {
		return
	}
	isNew := c.SideOf(f.Version, f.Source) == chats.NewSide
	wasNew, known := c.sources[f.Source]
	becameNew := isNew && !wasNew
	if !known || becameNew {
		c.sources[c.Name(f.Source)] = isNew
	}
}

func (c *Collector) countRejections(from, to time.Time, traffic int, match func(rejectKey) bool) rejections.Counts {
	counts := rejections.Counts{ByClass: map[rejections.Class]float64{}, Traffic: float64(traffic)}
	first := from.UnixNano() / looseInterval
	last := (to.UnixNano() - 1) / looseInterval
	for key, n := range c.rejected {
		if key.interval >= first && key.interval <= last && match(key) {
			counts.ByClass[key.Class] += n // whole numbers, so the order does not matter
		}
	}
	return counts
}

// compareRejections returns the rejections that rose with the release. A rejected event often has no
// readable bot, so it is attributed by its source or version if possible, and otherwise by its time.
func (c *Collector) compareRejections(p *periods) (risen []rejections.Rise, doubts []string) {
	count := func(p *period, match func(rejectKey) bool) rejections.Counts {
		return c.countRejections(p.From, p.To, p.chats(), match)
	}
	if !p.canary {
		relevant := func(k rejectKey) bool {
			_, isSelected := c.sources[k.source]
			return isSelected || k.source == "" || c.Bot+c.Channel == ""
		}
		var earlier []rejections.Counts
		for _, b := range p.baseline {
			if !b.blank {
				earlier = append(earlier, count(b, relevant))
			}
		}
		return count(p.new, relevant).RisenSince(earlier...), nil
	}
	risen = count(p.new, func(k rejectKey) bool { return k.side == chats.NewSide }).
		RisenSince(count(p.baseline[0], func(k rejectKey) bool { return k.side == chats.OldSide }))

	unattributed := func(k rejectKey) bool {
		mayBeFromNewRelease := k.source == "" || c.sources[k.source]
		return k.side == chats.NoSide && mayBeFromNewRelease
	}
	since := p.new.From
	dayBefore := p.new.From.AddDate(0, 0, -1)
	now := c.countRejections(since, p.new.To, c.chatsBetween(since, p.new.To), unattributed)
	if traffic := c.chatsBetween(dayBefore, since); traffic >= minUsers {
		before := c.countRejections(dayBefore, since.Truncate(time.Duration(looseInterval)), traffic, unattributed)
		return append(risen, now.RisenSince(before)...), nil
	}
	var total float64
	for _, n := range now.ByClass {
		total += n
	}
	if total > maxUnexplainedRate*float64(max(minUsers, p.new.chats())) {
		doubts = append(doubts, fmt.Sprintf("%.0f rejected events cannot be attributed to either release.", total))
	}
	return risen, doubts
}

// chatsBetween returns the number of chats of all releases that started between two times.
func (c *Collector) chatsBetween(from, to time.Time) (n int) {
	for _, record := range c.startedBetween(from, to) {
		if record.End.Started {
			n++
		}
	}
	return n
}

func describeRises(risen []rejections.Rise) []Rejection {
	list := []Rejection{}
	for _, r := range risen {
		list = append(list, Rejection{Kind: r.Kind.String(), Reason: r.Reason.String(), Expected: r.Expected, New: r.Now})
	}
	return list
}
