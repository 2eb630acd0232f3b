// Package backfillcmd has the flags and the output of the backfill command.
package backfillcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command registers the backfill command, which writes historical samples for Prometheus.
func Command(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("backfill", "Write historical metrics to Prometheus.\n\n"+
		"Use this command to fill in a period during which Prometheus did not scrape the exporter. It processes all events "+
		"in the NATS stream, or in a file, and writes the samples that Prometheus would have scraped.")
	labels := cmd.Flag("label", "Label to add to every series. Can be repeated. Set the same job and instance labels that "+
		"Prometheus adds when it scrapes the exporter, so that historical and scraped samples belong to the same series. If a metric "+
		"has a label of the same name, it keeps its own value, as in a scrape with honor_labels.").PlaceHolder("NAME=VALUE").Strings()
	step := cmd.Flag("step", "Interval between the samples of a series. Must be a whole number of seconds. With an "+
		"interval of 5m or more, graphs in Prometheus have gaps.").Default("1m").
		Duration()
	until := cmd.Flag("until", "Equivalent to --to with a time.").PlaceHolder("TIME").String()
	native := cmd.Flag("native-histograms", "Write native histograms in addition to classic histograms. Applies to "+
		"--format=blocks and --format=remote-write.").Default("true").
		Bool()
	client := cmd.Flag("http.config.file", "File with TLS and authentication settings for --format=remote-write. It uses the "+
		"HTTP client configuration format of Prometheus (tls_config, basic_auth, authorization, oauth2).").PlaceHolder("FILE").String()
	resume := cmd.Flag("resume-file", "File in which --format=remote-write records its progress. If the command is "+
		"interrupted, run it again with the same file to resume.").PlaceHolder("FILE").String()
	missing := cmd.Flag("only-missing", "Write each series only up to its first existing sample in Prometheus, and adjust "+
		"the historical values so that they lead up to that sample. Requires --format=blocks. Without this flag, the command "+
		"fails if the new samples would conflict with existing samples.").Bool()
	dry := cmd.Flag("dry-run", "Process all events and print the number of samples and bytes that would be written, "+
		"without saving or sending the samples.").Bool()
	flags := inputflags.Add(cmd, "info", cli.AnalysisCommand{
		From: "Start of the period to write. By default, the period starts at the first event, ignoring isolated events that are much " +
			"older than the rest. " + report.TimeHelp,
		To: "End of the period to write. Defaults to now for the stream, to the last event for an event file, and to the time at " +
			"which the last chat closes for a chat log. With --format=blocks, the last 3 hours before now are never written. " + inputflags.ToHelp +
			" If the value is the name of a format, this flag is equivalent to --format.",
		Format: "Type of output. \"openmetrics\", the default, writes OpenMetrics text. \"blocks\" writes TSDB blocks to the data " +
			"directory of Prometheus, which loads them within a minute. \"remote-write\" sends the samples with the Prometheus remote " +
			"write protocol.",
		Output: "Where to write the samples. With --format=openmetrics, this is a file, or - for standard output. The file is " +
			"compressed if its name ends in .gz or .zst. With --format=blocks, this is the data directory of Prometheus. With " +
			"--format=remote-write, this is a URL such as http://prometheus:9090/api/v1/write.",
		Formats: formats,
		Envars:  []string{"events", "from", "to", "output"},
	})
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		b := backfiller{native: *native, onlyMissing: *missing, dryRun: *dry, bot: flags.Bot, channel: flags.Channel}
		var errs [3]error
		format, endFlag, end, err := parseTarget(flags.ExplicitFormat(), flags.To, *until)
		if err != nil {
			return 2, err
		}
		b.Events, errs[0] = flags.NewEvents(std, "bot-exporter backfill")
		defer b.Close()
		b.labels, errs[1] = backfill.ParseLabels(b.Config.Labels(), *labels, flags.WarnConfig)
		if errs[1] != nil {
			errs[1] = fmt.Errorf("invalid --label: %w", errs[1])
		}
		b.timeRange, errs[2] = parseRange(*step, flags.From, endFlag, end, b.Config.KPIs.Session.Location)
		if err := errors.Join(errs[:]...); err != nil {
			return 2, err
		}
		b.hasEndFlag = end != ""
		b.timeRange.OnGap = func(first, next time.Time) {
			b.Log.Warn("skipping a long period without events; to include it, set --from to the time of the first event",
				"first_event", first.UTC(), "next_event", next.UTC())
		}
		switch {
		case *missing && format != toBlocks:
			return 2, errors.New("--only-missing requires --format=blocks, because the other output types cannot read the " +
				"existing samples")
		case format == toOpenMetrics:
			return 0, b.toFile(ctx, flags.Output)
		case flags.Output == "-":
			return 2, fmt.Errorf("--format=%s requires --output; set it to the Prometheus data directory (for blocks) or to a "+
				"URL (for remote-write)", format)
		case format == toBlocks:
			return 0, b.toBlocks(ctx, flags.Output)
		}
		httpClient, err := httpclient.New("http.config.file", *client)
		if err != nil {
			return 2, err
		}
		return 0, b.toRemote(ctx, flags.Output, httpClient, *resume)
	}
}

// Values of the --format flag.
const (
	toOpenMetrics = "openmetrics"
	toBlocks      = "blocks"
	toRemoteWrite = "remote-write"
)

var formats = []string{toOpenMetrics, toBlocks, toRemoteWrite}

