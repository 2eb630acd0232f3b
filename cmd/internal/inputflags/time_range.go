package inputflags

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ToHelp is the part of the help for --to that all commands share.
const ToHelp = "The formats are the same as for --from. A day or a month is included as a whole."

// ParseTimeRange parses the flag values for the start and the end of a time range. The start flag
// is --from. The end flag differs between commands, so endFlag gives its name for error messages.
// An empty value yields a zero time.
func ParseTimeRange(from, endFlag, to string, zone *time.Location) (timetext.TimeRange, error) {
	var first, last timetext.TimeRange
	var err error
	if from != "" {
		if first, err = report.ParseSpan(from, zone); err != nil {
			return first, fmt.Errorf("invalid --from: %w", err)
		}
	}
	if to != "" {
		if last, err = report.ParseSpan(to, zone); err != nil {
			return last, fmt.Errorf("invalid --%s: %w", endFlag, err)
		}
		if last.From.Before(first.From) && !last.To.After(first.From) {
			return last, fmt.Errorf("--%s=%s must not be before --from=%s", endFlag, to, from)
		}
	}
	return timetext.TimeRange{From: first.From, To: last.To}, nil // The range includes the whole last day or month.
}
