package times

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for systems without a time zone database

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// testNow is the time at which the tests decide a column.
var testNow = time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)

func observe(t testing.TB, zone string, order Order, cells ...string) *Column {
	t.Helper()
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	c := NewColumn(location, order)
	for _, cell := range cells {
		c.Observe(cell)
	}
	return c
}

// parseAll returns the times of the cells in UTC, with "-" for an unreadable cell.
func parseAll(c *Column, cells ...string) string {
	list := make([]string, len(cells))
	for i, cell := range cells {
		list[i] = "-"
		if at, ok := c.Parse(cell); ok {
			list[i] = time.Unix(0, at).UTC().Format("2006-01-02 15:04:05.999999999")
		}
	}
	return strings.Join(list, "|")
}

// spellings lists cells by their time in UTC, for a column in Europe/Rome.
var spellings = map[string][]string{
	"2026-11-17 14:05:00": {
		"2026-11-17T14:05:00Z", "2026-11-17t14:05:00z", "2026-11-17 14:05Z", "2026-11-17 15:05", " 2026-11-17T15:05:00 ",
		"2026-11-17 14:05:00+00", "2026-11-17T15:05:00+0100", "2026-11-17T19:35:00+05:30", "2026-11-17 09:05:00 -05:00",
		"2026-11-17 14:05:00 UTC", "2026-11-17 14:05:00 +0000 UTC", "2026-11-17 11:05:00 -0300 -03", "2026-11-17 16:05 GMT+2",
		"2026-11-17 15:05:00 +0100 CET m=+0.001", "2026-11-17 15:05 CET", "2026-11-17 09:05 EST", "2026-11-17 14:05 (UTC)",
		"2026-11-17 09:05:00 America/New_York", "2026-11-17T09:05[America/New_York]", "2026-11-17T15:05+01:00[Europe/Rome]",
		"2026-11-17T14:05Z[UTC]", "2026-11-17 11:05 America/Argentina/Buenos_Aires", "2026-11-17 11:05 Etc/GMT+3",
		"20261117T150500", "20261117T140500Z", "20261117150500", "202611171505", "2026-11-17_15-05-00",
		"1794924300", "1794924300.0", "1794924300000", "1794924300000000", "1794924300000000000", "1.794924300E9",
		"46343.6284722222", "46343,62847", "46343 15:05",
		"17.11.2026 15:05", "17.11.26, 15:05", "17. 11. 2026 15.05.00", "17/11/2026 15:05", "17-11-2026 15:05", "15:05 17-11-2026",
		"11/17/2026 3:05 PM", "11/17/26, 3:05:00\u202fPM", "11/17/2026 3:05pm", "17/11/2026, 3:05 p. m.", "\u200e17/11/2026\u00a015:05",
		"2026/11/17 15:05", "2026. 11. 17. 15:05", "11.17.2026 15:05",
		"17 Nov 2026 15:05", "November 17th, 2026 at 3:05 PM", "17-NOV-26 03.05.00.000000 PM", "Nov 17 2026  3:05:00:000PM",
		"Nov 17, 2026 @ 15:05:00.000", "2026-Nov-17 15:05", "Tue, 17 Nov 2026 14:05:00 GMT", "Tuesday, 17-Nov-26 14:05:00 GMT",
		"Tue Nov 17 15:05:00 2026", "Tue Nov 17 14:05:00 +0000 2026", "Tue Nov 17 09:05:00 -0500 2026", "Tue Nov 17 15:05:00 CET 2026",
		"Tue Nov 17 2026 15:05:00 GMT+0100 (Mitteleuropäische Normalzeit)", "[17/Nov/2026:14:05:00 +0000]",
		"Dienstag, 17. November 2026 um 15:05 Uhr", "mar. 17 nov. 2026 à 15h05", "martes, 17 de noviembre de 2026, 15:05",
		"martedì 17 novembre 2026 alle ore 15:05", "mar 17/11/2026 15:05",
	},
	"2026-11-17 14:05:00.25": {
		"2026-11-17T14:05:00.250Z", "2026-11-17 15:05:00,25", "2026-11-17T14:05:00.2500000001Z", "20261117T150500.25",
		"1794924300.25", "1794924300,25", "1794924300250", "1.79492430025e+12", "46343.6284751157",
	},
	"2026-03-17 08:05:00": {"2026-03-17 9:05", "Mar 17, 2026 9:05 AM", "17 MÄRZ 2026 09:05", "mar 17 mar 2026 9:05"},
	"2026-07-16 22:05:00": {"7/17/2026 12:05 AM", "2026-07-17 00:05 CEST", "2026-07-16 23:05 CET"},
	"2026-07-17 10:05:00": {"7/17/2026 12:05 PM"},
}

