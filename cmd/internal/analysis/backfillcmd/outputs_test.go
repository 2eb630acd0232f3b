package backfillcmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

func TestRemoteWriteSendsWhatItsDryRunCountsAndResumes(t *testing.T) {
	analysistest.EnterExampleDir(t)
	var received dryRunOutput
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer token" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, _ = io.Copy(&received, r.Body)
		w.Header().Set("X-Prometheus-Remote-Write-Samples-Written", "1")
	}))
	defer server.Close()
	require.NoError(t, os.WriteFile("client.yml", []byte("authorization: {credentials: token}"), 0o600))
	command := "backfill three.ndjson --step=20m --format=remote-write --output=" + server.URL
	require.Regexp(t, "exit code 1: .*401", commandtest.RunLine(t, Command, command))

	command += " --http.config.file=client.yml --resume-file=progress"
	dryRun := commandtest.RunLine(t, Command, command+" --dry-run")
	require.Zero(t, received.Load())
	require.NotEqual(t, dryRun, commandtest.RunLine(t, Command, command+" --dry-run --no-native-histograms"))
	require.NotEqual(t, dryRun, commandtest.RunLine(t, Command, command+" --dry-run --label=job=a"))
	require.Regexp(t, `(?s)cannot check for existing samples.*starting to write samples.*backfill is complete`, commandtest.RunLine(t, Command, command))
	require.Contains(t, dryRun, fmt.Sprintf(" steps, %d bytes\n", received.Load()))
	require.Regexp(t, `(?s)resuming an earlier backfill" from=2025-12-01T09:00:00.* steps=1\n`, commandtest.RunLine(t, Command, command))
	require.Regexp(t, "^exit code 1: invalid --resume-file: ", commandtest.RunLine(t, Command, command+" --label=job=a"))
}

func TestBackfillPredictsTheSizeOfItsOutput(t *testing.T) {
	analysistest.EnterExampleDir(t)
	const command = "backfill three.ndjson --step=1m "
	log := commandtest.RunLine(t, Command, command+"--output=samples")
	text, err := os.ReadFile("samples")
	require.NoError(t, err)
	samples := 0
	series := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); words[0] != "#" {
			samples++
			series[strings.Join(words[:len(words)-2], " ")] = true
		}
	}
	size := float64(len(text)) / 1e6
	require.Contains(t, log, fmt.Sprintf(`samples=%d series=%d steps=43 size="%.1f MB"`, samples, len(series), size))
	totals := fmt.Sprintf("%d samples of %d series at 43 steps, ", samples, len(series))
	require.Equal(t, fmt.Sprint(totals, len(text), " bytes\n"), commandtest.RunLine(t, Command, command+"--dry-run"))

	dryRun := commandtest.RunLine(t, Command, command+"--output=samples.gz --dry-run")
	require.NoFileExists(t, "samples.gz")
	require.Contains(t, commandtest.RunLine(t, Command, command+"--output=samples.gz"), fmt.Sprintf(`size="%.1f MB"`, size/25))
	compressed, err := os.ReadFile("samples.gz")
	require.NoError(t, err)
	require.Equal(t, fmt.Sprint(totals, len(compressed), " bytes\n"), dryRun)
}

func TestDryRunLeavesNoBlocks(t *testing.T) {
	analysistest.EnterExampleDir(t)
	require.NoError(t, os.Mkdir("data", 0o700))
	t.Setenv("TMPDIR", "data")
	const command = "backfill three.ndjson --step=20m --dry-run --output=data --format=blocks"
	require.Regexp(t, `^\d+ samples of \d+ series at 5 steps, \d{6} bytes\n$`, commandtest.RunLine(t, Command, command))
	require.NoError(t, os.Remove("data"), "the directory must be empty")
}
