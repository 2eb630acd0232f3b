package expose

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Field numbers of Histogram and its parts in metrics.proto of the client model.
const (
	histogramCount, histogramSum, histogramBucket               = 1, 2, 3
	histogramSchema, histogramZeroThreshold, histogramZeroCount = 5, 6, 7
	histogramSpan, histogramDelta, histogramCreated             = 12, 13, 15

	bucketCount, bucketBound = 1, 2

	spanOffset, spanLength = 1, 2
)

// histogramEncoder writes protobuf histograms that have both classic and native buckets. The client
// library has no constructor for such histograms.
type histogramEncoder struct {
	bounds []float64
	spans  []span
	deltas []int64
}

func newHistogramEncoder(bounds []float64) histogramEncoder {
	return histogramEncoder{bounds: append(append([]float64(nil), bounds...), math.Inf(1))}
}

// append appends the fields of a Histogram message to b.
func (s *histogramEncoder) append(b []byte, h *metric.HistogramValue, start int64) []byte {
	b = appendDouble(appendNumber(b, histogramCount, h.Count), histogramSum, h.Sum)
	total := uint64(0)
	for i, bound := range s.bounds {
		total += h.Classic[i]
		b = appendHead(b, histogramBucket, 1+protowire.SizeVarint(total)+1+8)
		b = appendDouble(appendNumber(b, bucketCount, total), bucketBound, bound)
	}
	b = appendNumber(b, histogramSchema, protowire.EncodeZigZag(metric.Schema))
	b = appendDouble(b, histogramZeroThreshold, metric.ZeroThreshold)
	b = appendNumber(b, histogramZeroCount, h.Zero)
	s.encode(h)
	for _, p := range s.spans {
		offset := protowire.EncodeZigZag(int64(p.offset))
		b = appendHead(b, histogramSpan, 1+protowire.SizeVarint(offset)+1+protowire.SizeVarint(uint64(p.length)))
		b = appendNumber(appendNumber(b, spanOffset, offset), spanLength, uint64(p.length))
	}
	for _, d := range s.deltas {
		b = appendNumber(b, histogramDelta, protowire.EncodeZigZag(d))
	}
	return appendTime(b, histogramCreated, start)
}

// span is a run of consecutive buckets in a Prometheus native histogram.
type span struct {
	offset int // distance from the end of the previous span
	length int
}

// maxGap is the largest number of consecutive empty buckets that a native histogram span may
// contain. After a longer gap, starting a new span takes fewer bytes.
const maxGap = 2

// encode converts a histogram's native buckets to the protobuf representation, and stores the
// result in s. The spans say which buckets are present, and the deltas give each bucket's count as
// the difference from the previous bucket.
func (s *histogramEncoder) encode(h *metric.HistogramValue) {
	s.spans = s.spans[:0]
	s.deltas = s.deltas[:0]
	// Build the spans one bucket at a time. "next" is the index of the bucket that would extend the
	// current span. "before" is the count of the previous bucket, from which the next delta is
	// computed.
	next := 0
	before := int64(0)
	add := func(n uint64) {
		s.spans[len(s.spans)-1].length++
		s.deltas = append(s.deltas, int64(n)-before)
		before = int64(n)
		next++
	}
	for i, n := range h.Native {
		if n == 0 {
			continue
		}
		at := h.First + i
		if len(s.spans) == 0 || at-next > maxGap {
			s.spans = append(s.spans, span{offset: at - next})
			next = at
		}
		for next < at {
			add(0)
		}
		add(n)
	}
	if len(s.spans) == 0 { // an empty span distinguishes an empty native histogram from a classic histogram
		s.spans = append(s.spans, span{})
	}
}
