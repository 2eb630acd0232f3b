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

var texts = []string{
	"bot", "channel", "chat", "started", "length_seconds", "initiator", "outcome", "came_back", "handover", "handover_via",
	"handover_unanswered",
	"feedback", "topic", "topics", "agents", "tool_errors", "language", "device", "browser", "source",
}

func (r *Row) texts() []any {
	var length, via any = "", ""
	var end session.Chat // of a chat that no user started, nothing counts
	if r.End.Started {
		end, length = r.End, time.Duration(r.End.Duration).Seconds()
	}
	if r.Cause != 0 {
		via = r.Via
	}
	return []any{
		r.Names[Bot], r.Names[Channel], r.Chat, time.Unix(0, r.Start).UTC(), length, r.Initiator, end.Outcome, r.CameBack, r.Cause, via,
		end.Unanswered,
		end.Mix, end.Topic, r.Names[Topic], r.Names[Agent], r.Names[Tool], r.Names[Language], r.Names[Device], r.Names[Browser], r.Source,
	}
}

// Write writes the chats that started in a span as RFC 4180 has it, in UTF-8, or else for Excel. That takes separators and decimals from
// the country of whoever opens a file, but knows tabs in UTF-16 everywhere, and divides whole numbers. It returns how many chats there are.
func (r *Rows) Write(w io.Writer, excel bool, in report.Span) (chats int, err error) {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if excel {
		out = csv.NewWriter(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Writer(w))
		out.Comma, out.UseCRLF = '\t', true
	}
	line := append([]string(nil), texts...)
	r.named(&Numbers{}, func(name string, _ float64) { line = append(line, name) })
	if err := out.Write(line); err != nil {
		return 0, err
	}
	err = r.Each(func(row *Row) error {
		if start := time.Unix(0, row.Start); start.Before(in.From) || !in.To.IsZero() && !start.Before(in.To) {
			return nil
		}
		chats++
		line = line[:0]
		for _, v := range row.texts() {
			line = append(line, cell(v, excel))
		}
		r.named(&row.Numbers, func(name string, v float64) {
			if name == numbers[CSAT].name && v == 0 {
				line = append(line, "")
			} else {
				line = append(line, cell(v, excel))
			}
		})
		return out.Write(line)
	})
	out.Flush()
	return chats, errors.Join(err, out.Error())
}

// digits are texts that Excel would take for numbers, and round.
var digits = regexp.MustCompile(`^\+?[0-9]+$`)

func cell(v any, excel bool) string {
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
	return report.Harmless(fmt.Sprint(v))
}

// Rest says what belongs to no chat; empty if all does.
func (r *Rows) Rest() string {
	var parts []string
	r.named(&r.Loose, func(name string, v float64) {
		if v != 0 {
			parts = append(parts, name+" "+cell(v, false))
		}
	})
	return strings.Join(parts, ", ")
}
