package span

import (
	"math"
	"time"
)

// Interval is the time range of a span in Unix nanoseconds.
type Interval struct{ Start, End uint64 }

func (i Interval) Length() uint64 { return max(i.Start, i.End) - i.Start }

// EndGap returns the difference between the end times of two intervals.
func (i Interval) EndGap(o Interval) uint64 { return max(i.End, o.End) - min(i.End, o.End) }

func (s *Span) Interval() Interval { return Interval{s.start, s.end} }

func (s *Span) Duration() time.Duration {
	if s.end < s.start || s.start == 0 {
		return 0
	}
	return time.Duration(min(s.end-s.start, math.MaxInt64))
}

func (s *Span) Midpoint() uint64 { return s.start + uint64(s.Duration())/2 }
