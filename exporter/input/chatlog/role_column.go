package chatlog

import (
	"cmp"
	"math"
	"slices"
)

// sampleRoles returns the roles that c would give the sample. It reports false if c has too many values to be a role column.
func (l *layout) sampleRoles(c *column) (*roleTable, bool) {
	return l.sampleRolesWith(c, nil)
}

// sampleRolesWith is like sampleRoles, and derives the missing roles from the recipient's role.
func (l *layout) sampleRolesWith(c, recipient *column) (*roleTable, bool) {
	t := newRoleTable(c, recipient, l.givenRoles)
	ok := true
	for i := 0; i < len(l.sample) && ok; i++ {
		_, ok = t.add(t.cell(l.sample[i]), l.sample[i].Line)
	}
	t.decide()
	return t, ok
}

const (
	// maxAuthorRank is the worst rank in roleNames of a name that stands for the author whatever the values are, such as "sender".
	maxAuthorRank = 2
	unnamedRank   = math.MaxInt
)

func (t *roleTable) rank() int {
	rank, named := roleNames.rank(t.column)
	if !named {
		return unnamedRank
	}
	return rank
}

// roleCandidates returns the roles of each column that could tell who wrote a row, the best first. The values count more than the name.
func (l *layout) roleCandidates() []*roleTable {
	var candidates []*roleTable
	for _, c := range l.columns {
		isTaken := c.used && c != l.column(colUser)
		if isTaken || c.outer || !c.filled() || l.hidesHumanAgents(c) {
			continue
		}
		if t, ok := l.sampleRoles(c); ok && t.isCandidate() {
			candidates = append(candidates, t)
		}
	}
	slices.SortStableFunc(candidates, func(a, b *roleTable) int {
		return cmp.Or(
			cmp.Compare(b.fitness(), a.fitness()),
			cmp.Compare(a.rank(), b.rank()),
			trueLast(a.has(roleUnknown), b.has(roleUnknown)),
			cmp.Compare(len(b.column.values), len(a.column.values)),
		)
	})
	return candidates
}

func trueLast(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func (t *roleTable) isCandidate() bool {
	if t.rank() != unnamedRank {
		return t.fitness() > unfit || t.rank() <= maxAuthorRank
	}
	// In many tables, a column such as "bot_id" is empty in some rows without saying who wrote them.
	namesBot := optionalNames[colBot].has(t.column) && t.roleOf("") == roleUser
	return t.fitness() > oneSide && !t.has(roleUnknown) && !namesBot
}

// bestRoles returns the roles of the column that best tells who wrote a row, or nil. It also returns the other candidates.
func (l *layout) bestRoles() (best *roleTable, others []*roleTable) {
	var recipient *roleTable
	for _, t := range l.roleCandidates() {
		switch {
		case t.column.describesRecipient() && t.fitness() != byDirection:
			recipient = cmp.Or(recipient, t)
		case best == nil:
			best = t
		default:
			others = append(others, t)
		}
	}
	if recipient == nil {
		return best, others
	}
	if best != nil && best.outranks(recipient) {
		return best, others
	}
	author := recipient.column
	if best != nil {
		recipientIsClearer := best.has(roleUnknown) && !recipient.has(roleUnknown)
		if !recipientIsClearer {
			author = best.column
		}
	}
	best, _ = l.sampleRolesWith(author, recipient.column)
	return best, others
}

// outranks reports whether t has a better name than other, and values that are at least as good.
func (t *roleTable) outranks(other *roleTable) bool {
	return t.fitness() >= other.fitness() && t.rank() < other.rank()
}

// describesRecipient reports whether c is about the other side of a message, like "recipient.role" or "replyTo.role".
func (c *column) describesRecipient() bool {
	return !c.outer && hasWord(c.name, "to", "recipient", "recipients", "receiver", "addressee", "target", "destination", "dest", "dst")
}

// warnAboutRoleColumn warns if the roles are derived from the recipients, or if an equally good column contradicts them.
func (l *layout) warnAboutRoleColumn(others []*roleTable) {
	if l.roles.column == l.roles.recipient {
		l.warn("Column %s names the recipient of each message, so the other side counts as its author. "+
			"Add --column role=NAME if a column names the author.", display(l.roles.column.name))
	}
	for _, other := range others {
		if other.fitness() < l.roles.fitness() {
			continue
		}
		if l.rolesDisagree(other) {
			l.warnAboutTie(colRole, other.column)
			return
		}
	}
}

func (l *layout) rolesDisagree(other *roleTable) bool {
	for _, row := range l.sample {
		a := l.roles.roleIn(row)
		b := other.roleIn(row)
		if a == b || !a.writes() || !b.writes() {
			continue
		}
		// A column with a vaguer name often does not tell the bot from a human agent.
		if a == roleUser || b == roleUser || other.rank() == l.roles.rank() {
			return true
		}
	}
	return false
}
