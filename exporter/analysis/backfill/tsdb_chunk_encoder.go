package backfill

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// samplesPerChunk matches the chunk size that Prometheus uses.
const samplesPerChunk = 120

// chunkEncoder encodes the chunks of one series at a time. The result of encode is valid until the
// next call.
type chunkEncoder struct {
	window     *Window
	zeroChunks [][]byte // all-zero chunks, one per samplesPerChunk steps of the window; see constantChunk
	metas      []chunks.Meta
	buckets    bucketLayout
}

// startWindow prepares the encoder for the series of win.
func (e *chunkEncoder) startWindow(win *Window) error {
	e.window = win
	e.zeroChunks = e.zeroChunks[:0]
	for from := 0; from < win.Steps; from += samplesPerChunk {
		c, err := e.floatChunk(&Family{words: []uint64{0}}, []change{{}}, 0, from, min(from+samplesPerChunk, win.Steps))
		if err != nil {
			return err
		}
		e.zeroChunks = append(e.zeroChunks, c.Bytes())
	}
	return nil
}

func (e *chunkEncoder) encode(r row) ([]chunks.Meta, error) {
	fam := &e.window.Families[r.family]
	e.metas = e.metas[:0]
	changes := fam.changesOf(r.series)
	steps := e.window.stepCount(fam, r.series)
	if r.part == nativePart {
		e.buckets.reset(fam, changes[len(changes)-1])
	}
	var prev chunkenc.Appender
	for from := int(changes[0].step); from < steps; {
		chunkEnd := min(from-from%samplesPerChunk+samplesPerChunk, e.window.Steps)
		end := min(chunkEnd, steps)
		for len(changes) > 1 && int(changes[1].step) <= from {
			changes = changes[1:]
		}
		isFull := from%samplesPerChunk == 0 && end == chunkEnd
		isConstant := len(changes) == 1 || int(changes[1].step) >= end
		var chunk chunkenc.Chunk
		var err error
		switch {
		case r.part == nativePart:
			chunk, prev, err = e.histogramChunk(fam, changes, prev, from, end)
		case isFull && isConstant:
			chunk, err = e.constantChunk(fam.value(changes[0], r.part), from)
		default:
			chunk, err = e.floatChunk(fam, changes, r.part, from, end)
		}
		if err != nil {
			return nil, err
		}
		e.metas = append(e.metas, chunks.Meta{Chunk: chunk, MinTime: e.window.time(from), MaxTime: e.window.time(end - 1)})
		from = end
	}
	return e.metas, nil
}

// floatChunk encodes one float series as a TSDB chunk that covers the steps in [from, end). For a
// histogram, the index named part selects one bucket, the sum or the count (see partsOf). It is 0
// for a counter or gauge. changes[0] must hold the series' value at the first step of the chunk.
func (e *chunkEncoder) floatChunk(fam *Family, changes []change, part, from, end int) (chunkenc.Chunk, error) {
	chunk := chunkenc.NewXORChunk()
	app, err := chunk.Appender()
	if err != nil {
		return nil, err
	}
	for c, until := range e.window.runs(changes) {
		v := fam.value(c, part)
		for ; from < min(until, end); from++ {
			app.Append(0, e.window.time(from), v)
		}
	}
	return chunk, nil
}

// constantChunk returns a full chunk in which every sample has the value v. It is a fast path,
// because nine in ten chunks are constant. It copies a prebuilt all-zero chunk and overwrites the
// first value, which follows the sample count and the first timestamp. The other samples are
// encoded as "unchanged", so they need no update.
func (e *chunkEncoder) constantChunk(v float64, from int) (chunkenc.Chunk, error) {
	b := slices.Clone(e.zeroChunks[from/samplesPerChunk])
	_, n := binary.Varint(b[2:])
	binary.BigEndian.PutUint64(b[2+n:], math.Float64bits(v))
	return chunkenc.FromData(chunkenc.EncXOR, b)
}

// histogramChunk encodes the native histograms at the steps in [from, end). It takes the appender
// of the previous chunk and returns the appender of the new chunk.
func (e *chunkEncoder) histogramChunk(fam *Family, changes []change, prev chunkenc.Appender, from, end int) (chunkenc.Chunk,
	chunkenc.Appender, error) {
	chunk := chunkenc.NewHistogramChunk()
	app, err := chunk.Appender()
	if err != nil {
		return nil, nil, err
	}
	for c, until := range e.window.runs(changes) {
		if from >= end {
			break
		}
		h := e.buckets.histogram(fam, c)
		for ; from < min(until, end); from++ {
			if _, _, _, err := app.AppendHistogram(prev, 0, e.window.time(from), h, true); err != nil {
				return nil, nil, err
			}
		}
	}
	return chunk, app, nil
}

// bucketLayout lists the native histogram buckets that one series uses within a window, as spans
// (runs of adjacent buckets). Bucket counts only grow, so the layout of the window's last value
// fits all earlier values too.
type bucketLayout struct {
	spans []histogram.Span
	first []int // first[i] is the index of the native histogram bucket at which spans[i] starts
}

// maxGap is the longest run of empty buckets within a span. Starting a new span costs about as much
// as storing that many buckets.
const maxGap = 2

// reset replaces the layout with spans that cover the non-empty buckets of the histogram value that
// c points to.
func (b *bucketLayout) reset(fam *Family, c change) {
	b.spans = b.spans[:0]
	b.first = b.first[:0]
	h := fam.nativeHistogram(c)
	end := 0 // bucket index at which the previous span ends, exclusive
	for i, n := range h.Native {
		at := h.First + i
		switch {
		case n == 0:
			continue
		case len(b.spans) == 0 || at-end > maxGap:
			b.spans = append(b.spans, histogram.Span{Offset: int32(at - end), Length: 1})
			b.first = append(b.first, at)
		default:
			b.spans[len(b.spans)-1].Length += uint32(at - end + 1)
		}
		end = at + 1
	}
}

// histogram converts the recorded value that c points to into a Prometheus native histogram with
// the layout's spans.
func (b *bucketLayout) histogram(fam *Family, c change) *histogram.Histogram {
	h := fam.nativeHistogram(c)
	out := &histogram.Histogram{
		Schema: metric.Schema, ZeroThreshold: metric.ZeroThreshold, ZeroCount: h.Zero, Count: h.Count, Sum: h.Sum,
		PositiveSpans: b.spans,
	}
	prev := int64(0)
	for i, span := range b.spans {
		for k := range int(span.Length) {
			n := int64(0)
			if at := b.first[i] + k - h.First; at >= 0 && at < len(h.Native) {
				n = int64(h.Native[at])
			}
			out.PositiveBuckets = append(out.PositiveBuckets, n-prev)
			prev = n
		}
	}
	return out
}

// nativeHistogram decodes the sum, count and native buckets of a histogram value.
func (fam *Family) nativeHistogram(c change) metric.HistogramValue {
	w := fam.words[int(c.offset)+fam.parts-2:]
	n := w[4]
	return metric.HistogramValue{
		Sum: math.Float64frombits(w[0]), Count: uint64(math.Float64frombits(w[1])), Zero: w[2], First: int(int64(w[3])),
		Native: w[5 : 5+n],
	}
}
