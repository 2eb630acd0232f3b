package chats

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Table selects the rows and the format of the exported table.
type Table struct {
	Span     timetext.TimeRange // only chats that started within this range are written
	Closed   timetext.TimeRange // if set, only chats that a report on this period counts as closed are written; but see Of.Active
	Feedback []string           // if not empty, only chats with one of these values in the column "feedback" are written
	Of       report.ChatFilter  // applies only together with Closed
	Filter   Filter             // needs Rows.Prepare
	Zone     *time.Location     // time zone of the start times
	// Excel selects tab-separated UTF-16 instead of RFC 4180 CSV in UTF-8. Excel reads that format the
	// same way everywhere, whereas its CSV delimiter and decimal separator depend on the reader's locale.
	Excel bool
}

// selects reports whether the table has a row for the chat, apart from the filters that Rows.passes checks.
func (t Table) selects(c *Record) bool {
	if !isWithin(t.Span, c.Start) {
		return false
	}
	if !t.Closed.To.IsZero() && (!t.isInPeriod(c) || !t.Of.Matches(&c.End)) {
		return false
	}
	if len(t.Feedback) == 0 {
		return true
	}
	return c.Ended && c.End.Started && slices.Contains(t.Feedback, c.End.Mix.String())
}

// isInPeriod reports whether a user's chat closed in the period Closed, or was active in it if the table selects active chats.
// If the table selects failures, it is enough that the chat can have failed in the period.
func (t Table) isInPeriod(c *Record) bool {
	closed := time.Unix(0, c.endedAt)
	needsEnd := t.Of.Outcome != "" || t.Of.Feedback != ""
	switch {
	case needsEnd && (!c.Ended || !c.End.Started):
		return false
	case t.Filter.Failed != nil:
		return t.Filter.Failed.IsLate || !c.Ended || !closed.Before(t.Closed.From)
	case !c.End.Started:
		return false
	case t.Of.Active:
		return !time.Unix(0, c.Last).Before(t.Closed.From) && !time.Unix(0, c.Start).After(t.Closed.To)
	default:
		return closed.After(t.Closed.From) && !closed.After(t.Closed.To)
	}
}

// Written counts the rows of an exported table.
type Written struct {
	Rows       int
	NotStarted int // rows of conversations in which the user has done nothing; the KPIs do not count them as chats

	UnknownWaits int // see Rows.hasUnknownWait
}

// eachSelected calls write with the cells of each chat that the table selects, and counts these chats.
func (r *Rows) eachSelected(table Table, write func(cells []any) error) (written Written, err error) {
	numeric := r.numericColumns()
	for _, c := range r.chats {
		if !table.selects(c) || !r.passes(c, table.Filter) {
			continue
		}
		written.Rows++
		if c.Initiator == 0 {
			written.NotStarted++
		}
		if r.hasUnknownWait(c) {
			written.UnknownWaits++
		}
		if err := write(r.cells(c, numeric, table.Zone)); err != nil {
			return written, err
		}
	}
	return written, nil
}

// Write writes a header and one row per chat.
func (r *Rows) Write(w io.Writer, table Table) (written Written, err error) {
	out := csv.NewWriter(w)
	format := formatCSV
	if table.Excel {
		out = csv.NewWriter(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Writer(w))
		format = formatExcel
		out.Comma = '\t'
	}
	out.UseCRLF = true
	line := header(r.numericColumns())
	if err := out.Write(line); err != nil {
		return written, err
	}
	written, err = r.eachSelected(table, func(cells []any) error {
		for i, cell := range cells {
			line[i] = format(cell)
		}
		if !table.Excel {
			escapeStartOfLine(line)
		}
		return out.Write(line)
	})
	out.Flush()
	return written, errors.Join(err, out.Error())
}
