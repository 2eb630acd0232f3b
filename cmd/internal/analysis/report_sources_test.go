package analysis

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// storageAfterUpgrade returns the data directory of an exporter that counted from 1 to 30 June 2026. It began to record its
// history on 10 June, and has not filled in the earlier days.
func storageAfterUpgrade(t *testing.T, cfg config.Config) string {
	t.Helper()
	set := collectors.New(cfg.KPIs)
	countDays := func(first, last int) {
		for day := first; day <= last; day++ {
			at := time.Date(2026, 6, day, 12, 0, 0, 0, time.UTC)
			e := event.Event{Kind: event.Custom, Key: "k", Bot: "shop", Channel: "web", ID: at.String(), Time: at.UnixNano(), HasTime: true}
			set.Apply(e.Time, &e, nil)
		}
	}
	countDays(1, 10)
	recorder := history.NewRecorder(set, time.UTC)
	countDays(11, 30)

	dir := t.TempDir()
	store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(dir), Warn: func(err error) { t.Error(err) }})
	require.NoError(t, err)
	checkpoint := &exporter.Checkpoint{Fingerprint: cfg.Fingerprint(), Sections: append(set.Sections(), recorder.Section())}
	require.NoError(t, store.Save(checkpoint))
	require.NoError(t, store.Close())
	return dir
}

func TestUnfilledHistoryAnswersOnlyForTheTimeSinceTheUpgrade(t *testing.T) {
	cfg := config.Defaults()
	dir := storageAfterUpgrade(t, cfg)
	withoutNATS, cancel := context.WithCancel(t.Context())
	cancel() // The connection then fails at once, as if the exporter's embedded server had stopped.
	for name, c := range map[string]struct {
		from, to    string
		usesHistory bool
	}{
		"period starts before the upgrade":          {"2026-06-08", "2026-06-14", false},
		"previous period starts before the upgrade": {"2026-06-15", "2026-06-21", false},
		"both periods start after the upgrade":      {"2026-06-22", "2026-06-28", true},
	} {
		t.Run(name, func(t *testing.T) {
			period, err := report.ParsePeriod(c.from, c.to, time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC), time.UTC)
			require.NoError(t, err)
			var log strings.Builder
			in := &eventInput{cfg: cfg, log: cli.Logger{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
			source := in.historySource(withoutNATS, dir, period)
			require.Equal(t, c.usesHistory, source != nil, "the report reads the history")
			require.Equal(t, !c.usesHistory, strings.Contains(log.String(), "has not been filled"), log.String())
		})
	}
}
