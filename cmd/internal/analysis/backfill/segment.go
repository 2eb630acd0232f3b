package backfill

import (
	"iter"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Segment is the numbers of all series at a run of steps. It holds the value of each series at the first of its steps, and
// then the changes: most series do not change from one step to the next.
type Segment struct {
	First    int64 // Unix seconds
	Step     int64 // seconds
	Steps    int
	Families []Family
}

// Family is the series of one metric in a segment.
type Family struct {
	Def *metric.Def

	labels  [][]string // values of each series, in the order of the definition
	parts   int
	joins   []join   // where each series ends; nil when it goes on
	changes []change // by series, and then by step
	from    []uint32 // where those of each series begin, and where the last end
	words   []uint64

	unsorted []change
}

// change is a new value of a series. The words from at on are its parts, as the bits of float64, and then of a histogram
// the native buckets: zero count, first index, their number, and their counts.
type change struct{ series, step, at uint32 }

func newSegment(families []*recorded, step time.Duration) *Segment {
	s := &Segment{Step: int64(step / time.Second)}
	for _, t := range families {
		s.Families = append(s.Families, Family{Def: t.family.Def(), parts: t.parts})
	}
	return s
}

func (s *Segment) reset(at int64) {
	s.First, s.Steps = at/1e9, 0
	for i := range s.Families {
		t := &s.Families[i]
		t.unsorted, t.words = t.unsorted[:0], t.words[:0]
	}
}

// time returns when a step was, in Unix milliseconds.
func (s *Segment) time(step int) int64 { return (s.First + int64(step)*s.Step) * 1000 }

// until returns how many steps a series has.
func (s *Segment) until(t *Family, series int) int {
	if t.joins == nil {
		return s.Steps
	}
	after := t.joins[series].end - s.time(0)
	return int(min(max(0, ceil(after, s.Step*1000)/(s.Step*1000)), int64(s.Steps)))
}

// last returns how many steps there are of any series.
func (s *Segment) last() (steps int) {
	for i := range s.Families {
		t := &s.Families[i]
		for k := range t.labels {
			if len(t.of(k)) > 0 {
				steps = max(steps, s.until(t, k))
			}
		}
	}
	return steps
}

func (s *Segment) bytes() (n int) {
	for i := range s.Families {
		n += 2*12*len(s.Families[i].unsorted) + 8*len(s.Families[i].words)
	}
	return n
}

func (t *Family) add(step, series uint32, bits uint64) {
	t.unsorted = append(t.unsorted, change{series, step, uint32(len(t.words))})
	t.words = append(t.words, bits)
}

func (t *Family) addHistogram(step, series uint32, h *metric.HistogramValue) {
	t.unsorted = append(t.unsorted, change{series, step, uint32(len(t.words))})
	total := uint64(0)
	for _, n := range h.Classic {
		total += n
		t.words = append(t.words, math.Float64bits(float64(total)))
	}
	t.words = append(t.words, math.Float64bits(h.Sum), math.Float64bits(float64(h.Count)),
		h.Zero, uint64(h.First), uint64(len(h.Native)))
	t.words = append(t.words, h.Native...)
}

// addZero adds the value that a counter or histogram has before its first event.
func (t *Family) addZero(step, series uint32) {
	t.unsorted = append(t.unsorted, change{series, step, uint32(len(t.words))})
	t.words = append(t.words, make([]uint64, t.parts+3)...) // the last three say that there are no native buckets
}

// sort puts the changes of each series together.
func (s *Segment) sort() {
	for i := range s.Families {
		t := &s.Families[i]
		t.from = append(t.from[:0], make([]uint32, len(t.labels)+1)...)
		for _, c := range t.unsorted {
			t.from[c.series+1]++
		}
		for i := 1; i < len(t.from); i++ {
			t.from[i] += t.from[i-1]
		}
		t.changes = append(t.changes[:0], t.unsorted...)
		for _, c := range t.unsorted {
			t.changes[t.from[c.series]] = c
			t.from[c.series]++
		}
		copy(t.from[1:], t.from)
		t.from[0] = 0
	}
}

// of returns the changes of a series. The first is that of the step at which the series begins, or of the first step.
func (t *Family) of(series int) []change { return t.changes[t.from[series]:t.from[series+1]] }

// runs returns the values of a series with the step at which each ends.
func (s *Segment) runs(changes []change) iter.Seq2[change, int] {
	return func(yield func(change, int) bool) {
		for i, c := range changes {
			end := s.Steps
			if i+1 < len(changes) {
				end = int(changes[i+1].step)
			}
			if !yield(c, end) {
				return
			}
		}
	}
}

// wordsOf returns all words of a change.
func (t *Family) wordsOf(c change) []uint64 { return t.words[c.at:][:t.length(t.words[c.at:])] }

// length returns how many words a change has that begins with these.
func (t *Family) length(words []uint64) int {
	if t.parts == 1 {
		return 1
	}
	n := t.parts + 3
	if len(words) >= n {
		n += int(words[n-1])
	}
	return n
}

// value returns a part of a new value.
func (t *Family) value(c change, part int) float64 {
	return math.Float64frombits(t.words[int(c.at)+part])
}
