package promsource

import (
	"context"
	"maps"
	"slices"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// targetStep is the precision of the times at which a target has samples.
const targetStep = time.Minute

// target is one copy of an exporter's series in Prometheus.
type target struct {
	labels      model.Metric
	firstEvents []model.SampleValue // nonzero; more than one if the exporter has recounted its stream
	sampled     []timetext.TimeRange
}

// targets returns the targets that have samples in s, ordered by their labels.
func (p *Source) targets(ctx context.Context, s timetext.TimeRange) (list []*target, err error) {
	const chunk = 10_000 * targetStep // Prometheus rejects more than 11,000 points
	text, err := p.Writer.Targets()
	if err != nil {
		return nil, err
	}
	found := map[string]*target{}
	end := s.To.Add(targetStep - time.Millisecond) // A target that is younger than one step appears only in the next step.
	for from := s.From.Truncate(targetStep); from.Before(end); from = from.Add(chunk + targetStep) {
		matrix, err := p.queryRange(ctx, text, v1.Range{Start: from, End: from.Add(min(chunk, end.Sub(from))), Step: targetStep})
		if err != nil {
			return nil, err
		}
		for _, series := range matrix {
			id := series.Metric.String()
			if found[id] == nil {
				found[id] = &target{labels: without(series.Metric, model.MetricNameLabel)}
			}
			for _, sample := range series.Values {
				found[id].add(sample)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		list = append(list, found[id])
	}
	return list, nil
}

func (t *target) add(sample model.SamplePair) {
	if n := len(t.firstEvents); sample.Value > 0 && (n == 0 || t.firstEvents[n-1] != sample.Value) {
		t.firstEvents = append(t.firstEvents, sample.Value)
	}
	at := sample.Timestamp.Time()
	step := timetext.TimeRange{From: at.Add(-targetStep), To: at}
	if last := len(t.sampled) - 1; last >= 0 && !step.From.After(t.sampled[last].To) {
		t.sampled[last].To = at
		return
	}
	t.sampled = append(t.sampled, step)
}

// extent returns the time from the target's first sample in s to its last, and reports whether it has any.
// Counters keep their values across the gaps in between.
func (t *target) extent(s timetext.TimeRange) (extent timetext.TimeRange, ok bool) {
	for _, r := range t.sampled {
		if !r.From.Before(s.To) || !r.To.After(s.From) {
			continue
		}
		if !ok {
			extent.From = r.Since(s.From).From
			ok = true
		}
		extent.To = slices.MinFunc([]time.Time{r.To, s.To}, time.Time.Compare)
	}
	return extent, ok
}

// withoutAddress returns the labels that remain the same when an exporter moves.
func (t *target) withoutAddress() model.Metric { return without(t.labels, model.InstanceLabel, "pod") }

// streamKeys returns keys of which the targets that count the same stream share at least one.
func (t *target) streamKeys() []string {
	keys := []string{t.withoutAddress().String()}
	for _, first := range t.firstEvents {
		keys = append(keys, first.String()+" "+string(t.labels["partition"]))
	}
	return keys
}

func without(labels model.Metric, names ...model.LabelName) model.Metric {
	labels = labels.Clone()
	for _, name := range names {
		delete(labels, name)
	}
	return labels
}

// differingLabels returns the sorted names of the labels that do not have the same value in all targets.
func differingLabels(targets []*target) (names []string) {
	for _, t := range targets {
		for _, labels := range []model.Metric{t.labels, targets[0].labels} {
			for name := range labels {
				if t.labels[name] != targets[0].labels[name] {
					names = append(names, string(name))
				}
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
