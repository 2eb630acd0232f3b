package suggest

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Why returns the builder of the why commands on a report's page. The shell-quoted flags select the input and its settings.
// There is no command for a KPI that why rejects, or for a bot or channel whose name is not safe to paste.
func Why(flags []string) report.WhyCommand {
	return func(kpi string, of report.Pair, span timetext.TimeRange) string {
		if _, err := why.Lookup(kpi); err != nil {
			return ""
		}
		return scopedCommand(flags, of, span, "why", kpi)
	}
}

// Chats is like Why for the command that exports the chats with mostly negative feedback.
func Chats(flags []string) report.ChatsCommand {
	return func(of report.Pair, span timetext.TimeRange) string {
		return scopedCommand(flags, of, span, "chats", "--feedback=only_negative,more_negative", "--output=chats-by-feedback.csv")
	}
}

// scopedCommand returns a command line for a bot, a channel and a time range, or "" if a name is not safe to paste.
func scopedCommand(flags []string, of report.Pair, span timetext.TimeRange, args ...string) string {
	if !IsSafeToPaste(of.Bot) || !IsSafeToPaste(of.Channel) {
		return ""
	}
	var scope []string
	if of.Channel != "" {
		scope = append(scope, "--channel="+console.ShellQuote(of.Channel))
	}
	scope = append(scope, TimeFlag("from", span.From), TimeFlag("to", span.To))
	next := FollowUp{Program: "bot-exporter", Flags: slices.Concat(scope, flags)}
	return next.Command(of.Bot, args...)
}
