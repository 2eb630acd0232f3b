package analysis

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// followUp builds the commands that an output suggests as the next step. They read the same input
// up to the same time and with the same settings as the running command, so users can paste them into
// a shell.
type followUp struct {
	program string   // shell-quoted
	flags   []string // shell-quoted
	segment string   // the value of --segment, which only some commands have
	check   string   // the command line that shows why events are rejected
}

// newFollowUp returns the builder for commands that read the input. The commands name credential
// files, but never contain a credential.
func (f *inputFlags) newFollowUp(in *eventInput, read readResult) followUp {
	next := followUp{program: cli.SuggestedProgram(), flags: slices.Concat(f.SuggestedFlags(), f.settings.SuggestedFlags(in.cfg))}
	next.segment = f.Segment
	next.check = in.checkAllCommand(read.streamSize)
	if in.file == nil {
		source, _ := f.broker.SourceOptions() // newInput has reported the error
		next.flags = append(next.flags, cli.ConnectionFlags(cli.WithAbsolutePaths(in.nats), source)...)
	}
	next.flags = slices.Concat(next.flags, f.partition.SuggestedFlags(), f.settings.SuggestedStoragePath())
	if span, err := parseTimeRange("", "to", f.To, in.cfg.KPIs.Session.Location); err == nil && f.To != "" {
		next.flags = append([]string{timeFlag("to", span.To)}, next.flags...)
	}
	return next
}

// command returns the command line with the given arguments, restricted to a bot unless bot is empty.
// The bot's name is omitted if it is not safe to paste.
func (f followUp) command(bot string, args ...string) string {
	words := []string{f.program}
	for _, arg := range args {
		words = append(words, cli.ShellQuote(arg))
	}
	if bot != "" && isSafeToPaste(bot) {
		words = append(words, "--bot="+cli.ShellQuote(bot))
	}
	acceptsSegment := args[0] == "why" || args[0] == "verdict"
	if acceptsSegment && f.segment != "" {
		words = append(words, "--segment="+cli.ShellQuote(f.segment))
	}
	return strings.Join(append(words, f.flags...), " ")
}

// isSafeToPaste reports whether a name from untrusted events may be part of a command. The name must be
// printable, and must have no quote or backslash, because shells disagree on how to escape them.
func isSafeToPaste(name string) bool {
	return name == strings.Map(metric.Printable, name) && !strings.ContainsAny(name, `'\‘’‚‛`)
}

// timeFlag returns an argument such as --from=2026-03-09T08:00:00Z.
func timeFlag(name string, t time.Time) string {
	return "--" + name + "=" + t.UTC().Format(time.RFC3339)
}
