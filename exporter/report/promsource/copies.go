package promsource

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Copies tells a [QueryWriter] which targets count the same stream. It has the fields of promql.Copies, which explains them.
type Copies struct {
	Labels  []string
	Streams [][][]string
	Cuts    []time.Duration
}

// movingOverlap is how long an exporter that has changed its address can appear twice.
const movingOverlap = 10 * time.Minute

// mergePlan describes how to count each stream once. Its zero value adds up all targets.
type mergePlan struct {
	streams [][]*target // the streams that have several targets
	copies  Copies      // without cuts
}

// planMerge returns the plan for the targets that have samples in s.
func planMerge(targets []*target, s timetext.TimeRange) (plan mergePlan) {
	plan.copies.Labels = slices.DeleteFunc(differingLabels(targets), func(name string) bool {
		return name == model.InstanceLabel || name == "pod"
	})
	isNeeded := false
	for _, stream := range groupByStream(targets) {
		if len(stream) == 1 {
			continue
		}
		plan.streams = append(plan.streams, stream)
		values := distinctValues(stream, plan.copies.Labels)
		if len(values) > 1 {
			plan.copies.Streams = append(plan.copies.Streams, values)
		}
		isNeeded = isNeeded || len(values) > 1 || overlap(extents(stream, s))
	}
	if !isNeeded {
		return mergePlan{} // the exporters have only moved, so the shorter queries that add them up are right
	}
	return plan
}

// writer returns the QueryWriter that follows a plan in a window with the given cuts.
func (p *Source) writer(plan mergePlan, cuts []time.Duration) QueryWriter {
	if len(plan.streams) == 0 {
		return p.Writer
	}
	plan.copies.Cuts = cuts
	return p.Merged(plan.copies)
}

// groupByStream returns the groups of targets that are connected by their stream keys.
func groupByStream(targets []*target) (streams [][]*target) {
	byKey := map[string][]*target{}
	for _, t := range targets {
		for _, key := range t.streamKeys() {
			byKey[key] = append(byKey[key], t)
		}
	}
	seen := map[*target]bool{}
	for _, first := range targets {
		var stream []*target
		for queue := []*target{first}; len(queue) > 0; queue = queue[1:] {
			t := queue[0]
			if seen[t] {
				continue
			}
			seen[t] = true
			stream = append(stream, t)
			for _, key := range t.streamKeys() {
				queue = append(queue, byKey[key]...)
				delete(byKey, key)
			}
		}
		if len(stream) > 0 {
			streams = append(streams, stream)
		}
	}
	return streams
}

// distinctValues returns the combinations of values that the targets have for the given labels.
func distinctValues(targets []*target, labels []string) (list [][]string) {
	for _, t := range targets {
		var values []string
		for _, name := range labels {
			values = append(values, string(t.labels[model.LabelName(name)]))
		}
		list = append(list, values)
	}
	slices.SortFunc(list, slices.Compare)
	return slices.CompactFunc(list, slices.Equal)
}

// extents returns the extents of the targets within s, ordered by their start.
func extents(targets []*target, s timetext.TimeRange) (list []timetext.TimeRange) {
	for _, t := range targets {
		if extent, ok := t.extent(s); ok {
			list = append(list, extent)
		}
	}
	slices.SortFunc(list, func(a, b timetext.TimeRange) int { return a.From.Compare(b.From) })
	return list
}

// overlap reports whether any target did more than take over from its predecessor.
func overlap(sorted []timetext.TimeRange) bool {
	for i := 1; i < len(sorted); i++ {
		earlier, later := sorted[i-1], sorted[i]
		startTogether := later.From.Sub(earlier.From) <= targetStep
		if startTogether || earlier.To.Sub(later.From) > movingOverlap {
			return true
		}
	}
	return false
}

// cuts returns Copies.Cuts for the window s.
func (plan mergePlan) cuts(s timetext.TimeRange) (list []time.Duration) {
	for _, stream := range plan.streams {
		for _, at := range takeovers(extents(stream, s)) {
			list = append(list, at.Sub(s.From))
		}
	}
	if len(list) == 0 {
		return nil
	}
	slices.Sort(list)
	return append(slices.Compact(list), s.Length())
}

// takeovers covers the extents with as few of them as possible. It returns the start of each chosen extent except the first.
func takeovers(sorted []timetext.TimeRange) (starts []time.Time) {
	var covered time.Time
	for len(sorted) > 0 {
		// Among the extents that leave no avoidable gap, choose the one that reaches furthest.
		latestStart := slices.MaxFunc([]time.Time{covered, sorted[0].From.Add(targetStep)}, time.Time.Compare)
		best := sorted[0]
		for ; len(sorted) > 0 && !sorted[0].From.After(latestStart); sorted = sorted[1:] {
			if sorted[0].To.After(best.To) {
				best = sorted[0]
			}
		}
		if best.To.Sub(covered) <= targetStep {
			continue
		}
		if !covered.IsZero() {
			starts = append(starts, best.From)
		}
		covered = best.To
	}
	return starts
}

// notes returns a sentence for each stream whose targets are merged.
func (plan mergePlan) notes() (list []string) {
	const maxListed = 6
	for _, stream := range plan.streams {
		shown := append(differingLabels(stream), model.JobLabel, "partition")
		var names []string
		for _, t := range stream[:min(len(stream), maxListed)] {
			labels := t.labels.Clone()
			maps.DeleteFunc(labels, func(name model.LabelName, _ model.LabelValue) bool { return !slices.Contains(shown, string(name)) })
			names = append(names, labels.String())
		}
		if more := len(stream) - maxListed; more > 0 {
			names = append(names, fmt.Sprintf("and %d more", more))
		}
		list = append(list, "These targets were merged, because they appear to count the same stream: "+strings.Join(names, ", ")+".")
	}
	return list
}
