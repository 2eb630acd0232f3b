package report

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// Report is a table of KPI values that compares a period with the previous period.
type Report struct {
	Sheet
	Period     Period
	ChartSpans []timetext.TimeRange // the time interval that each element of Row.ChartValues covers

	Tables   []Table         // breakdowns in catalog order; see Options.Detailed
	Heatmap  *[7][24]float64 // messages by weekday (Monday first) and hour; nil if unknown
	Releases []Release       // releases in the period, oldest first, if the source knows them

	Bots, Channels []string // all that the source has, regardless of the filter

	Why WhyCommand // set by the caller of Make, if the page should suggest commands

	catalog       []*collectors.Module // the modules, with only the KPIs and breakdowns that the report shows
	chartStep     Step
	result        *Result
	truncated     bool                 // the period was shortened because the data ends early
	gaps          []timetext.TimeRange // gaps in the data that left some rows without a previous value
	missingWindow string               // the rolling window that left some rows without a value, because the history lacks it
	value         ChatValue
	recontact     time.Duration // see Options.RecontactWindow
	filter        Pair
	emptyModules  []emptyModule
	exportedRows  []Row // the rows of CSV and JSON; see addModules
	rounded       bool  // the period was rounded to the resolution of the source
	bots          []string
	perBot        []kpiByBot // data for the summary page; nil if the source does not provide it
}

// Make builds a report of all modules that have KPIs, in catalog order. If the data ends before the
// period does, the report covers only the part that has data, and compares it with the same part of
// the previous period.
func Make(ctx context.Context, source Source, o Options) (*Report, error) {
	if i := slices.IndexFunc(o.By, IsStep); i >= 0 && !splitsInto(o.Period.TimeRange, maxRowSpans, Step(o.By[i])) {
		return nil, fmt.Errorf("cannot group the period %s by %s, because it has more than %d %[2]ss; choose a shorter period",
			o.Period.TimeRange, o.By[i], maxRowSpans)
	}
	p := newPlan(o)
	m := &p.main
	for {
		p.build(Offer{})
		var err error
		if m.result, err = source.Read(ctx, &m.query); err != nil {
			return nil, err
		}
		end, early := m.query.earlyEnd(m.result)
		if !early {
			break
		}
		p.options.Period.To = end.In(o.Period.To.Location())
		m.truncated = true
	}
	if err := m.result.checkCoverage(m.Period.TimeRange); err != nil {
		return nil, err
	}
	if err := m.filter.check(m.result.Pairs); err != nil {
		return nil, err
	}
	p.perBot.result = m.result.Summary
	if p.perBot.result != nil {
		m.perBot = p.perBot.botRows()
		m.bots = p.perBot.groups
	}
	if !o.Detailed {
		m.result.firing = nil // only detailed reports show when each alert started
	}
	m.addModules(m.catalog, p.columns, p.periodUsers)
	p.tables.result = m.result.Tables
	if p.tables.result != nil {
		m.Tables, m.Heatmap = p.tables.tables(p.shown)
	}
	m.Bots, m.Channels = botsAndChannels(m.result.Pairs)
	m.Releases = m.releases()
	m.result.Warnings = append(m.dataWarnings(), m.result.Warnings...)
	return m.Report, nil
}

// plan holds the queries of a report.
type plan struct {
	options              Options
	main, perBot, tables builder

	columns     []*collectors.Module // the KPIs that only breakdowns have
	periodUsers []*collectors.Module // the KPIs that count the users of each span; nil if the source cannot count them
	shown       []*collectors.Module // the catalog, with those KPIs in place of the KPIs with rolling windows
}

