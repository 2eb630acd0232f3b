package chatlog

import (
	"crypto/sha256"
	"encoding/hex"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
)

// cleanName returns a cell as a valid ID or label. It replaces a long value with its hash, so that distinct values stay distinct.
func cleanName(cell string) string {
	if cell == "None" { // Python's missing value
		return ""
	}
	s := event.Normalize(strings.ToValidUTF8(cell, "\uFFFD"))
	if len(s) <= event.MaxName {
		return s
	}
	sum := sha256.Sum256([]byte(s))
	return "sha256:" + hex.EncodeToString(sum[:16])
}

// wholeNumber removes the ".0" that pandas appends to the IDs of a column with an empty cell.
func wholeNumber(cell string) string {
	digits, isFloat := strings.CutSuffix(cell, ".0")
	if isFloat && digits != "" && strings.Trim(digits, "0123456789") == "" {
		return digits
	}
	return cell
}

// looksLikeSentence reports whether a value is more likely a message than an ID or a person's name.
func looksLikeSentence(v string) bool {
	spaces := strings.Count(v, " ")
	endsWithPeriod := spaces > 0 && strings.HasSuffix(v, ".")
	return spaces >= 3 || strings.ContainsAny(v, "?!\n") || endsWithPeriod
}

// mayBePersonal reports whether a value that should be a label looks like a message, an address or an ID.
func mayBePersonal(v string) bool {
	const maxDigits = 2 // as in "participant1"
	digits := 0
	for _, r := range v {
		if unicode.IsDigit(r) {
			digits++
		}
	}
	return digits > maxDigits || strings.Contains(v, "@") || looksLikeSentence(v)
}

var booleans = words(map[bool]string{true: "true t yes y 1 1.0 wahr vrai", false: "false f no n 0 0.0 falsch faux"})

func parseBool(cell string) (value, ok bool) {
	if cell == "" {
		return false, false
	}
	value, ok = booleans[strings.ToLower(narrow(cell))]
	return value, ok
}

func isBool(cell string) bool {
	_, ok := parseBool(cell)
	return ok
}

// parseNumber parses a finite number with a decimal point or a decimal comma.
func parseNumber(cell string) (float64, bool) {
	cell = narrow(cell)
	if cell == "" || !strings.ContainsRune("+-.0123456789", rune(cell[0])) {
		return 0, false
	}
	n, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
	return n, err == nil && !math.IsInf(n, 0)
}

func isNumber(cell string) bool {
	_, ok := parseNumber(cell)
	return ok
}

var units = words(map[time.Duration]string{
	time.Nanosecond: "ns nanos nanoseconds", time.Microsecond: "us µs micros microseconds",
	time.Millisecond: "ms msec millis milliseconds", time.Second: "s sec secs second seconds", time.Minute: "min mins minutes",
})

// unitOfName returns the unit with which a column name ends, as in "latency_ms", "latencyMs" or "Latency (s)", or else zero.
func unitOfName(name string) time.Duration {
	name = strings.TrimRight(name, ")] ")
	if i := strings.LastIndexAny(name, "_-.([ "); i >= 0 && units[strings.ToLower(name[i+1:])] != 0 {
		return units[strings.ToLower(name[i+1:])]
	}
	if i := strings.LastIndexAny(name, "MNSU"); i > 0 && name[i-1] >= 'a' {
		return units[strings.ToLower(name[i:])]
	}
	return 0
}

// responseTimeUnit reports whether c is named like a response time, and returns the unit that the name states, if any.
func responseTimeUnit(c *column) (unit time.Duration, ok bool) {
	for _, key := range c.keys {
		for _, name := range responseTimeNames {
			rest, found := strings.CutPrefix(key, name)
			unit = units[strings.TrimPrefix(rest, "in")]
			endsWithNameOrUnit := rest == "" || unit != 0
			if found && endsWithNameOrUnit {
				return unit, !c.outer
			}
		}
	}
	return 0, false
}

const maxResponseTime = 24 * time.Hour

