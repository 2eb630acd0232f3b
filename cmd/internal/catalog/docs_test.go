package catalog

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

//go:generate go test -count=1 -run ^TestMetricsPageIsCurrent$ -update .

var update = flag.Bool("update", false, "rewrite the generated part of deploy/metrics.md")

func TestMetricsPageIsCurrent(t *testing.T) {
	const path, begin, end = "../../../deploy/metrics.md", "<!-- metrics:begin -->\n", "<!-- metrics:end -->"
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	before, rest, ok := strings.Cut(string(page), begin)
	require.True(t, ok, "%s lacks the marker %q", path, begin)
	_, after, ok := strings.Cut(rest, end)
	require.True(t, ok, "%s lacks the marker %q", path, end)

	var table strings.Builder
	require.NoError(t, WriteKPIs(&table))
	want := before + begin + table.String() + end + after
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(want), 0o644))
		return
	}
	require.Equal(t, want, string(page), "run make generate")
}
