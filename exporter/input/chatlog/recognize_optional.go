package chatlog

import (
	"cmp"
	"slices"
	"strings"
)

// findOptional recognizes the optional columns among the candidates.
func (l *layout) findOptional(candidates []*column) {
	for m := range numMeanings {
		names := optionalNames[m]
		switch {
		case names == nil || l.given[m]:
		case m == colIntent:
			for _, c := range candidates {
				// The intent can be nested in the answer, so a used column qualifies too.
				if names.has(c) && !c.outer && !l.given[colFallback] {
					l.use(m, c)
				}
			}
		case l.open(m):
			eligible := slices.DeleteFunc(slices.Clone(candidates), func(c *column) bool { return names.has(c) && l.isDiagnosticID(m, c) })
			l.use(m, cmp.Or(
				first(names.best(eligible, func(c *column) bool { return c.filled() && l.suits(m, c) })),
				first(names.best(eligible, func(c *column) bool { return !c.filled() && !c.outer && m != colKind && !outcomeNames.has(c) }))))
		}
	}
	for _, c := range candidates {
		switch {
		case csatNames.has(c) && !c.used && !l.given[colCSAT]:
			l.addScore(c, colCSAT, false)
		case ratingNames.has(c) && !c.used && !l.given[colRating]:
			l.addScore(c, colRating, false)
		case c.outer:
		case mediaNames.has(c) || mediaObjectNames.hasParentOf(c):
			l.media = append(l.media, c)
		case toolCallNames.has(c) || toolCallNames.hasParentOf(c):
			l.toolCalls = append(l.toolCalls, c)
		}
	}
	l.findHidden(candidates)
	l.findKinds(candidates)
}

// isBoolWord reports whether a value is true or false, and cannot be a numeric ID.
func isBoolWord(v string) bool { return isBool(v) && !isNumber(v) }

// suits reports whether the sampled values of c fit an optional meaning.
func (l *layout) suits(m meaning, c *column) bool {
	switch m {
	case colBot, colChannel:
		return hasPlainIDs(c) && !c.mostly(isBoolWord)
	case colSegment:
		return l.suitsSegment(c)
	case colFallback, colPrivate:
		return !c.outer && c.mostly(isBool)
	case colHandover:
		isFlag := !outcomeNames.has(c) && c.mostly(isBool)
		return isFlag || slices.ContainsFunc(c.values, l.namesHandover)
	case colPosition:
		return !c.outer && c.mostly(isNumber)
	case colKind:
		return !c.outer && l.roles != nil && slices.ContainsFunc(c.values, isKnownKind) && !l.excludesEveryRow(c)
	case colMessageID:
		return !c.outer && l.identifiesMessages(c)
	default:
		return !c.mostly(func(v string) bool { return strings.ContainsAny(v, "?\n") || len(v) > 100 })
	}
}

// identifiesMessages reports whether the rows of a chat that share a value of c, and a role, nearly always share their time too.
func (l *layout) identifiesMessages(c *column) bool {
	timeOf := map[[3]string]string{}
	conflicts := 0
	for _, row := range l.sample {
		id := [3]string{l.column(colChat).cell(row), l.column(colRole).cell(row), c.cell(row)}
		at := l.column(colTime).cell(row)
		if id[2] != "" && cmp.Or(timeOf[id], at) != at {
			conflicts++
		}
		timeOf[id] = at
	}
	// After a join, "id" can be the ID of the chat. That causes no conflicts if the messages of a chat share one time.
	chat := l.column(colChat)
	isChatID := c.keys[0] == "id" && chat != nil && l.roles != nil && equivalent(c, chat, l.sample)
	return 10*conflicts <= len(c.values) && !isChatID
}
