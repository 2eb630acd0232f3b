package chatlog

import "maps"

// findHidden finds the columns that mark the rows which the user never saw.
func (l *layout) findHidden(candidates []*column) {
	for _, c := range candidates {
		hasOtherValues := c.filled() && !c.mostly(isBool)
		if l.given[colHidden] || c.used || c.outer || hasOtherValues {
			continue
		}
		// "Internal" can also describe a user from the company's own staff, and "system" can describe the bot.
		marksNotes := internalNames.has(c) && l.roles != nil && !l.marksWholeSides(c)
		if marksNotes || hiddenNames.has(c) || visibleNames.has(c) {
			l.use(colHidden, c)
		}
	}
}

// marksWholeSides reports whether c is true in all rows of the user, or in all other rows, in most of the chats in which it is ever true.
func (l *layout) marksWholeSides(c *column) bool {
	type side struct {
		chat   string
		isUser bool
	}
	marked := map[side]bool{}
	unmarked := map[side]bool{}
	for _, row := range l.sample {
		s := side{l.column(colChat).cell(row), l.roles.roleIn(row) == roleUser}
		if isSet(c.cell(row)) {
			marked[s] = true
		} else {
			unmarked[s] = true
		}
	}
	all := len(marked)
	maps.DeleteFunc(marked, func(s side, _ bool) bool { return unmarked[s] })
	return isMost(len(marked), all)
}
