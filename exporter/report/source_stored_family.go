package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// storedFamily is a metric whose values a source sets, so that a ledger can read them like those of a replay.
type storedFamily struct {
	def    *metric.Def
	labels [][]string
	values []*history.Value
}

func (f *storedFamily) Def() *metric.Def                    { return f.def }
func (f *storedFamily) Len() int                            { return len(f.labels) }
func (f *storedFamily) Labels(dst []string, i int) []string { return append(dst, f.labels[i]...) }
func (*storedFamily) Start(int) int64                       { return 0 }

// add adds a series and returns its value.
func (f *storedFamily) add(labels []string) *history.Value {
	v := new(history.Value)
	f.labels = append(f.labels, labels)
	f.values = append(f.values, v)
	return v
}

// typed returns the family as metric.Histograms or metric.Scalars, depending on its definition.
func (f *storedFamily) typed() metric.Family {
	if f.def.Type == metric.TypeHistogram {
		return storedHistograms{f}
	}
	return storedScalars{f}
}

type storedScalars struct{ *storedFamily }

func (f storedScalars) Read(dst []float64, _ int64) []float64 {
	for _, v := range f.values {
		dst = append(dst, v.Number())
	}
	return dst
}

type storedHistograms struct{ *storedFamily }

func (f storedHistograms) Count(i int) uint64 { return uint64(f.values[i].Count()) }

func (f storedHistograms) Read(i int, h *metric.HistogramValue) {
	h.Count = f.Count(i)
	h.Sum = f.values[i].Number()
}

// storedBuckets is a second family of a histogram. It has only the buckets, and storedHistograms has only the sum and the count.
type storedBuckets struct {
	*storedFamily
	bound float64 // see history.RecordedBucket
}

func (storedBuckets) Count(int) uint64 { return 0 }

func (f storedBuckets) Read(i int, h *metric.HistogramValue) {
	within := uint64(f.values[i].Number())
	h.Classic = make([]uint64, len(f.def.Buckets)+1)
	h.Classic[slices.Index(f.def.Buckets, f.bound)] = within
	h.Classic[len(f.def.Buckets)] = uint64(f.values[i].Count()) - within
}
