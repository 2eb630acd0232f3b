package whycmd

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// writeCoverage says what was read and how to read more, unless everything was read.
func (r *result) writeCoverage(w io.Writer) error {
	c := &r.Coverage
	if !c.Partial {
		return nil
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\nThe stream has %d events, so only these periods were analyzed:\n", c.Extent.Messages)
	for _, period := range c.Periods {
		fmt.Fprintf(&b, "  %s\n", r.describeRange(period))
	}
	for i, gap := range c.Gaps() {
		// A start time that was estimated from the cases can be off by a part of a period.
		accuracy := c.Periods[i].Length() / 4
		if c.HasFrom && gap.From.After(r.Since) {
			fmt.Fprintf(&b, "The time %s is part of the period that you asked about, but was not analyzed.\n", r.describeRange(gap))
		} else if !c.HasFrom && r.Since.After(gap.From.Add(-accuracy)) && r.Since.Before(gap.To.Add(accuracy)) {
			fmt.Fprintf(&b, "The problem may have begun at any time %s. To look there, run the command again with --to=%s.\n",
				r.describeRange(gap), gap.To.UTC().Format(time.RFC3339))
		}
	}
	b.WriteString("To look further back, set --from or --to. To read more events, which takes more time and memory, set --max-events.\n")
	_, err := io.WriteString(w, b.String())
	return err
}

func (r *result) describeRange(span timetext.TimeRange) string {
	if span.To.IsZero() {
		return "from " + span.From.In(r.zone).Format("2006-01-02 15:04") + " to the last event"
	}
	return timetext.TimeRange{From: span.From.In(r.zone), To: span.To.In(r.zone)}.String()
}

type periodJSON struct {
	From time.Time  `json:"from"`
	To   *time.Time `json:"to"` // null for the end of the stream
}

// periodsJSON returns the periods that were analyzed, or nil if everything was read.
func (r *result) periodsJSON() (list []periodJSON) {
	if !r.Coverage.Partial {
		return nil
	}
	for _, span := range r.Coverage.Periods {
		period := periodJSON{From: span.From.In(r.zone).Truncate(time.Second)}
		if !span.To.IsZero() {
			period.To = new(span.To.In(r.zone).Truncate(time.Second))
		}
		list = append(list, period)
	}
	return list
}
