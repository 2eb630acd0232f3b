package report

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// userCounter counts the unique users of time spans from visits; see [session.Visit].
type userCounter struct {
	spans   map[[2]int64]*userSpan // by the boundaries of the span
	byDate  map[session.Date][]*userSpan
	groups  []history.Group
	indexes map[history.Group]int

	lastDate  session.Date // the result of the last call to spansOn, because most visits have the same date
	lastSpans []*userSpan
}

func newUserCounter() *userCounter {
	return &userCounter{
		spans: map[[2]int64]*userSpan{}, byDate: map[session.Date][]*userSpan{}, indexes: map[history.Group]int{}, lastDate: session.Never,
	}
}

func spanKey(s timetext.TimeRange) [2]int64 { return [2]int64{boundaryAt(s.From), boundaryAt(s.To)} }

// addSpans adds the spans of q whose users can be counted. The steps of an hourly chart cannot.
func (c *userCounter) addSpans(q *Query) {
	if !slices.ContainsFunc(q.KPIs, func(k collectors.KPI) bool { return k.Windowed() && !isRolling(&k) }) {
		return
	}
	for i, s := range q.Spans {
		isPartOfDay := i >= len(q.tableSpans()) && !isMidnight(s.To) && !s.To.Equal(q.Period.To)
		if !isMidnight(s.From) || !s.From.Before(s.To) || isPartOfDay {
			continue
		}
		span := &userSpan{first: session.DateOf(s.From), last: session.DateOf(s.To.Add(-time.Nanosecond))}
		if !isMidnight(s.To) {
			span.end = boundaryAt(s.To)
		}
		c.spans[spanKey(s)] = span
	}
}

func (c *userCounter) indexOf(g history.Group) int {
	i, ok := c.indexes[g]
	if !ok {
		i = len(c.groups)
		c.indexes[g] = i
		c.groups = append(c.groups, g)
	}
	return i
}

// add adds a visit that was recorded at the given stream time.
func (c *userCounter) add(group int, date, previous session.Date, recorded, users int64) {
	for _, s := range c.spansOn(date) {
		if s.end == 0 || recorded <= s.end {
			s.add(group, date, previous, users)
		}
	}
}

// spansOn returns the spans that include a date.
func (c *userCounter) spansOn(date session.Date) []*userSpan {
	if date == c.lastDate {
		return c.lastSpans
	}
	list, known := c.byDate[date]
	if !known {
		for _, s := range c.spans {
			if s.first <= date && date <= s.last {
				list = append(list, s)
			}
		}
		c.byDate[date] = list
	}
	c.lastDate = date
	c.lastSpans = list
	return list
}

// evaluate stores the KPIs of q that count the users of each span in a Result that already describes its input.
func (c *userCounter) evaluate(q *Query, result *Result) {
	if len(c.spans) == 0 {
		return
	}
	for _, p := range result.Pairs { // a bot without users has 0 users rather than no data
		for cohort := session.CohortNew; cohort <= session.CohortRequestedHandover; cohort++ {
			c.indexOf(history.Group{Cohort: cohort, Bot: p.Bot, Channel: p.Channel})
		}
	}
	families, values := c.gauges()
	cohorts := c.groupsByCohort()
	l := newLedger(families, q)
	l.senders = result.Senders
	for i, s := range q.Spans {
		span := c.spans[spanKey(s)]
		if span == nil || !result.hasData(s) {
			continue
		}
		for _, groups := range cohorts {
			days := span.daysWithMostUsers(groups)
			for _, group := range groups {
				for _, v := range values[group] {
					*v = history.Integer(span.users(group, days))
				}
			}
		}
		users := l.readTerms(0, i < len(q.tableSpans()))
		for kpi := range q.KPIs {
			if k := &q.KPIs[kpi]; k.Windowed() && !isRolling(k) && i < len(q.SpansOf(k)) {
				l.evaluate(kpi, i, nil, users, result)
			}
		}
	}
}

// groupsByCohort returns the groups of each bot, channel and cohort. A user can move between them, when the device or
// browser becomes known.
func (c *userCounter) groupsByCohort() map[history.Group][]int {
	cohorts := map[history.Group][]int{}
	for i, g := range c.groups {
		cohort := history.Group{Cohort: g.Cohort, Bot: g.Bot, Channel: g.Channel}
		cohorts[cohort] = append(cohorts[cohort], i)
	}
	return cohorts
}

// gauges returns the gauges of users, with a series for each group that they count. values lists the series of each group.
func (c *userCounter) gauges() (families []metric.Family, values [][]*history.Value) {
	values = make([][]*history.Value, len(c.groups))
	for _, module := range sharedCatalog() {
		for _, gauge := range module.UserGauges {
			family := &storedFamily{def: gauge.Metric}
			for i, g := range c.groups {
				if slices.Contains(gauge.Cohorts, g.Cohort) {
					values[i] = append(values[i], family.add(labelsOf(g, gauge.Metric)))
				}
			}
			families = append(families, family.typed())
		}
	}
	return families, values
}

// labelsOf returns the label values of a group's series in a gauge of users.
func labelsOf(g history.Group, gauge *metric.Def) (values []string) {
	byName := map[string]string{
		metric.Bot.Name: g.Bot, metric.Channel.Name: g.Channel, collectors.Device.Name: g.Device, collectors.Browser.Name: g.Browser,
		"cohort": g.Cohort.String(), collectors.Window.Name: periodWindow,
	}
	for _, name := range gauge.LabelNames() {
		values = append(values, byName[name])
	}
	return values
}