func newPlan(o Options) *plan {
	p := &plan{
		options: o,
		main:    builder{Report: &Report{Sheet: Sheet{By: o.By, Compared: true}, catalog: o.catalog(), value: o.Value}},
		perBot:  builder{Report: &Report{Sheet: Sheet{By: []string{metric.Bot.Name}}}},
		tables:  builder{Report: &Report{}},
	}
	p.main.recontact = cmp.Or(o.RecontactWindow, collectors.Defaults().Session.RecontactWindow)
	if o.Detailed {
		p.columns = unlistedColumns(p.main.catalog)
	}
	return p
}

// build sets the queries for a source with the given offer.
func (p *plan) build(offer Offer) {
	o := p.options
	m := &p.main
	o.Period = o.Period.suitedTo(offer)
	m.rounded = !o.Period.From.Equal(p.options.Period.From) || !o.Period.To.Equal(p.options.Period.To)
	if offer.Resolution != 0 && o.ChartStep == fiveMinutes {
		o.ChartStep = hour
	}
	p.shown = m.catalog
	p.periodUsers = nil
	if offer.CountsUsers != nil && isMidnight(o.Period.From) && offer.CountsUsers(o.Period.TimeRange) {
		p.shown = withPeriodUsers(m.catalog)
		p.periodUsers = onlyPeriodUsers(withPeriodUsers(slices.Concat(m.catalog, p.columns)))
	}
	m.buildQuery(o, slices.Concat(m.catalog, p.columns, p.periodUsers))
	if o.Detailed {
		m.query.Releases = releaseCount(m.catalog)
	}
	o.By = nil
	p.tables.buildTableQuery(o, p.shown)
	o.By = p.perBot.By
	p.perBot.buildQuery(o, []*collectors.Module{summaryKPIs(p.shown, o.Value)})
	p.perBot.query.BadlyRated = o.Value.Amount > 0
	m.query.Tables = &p.tables.query
	m.query.Summary = &p.perBot.query
	m.query.adapt = p.build
}

type builder struct {
	*Report
	// query requests the report's values. Its Spans are the intervals of the previous period, then
	// the intervals of the current period, and then the intervals of the charts.
	query     Query
	groupStep Step
	window    time.Duration // the rolling window for unique users
	spans     []timetext.TimeRange
	groups    []string // the bots, channels or (bot, channel) pairs to group by, encoded by joinLabels
}

// buildQuery sets m.query to request every KPI in catalog for the period, the previous period and
// the chart.
func (m *builder) buildQuery(o Options, catalog []*collectors.Module) {
	m.Period = o.Period
	m.filter = Pair{o.Bot, o.Channel}
	m.query = Query{Period: o.Period.TimeRange, Previous: o.Period.Previous(o.Period.TimeRange), Filter: m.filter}
	for _, by := range o.By {
		switch by {
		case metric.Bot.Name:
			m.query.By = append(m.query.By, metric.Bot)
		case metric.Channel.Name:
			m.query.By = append(m.query.By, metric.Channel)
		default:
			m.groupStep = Step(by)
		}
	}
	m.spans = o.Period.Split(m.groupStep)
	if len(o.Windows) == 0 {
		o.Windows = collectors.Defaults().Session.Windows
	}
	longest := slices.MaxFunc(m.spans, func(a, b timetext.TimeRange) int { return cmp.Compare(a.Length(), b.Length()) })
	m.window = collectors.NearestWindow(o.Windows, longest.Length())
	m.query.UserWindow = collectors.WindowName(m.window)
	for _, s := range m.spans {
		m.query.Spans = append(m.query.Spans, o.Period.Previous(s))
	}
	m.query.Spans = append(m.query.Spans, m.spans...)
	if o.ChartStep != "" {
		m.ChartSpans, m.chartStep = o.Period.chartSpans(o.ChartStep)
		m.query.Spans = append(m.query.Spans, m.ChartSpans...)
		m.query.ChartSpans = len(m.ChartSpans)
	}
	for i := range catalog {
		for k := range catalog[i].KPIs {
			m.query.KPIs = append(m.query.KPIs, m.filter.restrict(catalog[i].KPIs[k]))
		}
	}
}
