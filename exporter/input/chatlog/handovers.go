package chatlog

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

var handoverWords = strings.Fields("escalated escalation handover handoff handedover handedoff transferredtoagent transferredtohuman")

func isHandoverWord(cell string) bool { return slices.Contains(handoverWords, fold(cell)) }

func isCode(cell string) bool { return isBool(cell) || isNumber(cell) }

// isGivenHandover reports whether a flag --role VALUE=operator names a cell as a handover. If the role column has the value too, the
// flag may be meant only for that column, so the value must be a word in a handover column that the user chose.
func (l *layout) isGivenHandover(cell string) bool {
	key := roleKey(cell)
	if l.givenRoles[key] != roleOperator {
		return false
	}
	if l.isRoleValue(key) {
		return l.given[colHandover] && !isCode(cell)
	}
	return true
}

// namesHandover reports whether a cell has a known or given value for a handover.
func (l *layout) namesHandover(cell string) bool {
	return isHandoverWord(cell) || l.isGivenHandover(cell)
}

// hasHandoverCodes reports whether a flag names a value such as 3 or false in the handover column. Then 1 and true are no handovers.
func (l *layout) hasHandoverCodes() bool {
	c := l.column(colHandover)
	return c != nil && slices.ContainsFunc(c.values, func(v string) bool { return isCode(v) && l.isGivenHandover(v) })
}

// placeholders holds the folded words with which exports say that no human agent has a chat.
var placeholders = strings.Fields("none null nil nan nat na undefined unknown empty blank missing notset notapplicable notavailable " +
	"unassigned notassigned noagent noone nobody system kein keine keiner niemand nein aucun non ninguno nenhum nessuno")

// zeroDates are the dates that databases, programs and spreadsheets write for a missing time.
var zeroDates = strings.Fields("0000-00-00 0001-01-01 1899-12-30 1900-01-01 1969-12-31 1970-01-01")

// namesNobody reports whether a cell that could have the name, ID or assignment time of a human agent says that there is none.
func (l *layout) namesNobody(cell string) bool {
	key := roleKey(cell)
	isRoleCode := isCode(cell) && l.isRoleValue(key) // a flag for it is meant for the role column
	if given := l.givenRoles[key]; !isRoleCode && (given == roleSkip || given == roleBot) {
		return true
	}
	isDash := !strings.ContainsFunc(cell, func(r rune) bool { return !unicode.IsPunct(r) && !unicode.IsSpace(r) && r != '−' })
	isZeroDate := slices.ContainsFunc(zeroDates, func(date string) bool { return strings.HasPrefix(cell, date) })
	return !isSet(cell) || isDash || isZeroDate || cell == "-1" || namesBot(cell) || slices.Contains(placeholders, key)
}

// A handoverValue is the class of a cell in the handover column.
type handoverValue uint8

const (
	handoverNone  handoverValue = iota // empty, false or a placeholder
	handoverOther                      // marks a handover only with --role '*=operator'
	handoverTrue
	handoverWord  // a known word, such as "escalated"
	handoverGiven // named by a flag
	numHandoverValues
)

func (s *scanner) classifyHandover(cell string) handoverValue {
	yes, _ := parseBool(cell)
	switch {
	case isHandoverWord(cell):
		return handoverWord
	case s.isGivenHandover(cell):
		return handoverGiven
	case yes && !s.handoverCodes:
		return handoverTrue
	case s.namesNobody(cell):
		return handoverNone
	}
	return handoverOther
}

// scanHandover reads the handover column and the operator column.
func (s *scanner) scanHandover(row rows.Row, e *entry) {
	if cell := s.column(colOperator).cell(row); cell != "" && !s.nobodies.get(cell, s.namesNobody) {
		s.filled[colOperator] = true
		e.flags |= isManual
		e.set(isHandover, s.allRoles == nil) // a question with its answer has no author that the column could change
	}
	cell := s.column(colHandover).cell(row)
	if cell == "" {
		s.hasHandoverValue[handoverNone] = true
		return
	}
	value := s.handovers.get(cell, s.classifyHandover)
	s.hasHandoverValue[value] = true
	e.set(mayBeHandover, value == handoverOther)
	if value >= handoverTrue {
		e.flags |= isHandover
		s.filled[colHandover] = true
	}
}

