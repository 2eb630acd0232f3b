// Package testutil decides which tests belong to the fast test run, and reads and writes their files. Its subdirectories hold
// the other helpers that the tests of several packages share. Only tests may import them.
package testutil

import (
	"os"
	"testing"
)

// Slow skips a test under -short, which is how "make test" runs. Call it in tests that build or run other programs, download
// packages, wait for real timeouts or process very large inputs.
//
// If SLOW_TESTS is set, the test runs even under -short, with its reduced inputs if it has any. The race detector and the container
// tests use this mode.
func Slow(t testing.TB) {
	t.Helper()
	if testing.Short() && os.Getenv("SLOW_TESTS") == "" {
		t.Skip("slow test: run it with make check")
	}
}

// Nightly skips a test or variant if SKIP_NIGHTLY is set, as it is when CI checks a commit. Call it in tests that take minutes and
// that few commits can break.
func Nightly(t testing.TB) {
	t.Helper()
	if SkipsNightly() {
		t.Skip("long test: run it with make check")
	}
}

// SkipsNightly reports whether the longest tests are left to the nightly workflow.
func SkipsNightly() bool { return os.Getenv("SKIP_NIGHTLY") != "" }
