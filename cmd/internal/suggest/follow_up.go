// Package suggest builds the command lines that an output or a page suggests as the next step.
package suggest

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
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
