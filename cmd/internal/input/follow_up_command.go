package input

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/console"
)

// FollowUp builds the commands that an output suggests as the next step. They read the same input
// up to the same time and with the same settings as the running command, so users can paste them into
// a shell.
type FollowUp struct {
	Program string   // shell-quoted
	Flags   []string // shell-quoted
	Segment string   // the value of --segment, which only some commands have
	Check   string   // the command line that shows why events are rejected
}

// NewFollowUp returns the builder for commands that read the input. The commands name credential
// files, but never contain a credential.
func (f *Flags) NewFollowUp(in *Events, read ReadResult) FollowUp {
	next := FollowUp{Program: cli.SuggestedProgram(), Flags: slices.Concat(f.SuggestedFlags(), f.Settings.SuggestedFlags(in.Config))}
	next.Segment = f.Segment
	next.Check = in.checkAllCommand(read.StreamSize)
	if in.File == nil {
		source, _ := f.broker.SourceOptionsFor(in.Config) // NewEvents has reported the error
		next.Flags = append(next.Flags, cli.ConnectionFlags(cli.WithAbsolutePaths(in.NATS), source)...)
	}
	next.Flags = slices.Concat(next.Flags, f.partition.SuggestedFlags(), f.Settings.SuggestedStoragePath(in.Config))
	if span, err := ParseTimeRange("", "to", f.To, in.Config.KPIs.Session.Location); err == nil && f.To != "" {
		next.Flags = append([]string{TimeFlag("to", span.To)}, next.Flags...)
	}
	return next
}

// Command returns the command line with the given arguments, restricted to a bot unless bot is empty.
// The bot's name is omitted if it is not safe to paste.
func (f FollowUp) Command(bot string, args ...string) string {
	words := []string{f.Program}
	for _, arg := range args {
		words = append(words, console.ShellQuote(arg))
	}
	if bot != "" && IsSafeToPaste(bot) {
		words = append(words, "--bot="+console.ShellQuote(bot))
	}
	acceptsSegment := args[0] == "why" || args[0] == "verdict"
	if acceptsSegment && f.Segment != "" {
		words = append(words, "--segment="+console.ShellQuote(f.Segment))
	}
	return strings.Join(append(words, f.Flags...), " ")
}

// IsSafeToPaste reports whether a name from untrusted events may be part of a command. The name must be
// printable, and must have no quote or backslash, because shells disagree on how to escape them.
func IsSafeToPaste(name string) bool {
	return name == strings.Map(metric.Printable, name) && !strings.ContainsAny(name, `'\‘’‚‛`)
}

// TimeFlag returns an argument such as --from=2026-03-09T08:00:00Z.
func TimeFlag(name string, t time.Time) string {
	return "--" + name + "=" + t.UTC().Format(time.RFC3339)
}
