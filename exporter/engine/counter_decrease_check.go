package engine

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// counterSnapshot holds the values of all counters in a state, indexed by family and series.
type counterSnapshot struct {
	set      *collectors.Set
	removals uint64 // see collectors.Set.Removals
	values   [][]float64
	totals   []float64 // for each family, the sum of its series, including those that were removed
}

// readCounters returns a snapshot of all counters and histogram counts. It must not run while
// messages are being applied.
func readCounters(set *collectors.Set) *counterSnapshot {
	c := &counterSnapshot{set: set, removals: set.Removals()}
	for _, f := range set.Families() {
		values := countsOf(f)
		total := 0.0
		for _, v := range values {
			total += v
		}
		if f, ok := f.(metric.Retiring); ok {
			for _, v := range countsOf(f.Retired()) {
				total += v
			}
		}
		c.values = append(c.values, values)
		c.totals = append(c.totals, total)
	}
	return c
}

// countsOf returns the values of a counter or the counts of a histogram. It returns nil for a gauge.
func countsOf(f metric.Family) (counts []float64) {
	switch t := f.(type) {
	case metric.Histograms:
		for i := range t.Len() {
			counts = append(counts, float64(t.Count(i)))
		}
	case metric.Scalars:
		if f.Def().Type == metric.TypeCounter {
			counts = t.Read(nil, 0)
		}
	}
	return counts
}

// roundingTolerance allows for sums of fractional counters that were added in a different order.
const roundingTolerance = 1e-9

// decreased returns an error for the first counter that is lower than in the previous snapshot. No
// message can lower a counter, so a decrease means that the state is corrupt and must not be saved.
// The method must not run while messages are being applied.
func (c *counterSnapshot) decreased(previous *counterSnapshot) error {
	if previous == nil || previous.set != c.set {
		return nil
	}
	for i, f := range c.set.Families() {
		if collectors.IsBaseline(f.Def()) && c.removals != previous.removals {
			continue // the totals of a retired profile are not kept
		}
		if _, ok := f.(metric.Retiring); ok && c.removals != previous.removals { // the indexes of the series may have changed
			old := previous.totals[i]
			now := c.totals[i]
			if now < old*(1-roundingTolerance) {
				return fmt.Errorf("BUG: the sum of %s decreased from %v to %v", f.Def().Name, old, now)
			}
			continue
		}
		for k, old := range previous.values[i] {
			if k >= len(c.values[i]) {
				return fmt.Errorf("BUG: the number of series of %s decreased from %d to %d", f.Def().Name, len(previous.values[i]), len(c.values[i]))
			}
			if now := c.values[i][k]; now < old {
				return fmt.Errorf("BUG: counter %s%q decreased from %v to %v", f.Def().Name, f.Labels(nil, k), old, now)
			}
		}
	}
	return nil
}
