package analysis

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// ChatsCommand registers the chats command, which exports one CSV row per chat.
func ChatsCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("chats", "Write a row for each chat, for spreadsheets and notebooks. The sums are the KPIs.")
	bot := cmd.Flag("bot", "Only this assistant.").String()
	channel := cmd.Flag("channel", "Only this channel.").String()
	from := cmd.Flag("from", "First day, month or moment in which chats started, such as 2026-12-01. Empty: since the first event.").String()
	to := cmd.Flag("to", "Last one. Empty: until now.").String()
	format := cmd.Flag("format", "csv, or excel: CSV that Excel opens in any country.").Default("csv").Enum("csv", "excel")
	output := cmd.Flag("output", "File to write, - for standard output.").Default("-").String()
	flags := addInputFlags(cmd, "warn")
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		p, err := flags.newInput(std, "bot-exporter chats")
		if err != nil {
			return 2, err
		}
		span, err := parseTimeRange(*from, "to", *to, p.cfg.KPIs.Session.Location)
		if err != nil {
			return 2, err
		}
		rows, set := chats.NewRows(p.cfg.KPIs)
		rows.Bot, rows.Channel = *bot, *channel
		if os.Getenv("GOGC") == "" {
			debug.SetGCPercent(50) // All rows stay in memory, and the default GOGC would double their footprint.
		}
		if _, err := p.readAndWarn(ctx, set); err != nil {
			return 1, err
		}
		if err := checkFilterMatched(rows.Reader, set); err != nil {
			return 1, err
		}
		written := 0
		err = cli.WithOutput(*output, std.Out, func(w io.Writer) (err error) {
			written, err = rows.Write(w, *format == "excel", span)
			return err
		})
		if err == nil && written == 0 {
			fmt.Fprintf(std.Err, "no chat started in that time: the events are %s\n", storedRange(set, p.cfg.KPIs.Session.Location))
		}
		if rest := rows.DescribeUnassigned(); err == nil && rest != "" {
			fmt.Fprintln(std.Err, "in no chat:", rest)
		}
		return 0, err
	}
}

// parseTimeRange parses the flag values for the start and the end of a time range. The start flag
// is --from. The end flag differs between commands, so endFlag gives its name for error messages.
// An empty value yields a zero time.
func parseTimeRange(from, endFlag, to string, zone *time.Location) (report.TimeRange, error) {
	var first, last report.TimeRange
	var err error
	if from != "" {
		if first, err = report.ParseSpan(from, zone); err != nil {
			return first, fmt.Errorf("--from: %w", err)
		}
	}
	if to != "" {
		if last, err = report.ParseSpan(to, zone); err != nil {
			return last, fmt.Errorf("--%s: %w", endFlag, err)
		}
		if last.From.Before(first.From) && !last.To.After(first.From) {
			return last, fmt.Errorf("--%s=%s must not be before --from=%s", endFlag, to, from)
		}
	}
	return report.TimeRange{From: first.From, To: last.To}, nil // The range includes the whole last day or month.
}
