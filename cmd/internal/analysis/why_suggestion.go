package analysis

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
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
		if !isSafeToPaste(of.Bot) || !isSafeToPaste(of.Channel) {
			return ""
		}
		var scope []string
		if of.Channel != "" {
			scope = append(scope, "--channel="+cli.ShellQuote(of.Channel))
		}
		if !span.From.IsZero() {
			scope = append(scope, timeFlag("from", span.From))
		}
		scope = append(scope, timeFlag("to", span.To))
		next := followUp{program: "bot-exporter", flags: slices.Concat(scope, flags)}
		return next.command(of.Bot, "why", kpi)
	}
}

// suggestWhy is like SuggestWhy for a report of the input. It returns nil for standard input, which cannot be read again.
func (f *inputFlags) suggestWhy(in *eventInput) report.WhyCommand {
	if file, _ := f.File(); file == "-" { // newInput has reported the error
		return nil
	}
	isScope := func(flag string) bool {
		return strings.HasPrefix(flag, "--to=") || strings.HasPrefix(flag, "--channel=")
	}
	return SuggestWhy(slices.DeleteFunc(f.newFollowUp(in, readResult{}).flags, isScope))
}
