package backfillcmd

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

func TestResumeStateBelongsToOneTarget(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mark")
	m, err := OpenResumeState(path, "a")
	require.NoError(t, err)
	require.Zero(t, m.Until)
	require.NoError(t, m.Set(scenario.Start))
	m, err = OpenResumeState(path, "a")
	require.NoError(t, err)
	require.WithinDuration(t, scenario.Start, m.Until, 0)
	_, err = OpenResumeState(path, "b")
	require.ErrorContains(t, err, path+" was written by a backfill with different settings (a")
}

func TestResumeStateIsSavedThroughALinkAndLeavesOtherFilesAlone(t *testing.T) {
	dir := t.TempDir()
	link := filepath.Join(dir, "link")
	require.NoError(t, os.Symlink("state", link))
	require.NoError(t, os.WriteFile(link+".tmp", nil, 0o600))
	state, err := OpenResumeState(link, "target")
	require.NoError(t, err)
	require.NoError(t, state.Set(time.Unix(60, 0)))
	require.FileExists(t, filepath.Join(dir, "state"))
	require.FileExists(t, link+".tmp")
}

func TestUnusableResumeFileIsAnError(t *testing.T) {
	_, err := OpenResumeState(".", "a")
	require.Error(t, err)
	other := testutil.TempFile(t, "notes.txt", "some notes")
	_, err = OpenResumeState(other, "a")
	require.ErrorContains(t, err, "parse "+other+" as a backfill resume file: ")
	state, err := OpenResumeState(filepath.Join(t.TempDir(), "missing", "state"), "a")
	require.NoError(t, err)
	require.ErrorContains(t, state.Set(scenario.Start), "--resume-file="+state.path+": ")
}
