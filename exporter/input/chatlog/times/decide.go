package times

import (
	"cmp"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	// maxUnreadablePercent is the largest share of cells that may be unreadable.
	maxUnreadablePercent = 5

	// minPattern is the number of cells from which it is no coincidence that all of them are round.
	minPattern = 5

	// minSerialDecimals is the number of decimals that a day number needs to determine the second.
	minSerialDecimals = 5

	exportAgain = "export the table again, and do not save it with a spreadsheet program"
)

// Decide settles the format of the column. If the cells cannot be read reliably, the error names the cause and the remedy.
func (c *Column) Decide() error { return c.decide(time.Now()) }

func (c *Column) decide(now time.Time) error {
	if err := c.checkPrecision(); err != nil {
		return err
	}
	if timetext.Ambiguous(c.zoneName) {
		return fmt.Errorf("the times have the zone abbreviation %s, which stands for several zones; "+
			"set --time.zone to the zone that is meant, such as America/Chicago or Asia/Kolkata", c.zoneName)
	}
	if c.unknownZone.count > c.allowed() {
		return fmt.Errorf("%d of %d times have an unknown zone; set --time.zone to the zone that uses their abbreviation, "+
			"or export the times in UTC", c.unknownZone.count, c.cells)
	}
	// A spreadsheet that expects the other order converts the dates that it can read, and leaves the rest as text.
	if serials := &c.byKind[serial]; serials.count > c.allowed() && c.dates.count > 0 {
		return fmt.Errorf("a spreadsheet converted some dates to numbers%s but not others%s, so it may have swapped days and months; %s",
			serials.such(), c.dates.such(), exportAgain)
	}
	given := c.order != Unknown
	if !given {
		var err error
		if c.order, err = c.dates.order(now); err != nil {
			return err
		}
	}
	misfits := &c.dates.misfits[c.order]
	if given && misfits.count > c.allowed() {
		return fmt.Errorf("%d of %d dates%s do not fit the order %s; choose another --date-order or omit the flag",
			misfits.count, c.cells, misfits.such(), orderNames[c.order])
	}
	return c.checkUnreadable(misfits)
}

// allowed returns the number of cells that may be unreadable.
func (c *Column) allowed() int { return c.cells * maxUnreadablePercent / 100 }

// checkPrecision returns an error if the cells lack the date, the time of day or the last digits.
func (c *Column) checkPrecision() error {
	const (
		lostDigits = "a spreadsheet rounded the times%s, so their last digits are lost; " + exportAgain
		noClock    = "the dates%s have no time of day, which is needed to order the messages; export a column with both the date and the time"
	)
	k := &c.byKind
	all := func(n int, of kind) bool { return n >= minPattern && n == k[of].count && n > c.cells/2 }
	switch {
	case k[rounded].count > c.allowed() && !c.scientific:
		return fmt.Errorf(lostDigits, k[rounded].such())
	case all(c.roundUnix, unix):
		return fmt.Errorf(lostDigits, k[unix].such())
	case all(k[serial].count, serial) && c.serialDecimals < minSerialDecimals:
		return fmt.Errorf(lostDigits, k[serial].such())
	case k[dateOnly].count > c.allowed():
		return fmt.Errorf(noClock, k[dateOnly].such())
	case k[wholeDay].count > c.allowed() && k[serial].count == 0:
		return fmt.Errorf(noClock, k[wholeDay].such())
	case all(c.midnights, written):
		return fmt.Errorf(noClock, k[written].such())
	case k[clockOnly].count > c.allowed():
		return fmt.Errorf("the times%s have no date; export a column with both the date and the time, "+
			"and do not save the table with a spreadsheet program, which can cut off dates", k[clockOnly].such())
	}
	return nil
}

// checkUnreadable returns an error if Parse would fail for too many cells.
func (c *Column) checkUnreadable(misfits *tally) error {
	k := &c.byKind
	failing := []*tally{&k[unreadable], misfits, &k[dateOnly], &k[clockOnly], &c.unknownZone}
	if !c.scientific {
		failing = append(failing, &k[rounded])
	}
	if k[serial].count == 0 {
		failing = append(failing, &k[wholeDay])
	}
	var total tally
	for _, t := range failing {
		total.count += t.count
		if total.example == "" {
			total.example = t.example
		}
	}
	if total.count <= c.allowed() {
		return nil
	}
	return fmt.Errorf("%d of %d times are empty or unreadable%s, which is more than %d%%; choose another column with --column %s=NAME "+
		"or export the times in a format such as 2026-12-01T09:00:00Z",
		total.count, c.cells, total.such(), maxUnreadablePercent, cmp.Or(c.Meaning, "time"))
}
