package testutil

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"testing"
)

// Sampling reports whether expensive tests should run only a sample of their cases, as they do in "make test".
//
// That is the case under -short, unless ALL_CASES or SLOW_TESTS is set, or golden files are being updated.
func Sampling() bool {
	for _, variable := range []string{"ALL_CASES", "SLOW_TESTS", "UPDATE_GOLDEN"} {
		if os.Getenv(variable) != "" {
			return false
		}
	}
	return testing.Short()
}

// SampleSize returns n while [Sampling], and otherwise the full size.
func SampleSize(n, full int) int {
	if Sampling() {
		return min(n, full)
	}
	return full
}

// Sample returns n evenly spaced cases while [Sampling], beginning with the first. Otherwise, it returns all cases.
func Sample[T any](n int, cases []T) []T {
	sample := make([]T, SampleSize(n, len(cases)))
	for i := range sample {
		sample[i] = cases[i*len(cases)/len(sample)]
	}
	return sample
}

// SampleMap is like [Sample] for the entries of a map, in the order of their keys.
func SampleMap[K cmp.Ordered, V any](n int, cases map[K]V) map[K]V {
	sample := map[K]V{}
	for _, key := range Sample(n, slices.Sorted(maps.Keys(cases))) {
		sample[key] = cases[key]
	}
	return sample
}
