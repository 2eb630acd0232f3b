// Package whycmd has the flags and the output of the why command.
package whycmd

import (
	"context"
	"errors"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command registers the why command, which looks for the causes of an alert or of a worsened
// KPI.
func Command(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("why", "Find likely causes of an alert or a change in a KPI.\n\n"+
		"Compares the chats since the problem began with earlier chats, and shows what the affected chats have in common, "+
		"such as a topic, a channel, a segment, a model or a failing tool. It also lists example chats for you to read. The "+
		"command reads the NATS stream, or a file.")
	name := cmd.Arg("name", "Name of the alert or KPI to investigate, such as BotChatsAbandoned or 'Fallback rate'.").Required().String()
	link := cmd.Flag("chat-url", "URL template for opening a chat in your own chat viewer. If this flag is set, example "+
		"chats are shown as links, with {chat} replaced by the chat ID.").PlaceHolder("URL").String()
	maxEvents := addMaxEventsFlag(cmd)
	flags := inputflags.Add(cmd, "warn", cli.AnalysisCommand{
		From: "Earliest time at which the problem can have begun. By default, the command looks for the time of the most significant " +
			"change. " + report.TimeHelp,
		To:      "End of the period to analyze. Defaults to now. " + inputflags.ToHelp,
		Format:  "Output format: text or json. By default, the format follows the file extension of --output, or is text.",
		Formats: []string{"text", "json"},
		Segment: true,
		Envars:  []string{"events", "from", "to", "bot", "channel"},
	})
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		question, err := why.Lookup(*name)
		in, inputErr := flags.NewEvents(std, "bot-exporter why")
		if err = errors.Join(err, inputErr); err != nil {
			return 2, err
		}
		defer in.Close()
		format := flags.Format(flags.WarnConfig)
		span, err := inputflags.ParseTimeRange(flags.From, "to", flags.To, in.Config.KPIs.Session.Location)
		if err != nil {
			return 2, err
		}
		if *link != "" && !strings.Contains(*link, "{chat}") {
			return 2, errors.New("invalid --chat-url: expected a URL that contains {chat} as a placeholder for the chat ID")
		}
		scope := why.Scope{Span: span, Bot: flags.Bot, Channel: flags.Channel, Segment: flags.Segment, MaxEvents: *maxEvents}
		found, err := why.Investigate(ctx, in, question, scope)
		if errors.Is(err, why.ErrEmptyPeriod) {
			return 2, err
		}
		if err != nil {
			return 1, err
		}
		flags.Channel = found.Channel // The suggested commands get the decoded names.
		flags.Segment = found.Segment
		r := result{Investigation: found, question: found.Question, link: *link, zone: in.Config.KPIs.Session.Location}
		r.next = flags.NewFollowUp(in, found.Read)
		if format == "json" {
			r.writeWeighting(std.Err)
			return 0, cli.WithOutput(flags.Output, std.Out, r.writeJSON)
		}
		return 0, cli.WithOutput(flags.Output, std.Out, r.writeText)
	}
}

func addMaxEventsFlag(cmd *kingpin.CmdClause) *uint64 {
	return cmd.Flag("max-events", "Approximate number of events to read from the stream. From a larger stream, the command reads the "+
		"latest hours and the same hours on three earlier days. Defaults to 1000000, or more if few events match --bot, --channel "+
		"and --segment. A file is always read whole.").PlaceHolder("NUMBER").Uint64()
}
