package report

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Source provides historical KPI values.
type Source interface {
	Read(ctx context.Context, q *Query) (*Result, error)
}

// Query requests the value of each KPI for each time span, grouped by labels.
type Query struct {
	Period     timetext.TimeRange // the period of the report
	Previous   timetext.TimeRange // the period that it is compared with
	KPIs       []collectors.KPI
	Spans      []timetext.TimeRange
	ChartSpans int              // how many of the last Spans are only for charts; see hasChartValues
	By         []metric.Label   // labels to group every KPI by: bot, channel, both or neither
	UserWindow string           // rolling window for unique users, such as 7d
	Filter     Pair             // the bot and channel to report on; the KPIs are already restricted to them
	Summary    *Query           // a second query, for the summary page; Read answers it in Result.Summary
	Tables     *Query           // a third query, for the report's tables, or nil; Read answers it in Result.Tables
	Events     *Query           // a fourth query, for the warnings, or nil; Read answers it in Result.Events
	Channels   *Query           // a query for the table of channels, or nil; Read answers it in Result.Channels
	Progress   *Query           // a query for the chats that are still open, or nil; Read answers it in Result.Progress
	Parts      *Query           // a query for locating changes, or nil; Result.parts answers it on demand
	Releases   collectors.Count // counts releases; if it is not empty, the source should set Result.Releases
	BadlyRated bool             // whether the source should set Result.BadlyRated, if it can

	Adapt func(Capabilities) // see AdaptTo
}

// Capabilities describes what a Source can provide.
type Capabilities struct {
	Coverage []timetext.TimeRange // as in Result
	// Resolution is the time at whose multiples a span must start and end. It is 0 if any time will do.
	Resolution time.Duration
	// CountsUsers says that the source can count the unique users of a range that starts at midnight, and not only those
	// of rolling windows.
	CountsUsers bool
}

// AdaptTo changes the spans and the KPIs of the query to suit a source. The source calls it as soon as it knows
// where its data starts, because not every source can be read twice.
func (q *Query) AdaptTo(source Capabilities) {
	if q.Adapt != nil {
		q.Adapt(source)
	}
}

// windowSuffix returns the text that follows the name of a KPI if it counts the users in a rolling window.
func (q *Query) windowSuffix(k *collectors.KPI) string {
	if !isRolling(k) {
		return ""
	}
	return " (last " + q.UserWindow + ")"
}

// SpansOf returns the time spans for which k is requested.
func (q *Query) SpansOf(k *collectors.KPI) []timetext.TimeRange {
	if hasChartValues(k) {
		return q.Spans
	}
	return q.tableSpans()
}

// hasChartValues reports whether k is read for each step of the charts. Most lists are not, because they
// are large and have no chart. The scores of evaluators are, because the summary tests each step.
func hasChartValues(k *collectors.KPI) bool { return len(k.GroupBy) == 0 || k.NoDirection }

// tableSpans returns the time spans that are not only for charts.
func (q *Query) tableSpans() []timetext.TimeRange { return q.Spans[:len(q.Spans)-q.ChartSpans] }

// Labels returns the labels by which k is grouped.
func (q *Query) Labels(k *collectors.KPI) []metric.Label {
	return append(q.By[:len(q.By):len(q.By)], k.GroupBy...)
}

// Result holds the KPI values that answer a Query. If nothing was counted for some time span and
// label values, their entry is missing rather than zero.
type Result struct {
	Coverage       []timetext.TimeRange // time ranges that have data, in order; nil means all times
	First          time.Time            // time of the first event, which may precede the time it was stored; zero if unknown
	Estimated      bool                 // the values are estimated from samples rather than counted exactly
	SinglePass     bool                 // the source cannot be read again
	Summary        *Result              // result for Query.Summary
	Tables         *Result              // result for Query.Tables
	Events         *Result              // result for Query.Events
	Channels       *Result              // result for Query.Channels
	Progress       *Result              // result for Query.Progress
	Releases       []Release            // releases in Query.releaseSpan
	RulesEvaluated bool                 // alerting rules were evaluated during the period
	Alerts         []Alert              // alerts that fired during the period, longest first
	// BadlyRated has one element for each span that is not for charts; nil if the source cannot link ratings to chats.
	BadlyRated []BadlyRated
	// Pairs has the bots and channels that have data, regardless of Query.Filter.
	Pairs           []Pair
	MergeNotes      []string                         // say which Prometheus targets were merged
	About, Warnings []string                         // a description of the input and the warnings about it, as plain text
	Senders         collectors.Senders               // of the TrackedSignals, regardless of Query.Filter
	Firing          map[AlertID][]timetext.TimeRange // when each of the Alerts fired
	Values          kpiValues

	traces         []tracesummary.Report       // see Events.Traces
	handovers      []chatsample.Problem        // found by a replay
	file           *fileInput                  // nil unless the events come from a file
	expired        *expiry                     // nil unless the events come from a stream that has lost its oldest events
	list           *stream.Cursor              // nil unless the events come from a list of streams
	fromHistory    bool                        // the source is a HistorySource, in which the data of a gap in Coverage is lost
	stalls         history.Stalls              // the times at which events were not counted, because the NATS clock had been ahead
	userRetention  time.Duration               // how long inactive users are remembered; 0 if unknown
	usersForgotten time.Time                   // when the exporter last forgot its users; zero if that is unknown
	otherZoneUntil time.Time                   // the end of the last day that was recorded in another time zone; zero if none was
	windows        recordedWindows             // nil unless the source is a HistorySource
	unrecorded     map[cell]*collectors.Signal // the cells that have no value, with the data that they lack
	parts          partReader                  // nil if the source cannot answer Query.Parts
}

