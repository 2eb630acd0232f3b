package report

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Report is a table of KPI values that compares a period with the previous period. It is not safe for concurrent use.
type Report struct {
	Sheet
	Period     Period
	ChartSpans []timetext.TimeRange // the time interval that each element of Row.ChartValues covers

	Tables   []Table         // breakdowns in catalog order; see Options.Detailed
	Heatmap  *[7][24]float64 // messages by weekday (Monday first) and hour; nil if unknown
	Releases []Release       // releases in the period and the day before, oldest first, if the source knows them

	Bots, Channels []string // all that the source has, regardless of the filter

	// Warnings lists the reasons why values can be incomplete or wrong, as plain text. Every format shows all of them.
	Warnings []string

	// The caller of Make sets these fields if the page should suggest commands.
	Why   WhyCommand
	Chats ChatsCommand
	// DownloadsSince is the time of the oldest stored event. If it is set, a served page links to its chats.
	DownloadsSince   time.Time
	IsFromPrometheus bool // the figures have another source than the downloads

	catalog       []*collectors.Module // the modules, with only the KPIs and breakdowns that the report shows
	selected      Period               // the period before it was rounded or shortened
	partition     partition.Partition
	chartStep     Step
	channels      *Table // see channelTable
	result        *Result
	truncated     bool                 // the period was shortened because the data ends early
	gaps          []timetext.TimeRange // gaps in the data that left some rows without a previous value
	missingWindow string               // the rolling window that left some rows without a value, because the history lacks it
	miscounted    []string             // the Warnings that the handover figures repeat
	value         ChatValue
	recontact     time.Duration // see Options.RecontactWindow
	filter        Pair
	emptyModules  []emptyModule
	exportedRows  iter.Seq[[]Row] // calculates the rows of CSV and JSON in batches, because there can be millions
	rounded       bool            // the period was rounded to the resolution of the source
	bots          []string
	perBot        []kpiByBot // data for the summary page; nil if the source does not provide it
	progress      *progress  // shared by all builders of a plan
	timeouts      func(channel string) session.Timeouts
	timeline      timeline
	findings      findings

	rowsInPageOrder iter.Seq[[]Row] // like exportedRows, but with only one way of counting users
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
	b := &p.main
	for {
		p.build(Capabilities{})
		var err error
		if b.result, err = source.Read(ctx, &b.query); err != nil {
			return nil, err
		}
		end, early := b.query.EarlyEnd(b.result)
		if !early {
			break
		}
		p.options.Period.To = end.In(o.Period.To.Location())
		b.truncated = true
	}
	if err := b.result.CheckCoverage(b.Period.TimeRange); err != nil {
		return nil, err
	}
	if err := b.filter.Check(b.result.Pairs); err != nil {
		return nil, err
	}
	if counts := b.result.Progress; counts != nil {
		*b.progress = progress{b.query.Progress.Spans, counts.Values, b.timeouts}
	}
	p.perBot.result = b.result.Summary
	if p.perBot.result != nil {
		p.perBot.averageDistribution()
		b.perBot = p.perBot.botRows()
		b.bots = p.perBot.groups
	}
	if !o.Detailed {
		b.result.Firing = nil // only detailed reports show when each alert started
	}
	b.averageDistribution()
	b.addModules(b.catalog, p.columns, p.periodUsers)
	p.tables.result = b.result.Tables
	if p.tables.result != nil {
		b.Tables, b.Heatmap = p.tables.tables(p.shown)
	}
	b.Bots, b.Channels = botsAndChannels(b.result.Pairs)
	b.Releases = b.releases()
	b.channels = p.channelTable()
	b.miscounted = b.handoverWarnings(slices.Concat(o.Handovers, b.result.handovers))
	b.Warnings = slices.Concat(b.collectWarnings(), p.droppedNamesWarnings(), b.miscounted,
		b.traceWarnings(slices.Concat(o.Traces, b.result.traces)))
	if b.perBot != nil && !o.RowsOnly {
		b.findings = b.significantChanges()
	}
	if read := b.result.parts; read != nil {
		b.result.parts = nil // a cached report must not keep the source's data alive
		if err := b.locateChanges(p.splits, read); err != nil {
			return nil, err
		}
	}
	return b.Report, nil
}

// plan holds the queries of a report.
type plan struct {
	options              Options
	perChannel           builder
	main, perBot, tables builder
	splits               []split // for each KPI of Query.Parts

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
	p.main.progress = &progress{}
	p.perBot.progress = p.main.progress
	p.tables.progress = p.main.progress
	p.main.timeouts = o.Timeouts
	if o.Timeouts == nil {
		p.main.timeouts = new(session.Defaults()).TimeoutsByChannel()
	}
	p.main.selected = o.Period
	p.main.partition = o.Partition
	p.main.recontact = cmp.Or(o.RecontactWindow, collectors.Defaults().Session.RecontactWindow)
	p.splits = splitsOf(sharedCatalog())
	if o.Detailed {
		p.columns = unlistedColumns(p.main.catalog)
	}
	return p
}

