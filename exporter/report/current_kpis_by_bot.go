package report

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// CurrentByBot is like Current, but adds up the channels of each bot. To save time, it reads only the
// metrics that the given KPIs need, so the rows of all other KPIs must be ignored.
func CurrentByBot(families []metric.Family, now time.Time, windows []time.Duration, kpis ...collectors.KPI) (*Sheet, error) {
	needed := map[*metric.Def]bool{collectors.Fallbacks: true} // for pairsOf
	kpis = slices.Concat(kpis, progressKPIs())
	for i := range kpis {
		read := kpis[i].Numerator.And(kpis[i].Denominator)
		for _, signal := range kpis[i].Signals() {
			read = read.And(signal.Evidence)
		}
		for _, s := range read.Series {
			needed[s.Metric] = true
		}
	}
	families = slices.DeleteFunc(slices.Clone(families), func(f metric.Family) bool { return !needed[f.Def()] })
	return currentSheet(families, now, Options{Windows: windows, By: []string{metric.Bot.Name}})
}
