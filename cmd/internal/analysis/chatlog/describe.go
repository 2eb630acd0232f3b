package chatlog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// checkPlausible refuses a result that can only come from a wrong column or role.
func checkPlausible(c *converter, a *assembler) error {
	switch {
	case a.log.Len() == 0:
		return c.refuse("no row of the table is a message%s", describeSkipped(c.summary.Skipped))
	case a.pairs:
	case a.chats == 0:
		return c.refuse("no message in the table is from a user; add --role VALUE=user for a value of column %s, or --column role=NAME",
			display(c.column(colRole).name))
	case a.answeredChats == 0 && a.botOnlyChats > 0 && a.chats+a.botOnlyChats > 2:
		return c.refuse("no value of column %s occurs in both a question and an answer, so it does not identify the chat; "+
			"add --column chat=NAME", display(cmp.Or(c.column(colChat), c.column(colUser)).name))
	}
	return nil
}

func describeSkipped(skipped map[string]int) string {
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		parts = append(parts, reason+": "+countRows(skipped[reason]))
	}
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// describe completes the summary.
func describe(c *converter, a *assembler) {
	s := c.summary
	s.First, s.Last = a.log.period(a.options.Zone)
	s.HasUsers, s.HasBots, s.HasChannels = c.filled[colUser], c.filled[colBot], c.filled[colChannel]
	s.HasFallbacks = c.filled[colFallback] || c.filled[colIntent]
	s.HasResponseTimes = 2*a.timedAnswers > a.answers
	s.AlwaysAnswered = a.pairs && c.withoutAnswer == 0
	s.RowsAreChats = a.pairs && !c.filled[colChat] && !c.filled[colUser]
	for m := range numMeanings {
		if note, used := noteOn(m, c, a); used {
			s.Columns = append(s.Columns, Column{Meaning: m.String(), Name: c.nameOf(m), Note: note})
		}
	}
	if c.allRoles != nil {
		for _, v := range c.allRoles.values {
			if v.value != "" { // every value is a known role or was named in a flag
				s.Roles = append(s.Roles, Role{Value: v.value, Role: v.role.String(), Rows: v.rows})
			}
		}
	}
	addWarnings(c, a)
	s.Warnings = append(c.times.Warnings(), c.warnings...)
}

func (l *layout) nameOf(m meaning) string {
	columns := l.of[m]
	return cmp.Or(l.parents[m], columns[max(0, slices.IndexFunc(columns, (*column).filled))].name)
}

const personalSegmentsNote = "nearly every user has their own; if it identifies people, add --column segment="

// noteOn says how the column of a meaning was interpreted, and whether it had any effect.
func noteOn(m meaning, c *converter, a *assembler) (note string, used bool) {
	if c.column(m) == nil {
		return "", false
	}
	switch m {
	case colTime:
		if note = c.times.Describe(); a.reversed {
			note += ", newest first"
		}
		return note, true
	case colRating:
		return c.ratings.note, true
	case colCSAT:
		return c.csat.note + "; once per chat", true
	case colPosition:
		return "", a.usePositions
	case colIntent:
		return "marks fallbacks", c.filled[m]
	case colSegment:
		if !c.given[m] && c.segmentsArePersonal() {
			note = personalSegmentsNote
		}
	case colChat:
		if !c.filled[colUser] {
			note = "also stands for the user"
		}
	case colUser:
		if !c.filled[colChat] {
			note = "also stands for the chat"
		}
	case colResponseTime:
		if c.unit != 0 {
			note = "in units of " + c.unit.String()
		}
		if c.groupingDots {
			note = strings.TrimPrefix(note+"; dots separate thousands", "; ")
		}
	case colDate, colRole, colText, colQuestion, colAnswer, colMessageID, colKind:
		return "", true
	default:
	}
	return note, c.filled[m]
}

func addWarnings(c *converter, a *assembler) {
	if !c.filled[colChat] && !c.filled[colUser] {
		c.warn("No column identifies the chat or the user, so each row counts as one chat. " +
			"If there is such a column, add --column chat=NAME.")
	}
	if a.swappedChats >= min(2, a.chats) && 10*a.swappedChats >= a.chats && a.swappedChats > 0 {
		c.warn("In %d of %d chats, the last answer precedes its question at the same timestamp, so the question counts as unanswered. "+
			"Export the rows in the order of the conversation, or add --column position=NAME.", a.swappedChats, a.chats)
	}
	if c.filled[colHandover] && !a.hasOperators {
		c.warn("Column %s marks handovers, but the table has no messages from human agents, so it cannot show whether they answered.",
			display(c.column(colHandover).name))
	}
	if c.given[colSegment] && c.segmentsArePersonal() {
		c.warn("Nearly every user has their own value in column %s. A segment must not identify a person, so choose a column that "+
			"groups users, such as their plan or region.", display(c.column(colSegment).name))
	}
	if c.given[colPosition] && c.column(colPosition) != nil && !a.usePositions {
		c.warn("Column %s is not used as the position, because it does not rise with the time.", display(c.column(colPosition).name))
	}
	if missing := a.answers - a.timedAnswers; a.pairs && c.summary.HasResponseTimes && missing > 0 {
		c.warn("%d of %d answers have no response time, and count as immediate.", missing, a.answers)
	}
	if n := c.summary.Skipped["no chat ID"]; 20*n > c.messageRows {
		c.warn("%d of %d messages have no chat ID and are not counted.", n, c.messageRows)
	}
	for m := range numMeanings {
		if n := c.unreadable[m]; n > 0 {
			c.warn("Column %s has an unreadable value in %s. These values are ignored.", display(c.column(m).name), countRows(n))
		}
	}
}
