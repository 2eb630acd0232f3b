package analysis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// WhyCommand registers the why command, which looks for the causes of an alert or of a worsened
// KPI.
func WhyCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("why", "Say what chats that go wrong have in common, and which ones to read: those of an alert, such as "+
		"BotChatsAbandoned, or of a KPI, such as 'Fallback rate'. It compares them with the chats before.")
	name := cmd.Arg("name", "Alert or KPI.").Required().String()
	bot := cmd.Flag("bot", "Only this assistant.").String()
	channel := cmd.Flag("channel", "Only this channel.").String()
	from := cmd.Flag("from", "When it began to go wrong, such as 2026-12-01T09:00:00Z. Empty: when most changed.").String()
	to := cmd.Flag("to", "Until when to look. Empty: until now.").String()
	link := cmd.Flag("chat-url", "Address of a chat in your own tools, with {chat} where its id belongs.").PlaceHolder("URL").String()
	flags := addInputFlags(cmd, "warn")
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		question, err := why.Lookup(*name)
		p, inputErr := flags.newInput(std, "bot-exporter why")
		if err = errors.Join(err, inputErr); err != nil {
			return 2, err
		}
		span, err := parseTimeRange(*from, "to", *to, p.cfg.KPIs.Session.Location)
		if err != nil {
			return 2, err
		}
		if *link != "" && !strings.Contains(*link, "{chat}") {
			return 2, errors.New("--chat-url needs {chat} where the id of the chat belongs")
		}
		cases, set := why.New(question, p.cfg.KPIs)
		cases.Bot, cases.Channel = *bot, *channel
		if _, err := p.read(ctx, set); err != nil {
			return 1, err
		}
		stored := storedRange(set, p.cfg.KPIs.Session.Location)
		if span.To.IsZero() {
			span.To = stored.To
		}
		if span.From.After(stored.To) || span.To.Before(stored.From) {
			return 2, fmt.Errorf("there are no events in that time: they are %s", stored)
		}
		if err := checkFilterMatched(cases.Reader, set); err != nil {
			return 1, err
		}
		answer := cases.Compare(span.From, span.To)
		switch {
		case answer.Now.All+answer.Before.All == 0:
			return 1, errors.New("no chat can be judged: that takes some minutes without a message, and events that say how it went")
		case answer.Before.All == 0:
			return 1, errors.New("there are no chats before --from to compare with")
		}
		clock := func(t time.Time) string { return t.In(p.cfg.KPIs.Session.Location).Format(timeLayout(t)) }
		released := ""
		if answer.Since.IsZero() {
			all := why.Share{Bad: answer.Now.Bad + answer.Before.Bad, All: answer.Now.All + answer.Before.All}
			fmt.Fprintf(std.Out, "%.0f %% of %d %s\n", all.Percent(), all.All, question)
		} else {
			fmt.Fprintf(std.Out, "%.0f %% of %d %s since %s, %.0f %% before\n", answer.Now.Percent(), answer.Now.All, question,
				clock(answer.Since), answer.Before.Percent())
			if r := cases.NearestRelease(answer.Since); r != nil {
				released = fmt.Sprintf("%s was released at %s; to judge it: bot-exporter verdict", r.Bot, clock(r.At)) +
					suggestedFlags("--since", r.At, r.Bot)
			}
		}
		if until := cases.JudgedUntil(); answer.Causes == nil && until.Before(span.To) {
			defer fmt.Fprintf(std.Out, "chats since %s cannot be judged yet\n", clock(until))
		}
		return 0, printWhy(std.Out, question, answer, released, *link)
	}
}

// checkFilterMatched returns an error if no event matched --bot and --channel. The error lists the
// bots and channels that do occur.
func checkFilterMatched(r *chats.Reader, set *collectors.Set) error {
	if r.Seen() {
		return nil
	}
	bots, _ := set.Bots()
	channels, _ := set.Channels()
	available := fmt.Sprintf("%s, on %s", strings.Join(bots, ", "), strings.Join(channels, ", "))
	return fmt.Errorf("no such chats; the events are of %s", strings.Map(metric.Printable, available))
}

// timeLayout returns the layout for printing t. It omits the date if t is at most 12 hours ago.
func timeLayout(t time.Time) string {
	if time.Since(t) > 12*time.Hour {
		return "2006-01-02 15:04 MST"
	}
	return "15:04"
}

// printWhy prints the causes that the why command found and suggests what to do next. The released
// argument is an optional line about a release near the time of the change. The link argument is an
// optional URL template in which {chat} stands for a chat ID.
func printWhy(out io.Writer, question *why.Question, a why.Answer, released, link string) error {
	read := func(ids []string) string {
		list := slices.Clone(ids)
		for i, id := range list {
			if link != "" {
				list[i] = strings.ReplaceAll(link, "{chat}", url.QueryEscape(id))
			}
		}
		return "read " + strings.Join(list, " and ")
	}
	w := tabwriter.NewWriter(out, 0, 0, 4, ' ', 0)
	line := func(cells ...string) {
		for i := range cells { // Replace control characters, because names come from untrusted events.
			cells[i] = strings.Map(metric.Printable, cells[i])
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	alike := false
	for _, c := range a.Causes {
		name, before := strings.Join(c.Values, ", "), fmt.Sprintf("%.0f %% before", c.Before.Percent())
		if c.Values == nil {
			name, alike = "all chats alike", true
		}
		switch {
		case c.Before.All == 0:
			before = "new"
		case c.ExpectedCases > 0:
			before += fmt.Sprintf(", but there are usually %d", c.ExpectedCases)
		}
		cells := []string{name, fmt.Sprintf("%.0f %% of %d %s, %s", c.Percent(), c.All, question.Cases, before)}
		if c.Chats != nil {
			cells = append(cells, read(c.Chats))
		}
		line(cells...)
	}
	if released != "" {
		line(released)
	}
	switch {
	case alike:
		line("no topic, tool or model stands out: look at the bot itself, its last release, and what all chats need")
	case a.Causes == nil:
		line("nothing stands out")
		if alert := question.Alert(); alert != "" {
			line("the runbook of " + alert + " says where else to look")
		}
		if a.Chats != nil {
			line(read(a.Chats) + ", where it went wrong")
		}
	}
	return w.Flush()
}
