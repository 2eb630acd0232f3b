package main

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/manual"
	"github.com/bot-exporter/bot-exporter/cmd/internal/manual/manualtest"
)

func installedManual() *manual.Manual {
	app, _ := newApp()
	m := newManual(app)
	m.Install()
	return m
}

//go:generate go test -count=1 -run ^TestManualFilesAreCurrent$ -generate .

func TestManualFilesAreCurrent(t *testing.T) {
	manualtest.CheckFiles(t, installedManual(), "../../deploy")
}

func TestEveryCommandHasAValidExample(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("dashboards.yml", nil, 0o600)) // --config requires an existing file
	manualtest.CheckExamples(t, installedManual)
}

func TestManPageIsPrintedOnRequest(t *testing.T) {
	args := []string{"--help-man"}
	want, ok := installedManual().Requested(args)
	require.True(t, ok)
	var out strings.Builder
	require.NoError(t, run(t.Context(), args, &out, io.Discard))
	require.Equal(t, want, out.String())
}