// parseDuration parses "1.5 s", "0:00:01.5" or a plain number of the given unit. A plain number is invalid if unit is zero.
func parseDuration(cell string, unit time.Duration) (time.Duration, bool) {
	var total float64
	cell = narrow(cell)
	if parts := strings.Count(cell, ":"); parts == 2 {
		for part := range strings.SplitSeq(cell, ":") {
			n, ok := parseNumber(part)
			if !ok {
				return 0, false
			}
			total = 60*total + n*float64(time.Second)
		}
	} else {
		end := strings.LastIndexAny(cell, "0123456789") + 1
		if end < len(cell) {
			unit = units[strings.ToLower(strings.TrimSpace(cell[end:]))]
		}
		n, ok := parseNumber(withoutGrouping(cell[:end], unit))
		if !ok || unit == 0 {
			return 0, false
		}
		total = n * float64(unit)
	}
	if total < 0 || total > float64(maxResponseTime) {
		return 0, false
	}
	return time.Duration(math.Round(total)), true
}

// withoutGrouping removes the thousands separators that a number of the given unit reveals by itself.
func withoutGrouping(number string, unit time.Duration) string {
	if strings.ContainsAny(number, groupingSpaces) && spaceGrouped.MatchString(number) {
		return strings.Join(strings.FieldsFunc(number, func(r rune) bool { return strings.ContainsRune(groupingSpaces, r) }), "")
	}
	comma := strings.LastIndexByte(number, ',')
	dot := strings.LastIndexByte(number, '.')
	switch {
	case comma <= 0:
		return number
	case dot > 0 && dot < comma:
		return strings.ReplaceAll(number, ".", "")
	// Nobody records thousandths of a millisecond with a decimal comma, so "1,500" is 1500 ms.
	case dot > comma, unit < time.Second && len(number)-comma == 4 && number[0] != '0':
		return strings.ReplaceAll(number, ",", "")
	}
	return number
}

const groupingSpaces = " \u00a0\u202f'’"

var (
	spaceGrouped = regexp.MustCompile(`^\d{1,3}([` + groupingSpaces + `]\d{3})+([.,]\d+)?$`)
	dotGrouped   = regexp.MustCompile(`^[1-9]\d{0,2}(\.\d{3})+(,\d+)?( ?ms)?$`)
)

// dotsGroupThousands reports whether "1.500" means 1500 in a column of response times. This takes a unit below a second, three digits
// after every dot, and either values without a dot or, in a file with semicolons, values that would be implausibly short as decimals.
func dotsGroupThousands(values []string, unit time.Duration, semicolons bool) bool {
	dotted, short := 0, 0
	for _, v := range values {
		dot := strings.IndexByte(v, '.')
		if dot < 0 {
			continue
		}
		if !dotGrouped.MatchString(v) || unit >= time.Second {
			return false
		}
		dotted++
		if dot <= 2 {
			short++
		}
	}
	mixed := slices.ContainsFunc(values, func(v string) bool { return !strings.Contains(v, ".") && v != "0" && isNumber(v) })
	tooShortAsDecimals := semicolons && 2*short > dotted
	return dotted > 0 && (mixed || tooShortAsDecimals)
}

// isFallbackIntent reports whether the name of an intent or action says that the bot did not understand.
func isFallbackIntent(cell string) bool {
	name := fold(cell)
	return strings.Contains(name, "fallback") || name == "nomatch" || name == "sysnomatchdefault"
}

// isSet reports whether a cell has a value other than false.
func isSet(cell string) bool {
	yes, ok := parseBool(cell)
	isOtherValue := !ok && cell != "" && cell != "None"
	return yes || isOtherValue
}

// isAnonymous reports whether a user ID is a placeholder such as "anonymous". A number is an ID, because IDs can be counted from 0.
func isAnonymous(cell string) bool {
	var buf [1]lint.BadID
	bad := lint.AppendBadIDs(buf[:0], &event.Event{Kind: event.MessageUser, User: cell})
	return len(bad) > 0 && bad[0].Problem == lint.Placeholder && !isNumber(cell)
}

// A memo caches the results of a function for the few distinct values that a column usually has.
type memo[T any] map[string]T

func (m memo[T]) get(cell string, f func(string) T) T {
	v, ok := m[cell]
	if !ok {
		v = f(cell)
		if len(m) < 1000 && len(cell) <= 64 {
			m[strings.Clone(cell)] = v
		}
	}
	return v
}
