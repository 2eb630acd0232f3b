package backfill

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// processMetric is a metric about the exporter itself, such as its readiness, that is backfilled
// with the KPIs. It has a single series, which starts at the first event.
type processMetric struct {
	def    *metric.Def
	events metric.Family
	value  func(began int64) float64
}

// processMetrics returns the two metrics about the exporter itself that a backfill must include.
// Dashboards and rules need the time of the first event to decide whether the counters for a time
// range are complete. Alerts on missing events need the readiness metric, because they fire only
// while the exporter is ready.
func processMetrics(set *collectors.Set) []metric.Family {
	for _, f := range set.Families() {
		if f.Def() == collectors.Events {
			return []metric.Family{
				processMetric{self.FirstEvent, f, func(began int64) float64 { return float64(began) / 1e9 }},
				processMetric{self.Ready, f, func(int64) float64 { return 1 }},
			}
		}
	}
	panic("BUG: " + collectors.Events.Name + " is not among the metric families")
}

func (p processMetric) Def() *metric.Def                  { return p.def }
func (processMetric) Labels(dst []string, _ int) []string { return dst }
func (processMetric) Start(int) int64                     { return 0 }

// Len returns 0 before the first event and 1 afterward.
func (p processMetric) Len() int { return int(min(1, p.events.Start(0))) }

func (p processMetric) Read(dst []float64, _ int64) []float64 {
	for range p.Len() {
		dst = append(dst, p.value(p.events.Start(0)))
	}
	return dst
}
