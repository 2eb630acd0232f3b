// Package timetext reads dates and times as databases, spreadsheets, programming languages and people write them.
//
// Unlike time.Parse, it needs no layout. It also does not guess: if a date such as 03/04/2026 can be read in more than one order,
// the caller chooses the order. The common forms are read without allocating.
//
// TimeRange is the interval that a date, or a pair of times, stands for.
package timetext

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// maxLength is the length in bytes of the longest text that Scan reads. JavaScript's dates, which spell out the zone, are the longest.
const maxLength = 128

// Order is the order of the day, the month and the year in a date that consists of numbers.
type Order uint8

// The orders of a date.
const (
	Unknown Order = iota
	DayFirst
	MonthFirst
	YearFirst
)

// Stamp is a date, a time of day or both, as written.
type Stamp struct {
	// Date holds the numbers of the date in the order given by Order. If Order is Unknown, the numbers are in their written order.
	// If Order is YearFirst, a missing year or day is 0.
	Date    [3]int
	Order   Order
	Dotted  bool // dots separate the numbers of the date
	HasDate bool

	Clock    time.Duration // the time of day
	HasClock bool

	Offset    int // seconds east of UTC
	HasOffset bool
	Zone      string // an IANA name or an abbreviation; Offset takes precedence
}

// Civil returns the date of s, using order if the text leaves the order open. It reports false if there is no such date.
func (s *Stamp) Civil(order Order) (year int, month time.Month, day int, ok bool) {
	if s.Order != Unknown {
		order = s.Order
	}
	var m int
	switch order {
	case DayFirst:
		day = s.Date[0]
		m = s.Date[1]
		year = s.Date[2]
	case MonthFirst:
		m = s.Date[0]
		day = s.Date[1]
		year = s.Date[2]
	case YearFirst:
		year = s.Date[0]
		m = s.Date[1]
		day = s.Date[2]
	}
	if s.Order == Unknown && year < 100 {
		year = fullYear(year)
	}
	return year, time.Month(m), day, year > 0 && m >= 1 && m <= 12 && day >= 1 && day <= daysIn(m, year)
}

// fullYear expands a two-digit year as POSIX does.
func fullYear(year int) int {
	if year >= 69 {
		return 1900 + year
	}
	return 2000 + year
}

func isLeap(year int) bool { return year%4 == 0 && (year%100 != 0 || year%400 == 0) }

func daysIn(month, year int) int {
	if month == 2 && isLeap(year) {
		return 29
	}
	return [...]int{31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}[month-1]
}

// Scan splits text into a date, a time of day and a zone. It reports false if text contains anything else.
func Scan(text string) (Stamp, bool) {
	if len(text) > maxLength {
		return Stamp{}, false
	}
	s := scanner{rest: text}
	if s.isoPrefix() && s.rest == "Z" {
		s.rest = ""
		s.HasOffset = true
	}
	for s.rest != "" {
		if !s.next() {
			return Stamp{}, false
		}
	}
	if !s.finishDate() {
		return Stamp{}, false
	}
	return s.Stamp, s.HasDate || s.HasClock
}

// scanner collects the parts of a Stamp, which can come in almost any order.
type scanner struct {
	Stamp
	rest        string
	numbers     int    // the count of numbers in Date
	widths      [3]int // the digits of each number
	month       int    // from the name of a month
	mar         bool   // month came from "mar", which also means Tuesday in French, Spanish and Italian
	beforeClock int    // the count of numbers that precede the time of day
	hasMeridiem bool
}

