package backfill

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// join describes how a backfilled series connects to the samples that Prometheus already has.
type join struct {
	begin, end int64    // period of the backfilled samples in Unix milliseconds; end is exclusive
	first      []uint64 // value at begin, before the offsets are applied; nil if only zeros are backfilled
	// offsets holds the backfilled value minus the value in Prometheus, at the time where the two
	// meet. A counter or gauge has one offset, and a histogram has one for each bucket, the sum and
	// the count. The slice is nil if all values agree.
	//
	// An offset is negative if the stream has lost its oldest messages. It is positive if the
	// values in Prometheus were counted from a later start, for example after an upgrade of the
	// exporter.
	offsets []float64
	gauge   bool
	// zerosEnd, if not 0, is the time of the series' first nonzero value, and means that only the
	// zeros before that time need to be backfilled. Older releases of the exporter did not expose a
	// series while it was zero, and increase() misses the first value unless a zero precedes it.
	zerosEnd int64
}

// apply subtracts the offsets from a backfilled value, so that the series continues into the
// samples in Prometheus without a jump.
//
// A counter is left unchanged until it exceeds its offset. It therefore appears to reset at the
// time when the counter in Prometheus started. A gauge is shifted at every step, because Prometheus
// does not treat a falling gauge as a reset.
func (j *join) apply(words []uint64) {
	for part, offset := range j.offsets {
		if v := math.Float64frombits(words[part]); j.gauge || v > offset {
			words[part] = math.Float64bits(v - offset)
		}
	}
}

// seriesNames returns the names under which Prometheus stores a metric: its own name and, for a
// histogram, the _bucket, _sum and _count names.
func seriesNames(d *metric.Def) []string {
	names := []string{d.Name}
	for _, p := range partsOf(d) {
		if !slices.Contains(names, p.name) {
			names = append(names, p.name)
		}
	}
	return names
}

// sample is a sample of a Prometheus series. For a native histogram, v is the observation
// count.
type sample struct {
	at int64
	v  float64
}

// firstSamples returns, for each stored series of a metric, the first sample whose timestamp is >=
// from. The map is keyed by the hash of the series' labels.
func (s *dataDir) firstSamples(ctx context.Context, d *metric.Def, target []Label, from int64) (map[uint64]sample, error) {
	all := map[uint64]sample{}
	for _, name := range seriesNames(d) {
		err := s.eachSeries(ctx, name, target, from, func(l labels.Labels, samples iter.Seq2[int64, float64]) {
			for at, v := range samples {
				if math.IsNaN(v) { // staleness marker
					continue
				}
				if other, ok := all[l.Hash()]; !ok || at < other.at {
					all[l.Hash()] = sample{at, v}
				}
				return
			}
		})
		if err != nil {
			return nil, fmt.Errorf("read existing samples from the Prometheus data directory: %w", err)
		}
	}
	return all, nil
}

// lastSamples is like firstSamples, but returns the last sample of each series between from and until, inclusive.
func (s *dataDir) lastSamples(ctx context.Context, d *metric.Def, target []Label, from, until int64) (map[uint64]sample, error) {
	all := map[uint64]sample{}
	for _, name := range seriesNames(d) {
		err := s.eachSeries(ctx, name, target, from, func(l labels.Labels, samples iter.Seq2[int64, float64]) {
			last := all[l.Hash()]
			for at, v := range samples {
				if at > until {
					break
				}
				if at > last.at && !math.IsNaN(v) {
					last = sample{at, v}
				}
			}
			if last.at != 0 {
				all[l.Hash()] = last
			}
		})
		if err != nil {
			return nil, fmt.Errorf("read existing samples from the Prometheus data directory: %w", err)
		}
	}
	return all, nil
}

// continuation describes the first samples that Prometheus has for a series.
type continuation struct {
	// at is the time, in Unix milliseconds, by which the backfill of this series must end. For a
	// gauge, it equals seriesStart. For other metrics, it is the earliest sample of any series of
	// the metric.
	at          int64
	seriesStart int64     // time of the first sample of this series
	values      []float64 // first value, or a histogram's first buckets, sum and count; NaN where Prometheus has none
}

