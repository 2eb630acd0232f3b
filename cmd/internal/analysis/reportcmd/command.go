// Package reportcmd implements the report command. It chooses the source of the data, and exporter/report calculates the report.
package reportcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command registers the report command, which compares the KPIs of a period with the previous
// period.
func Command(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("report", "Compare the KPIs of a period with the previous period.\n\n"+
		"By default, the report covers last week and is calculated from the events in the NATS stream. With "+
		"--storage.path, it uses the exporter's history where it can, as the page /report does. If you give a "+
		"file with events or a chat log, the report is calculated from that file instead. If you set --prometheus.url, the report queries "+
		"Prometheus, and its values are estimates.")
	prometheus := inputflags.AddPrometheusFlags(cmd, httpclient.URLHelp)
	by := cmd.Flag("by", "Break down the KPIs by a comma-separated list of these values: "+strings.Join(report.Groupings(), ", ")+
		". The list can contain only one of day, week and month.").PlaceHolder("LIST").String()
	chatValue := cmd.Flag("chat-value", "Amount of money that you save when a chat needs no human agent, such as '4 EUR'. "+
		"If this flag is set, the report shows the total savings after subtracting LLM costs.").PlaceHolder("AMOUNT").String()
	flags := inputflags.Add(cmd, "warn", cli.AnalysisCommand{
		From: "Start of the period. By default, the report covers last week, from Monday to Sunday, or the whole of a chat log. " +
			report.TimeHelp,
		To: "End of the period. Defaults to now. Requires --from, except for a chat log. " + inputflags.ToHelp,
		Format: "Output format: table, csv, json or html. The HTML report is a single file with charts that you can email or print. By " +
			"default, the format follows the file extension of --output, or is table.",
		Formats: []string{"table", "csv", "json", "html"},
		Envars:  []string{"events", "from", "to", "format", "output"},
	})
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		in, err := flags.NewEvents(std, "bot-exporter report")
		if err != nil {
			return 2, err
		}
		defer in.Close()
		var source *promsource.Source
		if prometheus.URL != "" {
			source, err = prometheus.Source()
			if err != nil {
				return 2, err
			}
			if in.File != nil {
				return 2, errors.New("cannot use both a file and --prometheus.url; choose one data source")
			}
		}
		session := &in.Config.KPIs.Session
		o := report.Options{Windows: session.Windows, RecontactWindow: session.RecontactWindow, Bot: flags.Bot, Channel: flags.Channel}
		o.Timeouts = session.TimeoutsByChannel()
		o.Value, err = report.ParseValue(*chatValue)
		if err != nil {
			return 2, fmt.Errorf("invalid --chat-value: %w", err)
		}
		o.By, err = parseGroupings(*by)
		if err != nil {
			return 2, err
		}
		span, err := inputflags.ParseTimeRange(flags.From, "to", flags.To, in.Config.KPIs.Session.Location)
		if err != nil {
			return 2, err // fail before a long file is read
		}
		if source != nil && !flags.Settings.HasZone(in.Config) {
			zones, err := source.TimeZones(ctx, span.To)
			if err != nil {
				return 1, err
			}
			useExporterZone(&in.Config, zones, flags.WarnConfig)
		}
		if in.File != nil {
			if err := in.File.Open(ctx); err != nil {
				return 1, err
			}
		}
		o.Period, err = reportPeriod(in, flags.From, flags.To)
		if err != nil {
			return 2, err
		}
		if o.Period.From.Year() < 1970 {
			flags.WarnConfig(fmt.Sprintf("--from=%s is before 1970; check the year", flags.From))
		}
		format := flags.Format(flags.WarnConfig)
		// CSV and JSON have the breakdowns, as the downloads of /report do, but not again for each day.
		o.Detailed = format != "table" && !slices.ContainsFunc(o.By, report.IsStep)
		o.RowsOnly = format != "table" && format != "html"
		var events *report.Events
		makeReport := func(o report.Options) (*report.Report, error) {
			events = in.ReportSource(o.Period, count.StreamOptions{})
			if format == "html" {
				o = o.Charted()
			}
			if source != nil {
				return report.Make(ctx, source, o)
			}
			o.Partition = in.Config.Partition
			if stored := historySource(ctx, in, flags.Settings.StoragePath(), &o); stored != nil {
				return report.Make(ctx, stored, o)
			}
			r, err := report.Make(ctx, events, o)
			if err != nil && in.File == nil && !errors.Is(err, report.ErrTooLarge) {
				err = fmt.Errorf("%w (the report reads the NATS stream; %s)", err, otherSources(flags.Settings.StoragePath()))
			}
			return r, err
		}
		return 0, cli.WithOutput(flags.Output, std.Out, func(w io.Writer) error {
			r, err := makeReport(o)
			if period, isNew := periodOfNewInstallation(err); isNew && flags.From == "" && in.File == nil {
				fmt.Fprintln(std.Err, "bot-exporter: last week has no data, so the report covers the days since", period.From.Format(time.DateOnly))
				o.Period = period
				r, err = makeReport(o)
			}
			if err != nil {
				return err
			}
			suggestCommands(r, flags, in)
			if format == "csv" || format == "json" {
				printReportNotes(std.Err, r, events)
			}
			err = map[string]func(io.Writer) error{"table": r.Table, "csv": r.CSV, "json": r.JSON, "html": r.HTML}[format](w)
			warnings := len(r.Warnings)
			scrollsOffScreen := format == "table" && flags.Output == "-"
			if err == nil && warnings > 0 && in.IsChatLog() && scrollsOffScreen {
				std.Warn("The report may be wrong. See the " + console.Plural(warnings, "warning") + " at its top.")
			}
			return err
		})
	}
}

// useExporterZone sets the time zone if the exporters agree on it. Backfilled data has no zone, so the list can be empty.
func useExporterZone(cfg *config.Config, zones []string, warn cli.WarnFunc) {
	if len(zones) > 1 {
		warn(fmt.Sprintf("the report uses the time zone %s, because Prometheus has exporters in several zones (%s); set --time.zone "+
			"or --prometheus.selector", cfg.KPIs.Session.Location, strings.Join(zones, ", ")))
		return
	}
	if len(zones) == 1 {
		if err := cfg.SetDefault("time.zone", zones[0]); err != nil {
			warn("ignoring the exporter's time zone: " + err.Error())
		}
	}
}

// otherSources names the sources that a user can try if the stream gives no report.
func otherSources(storagePath string) string {
	const prometheus = "to query Prometheus instead, set --prometheus.url"
	if storagePath != "" {
		return prometheus
	}
	return "to read the exporter's history, set --storage.path; " + prometheus
}

// printReportNotes repeats the warnings of a CSV or JSON report for the person who runs the command, apart from the warnings
// that were printed while the events were read. It also explains the values that a chat log leaves empty.
func printReportNotes(w io.Writer, r *report.Report, events *report.Events) {
	_, printed := events.Notes()
	for _, note := range slices.Concat(r.LayoutNotes(), r.MergeNotes(), r.Warnings) {
		if !slices.Contains(printed, note) {
			fmt.Fprintln(w, "bot-exporter:", note)
		}
	}
}

// periodOfNewInstallation returns the days that have data, if err says that all of them are after the report's period.
func periodOfNewInstallation(err error) (report.Period, bool) {
	var noData *report.NoDataError
	if !errors.As(err, &noData) || noData.Available.From.Before(noData.Period.To) {
		return report.Period{}, false
	}
	period, err := report.ParsePeriod(noData.Available.From.Format(time.DateOnly), "", time.Now(), noData.Period.From.Location())
	return period, err == nil
}

// reportPeriod returns the period that --from and --to select. For a chat log, they default to the
// days of its first and its last message.
func reportPeriod(in *input.Events, from, to string) (report.Period, error) {
	zone := in.Config.KPIs.Session.Location
	if !in.IsChatLog() {
		return report.ParsePeriod(from, to, time.Now(), zone)
	}
	first := in.File.Log.Summary.First.In(zone)
	last := in.File.Log.Summary.Last.In(zone)
	if from == "" && to == "" {
		return report.PeriodOf(first, last, zone), nil
	}
	if start, _ := report.ParseSpan(from, zone); to == "" && !start.From.After(last) {
		to = last.Format(time.DateOnly)
	}
	return report.ParsePeriod(cmp.Or(from, first.Format(time.DateOnly)), to, time.Now(), zone)
}

// parseGroupings parses the value of --by.
func parseGroupings(text string) ([]string, error) {
	if text == "" {
		return nil, nil
	}
	list := cli.SplitList([]string{strings.ToLower(text)})
	steps := 0
	for i, by := range list {
		if !slices.Contains(report.Groupings(), by) || slices.Contains(list[:i], by) {
			return nil, fmt.Errorf("invalid --by=%s: expected a comma-separated list of these values, each at most once: %s",
				text, strings.Join(report.Groupings(), ", "))
		}
		if report.IsStep(by) {
			steps++
		}
	}
	if steps > 1 {
		return nil, fmt.Errorf("invalid --by=%s: expected only one of day, week and month", text)
	}
	return list, nil
}

// suggestCommands adds the suggested commands to a report of the input. Standard input gets none, because it cannot be read again.
func suggestCommands(r *report.Report, f *inputflags.Flags, in *input.Events) {
	if file, _ := f.File(); file == "-" { // NewEvents has reported the error
		return
	}
	isScope := func(flag string) bool {
		return strings.HasPrefix(flag, "--to=") || strings.HasPrefix(flag, "--channel=")
	}
	flags := slices.DeleteFunc(f.NewFollowUp(in, input.ReadResult{}).Flags, isScope)
	r.Why = suggest.Why(flags)
	r.Chats = suggest.Chats(flags)
}
