package event

import (
	"strconv"
	"strings"
)

// parseFixedPoint converts a JSON number literal to an integer in units of 10^-places, rounding
// half up. The result exact reports whether no rounding was needed, and ok reports whether the
// number is between 0 and limit. The limit is in the same units and must not exceed 10^18.
//
// The range check uses the decimal digits directly, because a float64 would treat
// 5.00000000000000000001 as 5.
func parseFixedPoint(literal string, places int, limit uint64) (n uint64, exact, ok bool) {
	mantissa, exponent := literal, 0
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
	keep := whole + exponent + places // number of leading digits that form the result
	exact = true
	roundUp, at := false, 0
	for i := range len(mantissa) {
		c := mantissa[i]
		if c == '.' {
			continue
		}
		switch {
		case at < keep:
			if n = n*10 + uint64(c-'0'); n > limit {
				return 0, false, false
			}
		case c != '0':
			exact = false
			roundUp = roundUp || at == keep && c >= '5'
		}
		at++
	}
	for ; at < keep && n > 0; at++ {
		if n *= 10; n > limit {
			return 0, false, false
		}
	}
	if !exact && n == limit || negative && (n > 0 || !exact) {
		return 0, false, false
	}
	if roundUp {
		n++
	}
	return n, exact, true
}

// maxExponent is the bound at which exponents are clamped. No payload has enough digits to bring
// such a number back into range.
const maxExponent = 1 << 30

// appendFixedPoint appends n, in units of 10^-places, as a JSON number without trailing zeros.
func appendFixedPoint(dst []byte, n uint64, places int) []byte {
	unit := uint64(1)
	for range places {
		unit *= 10
	}
	dst = strconv.AppendUint(dst, n/unit, 10)
	if n %= unit; n == 0 {
		return dst
	}
	from := len(dst)
	dst = strconv.AppendUint(dst, unit+n, 10) // adding unit preserves leading zeros; its 1 becomes the decimal point
	dst[from] = '.'
	for dst[len(dst)-1] == '0' {
		dst = dst[:len(dst)-1]
	}
	return dst
}
