package report

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	warningsTitle = "Warnings about the input"
	partialPeriod = "The report covers only the part of the period after that time."
	roundedPeriod = "The period was rounded to the nearest quarter of an hour, which is the resolution of the exporter's history."
)

// collectWarnings returns the warnings about the source. The rows must have been added.
func (r *Report) collectWarnings() []string {
	list := []string{
		r.lateStartNote(), r.earlyEndNote(), r.expiryNote(), r.holesNote(), r.lostMessagesNote(), r.stallNote(), r.forgottenUsersNote(),
		r.otherZoneNote(), r.missingWindowNote(), r.roundingNote(), r.rejectedEventsNote(), r.clampedEventsNote(), r.partitionNote(),
	}
	bothPeriods := timetext.TimeRange{From: r.Period.Previous(r.Period.TimeRange).From, To: r.Period.To}
	limit := r.result.list.HistoryWarnings(bothPeriods, r.Period.From.Location())
	return nonEmpty(slices.Concat(limit, list, r.result.Warnings))
}

// traceWarnings returns the warnings that the status page shows for the traces of the report's bots. A report without a filter also
// covers the services for which nothing was counted.
func (r *Report) traceWarnings(services []tracesummary.Report) (list []string) {
	for i := range services {
		s := &services[i]
		if r.filter != (Pair{}) && !slices.Contains(r.bots, s.Service) {
			continue
		}
		for _, w := range s.Warnings {
			list = append(list, fmt.Sprintf("Latest traces of %q: %s.", s.Service, w))
		}
	}
	return limitWarnings(list, "traces")
}

// handoverWarnings returns the warnings that the status page shows for the handovers of the report's bots and channels.
func (r *Report) handoverWarnings(problems []chatsample.Problem) (list []string) {
	for _, p := range problems {
		if r.filter.Matches(Pair{p.Bot, p.Channel}) {
			list = append(list, p.Sentence())
		}
	}
	return limitWarnings(list, "handovers")
}

// warningsBeside returns the warnings that the section of a module repeats.
func (r *Report) warningsBeside(module string) []string {
	if module != "Handover" {
		return nil
	}
	return r.miscounted
}

func limitWarnings(list []string, subject string) []string {
	const maxListed = 10
	if more := len(list) - maxListed; more > 0 {
		list = append(list[:maxListed], fmt.Sprintf("Further warnings about %s (%d) are in the reports on single bots.", subject, more))
	}
	return list
}

