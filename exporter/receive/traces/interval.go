package traces

import (
	"math"
	"time"
)

// interval is the time range of a span in Unix nanoseconds.
type interval struct{ start, end uint64 }

func (i interval) length() uint64 { return max(i.start, i.end) - i.start }

// endGap returns the difference between the end times of two intervals.
func (i interval) endGap(o interval) uint64 { return max(i.end, o.end) - min(i.end, o.end) }

func (s *Span) interval() interval { return interval{s.start, s.end} }

func (s *Span) duration() time.Duration {
	if s.end < s.start || s.start == 0 {
		return 0
	}
	return time.Duration(min(s.end-s.start, math.MaxInt64))
}

func (s *Span) midpoint() uint64 { return s.start + uint64(s.duration())/2 }