// isoPrefix consumes a start such as 2026-11-12T09:00:00.250, and reports whether there is one. It is only a shortcut for the most
// common form, which next can read too.
func (s *scanner) isoPrefix() bool {
	const length = len(time.DateTime)
	t := s.rest
	if len(t) < length || t[4] != '-' || t[7] != '-' || t[13] != ':' || t[16] != ':' || s.digitAt(length) {
		return false
	}
	if t[10] != 'T' && t[10] != ' ' {
		return false
	}
	valid := true
	pair := func(i int) int {
		valid = valid && isDigit(t[i]) && isDigit(t[i+1])
		return int(t[i]-'0')*10 + int(t[i+1]-'0')
	}
	date := [3]int{pair(0)*100 + pair(2), pair(5), pair(8)}
	hours := pair(11)
	minutes := pair(14)
	seconds := pair(17)
	if !valid || hours > 23 || minutes > 59 || seconds > 59 {
		return false
	}
	s.Date = date
	s.widths = [3]int{4, 2, 2}
	s.numbers = 3
	s.rest = t[length:]
	return s.setClock(hours, minutes, seconds, s.fraction())
}

// next consumes one token or separator.
func (s *scanner) next() bool {
	switch c := s.rest[0]; {
	case isDigit(c):
		return s.number()
	case (c == '+' || c == '-') && s.offsetFollows():
		return s.offset()
	case c == ' ' || c == ',' || c == '-' || c == '/' || c == '_' || c == '\t':
	case c == '.':
		s.Dotted = s.Dotted || s.numbers == 1
	case c == '(' || c == '[':
		if s.HasClock {
			return s.bracketedZone()
		}
	case c == ']' || c == ')' || c == '@' || c == '\'':
	case s.atClockSeparator():
	default:
		r, size := utf8.DecodeRuneInString(s.rest)
		if unicode.IsLetter(r) {
			return s.word()
		}
		s.rest = s.rest[size:]
		return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) // Browsers add no-break spaces and direction marks.
	}
	s.rest = s.rest[1:]
	return true
}

// offsetFollows reports whether the sign at the start of s.rest belongs to an offset rather than to a date.
func (s *scanner) offsetFollows() bool {
	withinDate := s.numbers != s.beforeClock && !s.dateComplete()
	return s.HasClock && s.digitAt(1) && !withinDate
}

// atClockSeparator reports whether s.rest starts with the character between a date and its time of day.
func (s *scanner) atClockSeparator() bool {
	c := s.rest[0]
	isSeparator := c == 'T' || c == 't' || c == ':' // Apache logs use a colon.
	return isSeparator && s.digitAt(1) && s.dateComplete() && !s.HasClock
}

func isDigit(c byte) bool { return c-'0' <= 9 }

func (s *scanner) digitAt(i int) bool { return i < len(s.rest) && isDigit(s.rest[i]) }

// accept consumes the separator c if a digit follows it.
func (s *scanner) accept(c byte) bool {
	if !s.digitAt(1) || s.rest[0] != c {
		return false
	}
	s.rest = s.rest[1:]
	return true
}

// digits consumes up to limit digits, and returns their value and their count.
func (s *scanner) digits(limit int) (value, width int) {
	for width < limit && s.digitAt(width) {
		value = value*10 + int(s.rest[width]-'0')
		width++
	}
	s.rest = s.rest[width:]
	return value, width
}

func (s *scanner) dateComplete() bool {
	hasMonthName := s.month != 0 && !s.mar
	hasNamedDate := s.numbers == 2 && hasMonthName
	return s.numbers == 3 || hasNamedDate
}

// number consumes a number of the date, a whole date such as 20261112, or the time of day.
func (s *scanner) number() bool {
	n, width := s.digits(8)
	switch {
	case width == 8 && s.numbers == 0:
		s.Date = [3]int{n / 10000, n / 100 % 100, n % 100}
		s.widths = [3]int{4, 2, 2}
		s.numbers = 3
		return true
	case width <= 2 && s.accept(':'):
		return s.clock(n, ':')
	case !s.dateComplete():
		s.Date[s.numbers] = n
		s.widths[s.numbers] = width
		s.numbers++
		return width <= 2 || width == 4
	case width <= 2 && s.accept('.'):
		return s.clock(n, '.')
	case width <= 2 && s.accept('-'): // file names
		return s.clock(n, '-')
	case width <= 2 && s.accept('h'):
		return s.clock(n, 'h')
	case width == 4:
		return s.setClock(n/100, n%100, 0, 0)
	case width == 6:
		return s.setClock(n/10000, n/100%100, n%100, s.fraction())
	}
	return false
}

