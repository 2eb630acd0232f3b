package report

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// location is the part of a bot that accounts for most of a change, such as a tool or a channel. It need not be the cause.
type location struct {
	Row                    // the part's own values; Item is its name
	split      *split      // the kind of part
	splitIndex int         // see partReader
	labels     string      // the part's label values, encoded by joinLabels
	deviations float64     // by which the part changed more than the other parts
	inEpisode  observation // the part during the change's episode; set only if that has other steps than the change
}

// describe returns a phrase such as "tool orders".
func (l *location) describe() string { return l.split.Noun + " " + l.Item }

// measure returns a phrase such as " (escalation rate)" if the part's values are of another KPI than the change, and "" otherwise.
func (l *location) measure() string {
	if l.split.KPI.Name == l.split.Of {
		return ""
	}
	return " (" + strings.ToLower(l.split.KPI.Name) + ")"
}

// split is a way to divide a KPI into parts.
type split struct {
	collectors.Split
	table string // the title of the table that lists the parts; empty for channels
}

// splitsOf returns the ways to divide the tested KPIs.
func splitsOf(catalog []*collectors.Module) (list []split) {
	for _, m := range catalog {
		for i := range m.KPIs {
			if k := m.KPIs[i]; isTested(&k) && !k.NoDirection {
				k.GroupBy = []metric.Label{metric.Channel}
				list = append(list, split{Split: collectors.Split{Of: k.Name, Noun: "channel", KPI: k}})
			}
		}
		for i := range m.Breakdowns {
			b := &m.Breakdowns[i]
			for n := range b.Splits {
				list = append(list, split{b.Splits[n], b.Title})
			}
		}
	}
	return list
}

// maxLocatedSteps limits the memory for the values of all parts in each step. With more steps, the period is read as a whole.
const maxLocatedSteps = 64

// partsQuery returns the query for Query.Parts, which has a KPI for each split.
func (p *plan) partsQuery() *Query {
	b := &p.main
	q := &Query{By: []metric.Label{metric.Bot}, Spans: []timetext.TimeRange{b.query.Previous, b.query.Period}}
	if b.timeline.steps <= maxLocatedSteps {
		q.Spans = append(q.Spans, b.timeline.spans[:b.timeline.steps]...)
	}
	for _, i := range slices.Concat(b.timeline.earlier, b.timeline.sameHours) {
		q.Spans = append(q.Spans, b.timeline.spans[i])
	}
	for i := range p.splits {
		q.KPIs = append(q.KPIs, b.filter.restrict(p.splits[i].KPI))
	}
	return q
}

// locateChanges sets the location of each listed change for the worse.
func (r *Report) locateChanges(splits []split, read partReader) error {
	for i := range r.findings.worse.changes {
		c := &r.findings.worse.changes[i]
		span, usual := r.comparedSpans(c)
		for n := range splits {
			if splits[n].Of != c.KPI || c.bot() == allBots {
				continue
			}
			now, err := read(n, c.bot(), span)
			if err != nil {
				return err
			}
			before, err := read.sum(n, c.bot(), usual)
			if err != nil {
				return err
			}
			found := c.locate(&splits[n], now, before)
			if found != nil && (c.location == nil || found.deviations > c.location.deviations) {
				found.splitIndex = n
				c.location = found
			}
		}
	}
	return r.readLocationsInEpisodes(read)
}

// readLocationsInEpisodes sets location.inEpisode, because the source is no longer available when the page is built.
func (r *Report) readLocationsInEpisodes(read partReader) error {
	for _, e := range r.timeline.episodes(r.findings.worse.changes) {
		for _, c := range e.changes {
			if c.location == nil || c.steps == e.steps {
				continue
			}
			parts, err := read(c.location.splitIndex, c.bot(), r.timeline.spanOf(e.steps))
			if err != nil {
				return err
			}
			c.location.inEpisode = parts[c.location.labels]
		}
	}
	return nil
}

