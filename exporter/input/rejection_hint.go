package input

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkedByDefault is the number of messages that the check command reads from a stream without --last.
const checkedByDefault = 1000

// CheckAllCommand returns in.CheckCommand with a --last that reaches the oldest message, even after the
// stream has doubled in size.
func (in *Events) CheckAllCommand(streamSize uint64) string {
	last := uint64(checkedByDefault)
	for last < 2*streamSize {
		last *= 10
	}
	if last == checkedByDefault {
		return in.CheckCommand
	}
	return fmt.Sprintf("%s --last=%d", in.CheckCommand, last)
}

// rejectionHint tells the user how to find out why events were rejected.
func (in *Events) rejectionHint(streamSize uint64) string {
	if in.CheckCommand == "" {
		return "to see why, open the exporter's status page"
	}
	return `to see why, run "` + in.CheckAllCommand(streamSize) + `"`
}

// adviseMapping returns the end of an error message about an input without events.
func adviseMapping(mayLackMapping bool) string {
	if !mayLackMapping {
		return ""
	}
	return "; " + stream.MappingAdvice
}
