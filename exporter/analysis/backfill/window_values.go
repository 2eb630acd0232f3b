package backfill

import (
	"iter"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Window holds the values of all series over consecutive steps. It stores the first value of each
// series and after that only changes, because most series do not change from one step to the next.
type Window struct {
	First    int64 // Unix seconds
	Step     int64 // seconds
	Steps    int
	Families []Family
}

// Family holds the series of one metric within a window.
type Family struct {
	Def *metric.Def

	labels  [][]string // label values of each series, in the order of Def.Labels
	parts   int        // values per series: 1, or a histogram's buckets, sum and count
	joins   []join     // how each series connects to the samples in Prometheus; nil until Recording.Reconcile has run
	changes []change   // sorted by series, then by step
	starts  []uint32   // series i has changes[starts[i]:starts[i+1]]
	words   []uint64   // encoded values; each change has an offset into this slice

	unsorted []change
}

// change records that a series has a new value from a given step on. The value is stored in
// Family.words, starting at the offset. A counter or gauge takes one word, which holds its float64
// bits.
//
// A histogram starts with the float64 bits of its classic buckets, sum and count. Its native form
// follows: the zero count, the first bucket index, the number of buckets, and the count of each
// bucket.
type change struct{ series, step, offset uint32 }

func newWindow(families []*recordedFamily, step time.Duration) *Window {
	win := &Window{Step: int64(step / time.Second)}
	for _, fam := range families {
		win.Families = append(win.Families, Family{Def: fam.family.Def(), parts: fam.parts})
	}
	return win
}

func (win *Window) reset(at int64) {
	win.First = at / 1e9
	win.Steps = 0
	for i := range win.Families {
		fam := &win.Families[i]
		fam.unsorted = fam.unsorted[:0]
		fam.words = fam.words[:0]
	}
}

// time returns the time of a step in Unix milliseconds.
func (win *Window) time(step int) int64 { return (win.First + int64(step)*win.Step) * 1000 }

// stepCount returns how many of the window's steps to write for a series. This is all of them,
// unless Reconcile made the series end earlier.
func (win *Window) stepCount(fam *Family, series int) int {
	if fam.joins == nil {
		return win.Steps
	}
	after := fam.joins[series].end - win.time(0)
	return int(min(max(0, ceil(after, win.Step*1000)/(win.Step*1000)), int64(win.Steps)))
}

// maxStepCount returns the largest stepCount of any series that has samples in the window.
func (win *Window) maxStepCount() (steps int) {
	for i := range win.Families {
		fam := &win.Families[i]
		for k := range fam.labels {
			if len(fam.changesOf(k)) > 0 {
				steps = max(steps, win.stepCount(fam, k))
			}
		}
	}
	return steps
}

func (win *Window) bytes() (n int) {
	for i := range win.Families {
		n += 2*12*len(win.Families[i].unsorted) + 8*len(win.Families[i].words)
	}
	return n
}

func (fam *Family) add(step, series uint32, bits uint64) {
	fam.unsorted = append(fam.unsorted, change{series, step, uint32(len(fam.words))})
	fam.words = append(fam.words, bits)
}

func (fam *Family) addHistogram(step, series uint32, h *metric.HistogramValue) {
	fam.unsorted = append(fam.unsorted, change{series, step, uint32(len(fam.words))})
	total := uint64(0)
	for _, n := range h.Classic {
		total += n
		fam.words = append(fam.words, math.Float64bits(float64(total)))
	}
	fam.words = append(fam.words, math.Float64bits(h.Sum), math.Float64bits(float64(h.Count)),
		h.Zero, uint64(h.First), uint64(len(h.Native)))
	fam.words = append(fam.words, h.Native...)
}

// addZero adds the value that a counter or histogram has before its first event.
func (fam *Family) addZero(step, series uint32) {
	fam.unsorted = append(fam.unsorted, change{series, step, uint32(len(fam.words))})
	fam.words = append(fam.words, make([]uint64, fam.parts+3)...) // three more zeros encode an empty native histogram
}

// sort groups the unsorted changes by series, using a counting sort.
func (win *Window) sort() {
	for i := range win.Families {
		fam := &win.Families[i]
		fam.starts = append(fam.starts[:0], make([]uint32, len(fam.labels)+1)...)
		for _, c := range fam.unsorted {
			fam.starts[c.series+1]++
		}
		for i := 1; i < len(fam.starts); i++ {
			fam.starts[i] += fam.starts[i-1]
		}
		fam.changes = append(fam.changes[:0], fam.unsorted...)
		for _, c := range fam.unsorted {
			fam.changes[fam.starts[c.series]] = c
			fam.starts[c.series]++
		}
		copy(fam.starts[1:], fam.starts)
		fam.starts[0] = 0
	}
}

// changesOf returns the changes of a series. The first is at the step where the series starts, or
// at the window's first step if the series started earlier.
func (fam *Family) changesOf(series int) []change {
	return fam.changes[fam.starts[series]:fam.starts[series+1]]
}

// runs yields each change of a series together with the step at which the next change replaces it.
// For the last change, that step is the end of the window.
func (win *Window) runs(changes []change) iter.Seq2[change, int] {
	return func(yield func(change, int) bool) {
		for i, c := range changes {
			end := win.Steps
			if i+1 < len(changes) {
				end = int(changes[i+1].step)
			}
			if !yield(c, end) {
				return
			}
		}
	}
}

// wordsOf returns the words that encode the value of c.
func (fam *Family) wordsOf(c change) []uint64 {
	return fam.words[c.offset:][:fam.changeLength(fam.words[c.offset:])]
}

// changeLength returns how many 64-bit words the first encoded value in the slice takes up.
func (fam *Family) changeLength(words []uint64) int {
	if fam.parts == 1 {
		return 1
	}
	n := fam.parts + 3
	if len(words) >= n {
		n += int(words[n-1])
	}
	return n
}

// value returns the series value that c records. For a histogram, the second argument is the index
// of a bucket, the sum or the count (see partsOf). It is 0 for a counter or gauge.
func (fam *Family) value(c change, part int) float64 {
	return math.Float64frombits(fam.words[int(c.offset)+part])
}
