package backfill

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/oklog/ulid/v2"
	"github.com/stretchr/testify/require"
)

func TestReadingIsRepeatedOnlyIfAFileIsMissing(t *testing.T) {
	for cause, want := range map[error]int{fs.ErrNotExist: 20, fs.ErrPermission: 1} {
		reads := 0
		err := retryIfBlockRemoved(func() error {
			reads++
			return &fs.PathError{Err: cause}
		})
		require.ErrorIs(t, err, cause)
		require.Equal(t, want, reads, cause)
	}
}

func TestDataDirectoryMustExist(t *testing.T) {
	for _, dir := range []string{"testdata/missing", "testdata/fit.txtar"} {
		_, err := NewBlockWriter(dir, nil, false)
		require.EqualError(t, err, dir+" is not a directory; expected the data directory of Prometheus (its --storage.tsdb.path)")
	}
}

func TestUnfinishedAndInvalidBlocksAreIgnored(t *testing.T) {
	dir := t.TempDir()
	id := func(n byte) string { return ulid.ULID{15: n}.String() }
	for name, meta := range map[string]string{id(1) + ".tmp-for-deletion": "{}", id(2): "{", id(3): `{"minTime":7}`} {
		require.NoError(t, os.Mkdir(filepath.Join(dir, name), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name, "meta.json"), []byte(meta), 0o600))
	}
	metas, err := readBlockMetas(dir)
	require.NoError(t, err)
	require.Equal(t, map[string]*blockMeta{filepath.Join(dir, id(3)): {MinTime: 7}}, metas)
}

func TestDamagedBlockIsAnError(t *testing.T) {
	h := edgeCaseHistory(t, edgeCaseScenario)
	for _, file := range []string{"index", "tombstones", "chunks/000001"} {
		dir := writeDataDir(t, `up{job="bots"} 09:00:00=1`, "block")
		metas, err := readBlockMetas(dir)
		require.NoError(t, err)
		for block := range metas {
			require.NoError(t, os.WriteFile(filepath.Join(block, file), []byte("damaged content"), 0o600))
		}
		_, err = h.Reconcile(t.Context(), dir, nil, timeOfDay(t, "09:00:00"), false)
		require.ErrorContains(t, err, "read existing samples from the Prometheus data directory: ", file)
	}
}

func TestWritingStopsAfterTheBlockDuringWhichItWasCanceled(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	blocks, err := NewBlockWriter(t.TempDir(), nil, false)
	require.NoError(t, err)
	blocks.Done = func(string) error {
		cancel(fs.ErrClosed)
		return nil
	}
	require.ErrorIs(t, blocks.Write(ctx, edgeCaseHistory(t, edgeCaseScenario)), fs.ErrClosed)
	require.Equal(t, 1, blocks.Written)
}

func TestCutoffBeforeTheFirstStepLeavesNothingToWrite(t *testing.T) {
	h := edgeCaseHistory(t, edgeCaseScenario)
	more, err := h.Reconcile(t.Context(), t.TempDir(), nil, timeOfDay(t, "07:00:00"), false)
	require.NoError(t, err)
	require.True(t, more)
	require.Equal(t, []int{0, 0, 0, 0}, []int{h.Steps, h.Series, h.Samples, int(new(BlockWriter).Size(h))})
}
