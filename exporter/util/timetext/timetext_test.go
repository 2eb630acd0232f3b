package timetext

import (
	"strconv"
	"testing"
	"time"
	_ "time/tzdata" // for systems without a time zone database

	"github.com/stretchr/testify/require"
)

func TestScanKeepsWhatTheTextLeavesOpen(t *testing.T) {
	const clock = 15*time.Hour + 5*time.Minute
	for text, want := range map[string]Stamp{
		"03/04/26":                  {Date: [3]int{3, 4, 26}, HasDate: true},
		"03.04.2026":                {Date: [3]int{3, 4, 2026}, HasDate: true, Dotted: true},
		"3 April":                   {Date: [3]int{0, 4, 3}, HasDate: true, Order: YearFirst},
		"April 2026":                {Date: [3]int{2026, 4, 0}, HasDate: true, Order: YearFirst},
		"3:05 PM IST":               {Clock: clock, HasClock: true, Zone: "IST"},
		"2026-04-03T15:05:00-03:30": {Date: [3]int{2026, 4, 3}, HasDate: true, Order: YearFirst, Clock: clock, HasClock: true, Offset: -12600, HasOffset: true},
	} {
		got, ok := Scan(text)
		require.True(t, ok, text)
		require.Equal(t, want, got, text)
	}
}

func TestCivilKnowsTheLengthsOfMonths(t *testing.T) {
	for _, year := range []int{1900, 2000, 2026, 2028} {
		for month := range 14 {
			for day := range 33 {
				s := Stamp{Date: [3]int{day, month, year}}
				_, _, _, ok := s.Civil(DayFirst)
				normalized := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
				require.Equal(t, normalized.Day() == day && int(normalized.Month()) == month, ok, s.Date)
			}
		}
	}
}

func TestAbbreviationsAgreeWithTheTimeZoneDatabase(t *testing.T) {
	for _, name := range []string{
		"Europe/Lisbon", "Europe/Rome", "Europe/Athens", "Europe/Moscow", "Africa/Lagos", "Africa/Maputo", "Africa/Johannesburg",
		"Africa/Nairobi", "Asia/Karachi", "Asia/Jakarta", "Asia/Hong_Kong", "Asia/Tokyo", "Asia/Seoul", "Australia/Perth",
		"Australia/Adelaide", "Australia/Sydney", "Pacific/Auckland", "America/New_York", "America/Denver", "America/Anchorage",
		"Pacific/Honolulu",
	} {
		zone, err := time.LoadLocation(name)
		require.NoError(t, err)
		for _, month := range []time.Month{time.January, time.July} {
			want := time.Date(2024, month, 15, 9, 0, 0, 0, zone)
			s, ok := Scan(want.Format(time.RFC1123))
			require.True(t, ok, want)
			got, result := NewResolver(time.UTC).Resolve(&s, Unknown)
			require.Equal(t, Exact, result, want)
			require.Equal(t, want.Unix(), got.Unix(), want)
		}
	}
}

func TestResolverRemembersALimitedNumberOfNames(t *testing.T) {
	r := NewResolver(time.UTC)
	for i := range maxZoneNames + 10 {
		require.Nil(t, r.load("Europe/Nowhere"+strconv.Itoa(i)))
	}
	require.Len(t, r.named, maxZoneNames)
}
