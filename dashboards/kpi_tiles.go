package dashboards

import (
	"fmt"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/stat"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// A tile is a stat panel with up to three lines: a KPI's value, its change, and its value in the
// comparison period. Grafana cannot style one field by the value of another, so a tile has a field for
// each form that a line can take, and drops the fields that do not apply. Grafana calculates the
// fields, because separate queries would read the same counts many times.

// kpi shows a KPI for the selected time range, and its change since the comparison period.
func (b *board) kpi(k collectors.KPI) *panel {
	p := b.stat(k.Name+windowSuffix(k), k.Description)
	if k.Windowed() {
		*p.Description += rollingWindowNote
	}
	s := b.scope
	s.MinCount = minSampleSize
	for _, l := range b.limits(k) {
		p.watchedBy(l.alerts...)
		s.MinCount = l.minCount
	}
	t := p.tile(b.total(k), s.KPI(k, promql.Range, compareOffset))
	size := ""
	if k.Denominator.Series == nil {
		t.line(t.now, thisPeriod)
	} else {
		size = p.hiddenQuery(s.SampleSize(k, promql.Range, ""))
		t.valueOfSample(size, s.MinCount, sampleNoun(k))
	}
	if k.Testable() {
		t.testedChange(k, size, p.hiddenQuery(s.SampleSize(k, sampledRange, compareOffset)))
	} else {
		t.change(k.Unit)
	}
	t.earlierValue()
	if k.Optional {
		*p.Description += optionalNote
		t.line(p.hiddenQuery(s.Unreported(k)), "status", mapped(notReportedMapping))
	}
	return p.set(units[k.Unit]...)
}

// volume shows a dashboard's main count.
func (b *board) volume(k collectors.KPI) *panel { return b.kpi(k) }

// sampledRange is the selected time range as a subquery that reads one sample per step. It is
// cheaper than promql.Range but less exact.
const sampledRange = promql.Range + ":" + promql.Interval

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

// tile builds the lines of a tile. Its strings are names of Grafana fields.
type tile struct {
	*panel
	now, before string
}

// tile adds the queries for a value in the selected time range and in the comparison period.
func (p *panel) tile(now, before promql.Expr) *tile {
	t := &tile{panel: p, now: p.tableQuery(thisPeriod, now), before: p.tableQuery(periodBefore, before)}
	p.dropEmpty = true
	o := options[stat.Options](p)
	o.Text.ValueSize, o.TextMode = new(20.0), common.BigValueTextModeValueAndName // fits six tiles side by side on a laptop
	t.derived("zero", t.now, "*", "0")
	return t
}

// line shows a field if it has a value.
func (t *tile) line(name, title string, fields ...field) { t.addColumn(name, title, fields) }

// calculate adds a field that combines two others and returns its name.
func (t *tile) calculate(left, operator, right string) string {
	name := fmt.Sprint("step ", len(t.calc))
	t.derived(name, left, operator, right)
	return name
}

// bySign returns two fields. The first is 1 if the given field is positive, and the second is 1 if it
// is negative. Otherwise they are 0/0, so a product with them has no value.
func (t *tile) bySign(name string) (positive, negative string) {
	flag := func(reducer string) string {
		part := t.reduced(reducer+" of "+name, reducer, name, "zero")
		return t.calculate(part, "/", part)
	}
	return flag("max"), flag("min")
}

// valueOfSample shows the value of a ratio or an average. If the sample is smaller than minSize, the
// value is gray and followed by the sample size, and no change is shown.
func (t *tile) valueOfSample(size string, minSize float64, noun string) {
	*t.Description += fmt.Sprintf("\n\nWith fewer than %v %s, the value is gray, because it can vary widely by chance.", minSize, noun)
	enough, few := t.bySign(t.calculate(size, "-", fmt.Sprint(minSize-0.5))) // the size is displayed rounded
	t.line(t.calculate(t.now, "*", few), "small sample", color(neutral))
	t.line(t.calculate(size, "*", few), "sample size", color(neutral), unit("suffix:"+noun), decimals(0))
	t.now = t.calculate(t.now, "*", enough)
	t.line(t.now, thisPeriod)
}

// difference returns the field with the change as it is displayed, and its unit. A ratio changes by
// percentage points, a score by points, and anything else by a percentage of its earlier value.
func (t *tile) difference(u collectors.Unit) (name, suffix string, digits int) {
	name = t.calculate(t.now, "-", t.before)
	switch u {
	case collectors.UnitRatio:
		return t.calculate(name, "*", "100"), "pp", 1
	case collectors.UnitScore:
		return name, "", 2
	default:
		return t.calculate(t.calculate(name, "/", t.before), "*", "100"), "%", 0
	}
}

// arrows shows a change with an arrow for its direction, because no Grafana unit adds a plus sign.
func (t *tile) arrows(label, change, suffix string, digits int, riseColor, fallColor string) {
	rise, fall := t.bySign(change)
	show := func(flag, direction, arrow, c string) {
		t.line(t.calculate(change, "*", flag), label+" "+direction, displayName(label), color(c), decimals(digits),
			unit("suffix:"+strings.TrimSpace(suffix+" "+arrow)))
	}
	show(rise, "rise", "▲", riseColor)
	show(fall, "fall", "▼", fallColor)
}

// change shows the change of a KPI that cannot be tested for significance.
func (t *tile) change(u collectors.Unit) {
	change, suffix, digits := t.difference(u)
	t.arrows("change", change, suffix, digits, plain, plain)
}

// testedChange shows a change in color if it is statistically significant, and in gray otherwise. It
// uses the same formula as KPI.Significance.
func (t *tile) testedChange(k collectors.KPI, size, sizeBefore string) {
	*t.Description += significanceNote
	least, most := 0.0, 1.0
	if k.Bounds != nil {
		least, most = k.Bounds[0], k.Bounds[1]
	}
	factor := fmt.Sprint(k.NoiseFactor())
	noise := t.calculate(t.calculate(factor, "/", size), "+", t.calculate(factor, "/", sizeBefore))
	// Estimate the variance of one observation. For a share, it is proportional to p(1-p), where p
	// is the mean of the two periods. The noise is added so that the variance is not 0 if p is 0 or 1.
	sum := t.calculate(t.now, "+", t.before)
	variance := t.calculate(t.calculate(sum, "-", fmt.Sprint(2*least)), "*", t.calculate(fmt.Sprint(2*most), "-", sum))
	chance := t.calculate(t.calculate(variance, "+", noise), "*", noise)
	d := t.calculate(t.now, "-", t.before)
	significant, random := t.bySign(t.calculate(t.calculate(d, "*", d), "-", chance))

	riseColor, fallColor := warning, positive
	if k.LowIsBad {
		riseColor, fallColor = fallColor, riseColor
	}
	change, suffix, digits := t.difference(k.Unit)
	t.arrows("change", t.calculate(change, "*", significant), suffix, digits, riseColor, fallColor)
	t.arrows("not significant", t.calculate(change, "*", random), suffix, digits, neutral, neutral)
}

// earlierValue shows the value in the comparison period under that period's name.
func (t *tile) earlierValue() {
	*t.Description += comparisonValueNote
	t.line(t.before, periodBefore, color(neutral))
}

// dropEmptyFields removes the fields that have no finite value from a table with a single row. Grafana
// can filter only rows by value, so the table is transposed before and after the filter. The
// earlier value gets the name of the selected comparison period last, because that name varies.
func (p *panel) dropEmptyFields() {
	const huge = 1e30 // JSON cannot encode infinity
	filter := func(id string, options object) object {
		return object{"fieldName": "Max", "config": object{"id": id, "options": options}}
	}
	p.transform("reduce", object{"reducers": []string{"max", "count"}}).
		transform("filterByValue", object{"type": "include", "match": "all", "filters": []object{
			filter("isNotNull", object{}), filter("greater", object{"value": -huge}), filter("lower", object{"value": huge}),
		}}).
		transform("groupingToMatrix", object{"rowField": "Count", "columnField": "Field", "valueField": "Max"}).
		transform("filterFieldsByName", object{"include": object{"names": slices.Clone(p.titles)}}).
		transform("organize", object{"excludeByName": object{}, "indexByName": object{}, "renameByName": object{periodBefore: comparedWith}})
}
