package why

import (
	"maps"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/rejections"
)

// Rejections describes a rise in the share of rejected events. It covers all bots and channels, because the sender of a rejected event is
// not known.
type Rejections struct {
	Since       time.Time
	Now, Before Share
}

// rejectionLog records the numbers of rejected events once per minute of stream time.
type rejectionLog struct {
	points  []rejectionPoint
	byClass map[rejections.Class]float64
	shared  bool // a point refers to byClass, so it must be copied before it changes
}

// rejectionPoint counts the events before a time.
type rejectionPoint struct {
	at int64 // Unix nanoseconds
	Share
	byClass map[rejections.Class]float64
}

func (l *rejectionLog) add(_ int64, _ *event.Event, r *event.Reject) {
	if l.shared || l.byClass == nil {
		earlier := l.byClass
		l.byClass = map[rejections.Class]float64{}
		l.shared = false
		maps.Copy(l.byClass, earlier)
	}
	l.byClass[rejections.Class{Kind: r.Kind, Reason: r.Reason}] += float64(max(1, r.ReceiverRejected))
}

// advance must be called before the stream time advances to next.
func (l *rejectionLog) advance(set *collectors.Set, next int64) {
	if next < set.ClockTarget() { // Rejections can only begin with a message, not with a step on the way to it.
		return
	}
	if len(l.points) == 0 || next-l.points[len(l.points)-1].at >= int64(time.Minute) {
		l.points = append(l.points, l.read(set, next))
	}
}

func (l *rejectionLog) read(set *collectors.Set, at int64) rejectionPoint {
	l.shared = true
	p := rejectionPoint{at: at, byClass: l.byClass}
	for _, n := range l.byClass {
		p.Bad += int(n)
	}
	p.All = p.Bad
	for _, f := range set.Families() {
		if counter, ok := f.(metric.Scalars); ok && f.Def() == collectors.Events {
			for _, n := range counter.Read(nil, 0) {
				p.All += int(n)
			}
		}
	}
	return p
}

// rise returns the most significant rise in rejected events that lasted until the given time, or nil if there is none. It looks for its
// own onset, because rejected events can hide a problem completely.
func (l *rejectionLog) rise(set *collectors.Set, until time.Time) (found *Rejections) {
	points := l.points
	total := l.read(set, 0)
	for len(points) > 0 && points[len(points)-1].at > until.UnixNano() {
		total = points[len(points)-1]
		points = points[:len(points)-1]
	}
	best := 0.0
	for _, p := range points {
		now := Share{total.Bad - p.Bad, total.All - p.All}
		score := differenceScore(now.tally(), p.tally())
		if score < best || now.Bad == 0 || p.All == 0 {
			continue
		}
		since := rejections.Counts{ByClass: map[rejections.Class]float64{}, Traffic: float64(now.All)}
		for class, n := range total.byClass {
			since.ByClass[class] = n - p.byClass[class]
		}
		if since.RisenSince(rejections.Counts{ByClass: p.byClass, Traffic: float64(p.All)}) != nil {
			best = score
			found = &Rejections{time.Unix(0, p.at), now, p.Share}
		}
	}
	return found
}
