// Package spelling detects likely misspellings of known names, for "did you mean" hints in error
// messages.
package spelling

import (
	"bytes"
	"slices"
	"strings"
)

// Suggest returns the first element of names that is similar to name. It returns "" if none is
// similar or if name is already in names.
func Suggest(name string, names []string) string {
	if i := slices.IndexFunc(names, func(n string) bool { return Similar(name, n) }); i >= 0 && !slices.Contains(names, name) {
		return names[i]
	}
	return ""
}

// Similar reports whether the first argument may be a misspelling of the second. It ignores letter
// case and separators such as "_". It tolerates an extra "id" suffix, as in "user_id" for "user".
// If both names have at least three letters, it alternatively tolerates one missing, added,
// replaced or transposed letter.
func Similar(a, b string) bool {
	a = normalize(a)
	b = normalize(b)
	if a == b || a == b+"id" {
		return true
	}
	if len(a) > len(b) {
		a, b = b, a
	}
	if len(b)-len(a) > 1 || len(a) < 3 {
		return false
	}
	i := 0
	for i < len(a) && a[i] == b[i] {
		i++
	}
	if len(a) < len(b) {
		return a[i:] == b[i+1:]
	}
	replaced := a[i+1:] == b[i+1:]
	transposed := i+1 < len(a) && a[i] == b[i+1] && a[i+1] == b[i] && a[i+2:] == b[i+2:]
	return replaced || transposed
}

func normalize(s string) string {
	return string(bytes.Map(func(r rune) rune {
		if strings.ContainsRune("_-. ", r) {
			return -1
		}
		return r
	}, bytes.ToLower([]byte(s))))
}

// Closest returns the element of names that takes the fewest single-letter edits to reach from name,
// ignoring letter case and separators. It is more tolerant than Suggest, and is meant for long names
// such as alert names. It returns "" if more than a third of the letters would have to change.
func Closest(name string, names []string) string {
	name = normalize(name)
	closest := ""
	least := len(name)/3 + 1
	for _, candidate := range names {
		if d := editDistance(name, normalize(candidate)); d < least {
			closest = candidate
			least = d
		}
	}
	return closest
}

// editDistance returns the Levenshtein distance between the bytes of a and b.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			above := row[j+1]
			row[j+1] = min(diagonal, row[j]+1, above+1)
			diagonal = above
		}
	}
	return row[len(b)]
}
