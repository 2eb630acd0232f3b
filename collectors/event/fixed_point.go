package event

import (
	"strconv"
	"strings"
)

// parseFixedPoint converts a JSON number literal to an integer with the given number of decimal
// places, rounding half up. For example, "1.25" with 3 places gives 1250. The first boolean result
// is true if no rounding was needed. The second is true if the number is between 0 and limit. The
// limit is scaled like the result and must not exceed 10^18.
//
// The range check uses the decimal digits directly, because a float64 would treat
// 5.00000000000000000001 as 5.
func parseFixedPoint(literal string, places int, limit uint64) (n uint64, exact, ok bool) {
	mantissa := literal
	exponent := 0
	if e := strings.IndexByte(literal, 'e') + strings.IndexByte(literal, 'E') + 1; e >= 0 {
		mantissa = literal[:e]
		exponent, _ = strconv.Atoi(literal[e+1:]) // on overflow, Atoi returns the nearest int
		exponent = max(-maxExponent, min(exponent, maxExponent))
	}
	mantissa, negative := strings.CutPrefix(mantissa, "-")
	whole := strings.IndexByte(mantissa, '.')
	if whole < 0 {
		whole = len(mantissa)
	}
	keep := whole + exponent + places // how many leading digits go into n; the remaining digits are rounded off
	exact = true
	roundUp := false
	at := 0
	for i := range len(mantissa) {
		c := mantissa[i]
		if c == '.' {
			continue
		}
		switch {
		case at < keep:
			n = n*10 + uint64(c-'0')
			if n > limit {
				return 0, false, false
			}
		case c != '0':
			exact = false
			if at == keep && c >= '5' { // the first dropped digit decides
				roundUp = true
			}
		}
		at++
	}
	for ; at < keep && n > 0; at++ {
		n *= 10
		if n > limit {
			return 0, false, false
		}
	}
	aboveLimit := !exact && n == limit
	isZero := exact && n == 0
	belowZero := negative && !isZero
	if aboveLimit || belowZero {
		return 0, false, false
	}
	if roundUp {
		n++
	}
	return n, exact, true
}

// maxExponent limits the exponent of a number such as 1e99999999999, so that arithmetic on the
// exponent cannot overflow. Clamping does not change the result, because no payload has enough
// digits to offset an exponent this large.
const maxExponent = 1 << 30

// appendFixedPoint appends n, in units of 10^-places, as a JSON number without trailing zeros.
func appendFixedPoint(dst []byte, n uint64, places int) []byte {
	unit := uint64(1)
	for range places {
		unit *= 10
	}
	dst = strconv.AppendUint(dst, n/unit, 10)
	n %= unit
	if n == 0 {
		return dst
	}
	from := len(dst)
	// To keep the fraction's leading zeros, print it with a leading 1, and then replace the 1 with
	// the decimal point. For example, 5 thousandths are printed as "1005" and become ".005".
	dst = strconv.AppendUint(dst, unit+n, 10)
	dst[from] = '.'
	for dst[len(dst)-1] == '0' {
		dst = dst[:len(dst)-1]
	}
	return dst
}
