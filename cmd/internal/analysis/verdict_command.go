package analysis

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// verdictIdleTimeout is how long a chat must be idle before the verdict command treats it as
// finished. It replaces the idle timeouts of all channels, because longer timeouts would hide
// abandoned chats right after a release.
const verdictIdleTimeout = 10 * time.Minute

// VerdictCommand registers the verdict command, which tests whether a release made the KPIs worse.
func VerdictCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("verdict", "Say whether a release may stay: compare the chats since then with those of the same hours before, or two "+
		"versions side by side. The exit code is 0 if it may stay, 3 if it is worse, 4 if there are too few chats yet.")
	bot := cmd.Flag("bot", "Only this assistant.").String()
	channel := cmd.Flag("channel", "Only this channel.").String()
	since := cmd.Flag("since", "When it was released, such as 2026-12-01T09:00:00Z. Empty: at the last custom event \"release\", or the "+
		"first chat of --new.").String()
	c := comparison{}
	cmd.Flag("old", "CloudEvents source of the old version, to compare it with --new.").PlaceHolder("SOURCE").StringVar(&c.old)
	cmd.Flag("new", "CloudEvents source of the new version.").PlaceHolder("SOURCE").StringVar(&c.new)
	format := cmd.Flag("format", "text or json.").Default("text").Enum("text", "json")
	flags := addInputFlags(cmd, "warn")
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		p, err := flags.newInput(std, "bot-exporter verdict")
		if err != nil {
			return 2, err
		}
		s := &p.cfg.KPIs.Session
		if *since != "" {
			span, err := report.ParseSpan(*since, s.Location)
			if err != nil {
				return 2, fmt.Errorf("--since: %w", err)
			}
			c.since = span.From
		}
		if (c.old == "") != (c.new == "") || c.old != "" && c.old == c.new {
			return 2, errors.New("--old and --new must name two sources, or neither be given")
		}
		s.IdleTimeout, s.OperatorTimeout, s.IdleTimeouts = verdictIdleTimeout, verdictIdleTimeout, nil
		rows, set := chats.NewRows(p.cfg.KPIs)
		rows.Bot, rows.Channel = *bot, *channel
		if _, err := p.read(ctx, set); err != nil {
			return 1, err
		}
		if err := checkFilterMatched(rows.Reader, set); err != nil {
			return 1, err
		}
		if err := c.collect(rows, time.Unix(0, set.Clock()).Add(-verdictIdleTimeout)); err != nil {
			return 1, err
		}
		if stored := storedRange(set, s.Location); c.since.After(stored.To) {
			fmt.Fprintf(std.Err, "there are no events since then: they are %s\n", stored)
		}
		a := c.sides.Compare(c.lag > 0)
		code := map[string]int{"worse": 3, "too few chats": 4}[a.Verdict]
		if *format == "json" {
			return code, json.NewEncoder(std.Out).Encode(a)
		}
		return code, c.printVerdict(std.Out, &a, *bot)
	}
}

// comparison compares the chats since a release with a baseline, which is either the same hours on
// an earlier day or the chats of another version.
type comparison struct {
	old, new string // CloudEvents sources of the two versions; empty when comparing periods
	since    time.Time
	lag      time.Duration // offset between the baseline period and the new period; 0 when comparing versions
	sides    verdict.Sides
}