func TestReadsTheSpellingsOfExports(t *testing.T) {
	for want, cells := range spellings {
		for _, cell := range cells {
			c := observe(t, "Europe/Rome", Unknown, cell)
			assert.NoError(t, c.decide(testNow), cell)
			assert.Equal(t, want, parseAll(c, cell), cell)
			assert.True(t, Looks(cell), cell)
			assert.False(t, LooksLikeDate(cell) || LooksLikeClock(cell), cell)
		}
	}
}

func TestOtherCellsAreNotTimes(t *testing.T) {
	for _, cell := range []string{
		"", "0", "17", "1500", "4.5", "-1794924300", "99999999999999999999", "1e400", "NULL", "May I ask?", "see you 2026-11-17 15:05",
		"1970-01-01T00:00:00Z", "0001-01-01T00:00:00Z", "9999-12-31 23:59:59", "0000-00-00 00:00:00", "2026-02-29 09:00", "13/13/2026 09:00",
		"2026-11-17 25:00", "2026-11-17 09:60", "2026-11-17 13:00 AM", "2026-11-17 09:00 +25:00", "2026-11-17 09:00 10:00", "Nov 17 09:00",
		"192.168.10.20", "10.1.12.25", "e9e01392-7a51-4c0e-9f3d-2b6a1c8d4e70", "+49 30 1234 5678", "12345678",
	} {
		assert.False(t, Looks(cell) || LooksLikeDate(cell) || LooksLikeClock(cell), cell)
		c := observe(t, "UTC", Unknown, cell)
		assert.ErrorContains(t, c.decide(testNow), "1 of 1 times are empty or unreadable", cell)
		assert.Equal(t, "-", parseAll(c, cell), cell)
	}
}

func TestRecognizesSeparateDatesAndClocks(t *testing.T) {
	for _, date := range []string{"2026-11-17", "17.11.2026", "11/17/26", "17 Nov 2026", "Mar 17, 2026", "20261117", "46343"} {
		assert.True(t, LooksLikeDate(date) && !Looks(date) && !LooksLikeClock(date), date)
		for _, clock := range []string{"9:05", "09:05:00.5", "3:05 PM", "09:05:00Z", "09:05:00+01"} {
			assert.True(t, LooksLikeClock(clock) && !Looks(clock) && !LooksLikeDate(clock), clock)
			assert.True(t, Looks(date+" "+clock), "%s %s", date, clock)
		}
	}
}

func TestDecidesTheFormatFromAllCells(t *testing.T) {
	for _, c := range []struct {
		order                 Order
		cells, want, describe string
	}{
		{Unknown, "12/11/2026 9:00|13/11/2026 9:00", "2026-11-12 09:00:00|2026-11-13 09:00:00", "day before month, in UTC"},
		{Unknown, "11/12/2026 9:00|11/13/2026 9:00", "2026-11-12 09:00:00|2026-11-13 09:00:00", "month before day, in UTC"},
		{Unknown, "12.11.2026 09:00", "2026-11-12 09:00:00", "day before month, in UTC"},
		{Unknown, "11.12.2026 09:00|11/13/2026 09:00", "2026-11-12 09:00:00|2026-11-13 09:00:00", "month before day, in UTC"},
		{Unknown, "11/11/2026 09:00", "2026-11-11 09:00:00", "day before month, in UTC"},
		{Unknown, "25/11/24 09:00|26/11/24 09:00", "2024-11-25 09:00:00|2024-11-26 09:00:00", "day before month, in UTC"},
		{DayFirst, "03/04/2026 09:00", "2026-04-03 09:00:00", "day before month, in UTC"},
		{MonthFirst, "03.04.2026 09:00|2026-04-03 09:00", "2026-03-04 09:00:00|2026-04-03 09:00:00", "month before day, in UTC"},
		{YearFirst, "26-11-12 09:00", "2026-11-12 09:00:00", "year first, in UTC"},
		{Unknown, "2026-11-12T09:00Z|1794474000", "2026-11-12 09:00:00|2026-11-12 09:00:00", "Unix time, with time zones"},
		{Unknown, "1.794474E9|1.794474001E9", "2026-11-12 09:00:00|2026-11-12 09:00:01", "Unix time"},
		{Unknown, "46338|46338.3750115741", "2026-11-12 00:00:00|2026-11-12 09:00:01", "spreadsheet day numbers, in UTC"},
	} {
		cells := strings.Split(c.cells, "|")
		column := observe(t, "UTC", c.order, cells...)
		assert.NoError(t, column.decide(testNow), c.cells)
		assert.Equal(t, c.want, parseAll(column, cells...), c.cells)
		assert.Equal(t, c.describe, column.Describe(), c.cells)
	}
}