// clock consumes the time of day from the minutes on.
func (s *scanner) clock(hour int, separator byte) bool {
	minute, width := s.digits(3)
	if width > 2 {
		return false
	}
	if !s.accept(separator) {
		return width == 2 && s.setClock(hour, minute, 0, 0)
	}
	second, width := s.digits(3)
	return width <= 2 && s.setClock(hour, minute, second, s.fraction())
}

// fraction consumes the fraction of a second, if there is one.
func (s *scanner) fraction() time.Duration {
	if !s.accept('.') && !s.accept(',') && !s.accept(':') { // SQL Server uses a colon.
		return 0
	}
	n, width := s.digits(9)
	for s.digitAt(0) {
		s.rest = s.rest[1:]
	}
	return time.Duration(int64(n) * powersOfTen[9-width])
}

func (s *scanner) setClock(hour, minute, second int, fraction time.Duration) bool {
	repeated := s.HasClock
	s.beforeClock = s.numbers
	s.Clock = time.Duration(hour*3600+minute*60+second)*time.Second + fraction
	s.HasClock = true
	// ISO 8601 allows a leap second, and 24:00 for the end of a day.
	return !repeated && minute < 60 && second <= 60 && s.Clock <= 24*time.Hour
}

// offset consumes an offset from UTC, such as +01, +0100 or +01:00.
func (s *scanner) offset() bool {
	west := s.rest[0] == '-'
	s.rest = s.rest[1:]
	hours, width := s.digits(5)
	minutes := 0
	switch {
	case width == 4:
		hours, minutes = hours/100, hours%100
	case width > 2:
		return false
	case s.accept(':'):
		minutes, width = s.digits(3)
		if width != 2 {
			return false
		}
	}
	offset := hours*3600 + minutes*60
	if west {
		offset = -offset
	}
	// Go prints the offset twice for a zone without an abbreviation.
	conflict := s.HasOffset && s.Offset != offset
	s.Offset = offset
	s.HasOffset = true
	return !conflict && hours <= 18 && minutes < 60
}

// bracketedZone consumes a zone as Java and JavaScript append it: [Europe/Rome] or (Central European Standard Time).
func (s *scanner) bracketedZone() bool {
	end := strings.IndexAny(s.rest, ")]")
	if end < 0 {
		return false
	}
	if !s.HasOffset && s.Zone == "" {
		s.rest = s.rest[1:] // The brackets hold the only zone, so read their content as usual.
		return true
	}
	s.rest = s.rest[end+1:]
	return true
}

// finishDate checks the numbers of the date, and puts them in year-first order if the text determines the order.
func (s *scanner) finishDate() bool {
	if s.mar && s.numbers == 3 {
		s.month = 0
	}
	d := s.Date
	long := [3]bool{s.widths[0] == 4, s.widths[1] == 4, s.widths[2] == 4}
	s.HasDate = true
	s.Order = YearFirst
	switch {
	case s.month == 0 && s.numbers == 0:
		s.HasDate = false
		s.Order = Unknown
	case s.month == 0:
		if !long[0] {
			s.Order = Unknown
		}
		canEndWithYear := !long[0] && d[2] >= 100
		if long[2] && !canEndWithYear {
			return false
		}
		return s.numbers == 3 && !long[1] && d[1] > 0
	case s.numbers == 1 && long[0]:
		s.Date = [3]int{d[0], s.month, 0}
		return d[0] > 0 && !s.HasClock
	case s.numbers == 1:
		s.Date = [3]int{0, s.month, d[0]}
		return d[0] > 0
	case s.numbers != 2:
		return false
	case long[0]:
		s.Date = [3]int{d[0], s.month, d[1]}
		return d[0] > 0 && d[1] > 0
	case long[1]:
		s.Date = [3]int{d[1], s.month, d[0]}
		return d[0] > 0 && d[1] > 0
	default:
		s.Date = [3]int{fullYear(d[1]), s.month, d[0]}
		return d[0] > 0
	}
	return true
}
