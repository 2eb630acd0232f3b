package chats

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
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

func (r *Row) columnValues() []any {
	var length, via any = "", ""
	var end session.Chat // the outcome columns stay empty unless a user started the chat, as in the KPIs
	if r.End.Started {
		end, length = r.End, time.Duration(r.End.Duration).Seconds()
	}
	if r.Cause != 0 {
		via = r.Via
	}
	return []any{
		r.Names[Bot], r.Names[Channel], r.Chat, time.Unix(0, r.Start).UTC(), length, r.Initiator, end.Outcome, r.RepeatContacts, r.Cause, via,
		end.Unanswered,
		end.Mix, end.Topic, r.Names[Topic], r.Names[Agent], r.Names[Tool], r.Names[Language], r.Names[Device], r.Names[Browser], r.Source,
	}
}

// Write writes the chats that started within span as a table, and returns their number.
//
// The default format is RFC 4180 CSV in UTF-8. If excel is true, the table is tab-separated UTF-16,
// and fractions are written as formulas that divide two integers. Excel reads that format the same
// way everywhere, whereas its CSV delimiter and decimal separator depend on the reader's locale.
func (r *Rows) Write(w io.Writer, excel bool, span report.TimeRange) (chats int, err error) {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if excel {
		out = csv.NewWriter(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Writer(w))
		out.Comma, out.UseCRLF = '\t', true
	}
	line := append([]string(nil), columnNames...)
	r.eachCounter(&Counters{}, func(name string, _ float64) { line = append(line, name) })
	if err := out.Write(line); err != nil {
		return 0, err
	}
	err = r.Each(func(row *Row) error {
		if start := time.Unix(0, row.Start); start.Before(span.From) || !span.To.IsZero() && !start.Before(span.To) {
			return nil
		}
		chats++
		line = line[:0]
		for _, v := range row.columnValues() {
			line = append(line, formatCell(v, excel))
		}
		r.eachCounter(&row.Counters, func(name string, v float64) {
			if name == counterDefs[CSAT].name && v == 0 {
				line = append(line, "")
			} else {
				line = append(line, formatCell(v, excel))
			}
		})
		return out.Write(line)
	})
	out.Flush()
	return chats, errors.Join(err, out.Error())
}

// digits matches strings that Excel would convert to numbers and round.
var digits = regexp.MustCompile(`^\+?[0-9]+$`)

func formatCell(v any, excel bool) string {
	switch v := v.(type) {
	case float64:
		if excel && v != math.Trunc(v) {
			return fmt.Sprintf("=%.0f/1000000000", v*nano)
		}
		return strconv.FormatFloat(v, 'f', -1, 64)
	case time.Time:
		if excel {
			return v.Format(time.DateTime)
		}
		return v.Format(time.RFC3339)
	case string:
		if excel && digits.MatchString(v) {
			return `="` + v + `"`
		}
	}
	return report.EscapeFormula(fmt.Sprint(v))
}

// DescribeUnassigned lists the nonzero totals of the events that belong to no chat. It returns ""
// if there are none.
func (r *Rows) DescribeUnassigned() string {
	var parts []string
	r.eachCounter(&r.Unassigned, func(name string, v float64) {
		if v != 0 {
			parts = append(parts, name+" "+formatCell(v, false))
		}
	})
	return strings.Join(parts, ", ")
}
