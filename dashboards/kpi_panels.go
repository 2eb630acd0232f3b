package dashboards

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// pair are the labels of every KPI.
var pair = []metric.Label{metric.Bot, metric.Channel}

// things is the number of all things that a metric counts; count is that of some of them.
func things(d *metric.Def) collectors.KPI { return count(collectors.All(d)) }

func count(c collectors.Count) collectors.KPI { return collectors.Number("", "", c) }

// mean is the average of a histogram of seconds.
func mean(d *metric.Def) collectors.KPI {
	return collectors.Mean("", "", collectors.UnitSeconds, collectors.All(d))
}

// share is what part of a whole lies within it.
func share(name, says string, part, whole collectors.Count) collectors.KPI {
	k := collectors.Ratio(name, says, part, whole)
	k.Within = true
	return k
}

// total is a KPI of the selected range, step that of each step of a chart.
func (b *board) total(k collectors.KPI, by ...metric.Label) promql.Expr {
	return b.scope.KPI(k, promql.Range, "", by...)
}

func (b *board) step(k collectors.KPI, by ...metric.Label) promql.Expr {
	return b.steps().KPI(k, promql.Interval, "", by...)
}

// steps is the scope of charts. At night, one call of one that failed would be a peak of 100%.
func (b *board) steps() promql.Scope {
	s := b.scope
	s.Least = 5
	return s
}

// kpi shows a KPI, and what it was at the earlier time.
func (b *board) kpi(k collectors.KPI) *panel {
	p := b.number(k.Name+window(k), k.Says)
	if k.Windowed() {
		*p.Description += exactWindow
	}
	s := b.scope
	for _, l := range b.limits(k) {
		p.watched(l.alerts...)
		s.Least = l.least
	}
	now, before := s.KPI(k, promql.Range, ""), s.KPI(k, promql.Range, earlier)
	if k.Tested() {
		if s.Least > 0 {
			*p.Description += fmt.Sprintf(" \"Too few\": of fewer than %v cases, it would say little; choose a longer time range.", s.Least)
		}
		p.tested(now, before, b.chance(k), k)
	} else {
		p.beside(now, before)
	}
	return p.set(units[k.Unit]...)
}

// beside shows a number, and the earlier one, of which a new assistant has none.
func (p *panel) beside(now, before promql.Expr) *panel {
	unknown := mapped(ifNull("–", neutral))
	return p.column(thisPeriod, now, unknown).column(periodBefore, before, color(neutral), unknown)
}

// tested shows a share, the earlier one, and whether they differ by more than chance. Grafana calculates that from both and from the
// number of cases, as KPI.Change does: one query of all counts would be too long to read, and would count most things twice.
func (p *panel) tested(now, before, cases promql.Expr, k collectors.KPI) {
	*p.Description += " \"Within chance\": as many cases can differ so much without any cause."
	higher, lower := warning, plain
	if k.Low {
		higher, lower = lower, higher
	}
	options[stat.Options](p).Text.ValueSize = new(20.0) // six such panels fit beside each other on a laptop
	words := mapped(between(nil, new(-1.0), "clearly lower", lower), between(new(-1.0), new(1.0), "within chance", neutral),
		between(new(1.0), nil, "clearly higher", higher), ifNull("–", neutral))
	least, most := 0.0, 1.0
	if k.Bounds != nil {
		least, most = k.Bounds[0], k.Bounds[1]
	}
	p.beside(now, before).override("byName", thisPeriod, mapped(ifNull("too few", neutral)))
	// The square of a difference has no sign, so what is more and what is less are squared apart.
	p.derived("difference", "Value #A", "-", "Value #B").derived("none", "difference", "*", "0")
	more, less := p.reduced("more", "max", "difference", "none"), p.reduced("less", "min", "difference", "none")
	p.derived("more squared", more, "*", more).derived("less squared", less, "*", less).derived("squared", "more squared", "-", "less squared")
	// The variance of a case follows from the mean of both shares, which lies between the limits of the KPI. One case more, as none may be
	// bad.
	chance := p.hidden(cases)
	p.derived("sum", "Value #A", "+", "Value #B").derived("above", "sum", "-", fmt.Sprint(2*least)).derived("below", fmt.Sprint(2*most), "-",
		"sum")
	p.derived("variance", "above", "*", "below").derived("spread", "variance", "+", chance).derived("chance", "spread", "*", chance)
	p.derived("change", "squared", "/", "chance").head("change", "change", []field{words})
}