// parseTarget returns the format and the end of the period, with the name of the flag that has
// set the end. The flag --to can hold either of them.
func parseTarget(format, to, until string) (_, endFlag, end string, err error) {
	name := strings.ToLower(strings.TrimSpace(to))
	switch isFormat := slices.Contains(formats, name); {
	case isFormat && format != "" && format != name:
		return "", "", "", fmt.Errorf("--to=%s and --format=%s select different formats; use only --format", to, format)
	case isFormat:
		return name, "until", until, nil
	case to != "" && until != "":
		return "", "", "", fmt.Errorf("--to=%s and --until both set the end of the period; use only one of them", to)
	case to != "":
		if _, err := report.ParseSpan(to, time.UTC); err != nil {
			return "", "", "", fmt.Errorf("invalid --to: %w; the formats are %s", err, strings.Join(formats, ", "))
		}
		return cmp.Or(format, toOpenMetrics), "to", to, nil
	}
	return cmp.Or(format, toOpenMetrics), "until", until, nil
}

func parseRange(step time.Duration, from, endFlag, end string, zone *time.Location) (backfill.Range, error) {
	r := backfill.Range{Step: step}
	if step < time.Second || step%time.Second != 0 {
		return r, fmt.Errorf("invalid --step=%s: expected a whole number of seconds, at least 1s", step)
	}
	span, err := inputflags.ParseTimeRange(from, endFlag, end, zone)
	r.From = span.From
	r.Until = span.To
	return r, err
}

// errNoMatch reports that collectors.Set.Restrict has left nothing to count.
var errNoMatch = errors.New(`no events match --bot and --channel; to see which bots and channels occur, run "bot-exporter report ` +
	`--by=bot,channel"`)

// backfiller holds the state of one run of the backfill command.
type backfiller struct {
	*input.Events
	timeRange    backfill.Range
	end          time.Time // end of the history: the time up to which the stream was read, or a file's last event or timeout
	hasEndFlag   bool      // the user has set the end of the period
	labels       []backfill.Label
	bot, channel string // filters; empty matches all
	native       bool
	onlyMissing  bool
	dryRun       bool
}

// run performs the backfill in two phases and reports the result. First, it counts all events and
// records the samples in a temporary file in dir. Then it passes the recorded history to the write
// callback. If the align duration is not zero, the history is split at multiples of that duration,
// such as at TSDB block boundaries. In a dry run, run prints the byte count that the callback has
// added to size.
func (b *backfiller) run(ctx context.Context, align time.Duration, dir string, size *dryRunOutput,
	write func(*backfill.Recording) error) error {
	set := collectors.New(b.Config.KPIs)
	set.Restrict(b.bot, b.channel)
	recorder, counting := backfill.Record(ctx, set, b.timeRange, align, dir)
	defer recorder.Close()
	read, err := b.Read(counting, set, input.ReadOptions{})
	if err != nil {
		return err
	}
	if b.continuesAfterLastEvent() {
		b.CloseLastChats(set)
	}
	if bots, _ := set.Bots(); len(bots) == 0 && b.bot+b.channel != "" {
		return errNoMatch
	}
	b.end = read.Until
	if b.end.IsZero() {
		b.end = time.Unix(0, set.Clock())
	}
	h, err := recorder.Finish(read.Until)
	if err != nil {
		return err
	}
	stop := console.ShowProgress(b.Std.Err, b.Log, "writing samples", h.Progress)
	err = write(h)
	stop()
	if err != nil {
		return err
	}
	if h.Samples == 0 {
		b.Log.Warn("no samples to write: there is no data between --from and --to, or Prometheus already has it",
			"first_event", read.Stored.From.UTC(), "last_event", read.Stored.To.UTC())
	}
	if b.dryRun {
		_, err = fmt.Fprintf(b.Std.Out, "%d samples of %d series at %d steps, %d bytes\n", h.Samples, h.Series, h.Steps, size.Load())
		return err
	}
	if h.Samples > 0 {
		b.Log.Info("backfill is complete")
	}
	return nil
}

// continuesAfterLastEvent reports whether the history of a file includes the time in which its last chats time out, which can
// take a day. Prometheus may have scraped that time already, so an event file continues only if the user asks for it. A chat log
// always continues, because most of its chats get their outcome only from a timeout.
func (b *backfiller) continuesAfterLastEvent() bool {
	return b.IsChatLog() || b.hasEndFlag
}

// prepareWrite logs how much will be written, and fails if the disk that holds dir has too little
// free space. The bytes argument is the expected output size, or 0 if it is unknown. In a dry run,
// prepareWrite does nothing, because the totals are printed at the end.
func (b *backfiller) prepareWrite(rec *backfill.Recording, bytes int64, dir string) error {
	if b.dryRun {
		return nil
	}
	extent := []any{"samples", rec.Samples, "series", rec.Series, "steps", rec.Steps}
	if bytes > 0 {
		extent = append(extent, "size", megabytes(bytes))
	}
	b.Log.Info("starting to write samples", extent...)
	if dir == "" {
		return nil
	}
	if free, err := storage.FreeSpace(dir); err == nil && free < bytes {
		return fmt.Errorf("not enough disk space for --output: %s is free, but about %s is needed; to write less, use a "+
			"longer --step, a later --from or --format=blocks",
			megabytes(free), megabytes(bytes))
	}
	return nil
}

func megabytes(n int64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }
