package reportcmd

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// historySource returns the history of the exporter with the given data directory, if the report should read it instead of
// the stream. Otherwise, it returns nil. If the report covers that exporter's stream, historySource sets o.Partition. It sets o.Traces
// and o.Handovers if it returns the history.
func historySource(ctx context.Context, in *input.Events, storagePath string, o *report.Options) *report.HistorySource {
	const skipped = "reading the stream instead of the exporter's history"
	if storagePath == "" || in.File != nil {
		return nil
	}
	dir := cli.CheckpointDir(storagePath)
	stored, err := storage.LoadHistory(dir)
	if err != nil {
		in.Log.Info(skipped, "reason", err)
		return nil
	}
	cp := stored.Checkpoint
	extent, streamErr := in.Extent(ctx)
	if reason := otherStream(in, cp, extent, streamErr == nil); reason != "" {
		in.Log.Warn(skipped, "reason", reason)
		return nil
	}
	o.Partition = config.PartitionOf(cp.Fingerprint)

	recorded := in.Config.WithFingerprint(cp.Fingerprint)
	overridesZone := recorded.KPIs.Session.Location.String() != in.Config.KPIs.Session.Location.String()
	recorded.KPIs.Session.Location = in.Config.KPIs.Session.Location // the history can be read in any time zone
	if changes := in.Config.ChangesFrom(recorded); changes != "" {
		in.Log.Warn(skipped, "reason", "the settings differ from the exporter's settings", "changes", changes)
		return nil
	}

	source := &report.HistorySource{Files: stored.Files, Settings: in.Config.KPIs.Session, Recount: stored.Recount, List: cp.Cursor}
	source.Counted = func() report.Counted {
		counters, err := stored.Counters()
		if err != nil {
			in.Log.Info("failed to read the exporter's counters", "err", err)
			return report.Counted{}
		}
		return report.CountedIn(counters)
	}
	source.OnDamage = func(l history.Label, err error) {
		in.Log.Warn("failed to read report history", "path", storage.HistoryPath(dir, l), "err", err)
	}
	if overridesZone && source.IsInStream(o.Period.From, extent) {
		in.Log.Warn(skipped, "reason", "the history was recorded in another time zone")
		return nil
	}
	var pause storage.Pause
	switch {
	case streamErr != nil:
	case !extent.Created.Equal(cp.Created):
		source.Warnings = []string{"The stream has been replaced, so the newest events may be missing. See the exporter's status page."}
	case !source.Reaches(o.Period.To):
		// If all events of the period follow the checkpoint, a replay is better than a report without any.
		pause = pauseAfter(ctx, in, cp.Position, source.Reaches(o.Period.From))
	}
	if !pause.End.IsZero() {
		if err := storage.ExtendHistory(stored, dir, pause); err != nil {
			in.Log.Warn("failed to read the exporter's state; its history ends with the last event", "err", err)
		}
		source.Files = stored.Files
	}
	if source.NeedsReplay(o.Period, func() (stream.Extent, error) { return extent, streamErr }) {
		in.Log.Info(skipped, "reason", "the stream is more precise or more complete for this period")
		return nil
	}
	if streamErr == nil && extent.Messages > 0 {
		o.Traces, o.Handovers = latestFindings(ctx, in, extent)
	}
	return source
}

// latestFindings reads the findings about traces and handovers, which the history lacks, from the end of the stream.
func latestFindings(ctx context.Context, in *input.Events, extent stream.Extent) ([]tracesummary.Report, []chatsample.Problem) {
	const maxMessages = 100_000 // at the stream's average rate, so that the report stays fast
	share := min(1, maxMessages/float64(extent.Messages))
	window := min(time.Duration(chatsample.Week), time.Duration(share*float64(extent.To.Sub(extent.From))))
	o := input.ReadOptions{Extent: extent}
	o.Ranges = []timetext.TimeRange{{From: extent.To.Add(-window)}}
	o.MaxMessages = math.MaxUint64 // Without a limit, a mapping would also read the chats before the range.
	o.Progress = func(_, _ uint64) {}
	set := collectors.New(in.Config.KPIs)
	set.StopBaselines()
	var sample chatsample.Sample
	sample.Watch(set)
	read, err := in.WithoutLog().Read(ctx, set, o)
	if err != nil {
		in.Log.Info("failed to read the warnings about traces and handovers", "err", err)
	}
	return read.Traces, sample.Handovers(0)
}

// pauseAfter returns the pause that follows a checkpoint's last message, which a report must not take for missing
// data. It returns the zero Pause if there is no such pause, or if the pause is over and mayBeOver is false.
func pauseAfter(ctx context.Context, in *input.Events, at stream.Position, mayBeOver bool) storage.Pause {
	const minPause = time.Minute // a shorter pause is not worth loading the exporter's state
	source, disconnect, err := in.WithoutLog().Connect(ctx)
	if err != nil {
		return storage.Pause{}
	}
	defer disconnect()
	now := time.Now()
	next, info, err := source.Peek(ctx, at)
	lostMessages := info.First > at.Seq+1 || info.Last < at.Seq
	switch {
	case err != nil || lostMessages:
		return storage.Pause{}
	case next == nil:
		return storage.Pause{End: now, ClockEnd: info.QuietUntil(now)}
	case mayBeOver && next.Time-at.Time > int64(minPause):
		return storage.Pause{End: time.Unix(0, next.Time-1), ClockEnd: next.Time - 1}
	default:
		return storage.Pause{}
	}
}

// otherStream says why the flags select another stream than the stream of a checkpoint, or returns "".
func otherStream(in *input.Events, cp *engine.Checkpoint, extent stream.Extent, available bool) string {
	isDefault := cli.ConnectionFlags(jetstream.Config{URLs: []string{cli.DefaultServer}}, in.Stream) == nil
	sameSubjects := slices.Equal(slices.Sorted(slices.Values(cp.Subjects)), slices.Sorted(slices.Values(in.Stream.Subjects)))
	// A stream that replaced the exporter's stream was created after the last counted message.
	existedBesideIt := !extent.Created.Equal(cp.Created) && extent.Created.UnixNano() < cp.Time
	switch {
	case isDefault && !available: // The user has named only the data directory.
		return ""
	case !cp.IsIn(in.Stream.Stream) || !sameSubjects:
		return fmt.Sprintf("the exporter has --nats.stream=%s and --nats.subjects=%s", cp.Stream, strings.Join(cp.Subjects, ","))
	case available && existedBesideIt:
		return "the exporter counts another stream with the same name; check --nats.url"
	default:
		return ""
	}
}
