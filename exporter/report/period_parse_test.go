package report

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// requireSpans checks texts against ranges that are written as "FROM" or "FROM to TO", in the zone of now.
func requireSpans(t *testing.T, now time.Time, cases map[string]string) {
	t.Helper()
	const layout = "2006-01-02 15:04:05.999 MST"
	for text, want := range cases {
		span, err := parseSpan(text, now)
		require.NoError(t, err, text)
		got := span.From.Format(layout)
		if !span.To.Equal(span.From) {
			got += " to " + span.To.Format(layout)
		}
		require.Equal(t, want, got, text)
	}
}

func TestTimeFlagsAcceptCommonSpellingsOfAnInstant(t *testing.T) {
	now := time.Date(2026, 12, 1, 20, 0, 0, 0, time.UTC)
	for _, text := range []string{
		"2026-12-01 14:00", "2026-12-01 14:00 UTC", "2026-12-01 14:00:00", "2026-12-01T14:00", "2026-12-01T14:00:00", "20261201T140000",
		"2026-12-01T14:00:00.000Z", "2026-12-01 14:00:00 +0000 UTC", "2026-12-01 15:00:00+01:00", "2026-12-01T15:00:00+0100",
		"2026-12-01 15:00 CET", "2026-12-01 15:00 Europe/Rome", "01.12.2026 14:00", "Dec 1, 2026, 2:00 PM", " 2026-12-01 14:00 ",
		"1796133600", "1796133600000", "1.7961336e+09", "14:00", "2:00 pm", "15:00 +01:00", "6h", "-6h", "360m", "5h60m", "6.0h", "now-6h",
	} {
		requireSpans(t, now, map[string]string{text: "2026-12-01 14:00:00 UTC"})
	}
}

func TestRelativeTimesFollowGrafana(t *testing.T) {
	requireSpans(t, time.Date(2026, 3, 31, 15, 4, 5, 0, loadZone(t, "Europe/Rome")), map[string]string{ // a Tuesday
		"now":       "2026-03-31 15:04:05 CEST",
		"7d":        "2026-03-24 15:04:05 CET",
		"-7d":       "2026-03-24 15:04:05 CET",
		"now - 7d":  "2026-03-24 15:04:05 CET",
		"168h":      "2026-03-24 14:04:05 CET",
		"2w":        "2026-03-17 15:04:05 CET",
		"1h30m":     "2026-03-31 13:34:05 CEST",
		"1.5h":      "2026-03-31 13:34:05 CEST",
		"now-1h30m": "2026-03-31 13:34:05 CEST",
		"now+1h":    "2026-03-31 16:04:05 CEST",
		"1m":        "2026-03-31 15:03:05 CEST",
		"1M":        "2026-02-28 15:04:05 CET",
		"1y":        "2025-03-31 15:04:05 CEST",
		"Today":     "2026-03-31 00:00:00 CEST to 2026-04-01 00:00:00 CEST",
		"yesterday": "2026-03-30 00:00:00 CEST to 2026-03-31 00:00:00 CEST",
		"now-2d/d":  "2026-03-29 00:00:00 CET to 2026-03-30 00:00:00 CEST",
		"now/d+8h":  "2026-03-31 08:00:00 CEST to 2026-04-01 08:00:00 CEST",
		"now/w":     "2026-03-30 00:00:00 CEST to 2026-04-06 00:00:00 CEST",
		"now-1M/M":  "2026-02-01 00:00:00 CET to 2026-03-01 00:00:00 CET",
		"now-1Q/Q":  "2025-10-01 00:00:00 CEST to 2026-01-01 00:00:00 CET",
		"now/y":     "2026-01-01 00:00:00 CET to 2027-01-01 00:00:00 CET",
	})
	requireSpans(t, time.Date(2026, 3, 31, 15, 4, 5, 0, loadZone(t, "Asia/Kolkata")), map[string]string{
		"now/h": "2026-03-31 15:00:00 IST to 2026-03-31 16:00:00 IST",
	})
	requireSpans(t, time.Date(2026, 3, 9, 0, 30, 0, 0, loadZone(t, "America/Havana")), map[string]string{ // The 8th has no 00:30.
		"now-1d/d": "2026-03-08 01:00:00 CDT to 2026-03-09 00:00:00 CDT",
	})
}

func TestIncompleteTimesMeanTheLatestSuchTime(t *testing.T) {
	requireSpans(t, time.Date(2026, 10, 25, 11, 11, 0, 0, loadZone(t, "Europe/Rome")), map[string]string{
		"11:11":         "2026-10-25 11:11:00 CET",
		"11:12":         "2026-10-24 11:12:00 CEST",
		"02:30":         "2026-10-25 02:30:00 CET",
		"10:30 UTC":     "2026-10-24 12:30:00 CEST",
		"2 December":    "2025-12-02 00:00:00 CET to 2025-12-03 00:00:00 CET",
		"29 February":   "2024-02-29 00:00:00 CET to 2024-03-01 00:00:00 CET",
		"February 2026": "2026-02-01 00:00:00 CET to 2026-03-01 00:00:00 CET",
		"13/10/2026":    "2026-10-13 00:00:00 CEST to 2026-10-14 00:00:00 CEST",
		"10/13/2026":    "2026-10-13 00:00:00 CEST to 2026-10-14 00:00:00 CEST",
	})
}

func TestLocalTimesDuringAChangeOfTheClocksAgreeWithGo(t *testing.T) {
	for name, texts := range map[string][]string{
		"Europe/Rome":      {"2026-03-29 02:30", "2026-10-25 02:30", "2026-10-25 9:30"},
		"America/New_York": {"2026-03-08 02:30", "2026-11-01 01:30"},
	} {
		zone := loadZone(t, name)
		for _, text := range texts {
			want, err := time.ParseInLocation("2006-01-02 15:04", text, zone)
			require.NoError(t, err)
			got, err := ParseSpan(text, zone)
			require.NoError(t, err)
			require.Equal(t, instant(want), got, text)
		}
	}
}

