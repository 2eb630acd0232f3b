package backfill

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// trafficCounters rise only while an exporter receives a bot's events. Other counters also rise when chats time out, as they do
// in the old exporters after a change of partitions.
var trafficCounters = []*metric.Def{collectors.Messages, collectors.LLMCalls, collectors.ToolCalls, collectors.CustomEvents}

// checkOtherTargets fails if Prometheus has counted the same traffic under other target labels, because the dashboards add up
// all targets. It ignores the first tolerance milliseconds of each series, in which one exporter may take over from another.
func (rec *Recording) checkOtherTargets(ctx context.Context, db *dataDir, target []Label, tolerance int64) error {
	lastReady, err := db.lastSamples(ctx, self.Ready, nil, 0, math.MaxInt64)
	if err != nil {
		return err
	}
	var earliest *overlap
	for i := range rec.families {
		fam := &rec.families[i]
		hidesTargetLabel := len(TargetLabelsOf(fam.Def, target)) < len(target)
		if !slices.Contains(trafficCounters, fam.Def) || hidesTargetLabel {
			continue
		}
		joins := map[uint64]join{}
		for k, values := range fam.labels {
			joins[labels.New(labelsOf(fam.Def, values, nil)...).Hash()] = fam.joins[k]
		}
		names := fam.Def.LabelNames()
		err := db.eachSeries(ctx, fam.Def.Name, nil, 0, func(l labels.Labels, samples iter.Seq2[int64, float64]) {
			j := joins[l.MatchLabels(true, names...).Hash()]
			other := l.MatchLabels(false, names...)
			if j.first == nil || mayCoexist(labels.New(target...), other, lastReady) {
				return
			}
			at, ok := firstRise(samples, j.begin+tolerance, j.end)
			if ok && (earliest == nil || earliest.follows(at, l)) {
				earliest = &overlap{at: at, series: l.Copy(), target: other}
			}
		})
		if err != nil {
			return fmt.Errorf("read existing samples from the Prometheus data directory: %w", err)
		}
	}
	if earliest == nil {
		return nil
	}
	return fmt.Errorf("cannot backfill bot %q on channel %q: Prometheus already counts it under the labels %s at %s, "+
		"and dashboards would add up both; pass those labels with --label, delete their series, or leave out their period "+
		"with --from or --to; for a replica or another installation, configure Prometheus to scrape both exporters first",
		earliest.series.Get(metric.Bot.Name), earliest.series.Get(metric.Channel.Name), earliest.target, formatTime(earliest.at))
}

// overlap is a time at which another target has counted a series.
type overlap struct {
	at             int64
	series, target labels.Labels
}

// follows orders overlaps by time and labels, because Prometheus returns the series in no fixed order.
func (o *overlap) follows(at int64, series labels.Labels) bool {
	return o.at > at || o.at == at && labels.Compare(o.series, series) > 0
}

// mayCoexist reports whether two targets may both count a bot in the same period. lastReady has the last sample of each
// target's readiness metric.
func mayCoexist(own, other labels.Labels, lastReady map[uint64]sample) bool {
	if labels.Equal(own, other) {
		return true
	}
	if own.Has("partition") && other.Has("partition") && own.Get("partition") != other.Get("partition") {
		return true
	}
	lastSeen := func(target labels.Labels) int64 {
		series := labels.NewBuilder(target).Set(model.MetricNameLabel, self.Ready.Name).Labels()
		return lastReady[series.Hash()].at
	}
	ownEnd := lastSeen(own)
	otherEnd := lastSeen(other)
	// Targets that are scraped side by side are replicas, or installations such as staging and production.
	if ownEnd != 0 && max(ownEnd-otherEnd, otherEnd-ownEnd) <= lookback {
		return true
	}
	// Replicas can also be backfilled before their first scrape. Backfilled samples fall on whole seconds.
	neverScraped := ownEnd%1000 == 0 && otherEnd%1000 == 0
	return neverScraped && own.Get(model.JobLabel) == other.Get(model.JobLabel)
}

// firstRise returns the time of the first sample in [from, until) that is higher than the previous sample in that period.
func firstRise(samples iter.Seq2[int64, float64], from, until int64) (int64, bool) {
	previous := math.Inf(1)
	for at, v := range samples {
		if at >= until {
			break
		}
		if v > previous {
			return at, true
		}
		if at >= from {
			previous = v
		}
	}
	return 0, false
}

// compareWithOlder reports whether a backfilled counter or histogram starts above or below its last older sample in Prometheus.
// Prometheus would count the difference as new events in the first case, and the whole value in the second. A start at zero is
// an ordinary counter reset. The argument common holds the series' labels without __name__ and le.
func (j *join) compareWithOlder(d *metric.Def, common []Label, older map[uint64]sample) (jumps, falls bool) {
	if d.Type == metric.TypeGauge || j.first == nil || j.end <= j.begin {
		return false, false
	}
	first := slices.Clone(j.first)
	j.apply(first)
	for i, p := range partsOf(d) {
		v := math.Float64frombits(first[i])
		if last, ok := older[p.labels(common).Hash()]; ok && v > 0 {
			jumps = jumps || v > last.v
			falls = falls || v < last.v
		}
	}
	return jumps, falls
}

// olderSamplesError returns the error for a backfill that does not continue the samples before its start.
func olderSamplesError(target []Label, start int64) error {
	return fmt.Errorf("cannot backfill %s: Prometheus has samples from before the first event, and would count the jump to the "+
		"backfilled values at %s as new events; delete the older samples too, or set --from if you are filling a gap",
		labels.New(target...), formatTime(start))
}

func formatTime(milliseconds int64) string {
	return time.UnixMilli(milliseconds).UTC().Format(time.RFC3339)
}
