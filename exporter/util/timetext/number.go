package timetext

import (
	"strconv"
	"strings"
	"time"
)

var powersOfTen = [...]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18}

// The plausible Unix times, in seconds. The range is narrow enough for the size of a number to determine its unit.
const (
	MinUnix = 631152000  // 1990-01-01
	MaxUnix = 4102444800 // 2100-01-01, exclusive
)

// Number is a non-negative decimal number that may stand for a time.
type Number struct {
	Whole      int64
	Billionths int64 // the fraction
	Decimals   int   // the written digits after the decimal separator; negative if an exponent stands in for digits before it
	Scientific bool  // the number has an exponent
}

// ScanNumber reads a number with an optional fraction after a dot or a comma, and an optional exponent.
func ScanNumber(text string) (Number, bool) {
	whole, rest := cutDigits(text)
	var n Number
	var fraction string
	if rest != "" && (rest[0] == '.' || rest[0] == ',') {
		fraction, rest = cutDigits(rest[1:])
	}
	if whole == "" || len(text) > maxLength {
		return n, false
	}
	point := len(whole)
	if rest != "" {
		if rest[0] != 'e' && rest[0] != 'E' {
			return n, false
		}
		exponent, err := strconv.ParseUint(strings.TrimPrefix(rest[1:], "+"), 10, 8)
		if err != nil {
			return n, false
		}
		point += int(exponent)
		n.Scientific = true
	}
	digit := func(i int) int64 {
		switch {
		case i < len(whole):
			return int64(whole[i] - '0')
		case i-len(whole) < len(fraction):
			return int64(fraction[i-len(whole)] - '0')
		}
		return 0
	}
	const maxDigits = 19 // of an int64
	mightOverflow := point == maxDigits && digit(0) == 9
	if point > maxDigits || mightOverflow {
		return n, false
	}
	for i := range point {
		n.Whole = n.Whole*10 + digit(i)
	}
	n.Decimals = len(whole) + len(fraction) - point
	if n.Decimals > 0 {
		for i := range 9 {
			n.Billionths = n.Billionths*10 + digit(point+i)
		}
	}
	return n, true
}

func cutDigits(text string) (digits, rest string) {
	i := 0
	for i < len(text) && isDigit(text[i]) {
		i++
	}
	return text[:i], text[i:]
}

// Unix reads n as Unix seconds, milliseconds, microseconds or nanoseconds, whichever gives a plausible time. It also reports whether
// the written digits determine the second.
func (n Number) Unix() (t time.Time, precise, ok bool) {
	for zeros := 0; zeros <= 9; zeros += 3 {
		if perSecond := powersOfTen[zeros]; n.Whole >= MinUnix*perSecond && n.Whole < MaxUnix*perSecond {
			return time.Unix(0, n.Whole*powersOfTen[9-zeros]+n.Billionths/perSecond), n.Decimals >= -zeros, true
		}
	}
	return time.Time{}, false, false
}
