// Package chatscmd has the flags and the output of the chats command.
package chatscmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command registers the chats command, which exports one row per chat.
func Command(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("chats", "Export one row per chat for further analysis.\n\n"+
		"Reads all events in the NATS stream, or in a file, and writes a table for use in a "+
		"spreadsheet or notebook. Chats are counted in the same way as in the metrics, so the column totals match the KPIs.")
	flags := inputflags.Add(cmd, "warn", cli.AnalysisCommand{
		From: "Include only chats that started at or after this time. " + report.TimeHelp,
		To:   "Include only chats that started up to this time. " + inputflags.ToHelp,
		Format: "Output format. \"csv\" is standard CSV. \"excel\" is a tab-separated variant that Excel opens correctly with any " +
			"regional settings. \"json\" is an array with one object per chat. By default, the format follows the file extension of " +
			"--output, or is csv.",
		Formats: []string{"csv", "excel", "json"},
		Segment: true,
		Envars:  []string{"events", "from", "to", "bot", "channel", "format", "output"},
	})
	feedbackFlag := cmd.Flag("feedback", "Include only closed chats with this mix of thumbs up and thumbs down: "+
		strings.Join(report.FeedbackTypes, ", ")+". Separate several types with commas or repeat the flag.").
		PlaceHolder("TYPE").NoEnvar().Strings()
	with := cmd.Flag("with", "Include only chats with this attribute, such as 'version 1.5', 'model gpt-5' or 'tool orders: timeout'. "+
		"It can be of any kind that the why command names as a cause. Repeat the flag to require several.").
		PlaceHolder("ATTRIBUTE").NoEnvar().Strings()
	failed := cmd.Flag("failed", "Include only chats that this KPI counts as failed: "+strings.Join(collectors.CauseKPI.Values, ", ")+
		". For csat, that is a score of up to 3, or up to N with csat:N. "+
		"The failed reply or rating must then match --with, and lie between --from and --to.").
		PlaceHolder("KPI").NoEnvar().String()
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		feedback, err := parseFeedback(*feedbackFlag)
		if err != nil {
			return 2, err
		}
		in, err := flags.NewEvents(std, "bot-exporter chats")
		if err != nil {
			return 2, err
		}
		defer in.Close()
		format := flags.Format(flags.WarnConfig)
		span, err := inputflags.ParseTimeRange(flags.From, "to", flags.To, in.Config.KPIs.Session.Location)
		if err != nil {
			return 2, err
		}
		table := chats.Table{Feedback: feedback, Zone: in.Config.KPIs.Session.Location, Excel: format == "excel"}
		table.Filter, err = why.ParseFilter(*with, *failed, span)
		if err != nil {
			return 2, err
		}
		if *failed == "" {
			table.Span = span
		}
		rows, set := chats.NewRows(in.Config.KPIs)
		rows.Prepare(table.Filter)
		rows.Bot = flags.Bot
		rows.Channel = flags.Channel
		rows.Segment = flags.Segment
		if os.Getenv("GOGC") == "" {
			debug.SetGCPercent(50) // All rows stay in memory, and the default GOGC would double their footprint.
		}
		scope := in.ScopeOfChats(span, in.Config.KPIs.Session.RecontactWindow)
		read, err := in.Read(ctx, set, input.ReadOptions{Scope: scope})
		if err != nil {
			return 1, err
		}
		in.CloseLastChats(set)
		known := in.KnownSenders()
		rows.Senders.Add(known)
		rows.Finish()
		if err := rows.CheckFilterMatched(set); err != nil {
			return 1, err
		}
		var written chats.Written
		err = cli.WithOutput(flags.Output, std.Out, func(w io.Writer) (err error) {
			write := rows.Write
			if format == "json" {
				write = rows.WriteJSON
			}
			written, err = write(w, table)
			return err
		})
		if err == nil && written.Rows == 0 {
			wanted := "chats started"
			switch {
			case len(*with) > 0 || *failed != "":
				wanted = "chats match the filters"
			case feedback != nil:
				wanted = "closed chats with this feedback started"
			}
			fmt.Fprintf(std.Err, "No %s in the selected period. The available events are %s.\n", wanted, read.Stored)
		}
		if err == nil && written.NotStarted > 0 {
			fmt.Fprintf(std.Err, "Rows without an initiator, which are no chats because the user never took part or continued "+
				"an earlier chat: %d of %d\n", written.NotStarted, written.Rows)
		}
		sendersExpired := read.Expired && known == nil
		if err == nil && sendersExpired && written.UnknownWaits > 0 {
			fmt.Fprintln(std.Err, "The column handover_unanswered is empty for the requests of bots without events from human agents.",
				report.ExpiredSignalAdvice)
		}
		if rest := rows.DescribeUnassigned(); err == nil && rest != "" {
			fmt.Fprintln(std.Err, "Not included in any row, because the events belong to no chat:", rest)
		}
		return 0, err
	}
}

// parseFeedback parses the values of --feedback. It also accepts the names that a report shows, such as "only positive".
func parseFeedback(values []string) (types []string, err error) {
	if len(values) == 0 {
		return nil, nil
	}
	underscores := strings.NewReplacer(" ", "_", "-", "_")
	for _, value := range cli.SplitList(values) {
		name := underscores.Replace(strings.ToLower(value))
		if !slices.Contains(report.FeedbackTypes, name) {
			return nil, fmt.Errorf("invalid --feedback=%q: expected one or more of these types: %s",
				value, strings.Join(report.FeedbackTypes, ", "))
		}
		types = append(types, name)
	}
	return types, nil
}