// collect sorts the finished chats into two groups: the baseline, and the chats since the release.
// A chat is left out if it had an event after the time end. If the baseline is on an earlier day,
// that cutoff is shifted back by the same number of days, so that both groups omit unfinished chats
// in the same way.
func (c *comparison) collect(rows *chats.Rows, end time.Time) error {
	sources := slices.Sorted(maps.Keys(rows.SourceStart))
	if n := len(rows.Releases); c.since.IsZero() && c.new != "" {
		c.since = rows.SourceStart[c.new]
	} else if c.since.IsZero() && n > 0 {
		c.since = rows.Releases[n-1].At
	}
	switch {
	case len(sources) == 0:
		return errors.New("there are no chats to compare")
	case c.new != "" && (rows.SourceStart[c.new].IsZero() || rows.SourceStart[c.old].IsZero()):
		return fmt.Errorf("--old and --new must name sources of chats, which are %s", strings.Map(metric.Printable, strings.Join(sources, ", ")))
	case c.since.IsZero():
		return errors.New("give the time of the release by --since: there is no custom event \"release\"")
	case c.new == "":
		// The baseline may start up to an hour before the first recorded chat, because a quiet
		// night may have no chats.
		first := slices.MinFunc(slices.Collect(maps.Values(rows.SourceStart)), time.Time.Compare).Add(-time.Hour)
		// Choose how far back the baseline lies. Prefer whole weeks, so that the weekdays match.
		// Use whole days if the events do not go back far enough.
		for _, step := range []time.Duration{24 * time.Hour, 7 * 24 * time.Hour} {
			if lag := (max(0, end.Sub(c.since))/step + 1) * step; c.lag == 0 || !c.since.Add(-lag).Before(first) {
				c.lag = lag
			}
		}
		if from := c.since.Add(-c.lag); from.Before(first) {
			return fmt.Errorf("there is nothing to compare with: that takes chats since %s", from.UTC().Format(time.RFC3339))
		}
	}
	return rows.Each(func(r *chats.Row) error {
		for side, source := range []string{c.old, c.new} {
			lag := c.lag * time.Duration(1-side)
			if r.End.Started && (source == "" || source == r.Source) && r.Start >= c.since.Add(-lag).UnixNano() &&
				r.Last <= end.Add(-lag).UnixNano() {
				c.sides.Add(side, r)
			}
		}
		return nil
	})
}

// suggestedFlags returns flags such as " --from=2026-03-09T08:00:00Z --bot=shop" for a follow-up
// command that the output suggests. Users paste that command into a shell, and bot names come from
// untrusted events. To prevent command injection, --bot is omitted if the name has unusual
// characters.
func suggestedFlags(flag string, at time.Time, bot string) string {
	text := " " + flag + "=" + at.UTC().Format(time.RFC3339)
	if regexp.MustCompile("^[A-Za-z0-9._-]+$").MatchString(bot) {
		text += " --bot=" + bot
	}
	return text
}

func (c *comparison) printVerdict(out io.Writer, a *verdict.Result, bot string) error {
	before := "of the old version"
	if c.new == "" {
		before = fmt.Sprintf("in the same hours %.0f days before", c.lag.Hours()/24)
	}
	fmt.Fprintf(out, "%d chats since %s, %d %s\n", a.New, c.since.UTC().Format(time.RFC3339), a.Old, before)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for i := range a.KPIs {
		k := &a.KPIs[i]
		scale, digits := 1.0, 2
		if k.Unit == collectors.UnitRatio {
			scale, digits = 100, 1
		}
		fmt.Fprintf(w, "%s\t%s\t→ %s\t%+.*f ± %.*f\t%s\n", k.Name,
			report.FormatValue(k.Unit, k.Old), report.FormatValue(k.Unit, k.New), digits,
			scale*k.Difference, digits, scale*k.Margin, k.Assessment)
	}
	for _, m := range a.Shifts {
		fmt.Fprintf(w, "%s: %.0f %% of the chats, %.0f %% before; they are compared with their like\n", strings.Map(metric.Printable, m.Name),
			100*m.New, 100*m.Old)
	}
	switch a.Verdict {
	case "worse":
		fmt.Fprintln(w, "it is worse; to see what chats that went wrong have in common: bot-exporter why Containment"+
			suggestedFlags("--from", c.since, bot))
	case "too few chats":
		fmt.Fprintf(w, "too few chats: ask again after %d more\n", a.ChatsNeeded)
	default:
		fmt.Fprintln(w, "it may stay")
	}
	return w.Flush()
}
