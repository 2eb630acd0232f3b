package dashboards

import (
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Names of the lines in a tile.
const (
	thisPeriod  = "this period"
	changeLine  = "change"
	smallSample = "small sample"
)

// tileHeight is the height of a line of tiles, in grid lines.
const tileHeight = 4

// kpi creates a tile with a KPI's value in the selected time range, its value in the comparison
// period, and the difference. Grafana calculates the difference, because a query would have to read
// both periods again.
func (b *board) kpi(k collectors.KPI) *panel {
	p := b.stat(k.Name+windowSuffix(k), k.Description)
	if k.Windowed() {
		*p.Description += rollingWindowNote
	}
	if k.Optional {
		*p.Description += optionalNote
	}
	*p.Description += comparisonValueNote

	reliable := b.scope
	reliable.MinCount = minSampleSize
	now := b.total(k)
	before := reliable.KPI(k, promql.Range, compareOffset)
	p.set(units[k.Unit]...)
	if k.Unit == collectors.UnitCount { // Prometheus's estimates have fractions, with which the displayed numbers would not add up
		now = now.Func("round")
		before = before.Func("round")
	}
	if k.Unit == collectors.UnitRatio { // in percent, so that the difference is in percentage points
		now = inPercent(now)
		before = inPercent(before)
		p.set(unit(unitPercent)).override("byName", changeLine, unit(unitPoints))
	}
	// The name of the earlier value varies, so no override can match it.
	p.instant(thisPeriod, now).instant(comparedWith, before).set(color(neutral)).
		override("byRegexp", thisPeriod+"|"+changeLine, color(plain))

	if k.Denominator.Series != nil {
		noun := sampleNoun(k)
		*p.Description += fmt.Sprintf(" With fewer than %v %s, the tile also shows their number.", minSampleSize, noun)
		size := b.scope.SampleSize(k, promql.Range, "").Where(">", 0).Where("<", minSampleSize)
		p.instant(smallSample, size).override("byName", smallSample, unit("suffix:"+noun), decimals(0), color(warning))
	}
	return p.transform("joinByField", joinByTime).
		transform("calculateField", binaryOptions(changeLine, thisPeriod, "-", comparedWith))
}

// joinByTime holds the options with which Grafana combines the results of instant queries.
var joinByTime = object{"byField": "Time", "mode": "outer"}

func inPercent(ratio promql.Expr) promql.Expr { return promql.Number(100).Mul(ratio) }

// multiStat shows several KPIs in one tile.
func (b *board) multiStat(title, description string, list ...collectors.KPI) *panel {
	p := b.stat(title, description)
	for i := range list {
		p.instant(lowerFirst(list[i].Name), b.total(list[i]), units[list[i].Unit]...)
	}
	return p
}

// sampleNoun returns the plural noun for what a KPI's denominator counts.
func sampleNoun(k collectors.KPI) string {
	name := k.Denominator.Series[0].Metric.Name
	for _, n := range []struct{ inName, noun string }{
		{"csat_votes", "votes"}, {"csat", "surveys"}, {"feedback", "ratings"}, {"users", "users"}, {"chats", "chats"},
		{"outreach", "chats"},
		{"messages", "messages"}, {"calls", "calls"}, {"checks", "checks"}, {"handover", "requests"}, {"response", "responses"},
	} {
		if strings.Contains(name, n.inName) {
			return n.noun
		}
	}
	return "events"
}
