package verdict

import (
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/report"
)

const (
	segmentsAlpha    = 0.005 // accepted probability of a doubt by chance, summed over all bots, segments and KPIs
	minSegmentChats  = 10    // on each side
	maxSegmentsNamed = 5
)

// compareSegments raises a doubt for each segment in which a KPI got severely worse, because one broken customer among many barely
// moves the totals. The customer's own systems may be at fault, so that does not prove the release worse.
func (c *comparer) compareSegments(t Tolerances, budget float64) {
	segments := c.split(func(s *sample) string { return c.Values[s.segment()].Name })
	if len(segments) < 2 {
		return
	}
	maps.DeleteFunc(segments, func(name string, p *periods) bool {
		old, now := p.chats()
		return name == "" || min(old, now) < minSegmentChats
	})
	kpis, named := c.mainKPIs(t), 0
	alpha := budget * segmentsAlpha / float64(len(segments)*len(kpis))
	for _, name := range slices.Sorted(maps.Keys(segments)) {
		segment := comparer{Collector: c.Collector, periods: segments[name], previousRelease: c.previousRelease}
		for i := range kpis {
			k := &kpis[i]
			result, ok := segment.testKPI(k, nil, 0, alpha)
			if !ok || result.Assessment != Worse || math.Abs(result.Difference) < k.scale.severe(result.Old) {
				continue
			}
			c.doubt(k.Name, "%s of the segment \"%s\" went from %s to %s.", k.Name, name,
				report.FormatValue(k.Unit, result.Old), report.FormatValue(k.Unit, result.New))
			named++
			break
		}
		if named == maxSegmentsNamed {
			return
		}
	}
}
