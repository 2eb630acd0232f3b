package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const (
	rejectionFactor = 2     // rejections must be this many times as frequent as in the baseline
	rejectionZ      = 3     // and exceed that number by this many standard errors
	minRejectedRate = 0.002 // rejected events per chat that never matter
	// maxUnexplainedRate is the number of rejected events per chat that raises a doubt if they have
	// neither a source nor a history.
	maxUnexplainedRate = 0.05
)

type rejectClass struct {
	kind   event.Kind
	reason event.Reason
}

type rejectKey struct {
	rejectClass
	source   string // empty if it could not be read
	side     side
	interval int64 // see looseInterval
}

// maxRejectKeys limits memory if rejected events have arbitrary sources. Further events are counted
// without their source.
const maxRejectKeys = 1 << 20

// onReject counts a rejected event. The event holds the fields that were read before the fault.
func (c *Collector) onReject(stored int64, e *event.Event, r *event.Reject) {
	key := rejectKey{rejectClass: rejectClass{r.Kind, r.Reason}, interval: stored / looseInterval}
	if e != nil && r.ReceiverRejected == 0 {
		if c.Bot != "" && e.Bot != "" && e.Bot != c.Bot || c.Segment != "" && e.Segment != "" && metric.Truncate(e.Segment) != c.Segment {
			return
		}
		if key.side = c.sideOf(e.Version, e.Source); len(c.rejected) < maxRejectKeys {
			key.source = c.intern(e.Source)
		}
	}
	c.rejected[key] += float64(max(1, r.ReceiverRejected))
}

// rejections holds the numbers of rejected events in a period, and the number of chats as a measure
// of its traffic.
type rejections struct {
	counts map[rejectClass]float64
	chats  float64
}

func (c *Collector) countRejections(from, to time.Time, chats int, match func(rejectKey) bool) rejections {
	r := rejections{map[rejectClass]float64{}, float64(max(1, chats))}
	first, last := from.UnixNano()/looseInterval, to.UnixNano()/looseInterval
	for key, n := range c.rejected {
		if key.interval >= first && key.interval <= last && match(key) {
			r.counts[key.rejectClass] += n // whole numbers, so the order does not matter
		}
	}
	return r
}

// compareRejections returns the rejections that rose with the release. A rejected event often has no
// readable bot, so it is attributed by its source or version if possible, and otherwise by its time.
func (c *Collector) compareRejections(p *periods) (risen []Rejection, doubts []string) {
	count := func(p *period, match func(rejectKey) bool) rejections {
		return c.countRejections(p.from, p.to, p.chats(), match)
	}
	if !p.canary {
		relevant := func(k rejectKey) bool { return c.Bot == "" && c.Channel == "" || k.source == "" || c.sources[k.source] }
		var earlier []rejections
		for _, b := range p.baseline {
			if !b.blank {
				earlier = append(earlier, count(b, relevant))
			}
		}
		return count(p.new, relevant).risenSince(earlier...), nil
	}
	risen = count(p.new, func(k rejectKey) bool { return k.side == newSide }).
		risenSince(count(p.baseline[0], func(k rejectKey) bool { return k.side == oldSide }))

	unattributed := func(k rejectKey) bool { return k.side == noSide && (k.source == "" || c.newSources[k.source]) }
	since, dayBefore := p.new.from, p.new.from.Add(-day)
	now := c.countRejections(since, p.new.to, c.chatsBetween(since, p.new.to), unattributed)
	if chats := c.chatsBetween(dayBefore, since); chats >= minUsers {
		before := c.countRejections(dayBefore, since.Add(-time.Duration(looseInterval)), chats, unattributed)
		return append(risen, now.risenSince(before)...), nil
	}
	var total float64
	for _, n := range now.counts {
		total += n
	}
	if total > maxUnexplainedRate*float64(max(minUsers, p.new.chats())) {
		doubts = append(doubts, fmt.Sprintf("%.0f rejected events cannot be attributed to either release.", total))
	}
	return risen, doubts
}

// chatsBetween returns the number of chats of all releases that started between two times.
func (c *Collector) chatsBetween(from, to time.Time) (n int) {
	for _, ch := range c.all {
		if ch.started && ch.start >= from.UnixNano() && ch.start < to.UnixNano() {
			n++
		}
	}
	return n
}

// risenSince returns the classes of rejections that are clearly more frequent than in the median
// earlier period. Each class is tested alone, so that a steady flow of one fault cannot hide another.
func (now rejections) risenSince(earlier ...rejections) []Rejection {
	risen := []Rejection{}
	if len(earlier) == 0 {
		return risen
	}
	for _, class := range slices.SortedFunc(maps.Keys(now.counts), func(a, b rejectClass) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.reason, b.reason))
	}) {
		slices.SortStableFunc(earlier, func(a, b rejections) int { return cmp.Compare(a.counts[class]/a.chats, b.counts[class]/b.chats) })
		old := earlier[(len(earlier)-1)/2]
		n, traffic := now.counts[class], now.chats/old.chats
		// This compares two Poisson counts on the square root scale, where each has a variance of 1/4.
		allowed := rejectionFactor * traffic
		z := 2 * (math.Sqrt(n+0.375) - math.Sqrt(allowed*(old.counts[class]+0.375))) / math.Sqrt(1+allowed)
		if z > rejectionZ && n > minRejectedRate*now.chats {
			r := Rejection{Reason: class.reason.String(), Expected: traffic * old.counts[class], New: n}
			if class.kind != event.None {
				r.Kind = class.kind.String()
			}
			risen = append(risen, r)
		}
	}
	return risen
}