// starMarksHandovers reports whether --role '*=operator' applies to the handover column. The flag may be meant only for the role column,
// so it does not apply to a column of statuses, which has a value in every row or a value of its own for handovers. Nor does it
// apply to a column of senders, in which it would match the customers.
func (s *scanner) starMarksHandovers() bool {
	if !s.given[colHandover] || s.givenRoles[anyOther] != roleOperator {
		return false
	}
	has := &s.hasHandoverValue
	isUsedForRoles := s.allRoles != nil && s.allRoles.roleOf(anyOther) != roleUnknown
	isStatus := !has[handoverNone] || has[handoverWord] || has[handoverGiven] && isUsedForRoles
	return has[handoverOther] && !isStatus && !s.namesSenders(s.column(colHandover))
}

func (s *scanner) marksHandovers() bool {
	return s.filled[colHandover] || s.allRoles == nil && s.filled[colOperator]
}

// recordsHandovers reports whether a column marks handovers, or the handover column states that there were none.
func (s *scanner) recordsHandovers() bool {
	return s.marksHandovers() || len(s.handovers) > 0 && !s.hasHandoverValue[handoverOther]
}

// warnAboutUnknownHandovers warns if the handover column that the user chose has unknown values, and neither a known word nor a flag says
// which values mark a handover. The value 1 does not prevent the warning, because it may be the ID of one human agent among others.
func (s *scanner) warnAboutUnknownHandovers() {
	const maxShown = 10
	has := &s.hasHandoverValue
	if !s.given[colHandover] || !has[handoverOther] || has[handoverWord] || has[handoverGiven] || s.starMarksHandovers() {
		return
	}
	c := s.column(colHandover)
	var shown []string
	for _, v := range slices.Sorted(maps.Keys(s.handovers)) {
		if s.handovers[v] == handoverOther && c.holdsLabels() && !mayBePersonal(v) && len(shown) < maxShown {
			shown = append(shown, display(v))
		}
	}
	examples := ""
	if shown != nil {
		examples = " They include " + strings.Join(shown, ", ") + "."
	}
	const ifAgents = "If they are human agents or the times of their assignment, add "
	const skipOthers = "--role VALUE=skip for each value that stands for the bot or for nobody. Otherwise, add"
	remedy := "Add" // the star already stands for another role
	switch star := s.givenRoles[anyOther]; {
	case s.namesSenders(c):
		remedy = "If they are the senders of the messages, add --column handover= " + s.flagsForSenders(c) + ". Otherwise, add"
	case star == roleUnknown:
		remedy = ifAgents + "--role '*=operator' and " + skipOthers
	case star == roleOperator:
		remedy = ifAgents + skipOthers
	}
	s.warn("Column %s has values that are not known to mark a handover.%s %s --role VALUE=operator for each value that marks a handover.",
		display(c.name), examples, remedy)
}

// warnAboutIdleOperatorColumn warns that the operator column has turned no row into a message of a human agent.
func (s *scanner) warnAboutIdleOperatorColumn() {
	c := s.column(colOperator)
	remedy := "Add " + columnFlag(colHandover, c) + " --role '*=operator' if each of its values marks a handover."
	if s.namesSenders(c) {
		remedy = "If it names human agents, add --column operator= " + columnFlag(colHandover, c) + " and --role VALUE=operator for each agent."
	}
	s.warn("Column %s has no effect, because it has values only in rows that no human agent can have written. %s "+
		"Otherwise, add --column operator= to ignore it.", display(c.name), remedy)
}