func TestRefusalsNameTheCauseAndTheRemedy(t *testing.T) {
	five := func(cell string) string { return strings.Repeat(cell+"|", 4) + cell }
	for cells, want := range map[string]string{
		"03/04/2026 09:00|04/04/2026 09:00": `"03/04/2026 09:00"\) could have either .* --date-order=dmy .* --date-order=mdy`,
		"03.04.2026 09:00|03/04/2026 09:00": `could have either the day or the month first`,
		"13/04/2026 09:00|04/14/2026 09:00": `day first \(such as "13/04/2026 09:00"\) .* month first \(such as "04/14/2026 09:00"\)`,
		"26-11-12 09:00|26-11-13 09:00":     `two-digit years.* --date-order=ymd`,
		"26/11/27 09:00|26/11/28 09:00":     `two-digit years`,
		"1.52E+12|1,79447E+12":              `spreadsheet rounded the times \(such as "1.52E\+12"\).* export the table again`,
		five("1794470000000"):               `spreadsheet rounded the times`,
		five("46338.38"):                    `spreadsheet rounded the times`,
		"46367.375|13/11/2026 09:00":        `may have swapped days and months`,
		"2026-11-12|2026-11-13":             `"2026-11-12"\) have no time of day`,
		"46338|46339":                       `have no time of day`,
		five("2026-11-12 00:00:00"):         `have no time of day`,
		"09:00":                             `"09:00"\) have no date`,
		"35:00.4":                           `"35:00.4"\) have no date`,
		"2026-11-12 09:00 IST":              `IST, which stands for several zones; set --time.zone`,
		"2026-11-12 09:00 Europe/Nowhere":   `1 of 1 times have an unknown zone`,
		"2026-11-12 09:00|1970-01-01 00:00": `1 of 2 times are empty or unreadable \(such as "1970-01-01 00:00"\).* --column time=NAME`,
	} {
		err := observe(t, "UTC", Unknown, strings.Split(cells, "|")...).decide(testNow)
		if assert.Error(t, err, cells) {
			assert.Regexp(t, want, err.Error(), cells)
		}
	}
	require.ErrorContains(t, observe(t, "UTC", MonthFirst, "13/04/2026 09:00").Decide(), "do not fit the order mdy")
}

func TestUpToFivePercentMayBeUnreadable(t *testing.T) {
	cells := append(slices.Repeat([]string{"2026-11-12 09:00"}, 95), "", "n/a", "2026-11-12", "46338", "1.52E+12")
	c := observe(t, "UTC", Unknown, cells...)
	require.NoError(t, c.Decide())
	require.Equal(t, "2026-11-12 09:00:00|-|-|-|-|-", parseAll(c, cells[94:]...))
	require.ErrorContains(t, observe(t, "UTC", Unknown, cells[1:]...).Decide(), "5 of 99 times")
}

func TestErrorsDoNotQuoteMessages(t *testing.T) {
	for _, cell := range []string{"Where is my parcel?", "4111 1111 1111 1111", "10:00 yes/no", "10:00 OK", "2026-11-12 09:00 yes/no"} {
		err := observe(t, "UTC", Unknown, cell).Decide()
		require.Error(t, err, cell)
		require.NotContains(t, err.Error(), `"`, cell)
	}
}

func TestAmbiguousAbbreviationsComeFromTheConfiguredZone(t *testing.T) {
	const cell = "2026-11-12 09:00 CST"
	for zone, want := range map[string]string{"America/Chicago": "2026-11-12 15:00:00", "Asia/Shanghai": "2026-11-12 01:00:00"} {
		c := observe(t, zone, Unknown, cell)
		require.NoError(t, c.Decide())
		require.Equal(t, want, parseAll(c, cell), zone)
	}
}

func TestChangesOfTheClocksAreResolvedAndReported(t *testing.T) {
	for zone, c := range map[string]struct{ repeated, skipped, want string }{
		"Europe/Rome":      {"2026-10-25 02:30", "2026-03-29 02:30", "2026-10-25 00:30:00|2026-03-29 01:30:00"},
		"America/New_York": {"2026-11-01 01:30", "2026-03-08 02:30", "2026-11-01 05:30:00|2026-03-08 07:30:00"},
	} {
		column := observe(t, zone, Unknown, c.repeated, c.skipped)
		require.NoError(t, column.Decide())
		require.Equal(t, c.want, parseAll(column, c.repeated, c.skipped), zone)
		require.Len(t, column.Warnings(), 2)
		require.Contains(t, column.Warnings()[1], "probably not in "+zone)
	}
}

