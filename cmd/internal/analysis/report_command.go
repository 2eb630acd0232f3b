package analysis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// reportFormats lists the output formats. The first is the default.
var reportFormats = []string{"table", "csv", "json", "html"}

// ReportCommand registers the report command, which compares the KPIs of a period with the previous
// period.
func ReportCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("report", "Print the KPIs of a period beside those of the period before. Prometheus estimates them, with "+
		"--prometheus.url; else the stream is counted from its first message, or a file.")
	server := cmd.Flag("prometheus.url", httpclient.URLHelp).PlaceHolder("URL").String()
	client := cmd.Flag("prometheus.config.file", httpclient.ConfigHelp).String()
	selector := cmd.Flag("prometheus.selector", `Matchers for all queries, such as job="bot-exporter". Empty adds up all exporters that Prometheus knows.`).String()
	from := cmd.Flag("from", "First day of the period, such as 2026-12-01, first month, such as 2026-12, or first moment in RFC 3339. "+
		"Empty: the last week from Monday to Sunday.").String()
	to := cmd.Flag("to", "Last day, month or moment. Empty means until now.").String()
	by := cmd.Flag("by", "What to group the numbers by, separated by commas: "+strings.Join(report.Groupings(), ", ")+".").String()
	format := cmd.Flag("format", "table, csv, json, or html: one page with charts, to mail or print. Without it, the end of --output says "+
		"which, and else it is table.").Enum(reportFormats...)
	output := cmd.Flag("output", "File to write, - for standard output.").Default("-").String()
	chatValue := cmd.Flag("chat-value", "What a chat is worth that needed no human, such as '4 EUR': the report says what assistants saved, "+
		"beside what language models cost.").String()
	flags := addInputFlags(cmd, "warn")
	// The file argument is declared as a list, because kingpin turns "-" (standard input) into "".
	// With a plain string, that would look as if no file had been given.
	files := cmd.Arg("file", "The same as --events.").Strings()
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		if len(*files) > 1 || len(*files) == 1 && *flags.events != "" {
			return 2, errors.New("give one file, as an argument or by --events")
		}
		if len(*files) == 1 {
			*flags.events = cmp.Or((*files)[0], "-")
		}
		p, err := flags.newInput(std, "bot-exporter report")
		if err != nil {
			return 2, err
		}
		o := report.Options{Windows: p.cfg.KPIs.Session.Windows}
		if o.Period, err = report.ParsePeriod(*from, *to, time.Now(), p.cfg.KPIs.Session.Location); err != nil {
			return 2, err
		}
		if o.Period.From.Year() < 1970 {
			p.log.WarnConfig(fmt.Sprintf("--from=%s is before 1970; check the year", *from))
		}
		if o.Value, err = report.ParseValue(*chatValue); err != nil {
			return 2, fmt.Errorf("--chat-value: %w", err)
		}
		if o.By, err = parseGroupings(*by); err != nil {
			return 2, err
		}
		if *format == "" {
			*format = formatFromExtension(*output, p.log.WarnConfig)
		}
		if *format == "html" {
			o = o.Charted()
		}
		var source report.Source = &report.Events{Config: p.cfg.KPIs, SinglePass: !canReadTwice(p.events),
			Run: func(ctx context.Context, set *collectors.Set) (time.Time, error) {
				// The report may read the events twice. Silence the log after the first pass, so
				// that its warnings are not repeated.
				defer func() { p.log.Logger = slog.New(slog.DiscardHandler) }()
				return p.readAndWarn(ctx, set)
			}}
		if *server != "" {
			if source, err = prometheusSource(*server, *client, *selector); err != nil {
				return 2, err
			}
			if p.events != "" {
				return 2, errors.New("--events and --prometheus.url are two sources of the numbers; give one")
			}
		}
		return 0, cli.WithOutput(*output, std.Out, func(w io.Writer) error {
			r, err := report.Make(ctx, source, o)
			if err != nil && *server == "" && p.events == "" {
				err = fmt.Errorf("%w (the stream was asked; --prometheus.url asks Prometheus)", err)
			}
			if err != nil {
				return err
			}
			if note := r.ShortenedPeriodNote(); note != "" && (*format == "csv" || *format == "json") {
				fmt.Fprintln(std.Err, "bot-exporter:", note)
			}
			return map[string]func(io.Writer) error{"table": r.Table, "csv": r.CSV, "json": r.JSON, "html": r.HTML}[*format](w)
		})
	}
}

// canReadTwice reports whether the events can be read more than once. That is true of the stream
// and of regular files, but not of pipes.
func canReadTwice(file string) bool {
	info, err := os.Stat(file)
	return file == "" || err == nil && info.Mode().IsRegular()
}

// formatFromExtension returns the report format that the extension of the output file implies.
func formatFromExtension(output string, warn cli.WarnFunc) string {
	ext := strings.ToLower(strings.TrimPrefix(filepath.Ext(output), "."))
	switch ext {
	case "htm":
		return "html"
	case "xlsx", "xls", "ods", "pdf", "docx", "doc", "odt", "gz", "zip":
		warn(fmt.Sprintf("--output=%s gets a plain text table, because %s is not a report format; use .csv for a spreadsheet, "+
			".html for printing, or set --format", output, ext))
	}
	return reportFormats[max(0, slices.Index(reportFormats, ext))]
}

// parseGroupings parses the value of --by.
func parseGroupings(text string) ([]string, error) {
	if text == "" {
		return nil, nil
	}
	list, steps := cli.SplitList([]string{strings.ToLower(text)}), 0
	for i, by := range list {
		if !slices.Contains(report.Groupings(), by) || slices.Contains(list[:i], by) {
			return nil, fmt.Errorf("--by=%s must be a list of some of %s, separated by commas", text, strings.Join(report.Groupings(), ", "))
		}
		if report.IsStep(by) {
			steps++
		}
	}
	if steps > 1 {
		return nil, errors.New("--by can have only one of day, week and month")
	}
	return list, nil
}

func prometheusSource(address, config, selector string) (report.Source, error) {
	server, err := httpclient.Prometheus(address, config)
	if err != nil {
		return nil, err
	}
	var matchers []string
	if selector != "" {
		matchers = append(matchers, selector)
	}
	all := promql.Rules(matchers...)
	merged := all
	merged.Replicas = []string{"instance", "pod"}
	return &report.Prometheus{API: server, Writer: all, Merged: merged}, nil
}
