package reportcmd

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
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
	return saveCheckpoint(t, cfg, position, append(set.Sections(), recorder.Section()))
}

// saveCheckpoint returns a new data directory with one checkpoint.
func saveCheckpoint(t *testing.T, cfg config.Config, position stream.Position, sections []codec.Section) string {
	t.Helper()
	dir := t.TempDir()
	store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(dir), Warn: func(err error) { t.Error(err) }})
	require.NoError(t, err)
	checkpoint := &engine.Checkpoint{Position: position, Fingerprint: cfg.Fingerprint(), Sections: sections}
	require.NoError(t, store.Save(checkpoint))
	require.NoError(t, store.Close())
	return dir
}

func TestHistoryIsReadIfTheStreamIsUnavailable(t *testing.T) {
	// The server lacks this stream, so the stream is as unavailable as if the exporter's embedded server had stopped.
	flags := []string{"--nats.url=" + analysistest.ServeEvents(t, "").URL(), "--nats.stream=GONE"}
	in := commandtest.NewInput(t, flags...)
	in.Config.Partition = partition.Partition{Index: 1, Count: 2}
	dir := storageAfterUpgrade(t, in.Config, stream.Position{Stream: "GONE", Subjects: in.Stream.Subjects})

	csv := commandtest.RunLine(t, Command, "report --format=csv --from=2026-06-08 --to=2026-07-02 --storage.path="+dir+" "+strings.Join(flags, " "))

	require.Contains(t, csv, ",Custom events,count,20.0,")
	require.Contains(t, csv, "history starts on 10 June 2026, 12:00")
	require.Contains(t, csv, "no data after 30 June 2026, 12:00")
	require.Contains(t, csv, "only partition 1/2")
}

func TestHistoryOfAQuietStreamReachesUpToNow(t *testing.T) {
	url := "--nats.url=" + analysistest.ServeEvents(t, analysistest.TurnLines(time.Date(2026, 6, 30, 0, 0, 0, 0, time.UTC), "/v1 shop web a", "", "")).URL()
	in := commandtest.NewInput(t, url)
	extent, err := in.Extent(t.Context())
	require.NoError(t, err)
	position := stream.Position{Stream: in.Stream.Stream, Subjects: in.Stream.Subjects, Created: extent.Created}
	for unread := range uint64(2) {
		position.Seq = extent.Last - unread
		csv := commandtest.RunLine(t, Command, "report --format=csv --from=2026-06-28 --to=2026-07-04 "+url+" --storage.path="+storageAfterUpgrade(t, in.Config, position))
		require.Regexp(t, `,Custom events,count,3(\.0)?,`, csv)
		require.Equal(t, unread > 0, strings.Contains(csv, "Time with missing data"), "%d unread messages", unread)
	}
}

func TestDataDirectoryIsEnoughForAnyStream(t *testing.T) {
	in := commandtest.NewInput(t)
	cp := &engine.Checkpoint{Position: stream.Position{Stream: "CHATS", Subjects: []string{"chats.>"}}}
	require.Empty(t, otherStream(in, cp, stream.Extent{}, false))
	require.Equal(t, "the exporter has --nats.stream=CHATS and --nats.subjects=chats.>", otherStream(in, cp, stream.Extent{}, true))
}

