package timetext

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestScanReadsCommonSpellings(t *testing.T) {
	for want, spellings := range map[string][]string{
		"2026-11-12T00:00:00Z": {
			"2026-11-12", "20261112", "2026/11/12", "2026_11_12", "12.11.2026", "12/11/26", "12 Nov '26", "2026 Nov 12", "Nov 12th, 2026",
			"(2026-11-12)", "2026-11-11 24:00:00", "2026-11-11T23:59:60Z", "2026-11-12 12:00 AM", "mar 12/11/2026", "mar. 12 nov. 2026",
		},
		"2026-11-12T12:00:00Z": {"2026-11-12 12:00 pm"},
		"2026-11-12T23:59:00Z": {
			"2026-11-12T23:59", "2026-11-12t23:59", "20261112T2359", "2026-11-12 23h59", "12.11.2026 23.59", "2026-11-12\t@ 23:59",
			"2026-11-12 11:59 PM", "2026-11-12 23:59 PM", "2026-11-12 11:59 P.M.", "2026-11-12 11:59 p. m.", "2026-11-12 11:59 p.\u00a0m.",
			"\u200e2026-11-12\u202f23:59", "23:59 12-11-2026", "23:59 2026-11-12 +00",
		},
		"2026-11-12T09:05:07Z": {
			"2026-11-12T09:05:07Z", "2026-11-12 9:5:7", "20261112090507", "2026-11-12_09-05-07", "[12/Nov/2026:10:05:07 +0100]",
			"2026-11-12 09:05:07 a.m.", "2026-11-12 09:05:07 a. m.", "2026-11-12 09:05:07 a.\u00a0m.", "2026-11-12 09:05:07 UT",
			"2026-11-12T14:50:07+05:45", "2026-11-12 05:35:07 -0330", "2026-11-12 10:05:07+1", "2026-11-13 03:05:07+18", "2026-11-12 10:04:07+00:59",
			"Thu Nov 12 06:05:07 -0300 2026", "2026-11-12 12:05:07 +0300 +03 m=+0.1", "2026-11-12T10:05:07+01:00[Asia/Tokyo]",
			"Thu Nov 12 2026 10:05:07 GMT+0100 (Central European Standard Time)", "2026-11-12 10:05:07 CET (Rome)", "10:05:07 CET (x)2026-11-12",
			"2026-11-12 10:05:07 [Europe/Rome]", "2026-11-12 10:05:07 Europe/Rome", "2026-11-12 10:05:07 (MEZ)", "2026-11-12 11:05:07 MESZ",
			"2026-11-12 17:05:07 SGT", "2026-11-12 02:05:07 PDT",
		},
		"2026-11-12T09:05:07.25Z":        {"2026-11-12T09:05:07.25", "2026-11-12 09:05:07,250", "Nov 12 2026 9:05:07:250AM", "20261112T090507.25"},
		"2026-11-12T09:05:07.123456789Z": {"2026-11-12T09:05:07.12345678999Z", "2026-11-12T10:05:07.1234567899+01"},
		"2026-11-12T00:59:00Z":           {"2026-11-12 12:59 AM"},
		"2026-03-01T09:05:00Z":           {"Mar 1 2026 09:05", "1 mar 2026 0905", "March 1 2026 0905", "mar mar 1 2026 0905", "2026 mar 1 09:05"},
		"2068-01-01T00:00:00Z":           {"1/1/68", "1 Jan 68"},
		"1969-01-01T00:00:00Z":           {"1/1/69", "1 Jan 69"},
		"0100-01-01T00:00:00Z":           {"1/1/0100"},
		"0001-01-01T00:00:00Z":           {"0001-01-01", "1 Jan 0001", "0001 Jan 1"},
	} {
		for _, text := range spellings {
			s, ok := Scan(text)
			got, result := NewResolver(time.UTC).Resolve(&s, DayFirst)
			assert.Equal(t, []any{true, Exact, want}, []any{ok, result, got.UTC().Format(time.RFC3339Nano)}, text)
		}
	}
}

func TestScanRefusesOtherText(t *testing.T) {
	for _, text := range []string{
		"", "Monday", "May", "12", "11/12", "1/0/2026", "1/2026/3", "2026/1/2026", "1/1/0099", "123/1/1", "1/1/12345", "1 20261112", "1/2/3/4",
		"0 May", "May 0000", "0 May 26", "0 May 2026", "1 May 0000", "2026 May 0", "0000 May 1", "May 2026 09:00", "1 2 3 May", "1 May June",
		"24:01", "24:00:00.1", "09:60", "09:00:61", "9:5", "09:001", "09:001:00", "09:00:001", "009:00", "09:00 10:00", "T09:00", "09:",
		"13:00 AM", "09:00 AM PM", "2026-11-12 PM", "2026-11-12 UTC", "2026-11-12 CET", "2026-11-12T", "2026-11-12 +01", "2026-11-12!",
		"09:00+19", "09:00+0160", "09:00+001", "09:00+01:0", "09:00+01:000", "09:00+01000", "09:00+", "09:00 +01 +02", "09:00 (CET", "09:00 m=+1",
		"09:00 CET EST", "09:00 Q", "09:00 ABCDEF", "09:00 soon", "2026-11-12 009.00", "2026-11-12 009-00", "2026-11-12 009h00",
		"2026-11-12T09:05:071", "2026-11-12T25:05:07", "2026-11-12T09:60:07", "09:00" + strings.Repeat(" ", 124),
	} {
		_, ok := Scan(text)
		assert.False(t, ok, text)
	}
	const iso = "2026-11-12T09:05:07"
	for i := range iso {
		_, ok := Scan(iso[:i] + ";" + iso[i+1:])
		assert.False(t, ok, "a semicolon at position %d", i)
	}
}

func TestScanAcceptsTextAtItsLimits(t *testing.T) {
	for _, text := range []string{"09:00 ET", "09:00 ACWST", "09:00 ChST", "1 May", "May 0001", "09:00" + strings.Repeat(" ", 123)} {
		_, ok := Scan(text)
		assert.True(t, ok, text)
	}
}

func TestMonthsHaveNamesInFiveLanguages(t *testing.T) {
	for _, names := range []string{
		"January February March April May June July August September October November December",
		"Januar Februar MÄRZ April Mai Juni Juli August September Oktober November Dezember",
		"janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
		"enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
		"gen feb mar apr mag giu lug ago set ott nov dic",
	} {
		for i, name := range strings.Fields(names) {
			s, _ := Scan("Montag lundi lunes lunedì 20 de " + name + " 2026")
			assert.Equal(t, [3]int{2026, i + 1, 20}, s.Date, name)
		}
	}
}

func TestCallerChoosesTheOrderOfAnAmbiguousDate(t *testing.T) {
	s, _ := Scan("03/04/05 09.30")
	assert.False(t, s.Dotted)
	for order, want := range map[Order]string{
		DayFirst: "2005 April 3 true", MonthFirst: "2005 March 4 true", YearFirst: "2003 April 5 true",
	} {
		assert.Equal(t, want, fmt.Sprint(s.Civil(order)))
	}
}
