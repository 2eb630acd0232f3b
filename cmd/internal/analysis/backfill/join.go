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

// join is where the past of a series ends, since Prometheus has what follows.
type join struct {
	end int64 // Unix milliseconds, exclusive
	// ahead is how far each part is ahead of what follows. It is less than 0 where the first messages are gone, and more
	// where Prometheus' numbers began later, as with a new version of the exporter. Nil when all agree.
	ahead []float64
	gauge bool
	// zeros is where a past of zeros ends, of a series that has none in Prometheus: older versions began at the first value,
	// which increase does not see.
	zeros int64
}

// apply turns the words of a value into those from which Prometheus' follow. A counter that is ahead begins anew where
// Prometheus' did; a gauge is less from the start, as a fall of it is no new start.
func (j *join) apply(words []uint64) {
	for part, ahead := range j.ahead {
		if v := math.Float64frombits(words[part]); j.gauge || v > ahead {
			words[part] = math.Float64bits(v - ahead)
		}
	}
}

// namesOf returns the names of a metric's parts, and of its native histograms.
func namesOf(d *metric.Def) []string {
	names := []string{d.Name}
	for _, p := range partsOf(d) {
		if !slices.Contains(names, p.name) {
			names = append(names, p.name)
		}
	}
	return names
}

// sample is the first sample of a series of Prometheus. The value of a native histogram is its number of observations.
type sample struct {
	at int64
	v  float64
}

// first returns the first samples from a time on of all series of a metric, by the hash of their labels.
func (s *stored) first(ctx context.Context, d *metric.Def, target []Label, from int64) (map[uint64]sample, error) {
	all := map[uint64]sample{}
	for _, name := range namesOf(d) {
		err := s.metric(ctx, name, target, from, func(l labels.Labels, samples iter.Seq2[int64, float64]) {
			for at, v := range samples {
				if math.IsNaN(v) { // the series had ended
					continue
				}
				if other, ok := all[l.Hash()]; !ok || at < other.at {
					all[l.Hash()] = sample{at, v}
				}
				return
			}
		})
		if err != nil {
			return nil, fmt.Errorf("read what Prometheus has: %w", err)
		}
	}
	return all, nil
}

// following is the first sample that Prometheus has of a series, with the values of its parts; NaN for one that it has not.
type following struct {
	at     int64
	first  int64 // as at, but of this series alone
	values []float64
}

// nextOf finds what follows a series of a metric that has begun in Prometheus.
func nextOf(d *metric.Def, common []Label, first map[uint64]sample, begun int64) following {
	parts := partsOf(d)
	last := len(parts) - 1
	next := following{at: math.MaxInt64}
	for _, p := range parts {
		s, ok := first[p.labels(common).Hash()]
		if !ok {
			s = sample{math.MaxInt64, math.NaN()}
		}
		next.at, next.values = min(next.at, s.at), append(next.values, s.v)
	}
	if native, ok := first[part{name: d.Name}.labels(common).Hash()]; ok {
		next.at, next.values[last] = min(next.at, native.at), native.v
	}
	// What an older version counted under other labels, or other values of them, must not count again under these.
	next.first, next.at = next.at, min(next.at, begun)
	return next
}

// begins returns when Prometheus has the first sample of any series of a metric; never for gauges, which may begin at any time.
func begins(d *metric.Def, first map[uint64]sample) int64 {
	at := int64(math.MaxInt64)
	for _, s := range first {
		if d.Type != metric.TypeGauge {
			at = min(at, s.at)
		}
	}
	return at
}

// youth is for how long an exporter may have counted when Prometheus gets the first sample of a series, which is 0.
const youth = int64(2 * time.Minute / time.Millisecond)

// join finds how a series goes on, and its first step. The series have to be taken in order.
func (r *family) join(series int, times []int64, next following, counts bool) (j join, begin int, err error) {
	j = join{end: next.at, gauge: r.Def.Type == metric.TypeGauge}
	if !j.gauge && next.values[len(next.values)-1] == 0 {
		j.end -= youth
	}
	last, exact := slices.BinarySearch(times, j.end) // the step whose values are to be those of Prometheus
	if !exact {
		last--
	}
	var now, after []uint64
	first, _ := slices.BinarySearch(times, next.first)
	value := next.values[len(next.values)-1]
	begin, risen := len(times), false
	err = r.series(series, func(from, to int, words []uint64) error {
		begin = min(begin, from)
		if v := math.Float64frombits(words[r.parts-1]); v > 0 && !risen {
			if risen = true; !j.gauge && (from == first || from == first-1) && 0 < value && value <= v {
				j.zeros = times[from]
			}
		}
		if from <= last {
			now = append(now[:0], words...)
		}
		if from <= last+1 {
			after = append(after[:0], words...)
		}
		return nil
	})
	if err != nil || now == nil {
		j.end = times[0] // there is no past
		return j, begin, err
	}
	ahead := make([]float64, r.parts)
	for p, v := range next.values {
		of, to := math.Float64frombits(now[p]), math.Float64frombits(after[p])
		began := r.Def == self.FirstEvent && !math.IsNaN(v)          // another time than Prometheus has says that all was counted anew
		if began || counts && (v < min(of, to) || v > max(of, to)) { // which is false without a value
			ahead[p], j.ahead = of-v, ahead
		}
	}
	return j, begin, nil
}
