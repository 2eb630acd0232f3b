package backfill

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// lookback is how long Prometheus shows a sample, in milliseconds: less than that is not missing.
const lookback = 5 * 60 * 1000

// Fit ends a history at a time, and has it lead to what a Prometheus has after that in its data directory. It fails if there
// are other samples before: where two counts of a series alternate, each fall is a new start to Prometheus. With missing, it
// leaves out what Prometheus has: each series ends where that begins. It reports whether more would be missing later.
func (h *History) Fit(ctx context.Context, dir string, target []Label, until time.Time, missing bool) (more bool, err error) {
	names, times, limit := map[string]bool{}, h.times(), until.UnixMilli()+1
	for i := range h.families {
		for _, name := range namesOf(h.families[i].Def) {
			names[name] = true
		}
	}
	there, err := openStored(dir, names)
	if err != nil {
		return false, err
	}
	defer there.close()
	after, known, counts := limit, false, counting()
	if missing {
		after = times[0] + 1
	}
	shown := max(h.step*1000, lookback)
	h.Steps, _ = slices.BinarySearch(times, limit)
	h.Samples, h.Series = 0, 0
	for i := range h.families {
		t, past := &h.families[i], h.family(i)
		t.joins = make([]join, len(t.labels))
		first, err := there.first(ctx, t.Def, target, after)
		if err != nil {
			return false, err
		}
		known = known || len(first) > 0
		begun := begins(t.Def, first)
		for k, values := range t.labels {
			next := nextOf(t.Def, labelsOf(t.Def, values, target), first, begun)
			j, begin, err := past.join(k, times, next, counts[t.Def])
			if err != nil {
				return false, err
			}
			if missing && next.at-times[0] <= shown {
				j.end = times[0]
			}
			if j.zeros-times[0] > shown {
				j = join{end: j.zeros}
			}
			more = more || j.end > limit && (!missing || next.at < math.MaxInt64)
			j.end = min(j.end, limit)
			if end, _ := slices.BinarySearch(times, j.end); end > begin {
				h.Samples += (end - begin) * t.parts
				h.Series += t.parts
			}
			t.joins[k] = j
		}
	}
	switch {
	case !missing:
		return more, h.others(ctx, there, target, times[:h.Steps])
	case !known:
		return false, there.unknown(ctx, h.families)
	default:
		return more, nil
	}
}

// others fails if there are samples at some times that are not of this history. It looks at the first series of each counter: a
// scrape has all.
func (h *History) others(ctx context.Context, there *stored, target []Label, times []int64) error {
	if len(times) == 0 {
		return nil
	}
	earliest := int64(math.MaxInt64)
	for i := range h.families {
		t := &h.families[i]
		if t.Def.Type != metric.TypeCounter || len(t.labels) == 0 {
			continue
		}
		values := make([]float64, len(times))
		err := h.family(i).series(0, func(from, to int, words []uint64) error {
			t.joins[0].apply(words)
			for k := from; k < min(to, len(times)); k++ {
				values[k] = math.Float64frombits(words[0])
			}
			return nil
		})
		if err != nil {
			return err
		}
		// A backfill writes at whole seconds, unlike a scrape. One with another step has values between these.
		ours := func(at int64, v float64) bool {
			k, _ := slices.BinarySearch(times, at)
			return at%1000 == 0 && values[max(k-1, 0)] <= v && v <= values[k]
		}
		series := partsOf(t.Def)[0].labels(labelsOf(t.Def, t.labels[0], target))
		err = there.metric(ctx, t.Def.Name, target, times[0], func(l labels.Labels, samples iter.Seq2[int64, float64]) {
			for at, v := range samples {
				if at >= earliest || at > times[len(times)-1] || !labels.Equal(l, series) {
					return
				}
				if !ours(at, v) {
					earliest = at
				}
			}
		})
		if err != nil {
			return fmt.Errorf("read what Prometheus has: %w", err)
		}
	}
	if earliest < math.MaxInt64 {
		return fmt.Errorf("the data directory has other samples of these series, from %s on; --only-missing writes what is before them",
			time.UnixMilli(earliest).UTC().Format(time.RFC3339))
	}
	return nil
}

// counting returns the metrics that grow by what happens: counters, histograms, and gauges of which dashboards show the change.
func counting() map[*metric.Def]bool {
	all := map[*metric.Def]bool{}
	for _, m := range collectors.Catalogue() {
		for _, d := range m.Defs {
			all[d] = all[d] || d.Type != metric.TypeGauge
		}
		for i := range m.KPIs {
			for _, s := range slices.Concat(m.KPIs[i].Part.Series, m.KPIs[i].Whole.Series) {
				all[s.Metric] = all[s.Metric] || s.Read == collectors.ReadChange
			}
		}
	}
	return all
}

// unknown says which labels the KPIs have in a Prometheus that has none with those that were given.
func (s *stored) unknown(ctx context.Context, families []Family) error {
	have := map[string]bool{}
	for i := 0; i < len(families) && len(have) == 0; i++ {
		d := families[i].Def
		err := s.metric(ctx, d.Name, nil, 0, func(l labels.Labels, _ iter.Seq2[int64, float64]) {
			have[labels.NewBuilder(l).Del(append(d.LabelNames(), model.MetricNameLabel)...).Labels().String()] = true
		})
		if err != nil {
			return fmt.Errorf("read what Prometheus has: %w", err)
		}
	}
	if len(have) == 0 {
		return errors.New("the data directory has none of these series yet: leave --only-missing out, or wait for the first scrape")
	}
	return fmt.Errorf("the data directory has these series not with the labels that --label gives, but with %s",
		strings.Join(slices.Sorted(maps.Keys(have)), ", "))
}
