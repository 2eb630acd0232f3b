package reportcmd

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input"
	"github.com/bot-exporter/bot-exporter/exporter/console"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// SuggestWhy returns the builder of the why commands on a report's page. The shell-quoted flags select the input and its settings.
// There is no command for a KPI that why rejects, or for a bot or channel whose name is not safe to paste.
func SuggestWhy(flags []string) report.WhyCommand {
	return func(kpi string, of report.Pair, span timetext.TimeRange) string {
		if _, err := why.Lookup(kpi); err != nil {
			return ""
		}
		return scopedCommand(flags, of, span, "why", kpi)
	}
}

// SuggestChats is like SuggestWhy for the command that exports the chats with mostly negative feedback.
func SuggestChats(flags []string) report.ChatsCommand {
	return func(of report.Pair, span timetext.TimeRange) string {
		return scopedCommand(flags, of, span, "chats", "--feedback=only_negative,more_negative", "--output=chats-by-feedback.csv")
	}
}

// scopedCommand returns a command line for a bot, a channel and a time range, or "" if a name is not safe to paste.
func scopedCommand(flags []string, of report.Pair, span timetext.TimeRange, args ...string) string {
	if !input.IsSafeToPaste(of.Bot) || !input.IsSafeToPaste(of.Channel) {
		return ""
	}
	var scope []string
	if of.Channel != "" {
		scope = append(scope, "--channel="+console.ShellQuote(of.Channel))
	}
	scope = append(scope, input.TimeFlag("from", span.From), input.TimeFlag("to", span.To))
	next := input.FollowUp{Program: "bot-exporter", Flags: slices.Concat(scope, flags)}
	return next.Command(of.Bot, args...)
}

// suggestCommands adds the suggested commands to a report of the input. Standard input gets none, because it cannot be read again.
func suggestCommands(r *report.Report, f *input.Flags, in *input.Events) {
	if file, _ := f.File(); file == "-" { // NewEvents has reported the error
		return
	}
	isScope := func(flag string) bool {
		return strings.HasPrefix(flag, "--to=") || strings.HasPrefix(flag, "--channel=")
	}
	flags := slices.DeleteFunc(f.NewFollowUp(in, input.ReadResult{}).Flags, isScope)
	r.Why = SuggestWhy(flags)
	r.Chats = SuggestChats(flags)
}
