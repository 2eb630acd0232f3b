package why

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/exporter/console"
	"github.com/bot-exporter/bot-exporter/exporter/report"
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
		question, err := Lookup(*name)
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
		scope := readScope{span: span, bot: flags.Bot, channel: flags.Channel, segment: flags.Segment, maxEvents: *maxEvents}
		scope.mayBeEncoded = true
		read, err := readCases(ctx, in, question, scope)
		if err != nil {
			return 1, err
		}
		cases := read.cases
		flags.Bot = cases.Bot
		flags.Channel = cases.Channel
		flags.Segment = cases.Segment
		stored := read.Stored
		end := time.Unix(0, read.set.Clock()).In(stored.To.Location())
		if in.File != nil {
			end = stored.To
			cases.AssumeQuietUntil(time.Now())
		}
		if span.To.IsZero() {
			span.To = end
		}
		startsTooLate := span.From.After(stored.To) && !question.Traffic // if all traffic has stopped, the period has no events
		if startsTooLate || span.From.After(span.To) || span.To.Before(stored.From) {
			return 2, fmt.Errorf("no events in the selected period; the available events are %s", stored)
		}
		if err := cases.CheckFilterMatched(read.set); err != nil {
			return 1, err
		}
		log := in.DescribeChatLog()
		if err := checkKPIIsKnown(question, cases, log); err != nil {
			return 1, err
		}
		answer := cases.Explain(span.From, span.To)
		lacksPast := answer.lacksPast() && !question.Traffic
		if lacksPast {
			span.From = time.Time{}
			answer = cases.Explain(span.From, span.To)
		}
		judgedUntil := cases.JudgedUntil()
		// An export can end in the middle of chats, which then look abandoned. A problem that seems to
		// begin only in those last minutes is therefore not reported.
		cut := stored.To.Add(-cases.IdleTime())
		if in.File != nil && span.From.IsZero() && answer.Since.After(cut) && cut.After(stored.From) {
			answer = cases.Explain(span.From, cut)
			judgedUntil = cut
		}
		switch {
		case answer.UsuallyClosed:
		case answer.Now.All+answer.Before.All == 0:
			return 1, noCasesError(question, log)
		case answer.Before.All == 0 && question.Traffic:
			return 1, fmt.Errorf("no earlier day to compare the traffic with; the events must include the same hours of an earlier day, "+
				"but are %s", stored)
		}
		r := result{Answer: answer, question: answer.Question, link: *link, zone: in.Config.KPIs.Session.Location, read: read.coverage}
		r.bot = flags.Bot
		r.channel = flags.Channel
		r.from = span.From
		r.lacksPast = lacksPast
		r.next = flags.NewFollowUp(in, read.ReadResult)
		if !answer.Since.IsZero() {
			r.release = cases.NearestRelease(answer.Since)
		}
		if judgedUntil.Before(span.To) {
			r.excludedAfter = judgedUntil
			r.excludedChats = cases.ActiveAfter(judgedUntil)
		}
		r.fromRelease = r.release != nil && r.release.At.Sub(span.From).Abs() < time.Minute
		r.unknownReason, err = explainUnknownResult(in, cases, &r)
		if err != nil {
			return 1, err
		}
		if format == "json" {
			r.writeWeighting(std.Err)
			return 0, cli.WithOutput(flags.Output, std.Out, r.writeJSON)
		}
		return 0, cli.WithOutput(flags.Output, std.Out, r.writeText)
	}
}
