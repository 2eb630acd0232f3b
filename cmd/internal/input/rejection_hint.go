package input

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkedByDefault is the number of messages that the check command reads from a stream without --last.
const checkedByDefault = 1000

// checkCommand returns the command line that validates the input with the same settings.
func (f *Flags) checkCommand(in *Events) string {
	words := slices.Concat([]string{cli.SuggestedProgram(), "check"}, f.SuggestedFlags(), f.Settings.SuggestedFlags(in.Config))
	if in.File == nil {
		// The check command has no --partition, so it gets the partition's own stream and subjects.
		words = append(words, "--nats")
		words = append(words, cli.ConnectionFlags(cli.WithAbsolutePaths(in.NATS), in.Stream)...)
	}
	return strings.Join(words, " ")
}

// checkAllCommand returns in.check with a --last that reaches the oldest message, even after the
// stream has doubled in size.
func (in *Events) checkAllCommand(streamSize uint64) string {
	last := uint64(checkedByDefault)
	for last < 2*streamSize {
		last *= 10
	}
	if last == checkedByDefault {
		return in.check
	}
	return fmt.Sprintf("%s --last=%d", in.check, last)
}

// rejectionHint tells the user how to find out why events were rejected.
func (in *Events) rejectionHint(streamSize uint64) string {
	if in.check == "" {
		return "to see why, open the exporter's status page"
	}
	return `to see why, run "` + in.checkAllCommand(streamSize) + `"`
}

// adviseMapping returns the end of an error message about an input without events.
func adviseMapping(mayLackMapping bool) string {
	if !mayLackMapping {
		return ""
	}
	return "; " + stream.MappingAdvice
}
