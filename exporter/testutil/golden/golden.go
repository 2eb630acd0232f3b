// Package golden compares the output of a test with a file in the repository, and prints only the differences.
//
// There are two kinds of such files. Golden files are the expected results of behavioral tests. They change only when a developer
// accepts the new behavior by running the test with UPDATE_GOLDEN=1. Generated files are shipped or embedded, and "make generate"
// rewrites them by running their tests with -generate. Keeping the two apart ensures that regenerating files cannot turn a bug into
// an expected result.
package golden

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
)

var generate = flag.Bool("generate", false, "rewrite generated files instead of comparing them")

// Limits on the size of a printed diff.
const (
	maxDiffLines = 60
	maxLineBytes = 400
)

// Updating reports whether the developer asked to rewrite golden files. Tests that keep several results in one file use it with [Equal].
func Updating() bool { return os.Getenv("UPDATE_GOLDEN") != "" }

// Generating reports whether the test runs under "make generate".
func Generating() bool { return *generate }

// File compares got with the golden file at path, or rewrites the file if [Updating] is true.
func File(t testing.TB, path, got string) {
	t.Helper()
	Equal(t, path, read(t, path, got, Updating()), got)
}

// Equal fails the test with a diff if the actual text differs from the expected text. The name
// identifies the file or the section that holds the expected text.
func Equal(t testing.TB, name, want, got string) {
	t.Helper()
	if want != got {
		test, _, _ := strings.Cut(t.Name(), "/")
		t.Errorf("the result differs from %s:\n%s\nIf the change is intended, run in this package: UPDATE_GOLDEN=1 go test -run '^%s$'",
			name, Diff(want, got), test)
	}
}

// Generated checks that the generated file at path has the given content, or rewrites the file if [Generating] is true.
func Generated(t testing.TB, path, content string) {
	t.Helper()
	if current := read(t, path, content, Generating()); current != content {
		t.Errorf("%s is out of date; run make generate:\n%s", path, Diff(current, content))
	}
}

// GeneratedSection is like [Generated] for the part of a Markdown page between the lines <!-- NAME:begin --> and <!-- NAME:end -->.
func GeneratedSection(t testing.TB, path, name, content string) {
	t.Helper()
	begin := "<!-- " + name + ":begin -->\n"
	end := "<!-- " + name + ":end -->"
	before, rest, _ := strings.Cut(read(t, path, "", false), begin)
	_, after, found := strings.Cut(rest, end)
	require.True(t, found, "%s must contain the lines %q and %q", path, begin, end)
	Generated(t, path, before+begin+content+end+after)
}

// read returns the content of the file at path. If overwrite is true, it first replaces the content.
func read(t testing.TB, path, content string, overwrite bool) string {
	t.Helper()
	if overwrite {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o644))
	}
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(data)
}

// Diff returns the lines in which want and got differ, truncated to a length that fits in a test log.
func Diff(want, got string) string {
	var r lineReporter
	cmp.Equal(strings.Split(want, "\n"), strings.Split(got, "\n"), cmp.Reporter(&r))
	if omitted := len(r.lines) - maxDiffLines; omitted > 0 {
		r.lines = append(r.lines[:maxDiffLines], fmt.Sprintf("(%d more lines)", omitted))
	}
	return "(-want +got)\n" + strings.Join(r.lines, "\n")
}

// lineReporter collects the differences between two slices of lines. Unlike cmp.Diff, it never splits a line.
type lineReporter struct {
	step  cmp.SliceIndex
	lines []string
}

func (r *lineReporter) PushStep(step cmp.PathStep) { r.step, _ = step.(cmp.SliceIndex) }

func (*lineReporter) PopStep() {}

func (r *lineReporter) Report(result cmp.Result) {
	if result.Equal() {
		return
	}
	want, got := r.step.Values()
	wantIndex, gotIndex := r.step.SplitKeys()
	if want.IsValid() {
		r.lines = append(r.lines, fmt.Sprintf("-%d: %s", wantIndex+1, shorten(want.String(), got.String())))
	}
	if got.IsValid() {
		r.lines = append(r.lines, fmt.Sprintf("+%d: %s", gotIndex+1, shorten(got.String(), want.String())))
	}
}

// shorten cuts a long line down to the part around its first difference from the other line.
func shorten(line, other string) string {
	if len(line) <= maxLineBytes {
		return line
	}
	same := 0
	for same < min(len(line), len(other)) && line[same] == other[same] {
		same++
	}
	start := max(0, same-maxLineBytes/2)
	end := min(len(line), start+maxLineBytes)
	return "..." + strings.ToValidUTF8(line[start:end], "") + "..."
}
