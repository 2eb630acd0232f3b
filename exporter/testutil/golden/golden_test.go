package golden

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// recorder collects the failures that a helper reports instead of failing the test.
type recorder struct {
	testing.TB
	failures string
}

func (r *recorder) Errorf(format string, args ...any) { r.failures += fmt.Sprintf(format, args...) }

func TestEachModeRewritesOnlyItsOwnKindOfFile(t *testing.T) {
	for _, c := range []struct {
		name        string
		check       func(testing.TB, string, string)
		update      string
		generate    bool
		wantContent string
		wantFailure string
	}{
		{"golden file under -generate", File, "", true, "old\n", "UPDATE_GOLDEN=1 go test -run '^TestEachModeRewritesOnlyItsOwnKindOfFile$'"},
		{"golden file under UPDATE_GOLDEN", File, "1", false, "new\n", ""},
		{"generated file under -generate", Generated, "", true, "new\n", ""},
		{"generated file under UPDATE_GOLDEN", Generated, "1", false, "old\n", "run make generate"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("UPDATE_GOLDEN", c.update)
			*generate = c.generate
			t.Cleanup(func() { *generate = false })
			path := testutil.TempFile(t, "file", "old\n")

			r := &recorder{TB: t}
			c.check(r, path, "new\n")

			content := testutil.ReadText(t, path)
			require.Equal(t, c.wantContent, content)
			if c.wantFailure == "" {
				require.Empty(t, r.failures)
				return
			}
			require.Contains(t, r.failures, c.wantFailure)
			require.Regexp(t, `(?s)\n-[^\n]*old.*\n\+[^\n]*new`, r.failures)
		})
	}
}

func TestDiffOfLargeOutputsIsShort(t *testing.T) {
	diff := Diff(strings.Repeat("y\n", 1000), strings.Repeat(strings.Repeat("x", 1000)+"\n", 1000))
	require.Less(t, len(diff), 30_000)
}

func TestDiffShowsWholeLines(t *testing.T) {
	name := strings.Repeat("long name ", 10)
	require.Equal(t, "(-want +got)\n-2: "+name+"1234\n+2: "+name+"1284", Diff("a\n"+name+"1234\nb", "a\n"+name+"1284\nb"))
	require.Equal(t, "(-want +got)\n+2: new", Diff("a\nb\nc", "a\nnew\nb\nc"))
	padding := strings.Repeat(name, 10)
	require.Regexp(t, "1234.*\n.*1284", Diff(padding+"1234"+padding, padding+"1284"+padding))
}
