// Package verdictcmd has the flags and the output of the verdict command.
package verdictcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command registers the verdict command, which tests whether a release made the KPIs worse.
func Command(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("verdict", "Check whether a bot release made the KPIs worse.\n\n"+
		"Compares the chats since the release with the chats from the same hours on earlier days. If two releases run at "+
		"the same time, use --old and --new to compare them with each other. Each bot is judged on containment, handovers, CSAT, "+
		"feedback, fallbacks, errors, response time, cost and traffic. A release also fails if its events are rejected or stop. "+
		"The command reads the NATS stream, or a file.\n\n"+
		"Exits with 0 if no KPI is significantly worse, with 3 if at least one KPI is significantly worse, and with 4 if "+
		"it cannot decide, for example because there are too few chats. In a pipeline, use --too-few to pass or wait instead.")
	since := cmd.Flag("since", "Equivalent to --from.").PlaceHolder("TIME").String()
	var o verdict.Options
	cmd.Flag("old", "The old release: either the bot's version in its traces, such as service.version, or the CloudEvents \"source\" "+
		"attribute of its events. Requires --new.").PlaceHolder("RELEASE").StringVar(&o.Old)
	cmd.Flag("new", "The new release: either the bot's version in its traces, such as service.version, or the CloudEvents \"source\" "+
		"attribute of its events. Requires --old.").PlaceHolder("RELEASE").StringVar(&o.New)
	tolerances := addToleranceFlags(cmd)
	gate := addGateFlags(cmd)
	flags := inputflags.Add(cmd, "warn", cli.AnalysisCommand{
		From: "Time of the release. Defaults to the time of the latest custom event named \"release\". If --new is set, defaults to " +
			"the start of the first chat of the new release. " + report.TimeHelp,
		To:      "Include only releases and chats up to this time. Defaults to now. " + inputflags.ToHelp,
		Format:  "Output format: text or json. By default, the format follows the file extension of --output.",
		Formats: []string{"text", "json"},
		Segment: true,
		Envars:  []string{"events", "bot", "channel", "format"},
	})
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		in, err := flags.NewEvents(std, "bot-exporter verdict")
		if err != nil {
			return 2, err
		}
		defer in.Close()
		zone := in.Config.KPIs.Session.Location
		if *since != "" && flags.From != "" && !cli.Inherited("BOT_EXPORTER_SINCE", *since) {
			return 2, errors.New("--since and --from both set the time of the release; use only one of them")
		}
		if *since != "" && flags.From == "" {
			if _, err := report.ParseSpan(*since, zone); err != nil {
				return 2, fmt.Errorf("invalid --since: %w", err)
			}
			flags.From = *since
		}
		span, err := inputflags.ParseTimeRange(flags.From, "to", flags.To, zone)
		if err != nil {
			return 2, err
		}
		o.From = span.From
		o.To = span.To
		o.Tolerances = *tolerances
		o.Bot = flags.Bot
		o.Channel = flags.Channel
		o.Segment = flags.Segment
		format := flags.Format(flags.WarnConfig)
		namesTwoReleases := o.Old != "" && o.New != "" && o.Old != o.New
		if o.Old+o.New != "" && !namesTwoReleases {
			return 2, errors.New("--old and --new must be used together and must have different values")
		}
		if gate.timeout <= 0 {
			return 2, fmt.Errorf("invalid --wait-timeout=%s: expected a positive duration, such as 4h", gate.timeout)
		}
		gate.progress = std.Err
		result, read, err := gate.decide(ctx, in, o)
		if err != nil {
			return 1, err
		}
		return gate.exitCode(result), cli.WithOutput(flags.Output, std.Out, func(w io.Writer) error {
			if format == "json" {
				printParagraph(std.Err, adjustmentNotes(result))
				return json.NewEncoder(w).Encode(result)
			}
			return printResult(w, result, flags.Bot, flags.NewFollowUp(in, read))
		})
	}
}
