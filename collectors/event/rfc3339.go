package event

import (
	"math"
	"time"
)

// ParseTime parses an RFC 3339 timestamp and returns it in Unix nanoseconds. It truncates fractions
// to nine digits, and reads the leap second :60 as the first second of the next minute. A time
// outside the int64 range (years 1677 to 2262) is clamped to that range, so it still fails later
// plausibility checks.
//
// time.Parse is unsuitable because it accepts invalid forms (a decimal comma, a one-digit hour) and
// rejects valid forms (lower-case t and z, leap seconds). Wrapped in checks for these cases, it
// takes 2.7 times as long, which makes decoding and applying events 4% slower overall.
func ParseTime(s string) (int64, bool) {
	// Check the separators of the fixed-width prefix, as in 2006-01-02T15:04:05.
	if len(s) < 20 || s[4] != '-' || s[7] != '-' || s[10]|0x20 != 't' || s[13] != ':' || s[16] != ':' {
		return 0, false
	}
	century := parseTwoDigits(s[0:2])
	year := parseTwoDigits(s[2:4])
	month := parseTwoDigits(s[5:7])
	day := parseTwoDigits(s[8:10])
	hour := parseTwoDigits(s[11:13])
	minute := parseTwoDigits(s[14:16])
	second := parseTwoDigits(s[17:19])
	if century < 0 || year < 0 || month < 1 || month > 12 || day < 1 ||
		hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60 {
		return 0, false
	}
	midnight := time.Date(100*century+year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if midnight.Day() != day { // the day does not exist in this month, such as 30 February
		return 0, false
	}
	nanos, rest, ok := parseFraction(s[19:])
	if !ok {
		return 0, false
	}
	offset, ok := parseOffset(rest)
	if !ok {
		return 0, false
	}
	return saturate(midnight.Unix()+int64(hour*3600+minute*60+second-offset), nanos), true
}

// parseTwoDigits parses two decimal digits. It returns -1 if either byte is not a digit.
func parseTwoDigits(s string) int {
	a, b := s[0]-'0', s[1]-'0'
	if a > 9 || b > 9 {
		return -1
	}
	return int(a)*10 + int(b)
}

// parseFraction parses the optional fractional seconds at the start of s.
func parseFraction(s string) (nanos int64, rest string, ok bool) {
	if s == "" || s[0] != '.' {
		return 0, s, true
	}
	i := 1
	unit := int64(100_000_000)
	for ; i < len(s) && s[i]-'0' <= 9; i++ {
		nanos += int64(s[i]-'0') * unit
		unit /= 10
	}
	return nanos, s[i:], i > 1
}

// parseOffset parses a UTC offset and returns it in seconds.
func parseOffset(s string) (seconds int, ok bool) {
	if len(s) == 1 {
		return 0, s[0]|0x20 == 'z'
	}
	if len(s) != len("+01:00") || s[3] != ':' {
		return 0, false
	}
	if s[0] != '+' && s[0] != '-' {
		return 0, false
	}
	h := parseTwoDigits(s[1:3])
	m := parseTwoDigits(s[4:6])
	if h < 0 || h > 23 || m < 0 || m > 59 {
		return 0, false
	}
	seconds = h*3600 + m*60
	if s[0] == '-' {
		seconds = -seconds
	}
	return seconds, true
}

func saturate(seconds, nanos int64) int64 {
	const (
		e9 = 1_000_000_000
		// These are the latest and the earliest time that fit, split so that the nanoseconds are not negative.
		maxSeconds = math.MaxInt64 / e9
		maxNanos   = math.MaxInt64 % e9
		minSeconds = math.MinInt64/e9 - 1
		minNanos   = e9 + math.MinInt64%e9
	)
	switch {
	case seconds > maxSeconds, seconds == maxSeconds && nanos > maxNanos:
		return math.MaxInt64
	case seconds < minSeconds, seconds == minSeconds && nanos < minNanos:
		return math.MinInt64
	}
	return seconds*e9 + nanos // the product may overflow, but adding nanos wraps it back into range
}
