package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFilesAreCurrent(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "files")
	require.NoError(t, os.MkdirAll(dir, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "gone"), nil, 0o600))
	require.NoError(t, run(dir))
	have, want := contents(t, dir), contents(t, files)
	for name, text := range want {
		require.True(t, have[name] == text, "%s is not current: run make generate", name) // Equal would print both files in full
	}
	require.Len(t, have, len(want))
}

// All dashboards and rules must count replicas once, except for the health dashboard, which shows
// each process.
func TestReplicasAreMerged(t *testing.T) {
	files := contents(t, files) // TestFilesAreCurrent compares them with the generator's output
	require.Greater(t, len(files), 15)
	require.NotEmpty(t, files["prometheusrule.yaml"])
	mergedIncrease := regexp.MustCompile(`(max|avg) without \(instance, pod(, node)?\) \((\s|\\n)*increase\(`)
	for name, text := range files {
		if name != filepath.FromSlash("dashboards/bot-exporter.json") {
			require.True(t, strings.Contains(text, "max without (instance, pod) ("), name)
		}
		if name == "prometheusrule.yaml" { // The ratios and rankings of dashboards need no merging.
			merged := len(mergedIncrease.FindAllString(text, -1))
			lostSpans := strings.Count(text, "increase(bot_exporter_receive_lost_spans_total") // each receiver counts its own losses
			rankings := strings.Count(text, "sum by (model) (increase(")
			require.Equal(t, strings.Count(text, "increase(")-lostSpans-rankings, merged)
		}
		if !strings.HasSuffix(name, ".yaml") {
			require.Zero(t, strings.Count(text, "\n"), "%s must be minified", name)
		}
	}
}

func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	require.NoError(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		name, _ := filepath.Rel(dir, path)
		all[name] = string(text)
		return err
	}))
	return all
}
