package analysis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// BackfillCommand registers the backfill command, which writes historical samples for Prometheus.
func BackfillCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("backfill", "Write the KPIs of the past, for a Prometheus that did not scrape them. Counts the stream, or a file, "+
		"from its first message.")
	to := cmd.Flag("to", "What to write. openmetrics: text. blocks: blocks in the data directory of a Prometheus, which shows them within a "+
		"minute. remote-write: requests of Prometheus Remote-Write.").
		Default(toOpenMetrics).Enum(toOpenMetrics, toBlocks, toRemoteWrite)
	output := cmd.Flag("output", "Where to: a file for openmetrics, compressed if its name ends in .gz or .zst, or - for standard output; "+
		"the data directory for blocks; the URL for remote-write, such as http://prometheus:9090/api/v1/write.").Default("-").String()
	labels := cmd.Flag("label", "Label of all series, name=value; repeatable. Give job and instance as Prometheus adds them when it scrapes "+
		"the exporter, so that the scrapes continue the series.").Strings()
	step := cmd.Flag("step", "Time between two samples of a series, in whole seconds. Prometheus shows gaps from 5m on.").Default("1m").
		Duration()
	from := cmd.Flag("from", "First day to write, such as 2026-12-01, first month, such as 2026-12, or first moment in RFC 3339. Empty "+
		"means that of the first message, without a few that are much older than the rest.").String()
	until := cmd.Flag("until", "Last day, month or moment. Empty means now, or the last event of a file. Blocks end at the latest 3 hours "+
		"ago.").String()
	native := cmd.Flag("native-histograms", "Write native histograms beside the classic ones, to blocks and remote-write.").Default("true").
		Bool()
	client := cmd.Flag("http.config.file", "HTTP client configuration as of Prometheus, for remote-write: tls_config, basic_auth, "+
		"authorization, oauth2. Empty for none.").String()
	resume := cmd.Flag("resume-file", "File that remembers how far remote-write has got. A run after one that was interrupted continues "+
		"there.").PlaceHolder("FILE").String()
	missing := cmd.Flag("only-missing", "Write to blocks only what Prometheus has not: each series until its first sample there, and so "+
		"that this follows from it. Without it, backfill refuses to write beside other samples.").Bool()
	dry := cmd.Flag("dry-run", "Do all the work but keep nothing, and print how many samples and bytes it would be.").Bool()
	flags := addInputFlags(cmd, "info")
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		b := backfiller{native: *native, onlyMissing: *missing, dryRun: *dry}
		var errs [3]error
		b.eventInput, errs[0] = flags.newInput(std, "bot-exporter backfill")
		if b.labels, errs[1] = backfill.ParseLabels(b.cfg.Labels(), *labels, b.log.WarnConfig); errs[1] != nil {
			errs[1] = fmt.Errorf("--label: %w", errs[1])
		}
		b.timeRange, errs[2] = parseBackfillRange(*step, *from, *until, b.cfg.KPIs.Session.Location)
		if err := errors.Join(errs[:]...); err != nil {
			return 2, err
		}
		b.timeRange.OnGap = func(first, next time.Time) {
			b.log.Warn("no samples are written for a long time without events; to have all since the first event, give --from",
				"first_event", first.UTC(), "next_event", next.UTC())
		}
		switch {
		case *missing && *to != toBlocks:
			return 2, errors.New("--only-missing needs --to=blocks: there alone it can be seen what is missing")
		case *to == toOpenMetrics:
			return 0, b.toFile(ctx, *output)
		case *output == "-":
			return 2, fmt.Errorf("--to=%s needs --output: see --help", *to)
		case *to == toBlocks:
			return 0, b.toBlocks(ctx, *output)
		}
		httpClient, err := httpclient.New("http.config.file", *client)
		if err != nil {
			return 2, err
		}
		return 0, b.toRemote(ctx, *output, httpClient, *resume)
	}
}

// Values of the --to flag.
const (
	toOpenMetrics = "openmetrics"
	toBlocks      = "blocks"
	toRemoteWrite = "remote-write"
)

func parseBackfillRange(step time.Duration, from, until string, zone *time.Location) (backfill.Range, error) {
	r := backfill.Range{Step: step}
	if step < time.Second || step%time.Second != 0 {
		return r, fmt.Errorf("--step=%s must be a whole number of seconds, and at least one", step)
	}
	span, err := parseTimeRange(from, "until", until, zone)
	r.From, r.Until = span.From, span.To
	return r, err
}

// backfiller holds the state of one run of the backfill command.
type backfiller struct {
	eventInput
	timeRange   backfill.Range
	end         time.Time // end of the history: the time up to which the stream was read, or the last event of a file
	labels      []backfill.Label
	native      bool
	onlyMissing bool
	dryRun      bool
}

// run performs the backfill in two phases and reports the result. First, it counts all events and
// records the samples in a temporary file in dir. Then it passes the recorded history to the write
// callback. If the align duration is not zero, the history is split at multiples of that duration,
// such as at TSDB block boundaries. In a dry run, run prints the byte count that the callback has
// added to size.
func (b *backfiller) run(ctx context.Context, align time.Duration, dir string, size *byteCounter,
	write func(*backfill.History) error) error {
	set := collectors.New(b.cfg.KPIs)
	recorder, counting := backfill.Record(ctx, set, b.timeRange, align, dir)
	defer recorder.Close()
	end, err := b.readAndWarn(counting, set)
	if err != nil {
		return err
	}
	if b.end = end; end.IsZero() {
		b.end = time.Unix(0, set.Clock())
	}
	h, err := recorder.History(end)
	if err != nil {
		return err
	}
	stop := showProgress(b.std.Err, b.log.Logger, "writing samples", h.Progress)
	err = write(h)
	stop()
	if err != nil {
		return err
	}
	if h.Samples == 0 {
		stored := storedRange(set, time.UTC)
		b.log.Warn("nothing was written: no KPIs between --from and --until, or none that are missing", "first_event", stored.From,
			"last_event", stored.To)
	}
	if b.dryRun {
		_, err = fmt.Fprintf(b.std.Out, "%d samples of %d series at %d steps, %d bytes\n", h.Samples, h.Series, h.Steps, size.Load())
		return err
	}
	if h.Samples > 0 {
		b.log.Info("backfill is complete")
	}
	return nil
}

// prepareWrite logs how much will be written, and fails if the disk that holds dir has too little
// free space. The bytes argument is the expected output size, or 0 if it is unknown. In a dry run,
// prepareWrite does nothing, because the totals are printed at the end.
func (b *backfiller) prepareWrite(h *backfill.History, bytes int64, dir string) error {
	if b.dryRun {
		return nil
	}
	extent := []any{"samples", h.Samples, "series", h.Series, "steps", h.Steps}
	if bytes > 0 {
		extent = append(extent, "size", megabytes(bytes))
	}
	b.log.Info("writing", extent...)
	if dir == "" {
		return nil
	}
	if free, err := storage.FreeSpace(dir); err == nil && free < bytes {
		return fmt.Errorf("--output: the disk has %s left, and this takes about %s; a longer --step, a later --from or --to=blocks take less",
			megabytes(free), megabytes(bytes))
	}
	return nil
}

func megabytes(n int64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }
