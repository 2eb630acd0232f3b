package backfill

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// process is a metric of the process that belongs to the past, from the first event on.
type process struct {
	def    *metric.Def
	events metric.Family
	value  func(began int64) float64
}

// ofProcess are since when the exporter counts, from which dashboards and rules know that the counters of a time range are complete, and
// that it is ready, without which alerts do not trust a silence.
func ofProcess(set *collectors.Set) []metric.Family {
	for _, f := range set.Families() {
		if f.Def() == collectors.Events {
			return []metric.Family{
				process{self.FirstEvent, f, func(began int64) float64 { return float64(began) / 1e9 }},
				process{self.Ready, f, func(int64) float64 { return 1 }},
			}
		}
	}
	panic("BUG: " + collectors.Events.Name + " is no family")
}

func (p process) Def() *metric.Def                  { return p.def }
func (process) Labels(dst []string, _ int) []string { return dst }
func (process) Start(int) int64                     { return 0 }

// Len is 0 before the first event.
func (p process) Len() int { return int(min(1, p.events.Start(0))) }

func (p process) Read(dst []float64, _ int64) []float64 {
	for range p.Len() {
		dst = append(dst, p.value(p.events.Start(0)))
	}
	return dst
}
