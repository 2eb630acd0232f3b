// Package times reads the time column of a table of messages.
//
// A single cell can be ambiguous, as 03/04/2026 is, so a Column sees all cells before it converts any of them.
package times

import (
	"fmt"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Order is the order of the day, the month and the year in dates that consist of numbers.
type Order = timetext.Order

// The orders of a date. With Unknown, a Column derives the order from its cells.
const (
	Unknown    = timetext.Unknown
	DayFirst   = timetext.DayFirst
	MonthFirst = timetext.MonthFirst
	YearFirst  = timetext.YearFirst
)

var orderNames = [...]string{DayFirst: "dmy", MonthFirst: "mdy", YearFirst: "ymd"}

// ParseOrder parses the value of --date-order. An empty value is Unknown.
func ParseOrder(text string) (Order, error) {
	for order, name := range orderNames {
		if strings.EqualFold(text, name) {
			return Order(order), nil
		}
	}
	return Unknown, fmt.Errorf("expected dmy (31/12/2026), mdy (12/31/2026) or ymd (26/12/31), but got %q", text)
}

// serialEpoch is the number that spreadsheets use for 1970-01-01.
const serialEpoch = 25569

const secondsPerDay = 24 * 60 * 60

// kind is the notation of a cell.
type kind uint8

const (
	unreadable kind = iota
	written         // a date and a time of day
	unix            // a Unix time
	rounded         // a Unix time with an exponent and too few digits, such as 1.52E+12
	serial          // a spreadsheet's day number with a fraction
	wholeDay        // a spreadsheet's day number without a fraction
	dateOnly
	clockOnly
	kinds
)

// value is a cell that has been read without knowledge of the other cells.
type value struct {
	kind     kind
	stamp    timetext.Stamp // the local time, unless the cell is a Unix time
	unixNano int64
	number   timetext.Number // the cell, if it is a number
}

func (v *value) read(cell string) {
	cell = strings.TrimSpace(cell)
	var ok bool
	v.number, ok = timetext.ScanNumber(cell)
	if ok {
		if t, precise, ok := v.number.Unix(); ok {
			v.kind = unix
			v.unixNano = t.UnixNano()
			if !precise {
				v.kind = rounded
			}
			return
		}
		if v.setSerialDate(v.number) {
			v.kind = serial
			v.stamp.Clock = time.Duration(v.number.Billionths * secondsPerDay)
			if v.stamp.Clock == 0 {
				v.kind = wholeDay
			}
			return
		}
	}
	v.stamp, ok = timetext.Scan(cell)
	if !ok {
		v.readSerialWithClock(cell)
		return
	}
	switch {
	case !v.stamp.HasDate:
		v.kind = clockOnly
	case !v.stamp.HasClock:
		v.kind = dateOnly
	default:
		v.kind = written
	}
}

// readSerialWithClock reads a day number that is followed by a time of day, which results from joining two columns.
func (v *value) readSerialWithClock(cell string) {
	date, clock, _ := strings.Cut(cell, " ")
	n, ok := timetext.ScanNumber(date)
	if !ok || n.Billionths != 0 {
		return
	}
	v.stamp, ok = timetext.Scan(clock)
	if ok && !v.stamp.HasDate && v.setSerialDate(n) {
		v.kind = written
	}
}

// setSerialDate sets the date from a spreadsheet's day number, and reports whether the date is plausible.
func (v *value) setSerialDate(n timetext.Number) bool {
	days := n.Whole - serialEpoch
	if days < timetext.MinUnix/secondsPerDay || days >= timetext.MaxUnix/secondsPerDay {
		return false
	}
	y, m, d := time.Unix(days*secondsPerDay, 0).UTC().Date()
	v.stamp.Date = [3]int{y, int(m), d}
	v.stamp.Order = YearFirst
	return true
}

// fits reports whether the date exists and is plausible in the given order. Programs write 1970, the year 1 or the year 9999 for a
// missing time.
func (v *value) fits(order Order) bool {
	year, _, _, ok := v.stamp.Civil(order)
	return ok && year >= 1990 && year < 2100
}

func (v *value) fitsAnyOrder() bool {
	return v.fits(DayFirst) || v.fits(MonthFirst) || v.fits(YearFirst)
}

// Looks reports whether the cell is plausibly a date with a time of day, in any supported form. That includes Unix times that a
// spreadsheet has rounded, so that Decide can explain the problem.
func Looks(cell string) bool {
	var v value
	v.read(cell)
	isNumeric := v.kind == unix || v.kind == rounded || v.kind == serial
	isWrittenTime := v.kind == written && v.fitsAnyOrder()
	return isNumeric || isWrittenTime
}

// LooksLikeDate reports whether the cell is plausibly a date without a time of day. A spreadsheet's day number, such as 46338, counts.
func LooksLikeDate(cell string) bool {
	var v value
	v.read(cell)
	isWrittenDate := v.kind == dateOnly && v.fitsAnyOrder()
	return v.kind == wholeDay || isWrittenDate
}

// LooksLikeClock reports whether the cell is a time of day without a date.
func LooksLikeClock(cell string) bool {
	var v value
	v.read(cell)
	return v.kind == clockOnly
}