func nonEmpty(texts []string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// lateStart returns the part of the period before the data starts, unless that part is negligible. A file has no
// such part, because it is all that there is to know.
func (r *Report) lateStart() timetext.TimeRange {
	if r.result.file != nil || len(r.result.Coverage) == 0 {
		return timetext.TimeRange{}
	}
	missing := r.Period.Overlap(timetext.TimeRange{From: r.Period.From, To: r.result.Coverage[0].From})
	if missing.Length() <= gapTolerance(r.Period.TimeRange) {
		return timetext.TimeRange{}
	}
	return missing
}

func (r *Report) lateStartNote() string {
	missing := r.lateStart()
	inExpiryNote := r.result.expired != nil && r.result.expired.filled == nil
	switch {
	case missing.Length() == 0 || inExpiryNote:
		return ""
	case r.result.Estimated:
		return "Prometheus has no data before " + r.moment(missing.To) + ". " + partialPeriod
	case r.result.fromHistory:
		return "The exporter's history starts on " + r.moment(missing.To) + ". " + partialPeriod
	default:
		return "The stream starts on " + r.moment(missing.To) + ". " + partialPeriod
	}
}

// earlyEnd is like lateStart for the end of the period, before it was shortened.
func (r *Report) earlyEnd() timetext.TimeRange {
	if r.result.file != nil || len(r.result.Coverage) == 0 {
		return timetext.TimeRange{}
	}
	tolerance := gapTolerance(r.selected.TimeRange)
	if r.result.fromHistory {
		tolerance = lagTolerance(r.selected.TimeRange)
	}
	missing := timetext.TimeRange{From: r.result.Coverage[len(r.result.Coverage)-1].To, To: r.selected.To}
	if missing.Length() <= tolerance {
		return timetext.TimeRange{}
	}
	return missing
}

func (r *Report) earlyEndNote() string {
	if r.truncated {
		return fmt.Sprintf("Both periods were shortened, because %s. The report compares %s with %s.",
			r.describeGap(timetext.TimeRange{From: r.Period.To}), rangeName(r.Period.TimeRange), rangeName(r.Period.Previous(r.Period.TimeRange)))
	}
	missing := r.earlyEnd()
	if missing.Length() == 0 {
		return ""
	}
	return "The end of the period is missing, because " + r.describeGap(timetext.TimeRange{From: missing.From}) + "."
}

func (r *Report) holesNote() string {
	holes := slices.Concat(r.result.holes(r.Period.Previous(r.Period.TimeRange)), r.result.holes(r.Period.TimeRange))
	if holes == nil {
		return ""
	}
	return "The data " + r.describeRanges(holes) + " is missing, so the totals for that time are too low."
}

// stalls returns the parts of s whose counts are wrong, because the NATS clock had been ahead. The time at which a stall
// ends is among them, because it gets all the events of the stall.
func (r *Report) stalls(s timetext.TimeRange) (list []timetext.TimeRange) {
	for _, stall := range r.result.stalls {
		isBacklog := r.result.list.HasGapAt(stall.From) // the old messages of a stream that has returned to a list
		if stall.Overlaps(streamRange(s)) && !isBacklog {
			list = append(list, timetext.TimeRange{From: time.Unix(0, stall.From), To: time.Unix(0, stall.To)})
		}
	}
	return list
}

func (r *Report) stallNote() string {
	stalls := r.stalls(timetext.TimeRange{From: r.Period.Previous(r.Period.TimeRange).From, To: r.Period.To})
	if stalls == nil {
		return ""
	}
	return "The events that were stored " + r.describeRanges(stalls) + " are counted at the end of that time, so the report can show a " +
		"false drop or rise. Either the exporter switched to a stream that already had these events, or the clock of the NATS server " +
		"was set back."
}

func (r *Report) forgottenUsersNote() string {
	at := r.result.usersForgotten
	if !at.After(r.Period.From) {
		return ""
	}
	return "Users who were last seen before " + r.moment(at) + " are counted again when they return, because the exporter's key " +
		"was rotated or its state was rebuilt. The numbers of unique and new users are therefore too high."
}

func (r *Report) otherZoneNote() string {
	if r.result.otherZoneUntil.IsZero() {
		return ""
	}
	return "Days up to " + r.moment(r.result.otherZoneUntil) + " were recorded in another time zone. Their users are counted by the " +
		"dates of that zone and can be slightly off, and their busiest times are in that zone too."
}

// roundingNote warns if the report does not have the times that its reader has chosen.
func (r *Report) roundingNote() string {
	if !r.rounded || r.selected.toleratesRounding() {
		return ""
	}
	return roundedPeriod
}

func (r *Report) partitionNote() string {
	if !r.partition.Enabled() {
		return ""
	}
	return fmt.Sprintf("This report covers only partition %s. For a report on all partitions, set --prometheus.url.", r.partition)
}

// describeRanges names the first few time ranges, and says how many others there are.
func (r *Report) describeRanges(list []timetext.TimeRange) string {
	const maxNamed = 3
	var texts []string
	for _, s := range list[:min(len(list), maxNamed)] {
		texts = append(texts, "from "+r.moment(s.From)+" to "+r.moment(s.To))
	}
	if len(list) > maxNamed {
		texts = append(texts, fmt.Sprintf("%d more", len(list)-maxNamed))
	}
	return joinWords(texts, "and")
}

// warningRows returns the warnings as the last rows of CSV and JSON. They have the first date of the period, and no bot or channel.
func (b *builder) warningRows() (rows []Row) {
	group := b.groupColumns(b.Period.TimeRange, make([]string, len(b.query.By)))
	add := func(row Row) {
		row.Module = "Warnings"
		row.Group = group
		row.Previous = math.NaN()
		rows = append(rows, row)
	}
	missing := totalLength(append(b.result.holes(b.Period.TimeRange), b.lateStart(), b.earlyEnd()))
	if missing > 0 {
		add(Row{KPI: "Time with missing data", Unit: collectors.UnitSeconds, Value: missing.Seconds()})
	}
	stalls := b.stalls(b.Period.TimeRange)
	for i := range stalls {
		stalls[i] = b.Period.Overlap(stalls[i])
	}
	if stalls != nil {
		add(Row{KPI: "Time with a stalled clock", Unit: collectors.UnitSeconds, Value: totalLength(stalls).Seconds()})
	}
	for _, text := range b.Warnings {
		printable := strings.Map(metric.Printable, text) // a warning can quote the input
		add(Row{KPI: "Warning", Item: printable, Unit: collectors.UnitCount, Value: 1})
	}
	if len(b.Warnings) > 0 {
		add(Row{KPI: warningsTitle, Unit: collectors.UnitCount, Value: float64(len(b.Warnings)), warnings: b.Warnings})
	}
	return rows
}