func TestHistoryIsReadOnlyIfItMatchesTheStreamAndTheSettings(t *testing.T) {
	url := "--nats.url=" + analysistest.ServeEvents(t, analysistest.TurnLines(time.Date(2026, 6, 22, 0, 0, 0, 0, time.UTC), "/v1 shop web a", "", "")).URL()
	in := commandtest.NewInput(t, url)
	extent, err := in.Extent(t.Context())
	require.NoError(t, err)
	position := stream.Position{Stream: in.Stream.Stream, Subjects: in.Stream.Subjects, Created: extent.Created}
	dir := storageAfterUpgrade(t, in.Config, position)
	position.Created = analysistest.ScriptStart
	ofEarlierStream := storageAfterUpgrade(t, in.Config, position)
	position.Time = extent.Created.UnixNano() + 1
	ofOtherServer := storageAfterUpgrade(t, in.Config, position)
	settings := testutil.TempFile(t, "settings.yml", "limits: {bots: 7}")
	for name, c := range map[string]struct {
		dir, flag, from, to string
		want                bool
	}{
		"history covers the period":  {dir, "", "2026-06-29", "2026-06-29", true},
		"history ends too early":     {dir, "", "2026-06-30", "2026-07-01", false},
		"period is too precise":      {dir, "", "2026-06-29T10:01:07Z", "2026-06-29T10:09:07Z", false},
		"events have expired":        {dir, "", "2026-06-25", "2026-07-01", true},
		"stream was created again":   {ofEarlierStream, "", "2026-06-29", "2026-06-29", true},
		"stream of another server":   {ofOtherServer, "", "2026-06-29", "2026-06-29", false},
		"other zone, expired events": {dir, "--time.zone=Asia/Tokyo", "2026-06-20", "2026-06-20", true},
		"other settings":             {dir, "--config.file=" + settings, "2026-06-29", "2026-06-29", false},
		"no checkpoint":              {t.TempDir(), "", "2026-06-29", "2026-06-29", false},
		"other stream":               {dir, "--nats.stream=OTHER", "2026-06-29", "2026-06-29", false},
		"other subjects":             {dir, "--nats.subjects=bot.events.shop", "2026-06-29", "2026-06-29", false},
		"other zone":                 {dir, "--time.zone=Asia/Tokyo", "2026-06-29", "2026-06-29", false},
		"file":                       {dir, "-", "2026-06-29", "2026-06-29", false},
	} {
		t.Run(name, func(t *testing.T) {
			period, err := report.ParsePeriod(c.from, c.to, time.Date(2026, 8, 1, 0, 0, 0, 0, time.UTC), time.UTC)
			require.NoError(t, err)
			in := commandtest.NewInput(t, strings.Fields(url+" "+c.flag)...)
			source := historySource(t.Context(), in, c.dir, &report.Options{Period: period})
			require.Equal(t, c.want, source != nil)
			if c.want {
				require.Equal(t, in.Config.KPIs.Session, source.Settings)
				require.Equal(t, c.dir == ofEarlierStream, source.Warnings != nil, "the warning about a replaced stream")
			}
		})
	}
	require.NotEmpty(t, regexp.MustCompile(`(?m)^ *Custom events +3 +3 `).FindString(
		commandtest.RunLine(t, Command, "report --from=2026-06-20 --to=2026-06-22 --storage.path="+dir+" "+url)), "the command must read the history")
}

func TestPauseBeforeTheUnreadMessagesIsNotMissingData(t *testing.T) {
	resumed := time.Date(2026, 7, 3, 9, 0, 0, 0, time.UTC)
	url := "--nats.url=" + analysistest.ServeEvents(t, analysistest.TurnLines(resumed, "/v1 shop web a", "", "")).URL()
	in := commandtest.NewInput(t, url)
	extent, err := in.Extent(t.Context())
	require.NoError(t, err)
	position := stream.Position{Stream: in.Stream.Stream, Subjects: in.Stream.Subjects, Created: extent.Created}
	command := "report --format=csv " + url + " --storage.path=" + storageAfterUpgrade(t, in.Config, position)

	require.NotContains(t, commandtest.RunLine(t, Command, command+" --from=2026-06-26 --to=2026-07-02"), "Warning")
	require.Contains(t, commandtest.RunLine(t, Command, command+" --from=2026-07-03 --to=2026-07-03"), "Chats,Chats,count,1,")
}

func TestHistoryClosesTheChatsThatHaveTimedOutSinceTheCheckpoint(t *testing.T) {
	at := time.Date(2026, 6, 30, 12, 0, 0, 0, time.UTC)
	url := "--nats.url=" + analysistest.ServeEvents(t, analysistest.TurnLines(at, "/v1 shop web a", "", "")).URL()
	in := commandtest.NewInput(t, url)
	extent, err := in.Extent(t.Context())
	require.NoError(t, err)
	set := collectors.New(in.Config.KPIs)
	recorder := history.NewRecorder(set, time.UTC)
	for _, day := range []time.Time{at.AddDate(0, 0, -2), at} {
		set.Apply(day.UnixNano(), &event.Event{Kind: event.MessageUser, Bot: "only-in-history", Channel: "web", Chat: "c", User: "u"}, nil)
	}
	position := stream.Position{Stream: in.Stream.Stream, Subjects: in.Stream.Subjects, Created: extent.Created}
	position.Seq = extent.Last
	dir := saveCheckpoint(t, in.Config, position, append(set.Sections(), recorder.Section()))

	csv := commandtest.RunLine(t, Command, "report --format=csv --by=bot --from=2026-06-30 --to=2026-06-30 "+url+" --storage.path="+dir)

	require.Regexp(t, `,Abandoned,\w+,only-in-history,1\.0,`, csv)
	require.Regexp(t, `,Messages of a user on one day,\w+,only-in-history,1\.0,`, csv)
}
