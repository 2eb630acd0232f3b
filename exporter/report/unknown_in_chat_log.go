package report

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// ChatLog describes what was recognized in a chat log. The log may have further columns, so a report
// never claims that the log itself lacks a signal.
type ChatLog struct {
	Columns        []string // the meanings of the recognized columns, as in the flag --column
	NoUsers        bool     // the log does not identify users
	HasFallbacks   bool     // the log marks fallbacks, so that a log without any has a fallback rate of 0%
	NoHandovers    bool     // the log has neither a usable handover column nor messages from human agents
	AlwaysAnswered bool     // each row is a question with its answer, and no answer is missing
	RowsAreChats   bool     // each question counts as a separate chat
}

// The signals that sentences about the outcomes of chats name. Each stands for all signals of its aspect.
var (
	anyHandovers = &collectors.Signal{Name: "handovers", Columns: []string{"handover"}}
	anyFallbacks = &collectors.Signal{Name: "fallbacks", Columns: []string{"fallback", "intent"}}
)

// HasOnlyDialog reports whether the log can show neither handovers nor fallbacks.
func (l *ChatLog) HasOnlyDialog() bool { return l.NoHandovers && !l.HasFallbacks }

// LacksColumn reports whether the signal needs a column of its own, and no such column was recognized.
func (l *ChatLog) LacksColumn(s *collectors.Signal) bool { return !s.Inferred && l.columnOf(s) == "" }

// Explain says why a signal is missing and which flag supplies it. The text continues a sentence after "because".
func (l *ChatLog) Explain(s *collectors.Signal) string { return l.reason(s) + "." + l.advice(s) }

// columnOf returns the meaning of the recognized column for a signal, or "".
func (l *ChatLog) columnOf(s *collectors.Signal) string {
	for _, meaning := range s.Columns {
		if slices.Contains(l.Columns, meaning) {
			return meaning
		}
	}
	return ""
}

// reason returns a clause that says why the signals are missing. If l is nil, the input consists of events.
func (l *ChatLog) reason(signals ...*collectors.Signal) string {
	var clauses, absent, withoutColumn, notInferred []string
	for _, s := range signals {
		switch {
		case s.Reason != "":
			clauses = appendNew(clauses, s.Reason)
		case l == nil && s.Events != "":
			absent = appendNew(absent, s.Name+" ("+s.Events+")")
		case l == nil:
			absent = appendNew(absent, s.Name)
		case s.HiddenBy == collectors.AlwaysAnswered:
			clauses = appendNew(clauses, "every row has an answer")
			clauses = appendNew(clauses, l.reason(anyHandovers, anyFallbacks))
		case s.HiddenBy == collectors.OnlyDialog:
			clauses = appendNew(clauses, l.reason(anyHandovers, anyFallbacks))
		case s.HiddenBy == collectors.RowsAreChats:
			clauses = appendNew(clauses, "each row counts as one chat")
			withoutColumn = appendNew(withoutColumn, s.Name)
		case l.LacksColumn(s):
			withoutColumn = appendNew(withoutColumn, s.Name)
		case s.Inferred:
			notInferred = appendNew(notInferred, s.Name)
		default:
			clauses = appendNew(clauses, "no "+s.Name+" were recognized in the "+l.columnOf(s)+" column")
		}
	}
	if absent != nil {
		clauses = append(clauses, "the input has no "+joinWords(absent, "or"))
	}
	if notInferred != nil {
		clauses = append(clauses, "no "+joinWords(notInferred, "or")+" were recognized")
	}
	if withoutColumn != nil {
		clauses = append(clauses, "no column was recognized for "+joinWords(withoutColumn, "or"))
	}
	return joinWords(clauses, "and")
}

// advice returns a space and sentences with the flags that can supply the signals. It returns "" if there are no
// such flags or l is nil.
func (l *ChatLog) advice(signals ...*collectors.Signal) string {
	if l == nil {
		return ""
	}
	var flags []string
	forAgents := ""
	for _, s := range signals {
		if s.HiddenBy == collectors.AlwaysAnswered || s.HiddenBy == collectors.OnlyDialog {
			return l.advice(anyHandovers, anyFallbacks)
		}
		isAboutAgents := s == anyHandovers || s.Inferred && s.Reveals == collectors.AspectHandover
		if isAboutAgents && l.mayHideAgents() {
			forAgents = " If only the sender's name tells human agents from the bot, add --column operator=NAME " +
				"and --role VALUE=bot for each name of the bot. If the role column has the names, use --role VALUE=operator instead."
		}
		if s.Columns != nil && l.columnOf(s) == "" {
			flags = appendNew(flags, "--column "+s.Columns[0]+"=NAME")
		}
	}
	if flags == nil {
		return forAgents
	}
	return " Add " + strings.Join(flags, " or ") + " if a column has this data." + forAgents
}

// mayHideAgents reports whether the messages of human agents could have been counted as the bot's.
func (l *ChatLog) mayHideAgents() bool {
	return l.NoHandovers && slices.Contains(l.Columns, "role") && !slices.Contains(l.Columns, "operator")
}

// chatLog returns the description of the report's chat log, or nil if the input is not a chat log.
func (r *Report) chatLog() *ChatLog {
	if r.result.file == nil {
		return nil
	}
	return r.result.file.chatLog
}

// LayoutNotes returns the reason for each KPI that is unknown because the layout of a chat log dictates it, and the note on a
// containment rate that may be too high. CSV and JSON have no place for these notes, so the caller must show them.
func (r *Report) LayoutNotes() (notes []string) {
	for _, rows := range r.rowsByKPI() {
		if len(rows) == 1 && rows[0].unknown() && rows[0].missing.HiddenBy != 0 {
			notes = append(notes, rows[0].KPI+": "+rows[0].description)
		} else if rows[0].KPI == collectors.Containment.Name {
			notes = append(notes, r.containmentNote())
		}
	}
	return nonEmpty(notes)
}

func appendNew(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// capitalize turns a clause that starts with an ASCII letter into the start of a sentence.
func capitalize(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] }
