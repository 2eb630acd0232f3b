package backfill

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Range says at which moments numbers are recorded: at the multiples of Step since 1970.
type Range struct {
	Step        time.Duration // whole seconds
	From, Until time.Time     // the first and last moment; no limit when zero
	Beyond      bool          // Until is where the history is to end, but what follows is noted, too
	// Only says which metrics to record; nil means all.
	Only func(*metric.Def) bool
	// Quiet hears of a time without messages that is left out: without From, a single old message would else begin years
	// of samples. It may be nil.
	Quiet func(first, until time.Time)
}

// Recorder notes the numbers of a Set at each step, while somebody counts messages in it.
type Recorder struct {
	set      *collectors.Set
	families []*recorded
	step     int64 // these are Unix nanoseconds
	from     int64
	until    int64
	last     int64 // as until, or later
	next     int64 // the step to record next; 0 before the first message
	first    int64 // time of the first message, of all or after a time that was left out
	moves    int   // of the clock since then
	quiet    func(first, until time.Time)
	align    int64 // no segment goes beyond a multiple; 0 for no such end

	segment *Segment // without steps when all are in the history
	history *History
	err     error // of writing it
	stop    context.CancelCauseFunc

	values []float64
	hist   metric.HistogramValue
}

// recorded is one family while it is recorded.
type recorded struct {
	family metric.Family
	parts  int // values of one series: 1, or those of a histogram's lines
	labels [][]string
	last   []uint64 // of scalars the bits, of histograms the count, as last noted in this segment
}

// segmentBytes is about how much memory the changes of one segment take.
const segmentBytes = 32 << 20

// Record watches a Set that is empty still. It keeps a temporary file in a directory; empty means the system's. Its context
// ends when that cannot be written: then nobody needs to count any further.
func Record(ctx context.Context, set *collectors.Set, r Range, align time.Duration, dir string) (*Recorder, context.Context) {
	c := &Recorder{
		set: set, step: int64(r.Step), quiet: r.Quiet, from: math.MinInt64, until: math.MaxInt64, align: int64(align),
		history: newHistory(dir, r.Step),
	}
	if !r.From.IsZero() {
		c.from = r.From.UnixNano()
	}
	if !r.Until.IsZero() {
		c.until = r.Until.UnixNano()
	}
	if c.last = c.until; r.Beyond {
		c.last = math.MaxInt64
	}
	for _, f := range slices.Concat(set.Families(), ofProcess(set)) {
		if r.Only == nil || r.Only(f.Def()) {
			c.families = append(c.families, &recorded{family: f, parts: f.Def().Samples()})
		}
	}
	c.segment = newSegment(c.families, r.Step)
	ctx, c.stop = context.WithCancelCause(ctx)
	set.OnClock(c.before)
	return c, ctx
}

const (
	month = 30 * 24 * time.Hour
	// strays is how many moves of the clock before a time that is left out are left out with it, as far as they are not
	// written: a few tests, or a device whose clock was reset.
	strays = 100
)

// before records every step before the fold clock moves past it. The first is the one before the first message, so that
// its counters begin at zero.
func (c *Recorder) before(clock int64) {
	last := ceil(clock, c.step) - c.step
	if quiet := min(last, c.until) - c.next; c.next != 0 && c.from == math.MinInt64 && quiet >= int64(month) && quiet > c.next-c.first {
		if c.quiet != nil {
			c.quiet(time.Unix(0, c.first), time.Unix(0, clock))
		}
		if c.moves > strays {
			c.record(c.next, true)
			c.flush()
		} else {
			c.segment.Steps = 0
		}
		c.next = 0
	}
	if c.next == 0 {
		c.next, c.first, c.moves = max(last, ceil(c.from, c.step)), clock, 0
	}
	c.moves++
	c.recordUntil(clock)
}

func (c *Recorder) recordUntil(clock int64) {
	for counted := true; c.next < clock && c.next <= c.last; c.next += c.step {
		c.record(c.next, counted)
		counted = false
	}
}

// History records the steps that are left, up to the given time or, when that is zero, to the first that has seen all
// messages.
func (c *Recorder) History(end time.Time) (*History, error) {
	last := ceil(c.set.Clock(), c.step)
	if !end.IsZero() {
		last = end.UnixNano()
	}
	if c.next != 0 {
		c.recordUntil(last + 1)
	}
	c.flush()
	return c.history, errors.Join(c.err, c.history.to.Flush())
}

// Close ends the context, and removes the history.
func (c *Recorder) Close() {
	c.stop(nil)
	_ = c.history.file.Close()
}

// ceil returns the first multiple of a step that is not before a time.
func ceil(t, step int64) int64 {
	if t == math.MinInt64 {
		return t
	}
	floor := t / step * step
	if floor < t {
		floor += step
	}
	return floor
}

// record notes what has changed since the step before. Without messages since then, only gauges can have.
func (c *Recorder) record(at int64, counted bool) {
	c.learn()
	if c.segment.Steps > 0 && (c.segment.bytes() > segmentBytes || c.align > 0 && at/c.align != c.segment.First*1e9/c.align) {
		c.flush()
	}
	if c.segment.Steps == 0 {
		c.segment.reset(at)
		for _, t := range c.families {
			t.last = t.last[:0]
		}
		counted = true
	}
	step := uint32(c.segment.Steps)
	c.segment.Steps++
	for i, t := range c.families {
		if !counted && t.family.Def().Type != metric.TypeGauge {
			continue
		}
		out := &c.segment.Families[i]
		switch f := t.family.(type) {
		case metric.Scalars:
			c.values = f.Read(c.values[:0], at)
			for i, v := range c.values {
				if bits := math.Float64bits(v); t.differs(i, bits) {
					out.add(step, uint32(i), bits)
				}
			}
		case metric.Histograms:
			for i := range f.Len() {
				if t.differs(i, f.Count(i)) {
					f.Read(i, &c.hist)
					out.addHistogram(step, uint32(i), &c.hist)
				}
			}
		}
	}
}

// learn takes in new series. What begins at zero was so at the step before, without which increase would not see its first value.
func (c *Recorder) learn() {
	for i, t := range c.families {
		for k := len(t.labels); k < t.family.Len(); k++ {
			t.labels = append(t.labels, t.family.Labels(nil, k))
			if c.segment.Steps > 0 && t.family.Start(k) != 0 {
				c.segment.Families[i].addZero(uint32(c.segment.Steps-1), uint32(k))
				t.last = append(t.last, 0)
			}
		}
	}
}

func (c *Recorder) flush() {
	if c.segment.Steps > 0 && c.err == nil {
		for i, t := range c.families {
			c.segment.Families[i].labels = t.labels[:len(t.last)] // without gauges that begin at the next step
		}
		c.segment.sort()
		if c.err = c.history.add(c.segment); c.err != nil {
			c.stop(c.err)
		}
	}
	c.segment.Steps = 0
}

// differs reports whether series i has to be noted, and remembers its value.
func (t *recorded) differs(i int, bits uint64) bool {
	if i == len(t.last) {
		t.last = append(t.last, bits)
		return true
	}
	changed := t.last[i] != bits
	t.last[i] = bits
	return changed
}