// OfSameInput returns a Result without values that describes the same input.
func (result *Result) OfSameInput() *Result {
	return &Result{
		Coverage: result.Coverage, Pairs: result.Pairs, file: result.file, Senders: result.Senders,
		expired: result.expired, list: result.list, fromHistory: result.fromHistory, windows: result.windows,
	}
}

// ErrNoData matches each error of Make which says that the source works, but has no data for the period, bot or channel.
var ErrNoData = errors.New("no data for the report")

// missingDataError is an explanation that matches ErrNoData.
type missingDataError struct{ error }

func (missingDataError) Is(target error) bool { return target == ErrNoData }

// NoDataf formats an error that matches ErrNoData.
func NoDataf(format string, args ...any) error { return missingDataError{fmt.Errorf(format, args...)} }

// NoDataError is the error that Make returns if the source has data, but none in the period.
type NoDataError struct {
	Period    timetext.TimeRange // the period of the report
	Available timetext.TimeRange // a time range that has data, in the time zone of the period
	Message   string             // replaces the default error text
	Reasons   []string           // sentences that explain why the data begins late
}

func (e *NoDataError) Error() string {
	if e.Message != "" {
		return e.Message
	}
	text := fmt.Sprintf("no data %s: the available data is %s; try --from=%s --to=%s", e.Period, e.Available,
		e.Available.From.Format(time.DateOnly), e.Available.To.Format(time.DateOnly))
	return strings.Join(append([]string{text}, e.Reasons...), "\n")
}

// Is makes the error match ErrNoData.
func (*NoDataError) Is(target error) bool { return target == ErrNoData }

// CheckCoverage returns a NoDataError if s lies entirely outside the range of the data.
func (result *Result) CheckCoverage(s timetext.TimeRange) error {
	if len(result.Coverage) == 0 {
		return nil
	}
	zone := s.From.Location()
	known := timetext.TimeRange{From: result.Coverage[0].From.In(zone), To: result.Coverage[len(result.Coverage)-1].To.In(zone)}
	if known.From.After(s.To) || known.To.Before(s.From) {
		return &NoDataError{Period: s, Available: known, Reasons: result.list.HistoryWarnings(s, zone)}
	}
	return nil
}

// gapTolerance returns how much data may be missing at the start or end of a time range that still
// counts as complete. It is 2% of the range's length.
func gapTolerance(s timetext.TimeRange) time.Duration { return s.Length() / 50 }

// gap returns a gap in the data of s, and reports whether there is one. It ignores gaps that take no
// more than gapTolerance(s). For Prometheus, it also ignores gaps in the middle of s, because counters
// are cumulative and the next sample includes the missed increase. A zero From or To in the result
// means that the gap is unbounded on that side.
func (result *Result) gap(s timetext.TimeRange) (gap timetext.TimeRange, ok bool) {
	if result.Coverage == nil {
		return gap, false
	}
	for i := range len(result.Coverage) + 1 {
		gap = timetext.TimeRange{}
		if i > 0 {
			gap.From = result.Coverage[i-1].To
		}
		if i < len(result.Coverage) {
			gap.To = result.Coverage[i].From
		}
		endless := gap.To.IsZero()
		opensBefore := i == 0 || !gap.From.After(s.From)
		closesAfter := endless || !gap.To.Before(s.To)
		closesLate := endless || gap.To.Sub(s.From) > gapTolerance(s)
		hidesStart := opensBefore && closesLate
		opensEarly := s.To.Sub(gap.From) > gapTolerance(s)
		hidesEnd := closesAfter && opensEarly
		if hidesStart || hidesEnd {
			return gap, true
		}
	}
	if holes := result.holes(s); totalLength(holes) > gapTolerance(s) {
		return holes[0], true
	}
	return timetext.TimeRange{}, false
}

// holes returns the parts of s between the start and the end of the data whose events are lost.
func (result *Result) holes(s timetext.TimeRange) (list []timetext.TimeRange) {
	for i := 1; i < len(result.Coverage) && result.fromHistory; i++ {
		if hole := s.Overlap(timetext.TimeRange{From: result.Coverage[i-1].To, To: result.Coverage[i].From}); hole.Length() > 0 {
			list = append(list, hole)
		}
	}
	return list
}

// hasData reports whether the data covers any part of s.
func (result *Result) hasData(s timetext.TimeRange) bool {
	return slices.ContainsFunc(result.Coverage, func(c timetext.TimeRange) bool { return c.From.Before(s.To) && c.To.After(s.From) })
}

// EarlyEnd returns the time at which the data ends, and reports whether the report's period should
// be shortened to end there. That requires the data to end well before the period does, and a
// source that can be read again. When replaying events, the previous period must also have data to
// compare with.
func (q *Query) EarlyEnd(result *Result) (at time.Time, early bool) {
	if len(result.Coverage) == 0 || result.SinglePass {
		return at, false
	}
	at = result.Coverage[len(result.Coverage)-1].To
	if !at.After(q.Period.From) || q.Period.To.Sub(at) <= gapTolerance(q.Period) {
		return at, false
	}
	_, missing := result.gap(timetext.TimeRange{From: q.Previous.From, To: at})
	return at, result.Estimated || !missing // always shorten for Prometheus, which has no unique user count after its last sample
}