// sampled is the selected range, read at some moments only: for what need not be exact.
const sampled = promql.Range + ":" + promql.Interval

// chance is by how much the square of a difference between two periods may exceed the variance of a single case without any cause.
func (b *board) chance(k collectors.KPI) promql.Expr {
	one := promql.Number(k.Chance())
	return one.Per(b.scope.Count(k.Whole, sampled, "")).Add(one.Per(b.scope.Count(k.Whole, sampled, earlier)))
}

// window ends the title of what is counted in a rolling window.
func window(k collectors.KPI) string {
	if k.Windowed() {
		return lastWindow
	}
	return ""
}

// volume is a KPI for the number of things that a dashboard is about. Beside an earlier time of which only a part is known, it would
// seem to have grown.
func (b *board) volume(k collectors.KPI) *panel {
	known := b.scope.Series(k.Part.Series[0]).AtStart(earlier).Latest(recent).Sum()
	return b.number(k.Name, k.Says).beside(b.total(k), b.scope.KPI(k, promql.Range, earlier).And(known))
}

// several shows a few KPIs beside each other.
func (b *board) several(title, description string, list ...collectors.KPI) *panel {
	p := b.number(title, description)
	for i := range list {
		p.now(inText(list[i].Name), b.total(list[i]), units[list[i].Unit]...)
	}
	return p
}

// inText is a name in the middle of a text.
func inText(name string) string {
	if len(name) > 1 && name[1] >= 'a' {
		return strings.ToLower(name[:1]) + name[1:]
	}
	return name
}

// trend shows a KPI over time, the earlier one, and a line at its limit.
func (b *board) trend(k collectors.KPI) *panel {
	says, _, _ := strings.Cut(k.Says, ".")
	title, says := k.Name+" over time"+window(k), says+", in each step and at the earlier time."
	p := b.bars
	if k.Unit != collectors.UnitCount || k.Windowed() {
		p = b.lines
	}
	if k.Windowed() {
		says += exactWindow
	}
	made := p(title, says).over(inText(k.Name), b.step(k), color(primary)).before(k).set(units[k.Unit]...)
	for _, l := range b.limits(k) {
		made.limitLine(l)
		*made.Description += " The line is where its colour turns red"
		if len(l.alerts) > 0 {
			*made.Description += ", and its alert begins"
		}
		*made.Description += "."
	}
	if k.Bounds != nil {
		made.set(from(k.Bounds[0]), upTo(k.Bounds[1]))
	}
	return made
}

// quantile is that of a histogram over a window. A chart has no value where nothing was observed: its lines go across NaN.
func quantile(q float64, s promql.Selector, w promql.Window, by ...metric.Label) promql.Expr {
	e := s.Buckets().Increase(w).Sum(append([]metric.Label{promql.LE}, by...)...).Quantile(q)
	if w == promql.Interval {
		return e.Where(">=", 0)
	}
	return e
}

// percentile is the name of a quantile: p95.
func percentile(q float64) string {
	if q == 0.5 {
		return "median"
	}
	return fmt.Sprintf("p%g", 100*q)
}

// limit is where the colour of a value changes: for what has an alert, where that begins to look.
type limit struct {
	Limit
	falling bool
	alerts  []string
	least   float64 // of how many things a share says something
}

// rising is a limit that a value should stay below. There is no colour before an alert would begin to look.
func rising(critical float64, alerts ...string) limit {
	return limit{Limit: Limit{critical, critical}, alerts: alerts}
}

// limits returns the limit of a KPI, if it has one.
func (b *board) limits(k collectors.KPI) []limit {
	l := b.limitOf(k)
	if sum := l.Warning + l.Critical; l.Critical == 0 || math.IsNaN(sum) || math.IsInf(sum, 0) { // JSON has only finite numbers
		return nil
	}
	return []limit{l}
}

// limitOf returns the limit of a KPI. Its critical value is 0 if the KPI has no limit.
func (b *board) limitOf(k collectors.KPI) limit {
	own := b.alertLimits[k.Name]
	l := limit{Limit{own.At, own.At}, k.Low, own.Alerts, max(own.Least, enough)}
	switch k.Name {
	case collectors.PositiveShare.Name: // its alert looks at the negative ones
		of := b.alertLimits[collectors.NegativeShare.Name]
		l.Limit, l.alerts, l.least = Limit{1 - of.At, 1 - of.At}, of.Alerts, of.Least
	case collectors.Containment.Name:
		l.Limit = b.cfg.Thresholds.Containment
	case collectors.ResponseRate.Name:
		l.Limit = b.cfg.Thresholds.CSATResponseRate
	}
	return l
}