func TestLocalTimesOfAWholeYearAreReadBack(t *testing.T) {
	for _, zone := range []string{"UTC", "Europe/Dublin", "America/Havana", "Australia/Lord_Howe", "Africa/Casablanca", "Asia/Tokyo"} {
		c := observe(t, zone, Unknown)
		for at := time.Date(2028, 1, 1, 0, 0, 0, 0, c.zone); at.Year() == 2028; at = at.Add(50 * time.Minute) {
			cell := at.Format(time.DateTime)
			repeated := c.repeated
			got, ok := c.Parse(cell)
			read := time.Unix(0, got).In(c.zone)
			firstOccurrence := c.repeated > repeated && read.Before(at) && read.Format(time.DateTime) == cell
			if !ok || !read.Equal(at) && !firstOccurrence {
				t.Fatalf("%s in %s: got %s, want %s", cell, zone, read, at)
			}
		}
		require.Zero(t, c.skipped, zone)
	}
}

func TestParseOrder(t *testing.T) {
	for text, want := range map[string]Order{"": Unknown, "dmy": DayFirst, "MDY": MonthFirst, "ymd": YearFirst} {
		got, err := ParseOrder(text)
		require.NoError(t, err)
		require.Equal(t, want, got, text)
	}
	_, err := ParseOrder("us")
	require.ErrorContains(t, err, `but got "us"`)
}

// formats writes a time in the most common forms.
var formats = map[string]func(time.Time) string{
	"RFC3339": func(t time.Time) string { return t.Format("2006-01-02T15:04:05.000Z07:00") },
	"local":   func(t time.Time) string { return t.Format(time.DateTime) },
	"US":      func(t time.Time) string { return t.Format("1/2/2006 3:04:05 PM") },
	"RFC1123": func(t time.Time) string { return t.Format(time.RFC1123) },
	"Unix":    func(t time.Time) string { return strconv.FormatInt(t.UnixMilli(), 10) },
	"serial": func(t time.Time) string {
		return strconv.FormatFloat(float64(t.Unix())/secondsPerDay+serialEpoch, 'f', 10, 64)
	},
}

func TestCommonFormsDoNotAllocate(t *testing.T) {
	for name, format := range formats {
		cell := format(time.Date(2026, 11, 17, 14, 5, 1, 0, time.UTC))
		c := observe(t, "Europe/Rome", Unknown, cell)
		require.NoError(t, c.Decide())
		require.Zero(t, testing.AllocsPerRun(10, func() { c.Observe(cell); c.Parse(cell) }), name)
	}
}

// BenchmarkColumn measures both passes over one cell.
func BenchmarkColumn(b *testing.B) {
	for name, format := range formats {
		b.Run(name, func(b *testing.B) {
			cells := make([]string, 4096)
			for i := range cells {
				cells[i] = format(testNow.Add(time.Duration(i) * 7001 * time.Second))
			}
			c := observe(b, "Europe/Rome", Unknown, cells...)
			require.NoError(b, c.Decide())
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				c.Observe(cells[i%len(cells)])
				if _, ok := c.Parse(cells[i%len(cells)]); !ok {
					b.Fatalf("cannot read %q", cells[i%len(cells)])
				}
			}
		})
	}
}

// FuzzColumn checks that Parse reads at least 95% of a column that Decide accepts, that the times are plausible, and that they agree
// with the standard library for RFC 3339.
func FuzzColumn(f *testing.F) {
	for _, cells := range spellings {
		for _, cell := range cells {
			f.Add(cell+"|"+cells[0], uint8(Unknown))
		}
	}
	f.Fuzz(func(t *testing.T, column string, order uint8) {
		defer watchdog.Watch(column, order)()
		cells := strings.Split(column, "|")
		c := observe(t, "Europe/Rome", Order(order%4), cells...)
		if c.decide(testNow) != nil {
			return
		}
		failed := 0
		for _, cell := range cells {
			at, ok := c.Parse(cell)
			if !ok {
				failed++
				continue
			}
			require.True(t, Looks(cell) || LooksLikeDate(cell), cell)
			require.InDelta(t, 2045, time.Unix(0, at).Year(), 56, cell)
			if want, err := time.Parse(time.RFC3339, cell); err == nil {
				require.Equal(t, want.UnixNano(), at, cell)
			}
		}
		require.LessOrEqual(t, failed*100, len(cells)*maxUnreadablePercent)
		require.NotEmpty(t, c.Describe())
	})
}
