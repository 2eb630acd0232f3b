package report

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

const partialPeriod = "The report covers only the part of the period after that time."

// HistoryNote returns a note if the report lacks data that it needs, and "" otherwise. CSV and JSON have no
// place for text, so the caller must show it.
func (r *Report) HistoryNote() string {
	return strings.Join(nonEmpty(append([]string{r.lateStartNote()}, r.dataWarnings()...)), " ")
}

// dataWarnings returns the parts of HistoryNote that comparisonNote does not imply.
func (r *Report) dataWarnings() []string {
	return nonEmpty([]string{r.expiryNote(), r.holesNote(), r.stallNote(), r.forgottenUsersNote(), r.otherZoneNote()})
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
		if stall.Overlaps(streamRange(s)) {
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
	return "The exporter's clock is stalled " + r.describeRanges(stalls) + ", because the clock of the NATS server was ahead and has " +
		"been set back. The events of that time are counted at its end, so the report can show a false drop or rise."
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

// dataWarningRows returns the rows with which CSV and JSON say that the data of the period is incomplete.
func (b *builder) dataWarningRows() (rows []Row) {
	add := func(name string, ranges []timetext.TimeRange) {
		if ranges == nil {
			return
		}
		group := b.groupColumns(b.Period.TimeRange, make([]string, len(b.query.By)))
		rows = append(rows, Row{Module: "Warnings", KPI: name, Unit: collectors.UnitSeconds, Group: group,
			Value: totalLength(ranges).Seconds(), Previous: math.NaN()})
	}
	missing := b.result.holes(b.Period.TimeRange)
	if start := b.lateStart(); start.Length() > 0 {
		missing = append(missing, start)
	}
	add("Time with missing data", missing)
	stalls := b.stalls(b.Period.TimeRange)
	for i := range stalls {
		stalls[i] = b.Period.Overlap(stalls[i])
	}
	add("Time with a stalled clock", stalls)
	return rows
}

// warningsRow returns the row in which JSON lists the warnings about a chat log. Like the other rows of
// its module, it has the first date of the period and no bot or channel.
func (r *Report) warningsRow(warnings []string) Row {
	group := make([]string, len(r.By))
	for i, by := range r.By {
		if IsStep(by) {
			group[i] = r.Period.From.Format(time.DateOnly)
		}
	}
	return Row{Module: "Warnings", KPI: warningsTitle, Unit: collectors.UnitCount, Group: group,
		Value: float64(len(warnings)), Previous: math.NaN(), warnings: warnings}
}
