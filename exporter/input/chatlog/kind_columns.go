package chatlog

import (
	"maps"
	"slices"
	"strings"
)

// These limits bound the kinds that are counted separately. A further value still has its effect.
const (
	maxKindColumns = 6
	maxKindValues  = 40 // per column, so that the numbers of all values fit into a byte
	maxKindBytes   = 48
)

// A kindColumn counts the rows of each kind. A table can have several such columns, such as a type and a subtype, and each of them can
// rule out that a row is a message.
type kindColumn struct {
	*column
	given     map[string]role // the flags --role, by roleKey
	onlyGiven bool            // the column is read only because a flag skips one of its values
	chosen    bool            // the flag --column names the column
	messages  []string        // in a known export, the only values that messages have
	notices   []string        // in a known export, the values that messages never have

	firstNumber uint8
	index       map[string]*kindValue
	values      []*kindValue
	otherRows   int
	skipped     map[string]bool // the keys of given that have skipped a row
}

type kindValue struct {
	value   string
	number  uint8 // identifies the value among those of all columns; 0 if its rows are not counted separately
	kind    kind
	isGiven bool
	rows    int
}

// add counts a row with the given cell, and returns its kind.
func (c *kindColumn) add(cell string) kindValue {
	if v := c.index[cell]; v != nil {
		v.rows++
		return *v
	}
	v := c.parse(cell)
	isIrrelevant := c.onlyGiven && !v.isGiven
	if len(c.values) == maxKindValues || len(cell) > maxKindBytes || isIrrelevant {
		c.otherRows++
		return v
	}
	counted := &kindValue{value: strings.Clone(cell), number: c.firstNumber + uint8(len(c.values)), kind: v.kind, isGiven: v.isGiven, rows: 1}
	c.index[counted.value] = counted
	c.values = append(c.values, counted)
	return *counted
}

func (c *kindColumn) parse(cell string) kindValue {
	key := roleKey(cell)
	switch given := c.given[key]; {
	case given == roleSkip:
		c.skipped[key] = true
		return kindValue{kind: kindInternal, isGiven: true}
	case given != roleUnknown:
		return kindValue{kind: kindText, isGiven: true}
	case c.onlyGiven, slices.Contains(c.messages, key):
		return kindValue{kind: kindText}
	case c.messages != nil, slices.Contains(c.notices, key):
		return kindValue{kind: kindInternal}
	}
	return kindValue{kind: parseKind(cell)}
}

// quotable reports whether a value may be shown. An unknown value could be message text from a wrongly chosen column.
func (c *kindColumn) quotable(v *kindValue) bool {
	switch {
	case mayBePersonal(v.value):
		return false
	case v.kind != kindUnknown, v.rows > 1:
		return true
	}
	return kindNames.has(c.column) && isPlain(v.value)
}

// mayBeName reports whether a value could be the name of a customer, because nothing but a flag says that its column has kinds.
func (c *kindColumn) mayBeName(v *kindValue) bool {
	return c.chosen && v.kind == kindUnknown && !c.holdsLabels()
}

// findKinds adds the candidates that tell the kinds of rows apart to l.kinds.
func (l *layout) findKinds(candidates []*column) {
	if c := l.column(colKind); slices.Contains(candidates, c) {
		l.addKinds(c, false)
	}
	for _, c := range candidates {
		switch {
		case c == l.column(colKind) || c == l.column(colRole):
		case !l.given[colKind] && !c.used && l.hasKinds(c):
			l.addKinds(c, false)
		case l.hasSkippedValue(c):
			l.addKinds(c, true)
		}
	}
}

func (l *layout) addKinds(c *column, onlyGiven bool) {
	if len(l.kinds) >= maxKindColumns {
		return
	}
	given := map[string]role{}
	for key, r := range l.givenRoles {
		if !l.isRoleValue(key) {
			given[key] = r
		}
	}
	l.kinds = append(l.kinds, &kindColumn{
		column: c, given: given, onlyGiven: onlyGiven, messages: l.export.Messages[c.name], notices: l.export.Notices[c.name],
		chosen:      l.given[colKind],
		firstNumber: uint8(1 + len(l.kinds)*maxKindValues), index: map[string]*kindValue{}, skipped: map[string]bool{},
	})
}

// hasKinds reports whether the name or the values of a column show that it tells the kinds of rows apart.
func (l *layout) hasKinds(c *column) bool {
	switch {
	case c.outer:
		return false
	case l.export.Messages[c.name] != nil:
		return true
	case l.excludesEveryRow(c):
		return false
	case kindNames.has(c):
		return !c.mostly(looksLikeSentence)
	}
	// A nested key such as "attachment.type" describes only a part of the message.
	isComplete := len(c.keys) == 1 && len(c.values) == len(l.sample)
	messages := c.count(func(v string) bool { return strings.EqualFold(v, "message") || strings.EqualFold(v, "text") })
	return isComplete && 4*messages > len(c.values)
}

// excludesEveryRow reports whether c calls every row of the sample an event or the like. It then says nothing about single rows.
func (l *layout) excludesEveryRow(c *column) bool {
	return len(c.values) == len(l.sample) && !slices.ContainsFunc(c.values, func(v string) bool { return parseKind(v) != kindInternal })
}

// hasSkippedValue reports whether the sample of c has a value that a flag --role VALUE=skip names, and that is not a role.
func (l *layout) hasSkippedValue(c *column) bool {
	isLabel := !c.used || c == l.column(colTopic) || slices.Contains(l.of[colIntent], c)
	if !isLabel || slices.ContainsFunc(c.values, looksLikeSentence) {
		return false
	}
	for key, r := range l.givenRoles {
		if r == roleSkip && !l.isRoleValue(key) && slices.ContainsFunc(c.values, func(v string) bool { return roleKey(v) == key }) {
			return true
		}
	}
	return false
}

// isRoleValue reports whether the sample has the value with the given roleKey in the role column.
func (l *layout) isRoleValue(key string) bool {
	return l.roles != nil && slices.ContainsFunc(l.roles.values, func(v roleValue) bool { return roleKey(v.value) == key })
}

// warnAboutUnusedSkips warns about each flag --role VALUE=skip that matches no row.
func (s *scanner) warnAboutUnusedSkips() {
	seen := map[string]bool{"": true, anyOther: true}
	if s.allRoles != nil {
		for _, v := range s.allRoles.values {
			seen[roleKey(v.value)] = true
		}
	}
	for _, c := range s.kinds {
		maps.Copy(seen, c.skipped)
	}
	for _, c := range slices.Concat(s.of[colHandover], s.of[colOperator]) {
		for _, v := range c.values {
			seen[roleKey(v)] = true
		}
	}
	for _, key := range slices.Sorted(maps.Keys(s.givenRoles)) {
		if s.givenRoles[key] == roleSkip && !seen[key] {
			s.warn("No row has the role or kind %s, which --role skips. "+
				"Add --column kind=NAME if the column with this value is the only one that tells the kinds of rows apart.", display(key))
		}
	}
}
