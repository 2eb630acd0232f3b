package analysis

import (
	"log/slog"
	"regexp"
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
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// storageAfterUpgrade returns the data directory of an exporter that counted from 1 to 30 June 2026. It began to record its
// history on 10 June, and has not filled in the earlier days.
func storageAfterUpgrade(t *testing.T, cfg config.Config, position stream.Position) string {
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
	checkpoint := &exporter.Checkpoint{Position: position, Fingerprint: cfg.Fingerprint(), Sections: append(set.Sections(), recorder.Section())}
	require.NoError(t, store.Save(checkpoint))
	require.NoError(t, store.Close())
	return dir
}

func TestUnfilledHistoryAnswersOnlyForTheTimeSinceTheUpgrade(t *testing.T) {
	// The server lacks this stream, so the stream is as unavailable as if the exporter's embedded server had stopped.
	in := inputWithBudget(t, defaultBudget, "--nats.url="+serveEvents(t, "").URL(), "--nats.stream=GONE")
	dir := storageAfterUpgrade(t, in.cfg, stream.Position{Stream: "GONE", Subjects: in.source.Subjects})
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
			in.log.Logger = slog.New(slog.NewTextHandler(&log, nil))
			source := in.historySource(t.Context(), dir, period)
			require.Equal(t, c.usesHistory, source != nil, "the report reads the history")
			require.Equal(t, !c.usesHistory, strings.Contains(log.String(), "has not been filled"), log.String())
		})
	}
}

func TestHistoryIsReadOnlyIfItMatchesTheStreamAndTheSettings(t *testing.T) {
	url := "--nats.url=" + serveEvents(t, turnLines(time.Date(2026, 6, 22, 0, 0, 0, 0, time.UTC), "/v1 shop web a", "", "")).URL()
	in := inputWithBudget(t, defaultBudget, url)
	extent, err := StreamExtent(t.Context(), in.nats, in.source)
	require.NoError(t, err)
	position := stream.Position{Stream: in.source.Stream, Subjects: in.source.Subjects, Created: extent.Created}
	dir := storageAfterUpgrade(t, in.cfg, position)
	position.Created = scriptStart
	ofEarlierStream := storageAfterUpgrade(t, in.cfg, position)
	for name, c := range map[string]struct {
		dir, flag, from, to string
		want                bool
	}{
		"history covers the period": {dir, "", "2026-06-29", "2026-06-29", true},
		"history ends too early":    {dir, "", "2026-06-30", "2026-07-01", false},
		"period is too precise":     {dir, "", "2026-06-29T10:01:07Z", "2026-06-29T10:09:07Z", false},
		"events have expired":       {dir, "", "2026-06-25", "2026-07-01", true},
		"stream was created again":  {ofEarlierStream, "", "2026-06-29", "2026-06-29", false},
		"no checkpoint":             {t.TempDir(), "", "2026-06-29", "2026-06-29", false},
		"other stream":              {dir, "--nats.stream=OTHER", "2026-06-29", "2026-06-29", false},
		"other subjects":            {dir, "--nats.subjects=bot.events.shop", "2026-06-29", "2026-06-29", false},
		"other settings":            {dir, "--time.zone=Asia/Tokyo", "2026-06-29", "2026-06-29", false},
		"file":                      {dir, "-", "2026-06-29", "2026-06-29", false},
	} {
		t.Run(name, func(t *testing.T) {
			period, err := report.ParsePeriod(c.from, c.to, time.Date(2026, 8, 1, 0, 0, 0, 0, time.UTC), time.UTC)
			require.NoError(t, err)
			source := inputWithBudget(t, defaultBudget, strings.Fields(url+" "+c.flag)...).historySource(t.Context(), c.dir, period)
			require.Equal(t, c.want, source != nil)
			if c.want {
				require.Equal(t, in.cfg.KPIs.Session, source.Settings)
			}
		})
	}
	require.NotEmpty(t, regexp.MustCompile(`(?m)^ *Custom events +3 +3 `).FindString(
		runLine(t, "report --from=2026-06-20 --to=2026-06-22 --storage.path="+dir+" "+url)), "the command must read the history")
}
