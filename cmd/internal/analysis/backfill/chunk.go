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

// samplesPerChunk is as many as Prometheus puts into one.
const samplesPerChunk = 120

// chunkEncoder makes the chunks of one series after the other. Its result is good until the next call.
type chunkEncoder struct {
	segment  *Segment
	constant [][]byte // for each chunk of the segment, one with the value 0 at all steps
	list     []chunks.Meta
	buckets  buckets
}

// begin turns to another segment.
func (e *chunkEncoder) begin(s *Segment) error {
	e.segment, e.constant = s, e.constant[:0]
	for from := 0; from < s.Steps; from += samplesPerChunk {
		c, err := e.floats(&Family{words: []uint64{0}}, []change{{}}, 0, from, min(from+samplesPerChunk, s.Steps))
		if err != nil {
			return err
		}
		e.constant = append(e.constant, c.Bytes())
	}
	return nil
}

func (e *chunkEncoder) encode(r row) ([]chunks.Meta, error) {
	t := &e.segment.Families[r.family]
	e.list = e.list[:0]
	changes, steps := t.of(r.series), e.segment.until(t, r.series)
	if r.part == nativePart {
		e.buckets.layout(t, changes[len(changes)-1])
	}
	var before chunkenc.Appender
	for from := int(changes[0].step); from < steps; {
		whole := min(from-from%samplesPerChunk+samplesPerChunk, e.segment.Steps)
		end := min(whole, steps)
		for len(changes) > 1 && int(changes[1].step) <= from {
			changes = changes[1:]
		}
		var chunk chunkenc.Chunk
		var err error
		switch {
		case r.part == nativePart:
			chunk, before, err = e.histograms(t, changes, before, from, end)
		case from%samplesPerChunk == 0 && end == whole && (len(changes) == 1 || int(changes[1].step) >= end):
			chunk, err = e.constantly(t.value(changes[0], r.part), from)
		default:
			chunk, err = e.floats(t, changes, r.part, from, end)
		}
		if err != nil {
			return nil, err
		}
		e.list = append(e.list, chunks.Meta{Chunk: chunk, MinTime: e.segment.time(from), MaxTime: e.segment.time(end - 1)})
		from = end
	}
	return e.list, nil
}

// floats encodes the steps from one on, at which the first change applies, to before another.
func (e *chunkEncoder) floats(t *Family, changes []change, part, from, end int) (chunkenc.Chunk, error) {
	chunk := chunkenc.NewXORChunk()
	app, err := chunk.Appender()
	if err != nil {
		return nil, err
	}
	for c, until := range e.segment.runs(changes) {
		v := t.value(c, part)
		for ; from < min(until, end); from++ {
			app.Append(0, e.segment.time(from), v)
		}
	}
	return chunk, nil
}

// constantly returns a whole chunk in which nothing changes, as are nine in ten. It differs from that of the value 0 only
// in the bits of the first value, which stand after the number of samples and the first time.
func (e *chunkEncoder) constantly(v float64, from int) (chunkenc.Chunk, error) {
	b := slices.Clone(e.constant[from/samplesPerChunk])
	_, n := binary.Varint(b[2:])
	binary.BigEndian.PutUint64(b[2+n:], math.Float64bits(v))
	return chunkenc.FromData(chunkenc.EncXOR, b)
}

// histograms encodes native histograms. It gets and returns the appender of the chunk before and of this one.
func (e *chunkEncoder) histograms(t *Family, changes []change, before chunkenc.Appender, from, end int) (chunkenc.Chunk,
	chunkenc.Appender, error) {
	chunk := chunkenc.NewHistogramChunk()
	app, err := chunk.Appender()
	if err != nil {
		return nil, nil, err
	}
	for c, until := range e.segment.runs(changes) {
		if from >= end {
			break
		}
		h := e.buckets.value(t, c)
		for ; from < min(until, end); from++ {
			if _, _, _, err := app.AppendHistogram(before, 0, e.segment.time(from), h, true); err != nil {
				return nil, nil, err
			}
		}
	}
	return chunk, app, nil
}

// buckets are the native buckets that a histogram has in a segment. They only ever fill, so that those of its last value
// hold every earlier one, and all samples have the same spans.
type buckets struct {
	spans []histogram.Span
	first []int // native index of each span's first bucket
}

// maxGap is the longest run of empty buckets that a span includes: a new one costs about as much.
const maxGap = 2

func (b *buckets) layout(t *Family, c change) {
	b.spans, b.first = b.spans[:0], b.first[:0]
	h := t.native(c)
	end := 0 // of the last span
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

// value returns a value with the spans of the layout.
func (b *buckets) value(t *Family, c change) *histogram.Histogram {
	h := t.native(c)
	out := &histogram.Histogram{
		Schema: metric.Schema, ZeroThreshold: metric.ZeroThreshold, ZeroCount: h.Zero, Count: h.Count, Sum: h.Sum,
		PositiveSpans: b.spans,
	}
	before := int64(0)
	for i, span := range b.spans {
		for k := range int(span.Length) {
			n := int64(0)
			if at := b.first[i] + k - h.First; at >= 0 && at < len(h.Native) {
				n = int64(h.Native[at])
			}
			out.PositiveBuckets = append(out.PositiveBuckets, n-before)
			before = n
		}
	}
	return out
}

// native returns the native buckets of a histogram's value.
func (t *Family) native(c change) metric.HistogramValue {
	w := t.words[int(c.at)+t.parts-2:]
	n := w[4]
	return metric.HistogramValue{
		Sum: math.Float64frombits(w[0]), Count: uint64(math.Float64frombits(w[1])), Zero: w[2], First: int(int64(w[3])),
		Native: w[5 : 5+n],
	}
}
