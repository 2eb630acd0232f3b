package reference

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Differences returns a sorted description of the series that differ. Histogram sums are compared
// with a small tolerance, because they are floating-point additions.
func Differences(want, have map[string]float64) []string {
	all := maps.Clone(want)
	maps.Copy(all, have)
	different := []string{}
	for _, k := range slices.Sorted(maps.Keys(all)) {
		w, wanted := want[k]
		h, had := have[k]
		name, _, _ := strings.Cut(k, "{")
		roundedSum := strings.HasSuffix(name, "_sum") && math.Abs(h-w) <= 1e-9*math.Max(1, math.Abs(w))
		near := h == w || roundedSum
		switch {
		case !had:
			different = append(different, fmt.Sprintf("%s is missing, want %v", k, w))
		case !wanted:
			different = append(different, fmt.Sprintf("%s is %v, want no such series", k, h))
		case !near:
			different = append(different, fmt.Sprintf("%s is %v, want %v", k, h, w))
		}
	}
	return different
}

// Shrink minimizes a failing test input. The callback reports whether an input still fails, and
// must return true for the whole list. Shrink finds the shortest failing prefix, and then removes
// as many elements from it as it can. The number of callback calls is roughly the length of the
// result times the logarithm of the prefix's length.
func Shrink[T any](list []T, differ func([]T) bool) []T {
	kept := slices.Clone(prefix(list, differ))
	for size := len(kept); size > 0; {
		removed := false
		for from := 0; from+size <= len(kept); {
			without := slices.Concat(kept[:from], kept[from+size:])
			if differ(without) {
				kept = without
				removed = true
			} else {
				from += size
			}
		}
		if size == 1 && removed {
			continue // a removal may have made other elements unnecessary
		}
		size /= 2
	}
	return kept
}

// prefix returns the shortest prefix of the list that still fails, according to the callback. It
// assumes that all longer prefixes fail too.
func prefix[T any](list []T, differ func([]T) bool) []T {
	low, high := 0, min(64, len(list)) // bounds of the binary search for the prefix length
	for high < len(list) && !differ(list[:high]) {
		low = high + 1
		high = min(2*high, len(list))
	}
	for low < high {
		if middle := (low + high) / 2; differ(list[:middle]) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return list[:high]
}
