package report

import (
	"slices"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

// Options select the contents of a report.
type Options struct {
	Period Period
	// By lists the columns to group the rows by, in order, such as day and bot. See Groupings for
	// the valid names.
	By []string
	// ChartStep is the time that each bar of a chart covers. If it is empty, the report has no
	// charts over time.
	ChartStep Step
	// Windows lists the configured rolling windows for unique users. If it is empty, the default
	// windows are used.
	Windows []time.Duration
	// Value is the monetary value of a chat that needed no human agent. If it is zero, the report
	// omits the money saved.
	Value ChatValue
	// RecontactWindow is the configured time in which another chat is a repeat contact. The note on
	// the money saved names it. If it is zero, the default is used.
	RecontactWindow time.Duration
	// Timeouts returns the configured timeouts of a channel. If it is nil, the defaults are used.
	Timeouts func(channel string) session.Timeouts
	// Bot and Channel restrict the whole report to one bot and one channel. If they are empty, the
	// report covers all bots and channels.
	Bot, Channel string
	// Detailed adds the breakdowns that the modules declare, both as Report.Tables and as further rows
	// of the CSV and JSON output. Without it, Report.Tables has only the tables that list the worst row
	// first, which the text table shows too.
	Detailed bool
	// RowsOnly skips the search for significant changes, which CSV and JSON do not contain.
	RowsOnly bool
	// Partition is the partition whose events the source has, if it lacks the other partitions.
	Partition partition.Partition
	// Traces has the current findings about the traces of each service, unless the source finds them itself, as Events does.
	Traces []tracesummary.Report
	// Handovers has the current problems with handovers, under the same condition.
	Handovers []chatsample.Problem

	headlines bool // report only each module's headline KPIs
}

// Groupings returns the valid elements of Options.By. At most one of them may be a Step.
func Groupings() []string {
	return []string{string(Day), string(Week), string(Month), metric.Bot.Name, metric.Channel.Name}
}

// stepFor returns a step that splits a period of the given length into at most a few dozen spans.
func stepFor(length time.Duration) Step {
	switch days := length / (24 * time.Hour); {
	case days > 12*366:
		return year
	case days > 4*366:
		return quarter
	case days > 366:
		return Month
	case days > 62:
		return Week
	case length > 25*time.Hour: // a day has 25 hours when daylight saving time ends
		return Day
	case length > 4*time.Hour:
		return hour
	default:
		return fiveMinutes
	}
}

// Charted returns a copy of o that shows changes over time as charts instead of as separate rows.
// If o.By contains a day, week or month, that element moves to ChartStep. Otherwise, Charted picks
// a step that gives at most a few dozen bars.
func (o Options) Charted() Options {
	o.Detailed = true
	o.ChartStep = stepFor(o.Period.Length())
	by := o.By
	o.By = nil
	for _, name := range by {
		if IsStep(name) {
			o.ChartStep = Step(name)
		} else {
			o.By = append(o.By, name)
		}
	}
	return o
}

// sharedCatalog returns modules that must not be modified. It is much faster than building a new catalog.
var sharedCatalog = sync.OnceValue(collectors.Catalog)

// catalog returns the modules with only the KPIs and breakdowns that the report shows.
func (o Options) catalog() []*collectors.Module {
	catalog := collectors.Catalog()
	for _, m := range catalog {
		switch {
		case o.headlines:
			m.KPIs = m.Headlines
			m.Breakdowns = nil
		case o.Detailed:
			m.KPIs = slices.Concat(m.KPIs, m.Details)
		default:
			m.Breakdowns = slices.DeleteFunc(m.Breakdowns, func(b collectors.Breakdown) bool { return !isWorstFirst(b) })
		}
	}
	return catalog
}
