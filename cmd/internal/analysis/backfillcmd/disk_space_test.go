package backfillcmd

import (
	"log/slog"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

func TestBackfillChecksFreeDiskSpace(t *testing.T) {
	b := backfiller{Events: &input.Events{Log: slog.New(slog.DiscardHandler)}}
	require.NoError(t, b.prepareWrite(&backfill.Recording{}, 1, t.TempDir()))
	require.ErrorContains(t, b.prepareWrite(&backfill.Recording{}, math.MaxInt64, t.TempDir()), "not enough disk space")
}
