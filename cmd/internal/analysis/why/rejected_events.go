package why

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// A rise in rejected events is reported if at least minRejected events and minRejectedPercent of all events were rejected, and the
// evidence (see differenceScore) is at least minRejectedScore.
const minRejected, minRejectedPercent, minRejectedScore = 10, 0.1, 12

// Rejections describes a rise in the share of rejected events. It covers all bots and channels, because the sender of a rejected event is
// not known.
type Rejections struct {
	Since       time.Time
	Now, Before Share
}

// rejectionLog records the number of rejected events once per minute of stream time.
type rejectionLog struct {
	points []rejectionPoint
	buffer []float64
}

// rejectionPoint counts the events before a time.
type rejectionPoint struct {
	at int64 // Unix nanoseconds
	Share
}

// advance must be called before the stream time advances to next.
func (l *rejectionLog) advance(set *collectors.Set, next int64) {
	if len(l.points) == 0 || next-l.points[len(l.points)-1].at >= int64(time.Minute) {
		l.points = append(l.points, rejectionPoint{next, l.read(set)})
	}
}

func (l *rejectionLog) read(set *collectors.Set) (s Share) {
	for _, f := range set.Families() {
		if counter, ok := f.(metric.Scalars); ok && (f.Def() == collectors.Events || f.Def() == collectors.EventsRejected) {
			l.buffer = counter.Read(l.buffer[:0], 0)
			for _, n := range l.buffer {
				if s.All += int(n); f.Def() == collectors.EventsRejected {
					s.Bad += int(n)
				}
			}
		}
	}
	return s
}

// rise returns the most significant rise in rejected events that lasted until the given time, or nil if there is none. It looks for its
// own onset, because rejected events can hide a problem completely.
func (l *rejectionLog) rise(set *collectors.Set, until time.Time) (found *Rejections) {
	points, total := l.points, l.read(set)
	for len(points) > 0 && points[len(points)-1].at > until.UnixNano() {
		points, total = points[:len(points)-1], points[len(points)-1].Share
	}
	best := float64(minRejectedScore)
	for _, p := range points {
		now := Share{total.Bad - p.Bad, total.All - p.All}
		if now.Bad < minRejected || now.Percent() < minRejectedPercent || !now.clearlyWorseThan(p.Share) {
			continue
		}
		if score := differenceScore(now.tally(), p.tally()); score >= best {
			best, found = score, &Rejections{time.Unix(0, p.at), now, p.Share}
		}
	}
	return found
}