// findContinuation looks up where and with which values a series starts in Prometheus. The argument
// common holds the series' labels without __name__ and le. metricStart is the time of the metric's
// earliest sample in Prometheus.
func findContinuation(d *metric.Def, common []Label, first map[uint64]sample, metricStart int64) continuation {
	parts := partsOf(d)
	last := len(parts) - 1
	next := continuation{at: math.MaxInt64}
	for _, p := range parts {
		s, ok := first[p.labels(common).Hash()]
		if !ok {
			s = sample{math.MaxInt64, math.NaN()}
		}
		next.at = min(next.at, s.at)
		next.values = append(next.values, s.v)
	}
	if native, ok := first[part{name: d.Name}.labels(common).Hash()]; ok {
		next.at = min(next.at, native.at)
		next.values[last] = native.v
	}
	// An older release may have counted the same events under different label names or values. The
	// backfill therefore ends when any series of the metric starts, so that those events are not
	// counted twice.
	next.seriesStart = next.at
	next.at = min(next.at, metricStart)
	return next
}

// earliestSample returns the time at which a metric starts in Prometheus, given the first sample of
// each of its series. For gauges it returns math.MaxInt64, because each gauge series may start at
// any time.
func earliestSample(d *metric.Def, first map[uint64]sample) int64 {
	at := int64(math.MaxInt64)
	for _, s := range first {
		if d.Type != metric.TypeGauge {
			at = min(at, s.at)
		}
	}
	return at
}

// firstScrapeDelay is how long, in milliseconds, an exporter may already have been counting when
// Prometheus scrapes the initial 0 of a series.
const firstScrapeDelay = int64(2 * time.Minute / time.Millisecond)

// maxRoundingError is how far the first value of a series in Prometheus may exceed the backfilled
// value of the same events. Release 0.1.0 rounded the cost of each LLM call to millionths.
const maxRoundingError = 0.001

// computeJoin decides where a backfilled series must end, and how far its values must be shifted,
// to continue into the samples that Prometheus has. It also returns the first step at which the
// series exists. Call it for each series in order, because the reader is sequential.
func (r *familyReader) computeJoin(series int, times []int64, next continuation, cumulative bool) (j join, begin int, err error) {
	j = join{end: next.at, gauge: r.Def.Type == metric.TypeGauge}
	if !j.gauge && next.values[len(next.values)-1] == 0 {
		j.end -= firstScrapeDelay
	}
	// Find the last step at or before j.end. Its values are compared with the first values in
	// Prometheus.
	last, exact := slices.BinarySearch(times, j.end)
	if !exact {
		last--
	}
	var atJoin, afterJoin []uint64
	first, _ := slices.BinarySearch(times, next.seriesStart)
	value := next.values[len(next.values)-1]
	begin = len(times)
	risen := false
	err = r.eachRun(series, func(from, _ int, words []uint64) error {
		if j.first == nil {
			begin = from
			j.begin = times[from]
			j.first = slices.Clone(words[:r.parts])
		}
		if v := math.Float64frombits(words[r.parts-1]); v > 0 && !risen {
			risen = true
			risesAtStart := from == first || from == first-1
			isFirstRise := 0 < value && value <= v+maxRoundingError
			if !j.gauge && risesAtStart && isFirstRise {
				j.zerosEnd = times[from]
			}
		}
		if from <= last {
			atJoin = append(atJoin[:0], words...)
		}
		if from <= last+1 {
			afterJoin = append(afterJoin[:0], words...)
		}
		return nil
	})
	if err != nil || atJoin == nil {
		j.end = times[0] // there is nothing to backfill
		return j, begin, err
	}
	offsets := make([]float64, r.parts)
	for p, v := range next.values {
		current := math.Float64frombits(atJoin[p])
		upcoming := math.Float64frombits(afterJoin[p])
		// If Prometheus has a different value for the first-event timestamp metric, its counters
		// started at another time. Shift the backfilled timestamp to match.
		isFirstEvent := r.Def == self.FirstEvent && !math.IsNaN(v)
		// Shift a cumulative value if the value in Prometheus is not between the backfilled values
		// before and after the join. A value that Prometheus lacks is NaN, so both comparisons are
		// false.
		disagrees := v < min(current, upcoming) || v > max(current, upcoming)
		wouldJump := cumulative && disagrees
		if isFirstEvent || wouldJump {
			offsets[p] = current - v
			j.offsets = offsets
		}
	}
	return j, begin, nil
}