// build sets the queries for a source with the given capabilities.
func (p *plan) build(source Capabilities) {
	o := p.options
	b := &p.main
	o.Period = o.Period.adjustedTo(source)
	b.rounded = !o.Period.From.Equal(p.options.Period.From) || !o.Period.To.Equal(p.options.Period.To)
	if source.Resolution != 0 && o.ChartStep == fiveMinutes {
		o.ChartStep = quarterHour
	}
	p.shown = b.catalog
	p.periodUsers = nil
	if source.CountsUsers && isMidnight(o.Period.From) {
		p.shown = withPeriodUsers(b.catalog)
		p.periodUsers = onlyPeriodUsers(withPeriodUsers(slices.Concat(b.catalog, p.columns)))
	}
	b.buildQuery(o, slices.Concat(b.catalog, p.columns, p.periodUsers))
	if o.ChartStep != "" {
		b.addSampleSizes()
	}
	if o.Detailed {
		b.query.Releases = releaseCount(b.catalog)
	}
	o.By = nil
	p.tables.buildTableQuery(o, p.shown)
	o.By = p.perBot.By
	p.buildSummaryQueries(o, source)
	b.query.Tables = &p.tables.query
	b.query.Summary = &p.perBot.query
	b.query.Events = eventsQuery(b.query.Period)
	b.query.Progress = progressQuery(b.Period)
	b.query.Channels = p.channelQuery(o)
	b.query.Adapt = p.build
}

// buildSummaryQueries requests the KPIs of each bot over time, even for a report without charts.
func (p *plan) buildSummaryQueries(o Options, source Capabilities) {
	step := cmp.Or(o.ChartStep, o.Charted().ChartStep)
	if source.Resolution != 0 && step == fiveMinutes {
		step = quarterHour
	}
	o.ChartStep = ""
	b := &p.perBot
	summary := summaryKPIs(p.shown, o.Value)
	summary.KPIs = append(summary.KPIs, collectors.RunawayList)
	b.buildQuery(o, []*collectors.Module{summary})
	b.query.BadlyRated = o.Value.Amount > 0
	if o.RowsOnly {
		return
	}
	p.main.timeline = newTimeline(o.Period, step)
	p.main.timeline.escalationDelay = p.main.timeouts("web").Operator
	b.ChartSpans = p.main.timeline.spans
	b.query.Spans = append(b.query.Spans, b.ChartSpans...)
	b.query.ChartSpans = len(b.ChartSpans)
	p.main.query.Parts = p.partsQuery()
}

type builder struct {
	*Report
	// query requests the report's values. Its Spans are the intervals of the previous period, then
	// the intervals of the current period, and then the intervals of the charts.
	query     Query
	groupStep Step
	window    time.Duration // the rolling window for unique users
	spans     []timetext.TimeRange
	groups    []string                         // the bots, channels or (bot, channel) pairs to group by, encoded by joinLabels
	columns   map[string][][]string            // see columnsOf
	uncounted map[kpiInSpan]*collectors.Signal // see uncountedSignal

	distribution *distribution // nil if no KPI needs it
	sampleSizes  map[int]int   // for the index of a KPI in query.KPIs, the index of its denominator, if that is requested
}

// buildQuery sets b.query to request every KPI in catalog for the period, the previous period and
// the chart.
func (b *builder) buildQuery(o Options, catalog []*collectors.Module) {
	b.Period = o.Period
	b.filter = Pair{o.Bot, o.Channel}
	b.query = Query{Period: o.Period.TimeRange, Previous: o.Period.Previous(o.Period.TimeRange), Filter: b.filter}
	for _, by := range o.By {
		switch by {
		case metric.Bot.Name:
			b.query.By = append(b.query.By, metric.Bot)
		case metric.Channel.Name:
			b.query.By = append(b.query.By, metric.Channel)
		default:
			b.groupStep = Step(by)
		}
	}
	b.spans = o.Period.Split(b.groupStep)
	b.columns = map[string][][]string{}
	if len(o.Windows) == 0 {
		o.Windows = collectors.Defaults().Session.Windows
	}
	longest := slices.MaxFunc(b.spans, func(x, y timetext.TimeRange) int { return cmp.Compare(x.Length(), y.Length()) })
	b.window = collectors.NearestWindow(o.Windows, longest.Length())
	b.query.UserWindow = collectors.WindowName(b.window)
	for _, s := range b.spans {
		b.query.Spans = append(b.query.Spans, o.Period.Previous(s))
	}
	b.query.Spans = append(b.query.Spans, b.spans...)
	if o.ChartStep != "" {
		b.ChartSpans, b.chartStep = o.Period.chartSpans(o.ChartStep)
		b.query.Spans = append(b.query.Spans, b.ChartSpans...)
		b.query.ChartSpans = len(b.ChartSpans)
	}
	for i := range catalog {
		for k := range catalog[i].KPIs {
			b.query.KPIs = append(b.query.KPIs, b.filter.restrict(catalog[i].KPIs[k]))
		}
	}
	b.addDistribution()
}
