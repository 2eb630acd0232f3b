package chatlog

import (
	"maps"
	"slices"
	"strings"
)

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
	s.HasUsers = c.filled[colUser]
	s.HasBots = c.filled[colBot]
	s.HasChannels = c.filled[colChannel]
	deniesFallbacks := c.filled[colFallback] && c.fallbackMarks == 0
	s.HasFallbacks = a.stats.fallbacks > 0 || deniesFallbacks
	s.HasHandovers = a.stats.messages[roleOperator] > 0 || c.recordsHandovers()
	_, timedAnswers := a.log.timings.total()
	s.HasResponseTimes = timedAnswers > 0
	s.AlwaysAnswered = a.pairs && c.withoutAnswer == 0
	s.RowsAreChats = a.pairs && !c.filled[colChat] && !c.filled[colUser] && !c.filesAreChats
	s.FilesAreChats = c.filesAreChats
	for m := range numMeanings {
		if note, used := noteOn(m, c, a); used {
			for _, name := range c.namesOf(m) {
				s.Columns = append(s.Columns, Column{Meaning: m.String(), Name: name, Note: note})
			}
		}
	}
	if c.allRoles != nil {
		s.Roles = c.allRoles.describe()
	}
	s.Export = c.export.Name
	s.Kinds = c.describeKinds()
	s.Unused = publicNames(c.unusedColumns())
	addWarnings(c, a)
	s.Warnings = append(c.times.Warnings(), c.warnings...)
}

// describe lists the values that have a role. If several unknown words stand for users, they are probably names, and are added up
// under anyOther.
func (t *roleTable) describe() []Role {
	var all, public []Role
	users := Role{Value: anyOther, Role: roleUser.String()}
	for _, v := range t.values {
		isEmpty := v.value == "" && v.role == roleSkip
		if v.role == roleUnknown || isEmpty { // an unknown value could be message text
			continue
		}
		r := Role{Value: v.value, Role: v.role.String(), Rows: v.rows}
		all = append(all, r)
		if v.role == roleUser && t.mayBeName(v.value) {
			users.Rows += v.rows
		} else {
			public = append(public, r)
		}
	}
	if len(all)-len(public) > 1 {
		return append(public, users)
	}
	return all
}

// describeKinds lists the kinds of each column. The values that must not be shown are added up under anyOther.
func (s *scanner) describeKinds() []Kind {
	var list []Kind
	for _, c := range s.kinds {
		others := c.otherRows
		for _, v := range c.values {
			if c.quotable(v) && !c.mayBeName(v) {
				list = append(list, Kind{Column: c.name, Value: v.value, Rows: v.rows, Skipped: s.skippedKinds[v.number]})
			} else {
				others += v.rows
			}
		}
		if others > 0 {
			list = append(list, Kind{Column: c.name, Value: anyOther, Rows: others})
		}
	}
	return list
}

// namesOf returns the names with which the flag --column selects the columns of a meaning.
func (l *layout) namesOf(m meaning) []string {
	columns := l.of[m]
	if len(columns) > 0 && l.parents[m] == nil {
		return []string{columns[max(0, slices.IndexFunc(columns, (*column).filled))].name}
	}
	return slices.DeleteFunc(slices.Clone(l.parents[m]), func(name string) bool { return l.contentColumns(name) == nil })
}

const personalSegmentsNote = "nearly every user has their own; add --column segment= if it identifies people"

// noteOn says how the column of a meaning was interpreted, and whether it had any effect.
func noteOn(m meaning, c *converter, a *assembler) (note string, used bool) {
	if c.column(m) == nil {
		return "", false
	}
	switch m {
	case colTime:
		note = c.times.Describe()
		if a.reversed {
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
	case colHandover:
		if c.anyHandover {
			note = "any value except a placeholder"
		}
		return note, true
	case colOperator:
		if a.pairs {
			return "marks handovers", true
		}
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
		if !c.summary.HasResponseTimes {
			note = "too few answers have a value"
		}
	case colDate, colRole, colText, colQuestion, colAnswer, colMessageID, colKind, colFallback:
		return "", true
	default:
	}
	return note, c.filled[m]
}

const fallbackRemedy = "To count other values, such as an intent called unknown, export a column that is true for them, " +
	"and add --column fallback=NAME to select it."

// expectedValues completes the warning about the unreadable values of a column.
var expectedValues = map[meaning]string{colFallback: " A fallback column must be true or false. " + fallbackRemedy}

func addWarnings(c *converter, a *assembler) {
	const withoutIDs = "No column identifies the chat or the user, so %s. Add --column chat=NAME if there is such a column, " +
		"or --column chat= to confirm that there is none."
	switch {
	case c.given[colChat] && c.column(colChat) == nil: // the user has confirmed that there is no such column
	case a.lacksIDs:
		c.warn(withoutIDs, "a pause of 30 minutes starts a new chat, and simultaneous chats count as one")
	case c.summary.RowsAreChats:
		c.warn(withoutIDs, "each row counts as one chat")
	}
	if c.undatedReplies > 0 {
		c.warn("%d of %d nested replies have no time. They get the time of the previous message, and count as immediate.",
			c.undatedReplies, c.replies)
	}
	c.warnAboutUnusedOutcomes(c.usedSample)
	c.warnAboutUnusedSkips()
	c.warnAboutUnknownHandovers()
	if c.fallbackMarks > 0 && !c.summary.HasFallbacks {
		c.warn("A fallback is marked in %s, but no message of the bot follows, so the fallback rate is unknown. "+
			"Add --column fallback= --column intent= to ignore the marks.", countRows(c.fallbackMarks))
	}
	if intent := c.column(colIntent); intent != nil && c.given[colIntent] && !c.filled[colIntent] && !c.summary.HasFallbacks {
		c.warn("Column %s marks no fallbacks, because none of its values contains the word fallback. %s", display(intent.name), fallbackRemedy)
	}
	answers, timedAnswers := a.log.timings.total()
	if exceeds(a.earlyAnswers, answers, maxLostShare) && timedAnswers > 0 {
		c.warn("%d of %d answers are dated just before their questions and count as immediate, so the response times are too short. "+
			"Add --column time=NAME if another column has exact times.", a.earlyAnswers, answers)
	}
	if c.filled[colOperator] && !c.summary.HasHandovers {
		c.warnAboutIdleOperatorColumn()
	}
	if c.given[colSegment] && c.segmentsArePersonal() {
		c.warn("Nearly every user has their own value in column %s. A segment must not identify a person, so choose a column that "+
			"groups users, such as their plan or region.", display(c.column(colSegment).name))
	}
	if c.given[colPosition] && c.column(colPosition) != nil && !a.usePositions {
		c.warn("Column %s is not used as the position, because it does not rise with the time.", display(c.column(colPosition).name))
	}
	if missing := answers - timedAnswers; a.pairs && timedAnswers > 0 && missing > 0 {
		c.warn("%d of %d answers have no response time, and count as immediate.", missing, answers)
	}
	for m := range numMeanings {
		if n := c.unreadable[m]; n > 0 {
			c.warn("Column %s has an unreadable value in %s. These values are ignored.%s",
				display(c.column(m).name), countRows(n), expectedValues[m])
		}
	}
}