// comparedSpans returns the time of a change, and the times with the usual values.
func (r *Report) comparedSpans(c *change) (span timetext.TimeRange, usual []timetext.TimeRange) {
	span = r.Period.TimeRange
	if c.when != "" {
		span = r.timeline.spanOf(c.steps)
	}
	if c.series.usual.cases == 0 {
		return span, c.series.withoutOutliers(timetext.TimeRange{From: r.Period.From, To: span.From})
	}
	return span, c.series.usualSpans
}

// A part is named only if its change exceeds the change of all other parts together by both of these margins.
const (
	locationDeviations = 3
	locationFactor     = 2.5
)

// locate returns the part that accounts for more than half of the change. It returns nil if there is none, or if the other parts
// changed too, so that the part is merely the largest.
func (c *change) locate(by *split, now, before map[string]observation) *location {
	if c.series.isTraffic() {
		return c.locateLostTraffic(by, now, before)
	}
	allBefore := sumOfParts(before)
	usual := func(part observation) observation {
		if part.cases < collectors.MinSampleSize { // A new or standby model is compared with all models.
			return allBefore
		}
		return part
	}
	excess := c.now.sum - c.now.cases*c.before.value()
	labels, ok := mainPart(now, func(labels string) float64 {
		return (now[labels].sum - now[labels].cases*usual(before[labels]).value()) / excess
	})
	if !ok {
		return nil
	}
	shift, variance := c.stabilizedShift(now[labels], usual(before[labels]))
	restShift, restVariance := c.stabilizedShift(sumOfParts(now).minus(now[labels]), usual(allBefore.minus(before[labels])))
	if before[labels].cases == 0 && math.IsNaN(restShift) { // The part has replaced all others.
		restShift = 0
		restVariance = 0
	}
	found := newLocation(by, labels, now[labels].value(), before[labels].value())
	found.deviations = (shift - restShift) / math.Sqrt(variance+restVariance)
	if ownShift, _ := c.stabilizedShift(now[labels], before[labels]); ownShift <= 0 { // A small part was always this bad.
		return nil
	}
	if found.deviations >= locationDeviations && shift >= locationFactor*restShift {
		return found
	}
	return nil
}

// stabilizedShift returns how much worse an observation is than an earlier observation, and the variance of that amount.
func (c *change) stabilizedShift(now, before observation) (shift, variance float64) {
	s := c.series
	rise := s.scale.stabilized(now.value()) - s.scale.stabilized(before.value())
	return s.badDirections()[0] * rise, 1/now.cases + 1/before.cases
}

// locateLostTraffic is like locate for a count. It expects each part to keep its share of the traffic.
func (c *change) locateLostTraffic(by *split, now, before map[string]observation) *location {
	allBefore := sumOfParts(before).sum
	expected := func(labels string) float64 { return c.Previous * before[labels].sum / allBefore }
	lost := c.Previous - c.Value
	labels, ok := mainPart(before, func(labels string) float64 { return (expected(labels) - now[labels].sum) / lost })
	lostByPart := expected(labels) - now[labels].sum
	expectedOfRest := c.Previous - expected(labels)
	if !ok || expectedOfRest < collectors.MinSampleSize {
		return nil
	}
	if lostByPart/expected(labels) < locationFactor*(lost-lostByPart)/expectedOfRest {
		return nil
	}
	return newLocation(by, labels, now[labels].sum, math.Round(expected(labels)))
}

// mainPart returns the part with the largest share of a change, and reports whether it has a name and more than half of the change.
func mainPart(parts map[string]observation, shareOf func(labels string) float64) (main string, ok bool) {
	largest := 0.5
	for _, labels := range slices.Sorted(maps.Keys(parts)) {
		if share := shareOf(labels); share > largest {
			main = labels
			largest = share
		}
	}
	return main, main != "" && !slices.Contains(splitLabels(main, 1), metric.Other)
}

func sumOfParts(parts map[string]observation) (total observation) {
	for _, labels := range slices.Sorted(maps.Keys(parts)) {
		total = total.plus(parts[labels])
	}
	return total
}

func newLocation(by *split, labels string, value, previous float64) *location {
	name := by.KPI.ItemName(splitLabels(labels, len(by.KPI.GroupBy)))
	return &location{Row: Row{Item: name, Unit: by.KPI.Unit, Value: value, Previous: previous}, split: by, labels: labels}
}
