package times

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// minutesAndSeconds matches what remains of a time with a fraction of a second after Excel has saved it as CSV.
var minutesAndSeconds = regexp.MustCompile(`^\d\d:\d\d[.,]\d$`)

// Column converts the cells of a time column. Call Observe for every cell, then Decide, and then Parse for every cell. A Column uses
// constant memory and is not safe for concurrent use.
type Column struct {
	Meaning string // as in the flag --column, for errors; the default is "time"

	zone     *time.Location
	resolver *timetext.Resolver
	order    Order

	cells       int
	byKind      [kinds]tally // cells that are unreadable in every order count as unreadable
	dates       dateEvidence
	unknownZone tally
	zoneName    string // a zone of the cells in unknownZone; an ambiguous abbreviation takes precedence

	local          int  // cells without a zone
	midnights      int  // written times that are 00:00
	roundUnix      int  // Unix times that are a multiple of 1000 seconds
	scientific     bool // some Unix time has an exponent and still determines the second
	serialDecimals int  // the most decimals of any day number

	repeated, skipped int // parsed times in the hours that a change of the clocks repeats or skips
}

// tally counts cells and keeps the first cell that is safe to show.
type tally struct {
	count   int
	example string
}

func (t *tally) add(cell string) {
	t.count++
	if t.example == "" && quotable(cell) {
		t.example = strings.Clone(strings.TrimSpace(cell))
	}
}

// such returns a phrase with the example, or "" if there is no example.
func (t *tally) such() string {
	if t.example == "" {
		return ""
	}
	return fmt.Sprintf(" (such as %q)", t.example)
}

// quotable reports whether an error may show the cell. If the wrong column was chosen, the cell can be a message or an ID, so it must
// be a time, or have the digits and separators of a time.
func quotable(cell string) bool {
	if len(cell) > 64 {
		return false
	}
	var v value
	v.read(cell)
	if v.kind != unreadable {
		return v.stamp.Zone == "" || v.stamp.Zone == "UTC" // Other words can pass as a zone.
	}
	isInvalidTime := strings.Contains(cell, ":") && strings.Trim(cell, "0123456789-+/.,: TZ") == ""
	return strings.TrimSpace(cell) == "0" || isInvalidTime
}

// NewColumn returns a Column that reads times without a zone in zone, or in UTC if zone is nil.
func NewColumn(zone *time.Location, order Order) *Column {
	if zone == nil {
		zone = time.UTC
	}
	return &Column{zone: zone, resolver: timetext.NewResolver(zone), order: order}
}

// Observe records what the cell reveals about the format of the column. An empty cell is unreadable.
func (c *Column) Observe(cell string) {
	c.cells++
	var v value
	v.read(cell)
	switch v.kind {
	case written:
		if !v.fitsAnyOrder() {
			v.kind = unreadable
		} else if !c.observeWritten(&v, cell) {
			return
		}
	case unreadable:
		if len(cell) == len("00:00.0") && minutesAndSeconds.MatchString(cell) {
			v.kind = clockOnly
		}
	case dateOnly:
		if !v.fitsAnyOrder() {
			v.kind = unreadable
		}
	case unix:
		c.scientific = c.scientific || v.number.Scientific
		if v.unixNano%int64(1000*time.Second) == 0 {
			c.roundUnix++
		}
	case serial:
		c.local++
		c.serialDecimals = max(c.serialDecimals, v.number.Decimals)
	}
	c.byKind[v.kind].add(cell)
}

// observeWritten records the zone and the date of a written time. It reports false if the zone is unknown.
func (c *Column) observeWritten(v *value, cell string) bool {
	s := &v.stamp
	switch {
	case s.HasOffset:
	case s.Zone == "":
		c.local++
	default:
		order := DayFirst
		for !v.fits(order) {
			order++
		}
		if _, result := c.resolver.Resolve(s, order); result == timetext.UnknownZone {
			c.unknownZone.count++
			isFirstAmbiguous := timetext.Ambiguous(s.Zone) && !timetext.Ambiguous(c.zoneName)
			if c.zoneName == "" || isFirstAmbiguous {
				c.zoneName = strings.Clone(s.Zone)
			}
			return false
		}
	}
	if s.Clock == 0 {
		c.midnights++
	}
	if s.Order == Unknown {
		c.dates.add(v, cell)
	}
	return true
}

// Parse returns the time of the cell in nanoseconds since 1970. It reports false if the cell is unreadable.
//
// A local time that a change of the clocks repeats is its first occurrence. A local time that a change skips is read with the offset
// from before the change, so 02:30 becomes 03:30.
func (c *Column) Parse(cell string) (unixNano int64, ok bool) {
	var v value
	v.read(cell)
	switch {
	case v.kind == unix, v.kind == rounded && c.scientific:
		return v.unixNano, true
	case v.kind == serial:
		// A fraction of a day is not exact. Eight decimals are needed to determine the millisecond.
		unit := time.Second
		if c.serialDecimals >= 8 {
			unit = time.Millisecond
		}
		v.stamp.Clock = v.stamp.Clock.Round(unit)
	case v.kind == wholeDay && c.byKind[serial].count > 0: // midnight
	case v.kind != written || !v.fits(c.order):
		return 0, false
	}
	t, result := c.resolver.Resolve(&v.stamp, c.order)
	switch result {
	case timetext.Repeated:
		c.repeated++
	case timetext.Skipped:
		c.skipped++
	case timetext.NoSuchDate, timetext.UnknownZone:
		return 0, false
	}
	return t.UnixNano(), true
}

// Describe returns how the cells are read, such as "day before month, in UTC". Call it after Decide.
func (c *Column) Describe() string {
	var parts []string
	if c.byKind[unix].count > 0 {
		parts = append(parts, "Unix time")
	}
	if c.byKind[serial].count > 0 {
		parts = append(parts, "spreadsheet day numbers")
	}
	if c.dates.count > 0 {
		parts = append(parts, [...]string{DayFirst: "day before month", MonthFirst: "month before day", YearFirst: "year first"}[c.order])
	}
	switch {
	case c.local > 0:
		parts = append(parts, "in "+c.zone.String())
	case c.byKind[written].count > 0:
		parts = append(parts, "with time zones")
	}
	return strings.Join(parts, ", ")
}

// Warnings describes the times that Parse could not place with certainty because of a change of the clocks.
func (c *Column) Warnings() []string {
	var list []string
	if c.repeated > 0 {
		list = append(list, fmt.Sprintf("The hour that repeats when daylight saving time ends contains %d of the times. They were read as "+
			"its first occurrence, so some messages may be out of order. To avoid this, export the times in UTC.", c.repeated))
	}
	if c.skipped > 0 {
		list = append(list, fmt.Sprintf("The hour that is skipped when daylight saving time starts contains %d of the times, so the times "+
			"are probably not in %s. Set --time.zone to the zone of the export.", c.skipped, c.zone))
	}
	return list
}
