package chatlog

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// namesBot reports whether a role value stands for a bot only, unlike a direction or a value such as "business".
func namesBot(value string) bool {
	key := roleKey(value)
	return knownRoles[key] == roleBot && !slices.Contains(directions, key)
}

// replies returns the rows of the sample that the roles attribute to somebody other than the user.
func (l *layout) replies(t *roleTable) []rows.Row {
	return slices.DeleteFunc(slices.Clone(l.sample), func(row rows.Row) bool {
		r := t.roleIn(row)
		return r == roleUser || r == roleSkip
	})
}

// hidesHumanAgents reports whether c, a column such as "is_bot", is false in a row that another column does not attribute to the user.
// As the role, c would then turn human agents into users.
func (l *layout) hidesHumanAgents(c *column) bool {
	if !automatedNames.has(c) || !c.mostly(isBool) {
		return false
	}
	return slices.ContainsFunc(l.columns, func(other *column) bool {
		if other == c || other.outer || !roleNames.has(other) {
			return false
		}
		t, ok := l.sampleRoles(other)
		return ok && t.has(roleUser) && slices.ContainsFunc(l.replies(t), func(row rows.Row) bool {
			automated, known := parseBool(c.cell(row))
			return known && !automated
		})
	})
}

// findHumanAgents finds a column that tells the bot from human agents, for exports in which both have the same role.
func (l *layout) findHumanAgents() error {
	if l.roles == nil {
		return nil
	}
	if l.open(colAutomated) {
		l.use(colAutomated, first(automatedNames.best(l.columns, func(c *column) bool {
			return !c.outer && slices.ContainsFunc(c.values, func(v string) bool { yes, _ := parseBool(v); return yes })
		})))
	}
	if !l.open(colOperator) || l.column(colAutomated) != nil || l.roles.fitness() != byDirection {
		return nil
	}
	replies := l.replies(l.roles)
	c := first(operatorNames.best(l.columns, func(c *column) bool {
		return !c.outer && slices.ContainsFunc(replies, func(row rows.Row) bool { return c.cell(row) == "" }) &&
			slices.ContainsFunc(replies, func(row rows.Row) bool { return c.cell(row) != "" })
	}))
	if c == nil {
		return nil
	}
	return l.refuse("only some outgoing messages have a value in column %s; add %s if human agents wrote them, "+
		"or --column operator= if the bot did", display(c.name), columnFlag(colOperator, c))
}

// findRecipient recognizes a log without chat IDs in which the user is the sender of a question and the recipient of an answer.
func (l *layout) findRecipient() {
	if l.roles == nil || l.column(colChat) != nil {
		return
	}
	sender := l.column(colUser)
	if l.open(colUser) {
		sender = first(senderNames.best(l.columns, hasPlainIDs))
	}
	if sender == nil || !senderNames.has(sender) {
		return
	}
	if l.open(colRecipient) {
		l.use(colRecipient, first(recipientNames.best(l.columns, hasPlainIDs)))
	}
	if l.open(colUser) && l.column(colRecipient) != nil {
		l.use(colUser, sender)
	}
}

// roleOfRow returns the role of a row, given the value of its role column.
func roleOfRow(v roleValue, e *entry) role {
	switch {
	case v.role == roleOperator && e.is(isAutomated):
		return roleBot
	case v.role == roleBot && e.is(isManual) && !namesBot(v.value):
		return roleOperator
	}
	return v.role
}
