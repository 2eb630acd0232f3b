package expose

import (
	"math"

	dto "github.com/prometheus/client_model/go"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// histogramMessage is a reusable histogram with both classic and native buckets, for which the client library has no constructor.
type histogramMessage struct {
	message dto.Histogram
	value   metric.HistogramValue
	buckets []*dto.Bucket
}

var (
	nativeSchema  = new(int32(metric.Schema))
	zeroThreshold = new(float64(metric.ZeroThreshold))
)

// set converts a value, which has no classic buckets if it is empty. The result is valid until the next call.
func (h *histogramMessage) set(value *metric.HistogramValue, bounds []float64) *dto.Histogram {
	h.value = *value
	h.message = dto.Histogram{
		SampleCount:   &h.value.Count,
		SampleSum:     &h.value.Sum,
		Bucket:        h.classicBuckets(bounds),
		Schema:        nativeSchema,
		ZeroThreshold: zeroThreshold,
		ZeroCount:     &h.value.Zero,
	}
	h.message.PositiveSpan, h.message.PositiveDelta = nativeBuckets(value)
	return &h.message
}

// classicBuckets returns a cumulative bucket for each bound and for +Inf.
func (h *histogramMessage) classicBuckets(bounds []float64) []*dto.Bucket {
	for len(h.buckets) <= len(bounds) {
		h.buckets = append(h.buckets, &dto.Bucket{CumulativeCount: new(uint64), UpperBound: new(float64)})
	}
	total := uint64(0)
	for i, bound := range bounds {
		if h.value.Classic != nil {
			total += h.value.Classic[i]
		}
		*h.buckets[i].CumulativeCount = total
		*h.buckets[i].UpperBound = bound
	}
	last := h.buckets[len(bounds)]
	*last.CumulativeCount = h.value.Count
	*last.UpperBound = math.Inf(1)
	return h.buckets[:len(bounds)+1]
}

// maxGap is the largest number of consecutive empty buckets in a span. After a longer gap, starting a new span takes fewer bytes.
const maxGap = 2

// nativeBuckets returns the runs of native buckets that are present, and each bucket's difference from the previous bucket.
func nativeBuckets(h *metric.HistogramValue) (spans []*dto.BucketSpan, deltas []int64) {
	deltas = make([]int64, 0, len(h.Native))
	next := 0 // index of the bucket that would extend the current span
	previous := int64(0)
	for i, n := range h.Native {
		if n == 0 {
			continue
		}
		index := h.First + i
		if len(spans) == 0 || index-next > maxGap {
			spans = append(spans, &dto.BucketSpan{Offset: new(int32(index - next)), Length: new(uint32)})
			next = index
		}
		for ; next <= index; next++ {
			count := int64(h.Native[next-h.First])
			deltas = append(deltas, count-previous)
			previous = count
			*spans[len(spans)-1].Length++
		}
	}
	if len(spans) == 0 {
		return emptySpans, nil
	}
	return spans, deltas
}

// emptySpans distinguishes an empty native histogram from a classic histogram.
var emptySpans = []*dto.BucketSpan{{Offset: new(int32), Length: new(uint32)}}
