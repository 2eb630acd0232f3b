package times

import (
	"fmt"
	"time"
)

// dateEvidence summarizes the dates whose text leaves the order open, such as 03/04/2026.
type dateEvidence struct {
	tally
	misfits            [YearFirst + 1]tally // the dates that do not exist in an order
	onlyDay, onlyMonth tally                // the dates that exist in only one of the two orders with the year last
	either             tally                // the dates without dots that are different days in those two orders

	// The ranges of the first and the last number. If the years have two digits, either number can be the year.
	minFirst, maxFirst, minLast, maxLast int
}

func (e *dateEvidence) add(v *value, cell string) {
	d := v.stamp.Date
	if e.count == 0 {
		e.minFirst = d[0]
		e.minLast = d[2]
	}
	e.tally.add(cell)
	e.minFirst = min(e.minFirst, d[0])
	e.maxFirst = max(e.maxFirst, d[0])
	e.minLast = min(e.minLast, d[2])
	e.maxLast = max(e.maxLast, d[2])
	var fits [YearFirst + 1]bool
	for order := DayFirst; order <= YearFirst; order++ {
		fits[order] = v.fits(order)
		if !fits[order] {
			e.misfits[order].add(cell)
		}
	}
	day, month := fits[DayFirst], fits[MonthFirst]
	switch {
	case day && !month:
		e.onlyDay.add(cell)
	case month && !day:
		e.onlyMonth.add(cell)
	case day && d[0] != d[1] && !v.stamp.Dotted: // No locale writes the month first with dots.
		e.either.add(cell)
	}
}

// order returns the order of the dates, or an error if the dates do not determine it.
func (e *dateEvidence) order(now time.Time) (Order, error) {
	const remedy = "add --date-order=dmy if the day comes first, or --date-order=mdy if the month comes first"
	switch {
	case e.mayStartWithYear(now):
		return Unknown, fmt.Errorf("the dates%s have two-digit years, which could come first or last; "+
			"add --date-order=ymd if the year comes first; otherwise, %s", e.such(), remedy)
	case e.onlyDay.count > 0 && e.onlyMonth.count > 0:
		return Unknown, fmt.Errorf("some dates have the day first%s and others have the month first%s; export them in one format, "+
			"or, if only a few dates differ, %s", e.onlyDay.such(), e.onlyMonth.such(), remedy)
	case e.onlyMonth.count > 0:
		return MonthFirst, nil
	case e.onlyDay.count == 0 && e.either.count > 0:
		return Unknown, fmt.Errorf("the dates%s could have either the day or the month first; %s", e.either.such(), remedy)
	}
	return DayFirst, nil
}

// mayStartWithYear reports whether the dates could be written as 26/12/31. Almost every date with a two-digit year exists in that order
// too, so this requires that the order gives no future year, and that the usual orders give an older or a future year.
func (e *dateEvidence) mayStartWithYear(now time.Time) bool {
	if e.minLast == e.maxLast && e.minFirst != e.maxFirst {
		return false // The year would change while the day stays the same.
	}
	year := now.Year() % 100
	firstFitsYear := e.misfits[YearFirst].count == 0 && e.maxFirst <= year && e.minFirst > int(time.December)
	lastIsUnlikelyYear := e.minLast < e.minFirst || e.maxLast > year
	return firstFitsYear && lastIsUnlikelyYear
}