func TestPrintedTimesCanBeReadBack(t *testing.T) {
	layouts := []string{
		"2006-01-02 15:04 MST", "15:04", // why
		time.RFC3339, time.RFC3339Nano, time.DateTime, // chats, verdict, backfill, checkpoints and Grafana's time picker
		"2006-01-02 15:04", "2 January 2006, 15:04", // reports
		"2006-01-02T15:04:05.000Z07:00",           // logs and Grafana's URLs
		"2006-01-02 15:04:05.999999999 -0700 MST", // alert notifications
		"Mon 2 Jan 15:04",                         // backtests of alerts
	}
	for _, name := range []string{
		"UTC", "Europe/Rome", "Europe/London", "Europe/Dublin", "America/Chicago", "America/Los_Angeles", "America/Sao_Paulo",
		"Asia/Kolkata", "Asia/Shanghai", "Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Guam", "Asia/Makassar",
	} {
		zone := loadZone(t, name)
		for month := time.January; month <= time.December; month++ {
			at := time.Date(2026, month, 2, 21, 11, 0, 0, zone)
			now := at.Add(11 * time.Hour)
			texts := []string{
				at.UTC().Format("2006-01-02 15:04:05 UTC"), // the status page
				at.UTC().Format("2006-01-02T15:04:05Z"),    // alert annotations
				strconv.FormatInt(at.UnixMilli(), 10),      // Grafana's URLs
			}
			for _, layout := range layouts {
				texts = append(texts, at.Format(layout))
			}
			for _, text := range texts {
				got, err := parseSpan(text, now)
				require.NoError(t, err)
				require.Equal(t, instant(at), got, "%s in %s", text, name)
			}
			day := wholeStep(at, Day)
			for _, text := range []string{at.Format(time.DateOnly), at.Format("2 January"), at.Format("2 January 2006"), rangeName(day)} {
				got, err := parseSpan(text, now)
				require.NoError(t, err)
				require.Equal(t, day, got, "%s in %s", text, name)
			}
		}
	}
}

func TestAbbreviationSelectsTheOccurrenceOfARepeatedTime(t *testing.T) {
	requireSpans(t, time.Date(2026, 12, 1, 0, 0, 0, 0, loadZone(t, "America/Chicago")), map[string]string{
		"2026-11-01 01:30 CDT": "2026-11-01 01:30:00 CDT",
		"2026-11-01 01:30 CST": "2026-11-01 01:30:00 CST",
	})
}

func TestInvalidTimeFlagsAreRefusedWithARemedy(t *testing.T) {
	for _, text := range []string{
		"", "soon", "monday", "7", "0", "+7d", "7D", "now-", "now7d", "now/2d", "now/d7d", "now-7", "999999999y", "9999999999s", "2026-13",
		"2026-02-30", "30 February", "25:00", "26-12-01", "13/13/2026", "0000-00-00 00:00",
	} {
		_, err := ParseSpan(text, time.UTC)
		require.EqualError(t, err, "expected "+timeExamples+", but got "+strconv.Quote(text))
	}
	_, err := ParseSpan("03/04/2026", time.UTC)
	require.ErrorContains(t, err, "write 2026-04-03 or 2026-03-04")
	_, err = ParseSpan("2026-12-01 09:00 IST", time.UTC)
	require.ErrorContains(t, err, "the time zone IST in \"2026-12-01 09:00 IST\" is unknown or ambiguous; use an offset")
}

func TestParsePeriodResolvesRelativeTimesAtTheGivenTime(t *testing.T) {
	now := time.Date(2026, 12, 16, 15, 4, 5, 6, time.UTC)
	for flags, want := range map[string]string{
		"7d,":                 "from 2026-12-09 15:04 to 2026-12-16 15:04",
		"now-7d,now":          "from 2026-12-09 15:04 to 2026-12-16 15:04",
		"yesterday,yesterday": "from 2026-12-15 00:00 to 2026-12-16 00:00",
		"now/w,now/w":         "from 2026-12-14 00:00 to 2026-12-16 15:04",
		"now-1M/M,now-1M/M":   "from 2026-11-01 00:00 to 2026-12-01 00:00",
	} {
		from, to, _ := strings.Cut(flags, ",")
		p, err := ParsePeriod(from, to, now, time.UTC)
		require.NoError(t, err)
		require.Equal(t, want, p.String(), flags)
	}
}

// FuzzParseSpan checks that an accepted value gives a range that does not end before it starts.
func FuzzParseSpan(f *testing.F) {
	for _, text := range []string{"now-1M/M+1d", "1h30m", "02:30", "29 Feb", "2026-12-01 09:00 CET", "1796133600000", "13/10/2026"} {
		f.Add(text)
	}
	zone, err := time.LoadLocation("America/Havana")
	require.NoError(f, err)
	now := time.Date(2026, 11, 1, 12, 0, 0, 0, zone)
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		if span, err := parseSpan(text, now); err == nil {
			require.False(t, span.To.Before(span.From), "%q gave %s", text, span)
			require.Equal(t, zone, span.From.Location())
		}
	})
}

// Releases accepted any period from 1970 until now, so the limit on rows must not reject such a period.
func TestEveryPeriodSince1970CanBeGroupedByDay(t *testing.T) {
	p, err := ParsePeriod("1970-01-01", "9999-12-31", time.Date(2079, 1, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	require.True(t, splitsInto(p.TimeRange, maxRowSpans, Day))
}
