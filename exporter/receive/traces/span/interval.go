package span

import (
	"math"
	"time"
)

// Interval is the time range of a span in Unix nanoseconds.
type Interval struct{ Start, End uint64 }

// Length returns the length in nanoseconds, or 0 if the interval ends before it starts.
func (i Interval) Length() uint64 { return max(i.Start, i.End) - i.Start }

// EndGap returns the difference between the end times of two intervals.
func (i Interval) EndGap(o Interval) uint64 { return max(i.End, o.End) - min(i.End, o.End) }

// Interval returns the span's time range.
func (s *Span) Interval() Interval { return Interval{s.start, s.end} }

// Duration returns the span's duration, or 0 if its times are missing or reversed.
func (s *Span) Duration() time.Duration {
	if s.end < s.start || s.start == 0 {
		return 0
	}
	return time.Duration(min(s.end-s.start, math.MaxInt64))
}

// Midpoint returns the middle of the span's time range in Unix nanoseconds.
func (s *Span) Midpoint() uint64 { return s.start + uint64(s.Duration())/2 }

// RunningAt returns a time at which the span's work was in progress. That is the midpoint, unless an event follows the span's end.
func (s *Span) RunningAt() uint64 {
	for _, e := range s.events {
		if e.at > s.end {
			return e.at
		}
	}
	return s.Midpoint()
}
