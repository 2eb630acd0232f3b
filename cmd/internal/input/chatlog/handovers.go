package chatlog

import (
	"maps"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/input/chatlog/rows"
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

func (s *scanner) isHandoverValue(cell string) bool {
	if s.namesHandover(cell) {
		return true
	}
	yes, _ := parseBool(cell)
	return yes && !s.handoverCodes
}

func (s *scanner) scanHandover(row rows.Row, e *entry) {
	cell := s.column(colHandover).cell(row)
	if cell != "" && s.handovers.get(cell, s.isHandoverValue) {
		e.flags |= isHandover
		s.filled[colHandover] = true
	}
}

// unknownHandoverValues returns the values of the handover column, if it marks no handovers, other than false.
func (s *scanner) unknownHandoverValues() []string {
	if s.filled[colHandover] {
		return nil
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.handovers)), func(v string) bool { return !isSet(v) })
}

// recordsHandovers reports whether the handover column marks handovers, or states that there were none.
func (s *scanner) recordsHandovers() bool {
	return s.filled[colHandover] || len(s.handovers) > 0 && len(s.unknownHandoverValues()) == 0
}

// warnAboutUnknownHandovers warns if the handover column that the user chose has no effect.
func (s *scanner) warnAboutUnknownHandovers() {
	const maxShown = 10
	values := s.unknownHandoverValues()
	if !s.given[colHandover] || len(values) == 0 {
		return
	}
	c := s.column(colHandover)
	mayBeText := c.mostly(looksLikeSentence) || textNames.has(c) || questionNames.has(c) || answerNames.has(c) || userNames.has(c)
	var shown []string
	for _, v := range values {
		if !mayBeText && !mayBePersonal(v) && len(shown) < maxShown {
			shown = append(shown, display(v))
		}
	}
	examples := ""
	if shown != nil {
		examples = " Its values include " + strings.Join(shown, ", ") + "."
	}
	s.warn("Column %s has no value that is known to mark a handover.%s Add --role VALUE=operator for each value that marks a handover.",
		display(c.name), examples)
}
