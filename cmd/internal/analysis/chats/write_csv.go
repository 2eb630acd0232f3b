package chats

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

var columnNames = []string{
	"bot", "channel", "chat", "started", "length_seconds", "initiator", "outcome", "came_back", "handover", "handover_via",
	"handover_unanswered",
	"feedback", "topic", "topics", "agents", "tool_errors", "language", "device", "browser", "source",
}

func (r *Row) columnValues(zone *time.Location) []any {
	var length, via any = "", ""
	var end session.Chat // the outcome columns stay empty unless a user started the chat, as in the KPIs
	if r.End.Started {
		end, length = r.End, decimal(time.Duration(r.End.Duration).Seconds())
	}
	if r.Cause != 0 {
		via = r.Via
	}
	return []any{
		r.Names[Bot], r.Names[Channel], chatID(r.Chat), time.Unix(0, r.Start).In(zone), length,
		r.Initiator, end.Outcome, r.RepeatContacts, r.Cause, via,
		end.Unanswered,
		end.Mix, end.Topic, r.Names[Topic], r.Names[Agent], r.Names[Tool], r.Names[Language], r.Names[Device], r.Names[Browser], r.Source,
	}
}

// Table selects the rows and the format of the exported table.
type Table struct {
	Span report.TimeRange // only chats that started within this range are written
	Zone *time.Location   // time zone of the start times
	// Excel selects tab-separated UTF-16 instead of RFC 4180 CSV in UTF-8. Excel reads that format the
	// same way everywhere, whereas its CSV delimiter and decimal separator depend on the reader's locale.
	Excel bool
}

// Written counts the rows of an exported table.
type Written struct {
	Rows       int
	NotStarted int // rows of conversations in which the user has done nothing; the KPIs do not count them as chats
}

// header returns the names of all columns.
func (r *Rows) header() []string {
	names := slices.Clone(columnNames)
	r.eachCounter(&Counters{}, func(name string, _ float64, _ bool) { names = append(names, name) })
	return append(names, "segment") // last, because scripts may refer to the other columns by position
}

// eachInSpan calls write for each chat that started within the span, and counts these chats.
func (r *Rows) eachInSpan(span report.TimeRange, write func(*Row) error) (written Written, err error) {
	err = r.Each(func(row *Row) error {
		if start := time.Unix(0, row.Start); start.Before(span.From) || !span.To.IsZero() && !start.Before(span.To) {
			return nil
		}
		written.Rows++
		if row.Initiator == 0 {
			written.NotStarted++
		}
		return write(row)
	})
	return written, err
}

// Write writes a header and one row per chat.
func (r *Rows) Write(w io.Writer, table Table) (written Written, err error) {
	out, format := csv.NewWriter(w), formatCSV
	if table.Excel {
		out, format = csv.NewWriter(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Writer(w)), formatExcel
		out.Comma = '\t'
	}
	out.UseCRLF = true
	line := r.header()
	if err := out.Write(line); err != nil {
		return written, err
	}
	written, err = r.eachInSpan(table.Span, func(row *Row) error {
		line = line[:0]
		for _, v := range row.columnValues(table.Zone) {
			line = append(line, format(v))
		}
		r.eachCounter(&row.Counters, func(name string, v float64, isDecimal bool) {
			switch {
			case name == counterDefs[CSAT].name && v == 0:
				line = append(line, "")
			case isDecimal:
				line = append(line, format(decimal(v)))
			default:
				line = append(line, formatNumber(v))
			}
		})
		line = append(line, format(row.Names[Segment]))
		if !table.Excel {
			escapeStartOfLine(line)
		}
		return out.Write(line)
	})
	out.Flush()
	return written, errors.Join(err, out.Error())
}

// DescribeUnassigned lists the nonzero totals of the events that belong to no chat. It returns ""
// if there are none.
func (r *Rows) DescribeUnassigned() string {
	var parts []string
	r.eachCounter(&r.Unassigned, func(name string, v float64, _ bool) {
		if v != 0 {
			parts = append(parts, name+" "+formatNumber(v))
		}
	})
	return strings.Join(parts, ", ")
}