// fields colour a value by the limit. What is not bad has no colour: it would stay green when the exporter is gone.
func (l limit) fields() []field {
	switch {
	case l.falling && l.Warning == l.Critical:
		return thresholds(negative, step{l.Critical, plain})
	case l.falling:
		return thresholds(negative, step{l.Critical, warning}, step{l.Warning, plain})
	}
	return thresholds(plain, step{l.Critical, negative})
}

// inMinutes turns seconds into minutes: an axis of seconds has ticks at multiples of ten, which are 16.7 minutes and the
// like.
func inMinutes(e promql.Expr) promql.Expr { return e.Div(promql.Number(60)) }

// units are those of KPIs.
var units = map[collectors.Unit][]field{
	collectors.UnitCount:   {unit(unitCount), decimals(0)},
	collectors.UnitRatio:   {unit(unitShare), decimals(1)},
	collectors.UnitMean:    {unit(unitPlain), decimals(1)},
	collectors.UnitSeconds: {unit(unitSeconds), anyDecimals()},
	collectors.UnitScore:   {unit(unitPlain), decimals(2)},
	collectors.UnitMoney:   {unit(unitPlain), decimals(2)},
}

// named is a value of a label as people call it, and its colour.
type named struct{ value, name, color string }

// parts shows how much of a whole each value of a label has, partsOver the same over time.
func (p *panel) parts(k collectors.KPI, l metric.Label, as ...named) *panel {
	return p.now("{{"+l.Name+"}}", p.board.total(k, l)).called(as)
}

func (p *panel) partsOver(k collectors.KPI, l metric.Label, as ...named) *panel {
	return p.over("{{"+l.Name+"}}", p.board.step(k, l)).called(as)
}

// spelled shows values of a label as people call them.
func spelled(as []named) dashboard.ValueMapping {
	var words []string
	for _, v := range as {
		words = append(words, v.value, v.name)
	}
	return text(words...)
}

func (p *panel) called(as []named) *panel {
	for _, v := range as {
		p.override("byName", v.value, displayName(v.name), color(v.color))
	}
	return p
}

// largest adds bars for the seven largest values of labels in the selected time range, and one for all others, so that
// they add up to the total and keep their colours. Of one label, a variable holds the seven, so that each series is read once.
func (p *panel) largest(s promql.Selector, by ...metric.Label) *panel {
	var names []string
	for _, l := range by {
		names = append(names, "{{"+l.Name+"}}")
	}
	if len(by) == 1 {
		p.board.chooseSeven(s, by[0])
		return p.over(names[0], s.Like(by[0], string(seven)).In(promql.Interval, by...)).
			over("others", s.Unlike(by[0], string(seven)).In(promql.Interval), color(neutral))
	}
	each, top := s.In(promql.Interval, by...), s.AtEnd().In(promql.Range, by...).Top(7)
	return p.over(strings.Join(names, " "), each.And(top)).over("others", each.Unless(top).Sum(), color(neutral))
}

// before adds a KPI at the earlier time to a chart.
func (p *panel) before(k collectors.KPI) *panel {
	line := dashed()
	if c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig); ok && *c.DrawStyle == common.GraphDrawStyleBars {
		line = append(line, custom("lineInterpolation", common.LineInterpolationStepBefore)) // as wide as the bars, which end where their time is
	}
	return p.over(comparedWith, p.board.steps().KPI(k, promql.Interval, earlier), line...)
}

// spread shows which share of what a histogram observed lies in each of its buckets, by names that say up to where.
// Grafana's format for heat maps sorts the buckets and takes each from the next.
func (p *panel) spread(d *metric.Def, name func(from, to float64) string) *panel {
	s := p.board.of(d)
	in := s.Buckets().Increase(promql.Range).Sum(promql.LE).Per(s.Count().Increase(promql.Range).Sum())
	p.query("{{"+promql.LE.Name+"}}", true, prometheus.PromQueryFormatHeatmap, in).set(unit(unitShare), decimals(1))
	from := math.Inf(-1)
	for _, to := range append(slices.Clone(d.Buckets), math.Inf(1)) {
		bound := fmt.Sprintf(`%v(\.0)?`, to) // Prometheus 3 writes 5.0 for 5
		if math.IsInf(to, 1) {
			bound = `\+Inf`
		}
		p.override("byRegexp", bound, displayName(name(from, to)))
		from = to
	}
	return p
}
