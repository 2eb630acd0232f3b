package dashboards

import (
	"fmt"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/stat"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Names of the fields in a tile.
const (
	thisPeriod     = "this period"
	comparedPeriod = "compared period"
	smallSample    = "small sample"
)

// tileHeight is the height of a line of tiles, in grid lines.
const tileHeight = 4

// kpi creates a tile with a KPI's value in the selected time range. Its caption has the value in the comparison period.
func (b *board) kpi(k collectors.KPI) *panel {
	p := b.stat(k.Name+windowSuffix(k), k.Description)
	if k.Windowed() {
		*p.Description += rollingWindowNote
	}
	*p.Description += requiresNote(k)
	*p.Description += comparisonValueNote

	reliable := b.scope
	reliable.MinCount = minSampleSize
	now := b.total(k)
	before := reliable.KPI(k, promql.Range, compareOffset)
	p.set(units[k.Unit]...)
	switch k.Unit {
	case collectors.UnitCount:
		now = now.Func("round")
		before = before.Func("round")
		p.override("byName", comparedPeriod, mapped(
			regexMapping(`(\d+)(\d{3})(\d{3})`, "was $1,$2,$3"), regexMapping(`(\d+)(\d{3})`, "was $1,$2"), numberAs("was $1")))
	case collectors.UnitRatio:
		now = inPercent(now)
		before = inPercent(before).Func("round", 0.1)
		p.set(unit(unitPercent)).override("byName", comparedPeriod, mapped(numberAs("was $1%")))
	default:
		before = before.Func("round", 0.01)
		p.override("byName", comparedPeriod, mapped(numberAs("was $1")))
	}
	p.instant(thisPeriod, now).instant(comparedPeriod, before).transform("joinByField", joinByTime)
	if k.Denominator.Series == nil {
		return p.withCaption(comparedPeriod)
	}

	noun := sampleNoun(k)
	*p.Description += fmt.Sprintf(" With fewer than %v %s, it also has their number.", minSampleSize, noun)
	size := b.scope.SampleSize(k, promql.Range, "").Where(">", 0).Where("<", minSampleSize).Func("round")
	if k.IncludesAllBots { // An unknown value has a sample too.
		size = size.AndAny(now)
	}
	p.instant(smallSample, size).override("byName", smallSample, mapped(numberAs("("+noun+": only $1)")))
	if !slices.Contains(p.Metrics, collectors.ChatsOutcome) {
		return p.withCaption(comparedPeriod, smallSample)
	}
	p.instant(incomplete, p.incompleteOutcomes(collectors.ChatsOutcome))
	p.override("byName", incomplete, mapped(numberAs("(now incomplete)")))
	return p.withCaption(comparedPeriod, smallSample, incomplete)
}

// large lets a tile's value fill the tile. With a fixed size, the text for missing data would not fit.
func (p *panel) large() *panel {
	o := options[stat.Options](p)
	o.Text = nil
	o.JustifyMode = common.BigValueJustifyModeCenter
	o.Orientation = common.VizOrientationVertical
	o.WideLayout = false
	return p
}

// withCaption shows the named fields above one large value. It converts them to text, because Grafana names
// each row of a stat panel after the texts in that row. Units do not apply there, so value mappings format them.
func (p *panel) withCaption(names ...string) *panel {
	options[stat.Options](p).ReduceOptions.Values = new(true)
	return p.large().set(color(primary)).convert("string", names...)
}

// numberAs displays a number in a caption as the given text, in which $1 stands for the number.
func numberAs(text string) dashboard.ValueMapping { return regexMapping(`([\d.]+)`, text) }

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
		{"csat_votes", "votes"}, {"handler_votes", "votes"}, {"csat_score", "ratings"}, {"csat", "surveys"}, {"feedback", "ratings"},
		{"users", "users"}, {"chats", "chats"}, {"outreach", "chats"},
		{"messages", "messages"}, {"calls", "calls"}, {"checks", "checks"}, {"handover", "requests"}, {"response", "responses"},
	} {
		if strings.Contains(name, n.inName) {
			return n.noun
		}
	}
	return "events"
}
