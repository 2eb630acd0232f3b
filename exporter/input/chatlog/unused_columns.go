package chatlog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// unusedColumns returns the columns that have values but no meaning. Nested keys come last.
func (l *layout) unusedColumns() []*column {
	used := map[*column]bool{}
	for _, c := range slices.Concat(slices.Concat(l.of[:]...), l.media, l.toolCalls) {
		used[c] = true
	}
	for _, c := range l.kinds {
		used[c.column] = true
	}
	var unused []*column
	for _, c := range l.columns {
		hasValues := c.filled() || c.span.count > 0
		if hasValues && !used[c] && c.name != rows.ChatNumber {
			unused = append(unused, c)
		}
	}
	slices.SortStableFunc(unused, func(a, b *column) int { return cmp.Compare(len(a.keys), len(b.keys)) })
	return unused
}

// publicNames returns the distinct names of columns, without the parts that could be message text or an ID.
func publicNames(columns []*column) []string {
	var names []string
	seen := map[string]bool{}
	for _, c := range columns {
		name := c.publicName()
		if !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	return names
}

// publicName returns the name of c for a report. JSON objects can have IDs as keys, so it replaces such nested keys with a star.
func (c *column) publicName() string {
	if c.nameMayBeText() {
		return c.number()
	}
	keys := strings.Split(c.name, ".")
	for i := 1; i < len(keys); i++ {
		if mayBePersonal(keys[i]) || strings.ContainsAny(c.name, "@ ") {
			return strings.Join(keys[:i], ".") + ".*"
		}
	}
	return c.name
}

const failedAnswers = "the questions that the bot failed to answer"

// markedBy says what a column must mark to have a meaning. Its name does not prove that.
var markedBy = map[meaning]string{
	colHandover: "the chats that were passed to a human agent",
	colFallback: failedAnswers,
	colIntent:   failedAnswers,
	colKind:     "rows that nobody wrote as a message",
}

// warnAboutUnusedOutcomes warns if a column that was not recognized appears to mark handovers or fallbacks. Without them, the
// containment rate is too high. The argument holds the rows of the sample that count as messages.
func (s *scanner) warnAboutUnusedOutcomes(messages []rows.Row) {
	candidates := s.unusedColumns()
	for _, c := range s.kinds {
		candidates = append(candidates, c.column)
	}
	suggest := func(m meaning, what string, matches func(*column) bool) {
		keep := ""
		if m == colHandover && s.recordsHandovers() {
			keep = s.column(m).name // without it, a handover rate of 0% would become unknown
		}
		if i := slices.IndexFunc(candidates, matches); i >= 0 {
			s.warn("Column %s appears to mark %s, which are not counted. Add %s if it marks %s, or %s if it does not.",
				display(candidates[i].name), what, columnFlag(m, candidates[i]), markedBy[m], flagFor(m, keep))
		}
	}
	if !s.given[colHandover] && !s.marksHandovers() {
		candidates = slices.Concat(candidates, s.of[colIntent])
		suggest(colHandover, "handovers", func(c *column) bool {
			// In a column of kinds, --role only says that a kind is a message.
			if !kindNames.has(c) && slices.ContainsFunc(c.values, s.isGivenHandover) {
				return true
			}
			return c.hasLabel(isHandoverWord) ||
				c.isFlagNamed("escalat", "handover", "handoff", "takeover", "takenover", "transferred", "needshuman", "tohuman")
		})
	}
	isSettled := func(m meaning) bool { return s.given[m] || s.filled[m] || s.exportLacks(m) }
	if !isSettled(colFallback) && !isSettled(colIntent) {
		suggest(colIntent, "fallbacks", func(c *column) bool { return c.hasLabel(isFallbackIntent) && !hasWord(c.name, "model", "provider") })
		suggest(colFallback, "fallbacks", func(c *column) bool {
			// A flag that only traces have describes a step of the bot rather than its answer.
			return c.isFlagNamed("fallback") && slices.ContainsFunc(messages, func(row rows.Row) bool { return c.cell(row) != "" })
		})
	}
}

// hasLabel reports whether a short value in the sample passes the test.
func (c *column) hasLabel(test func(string) bool) bool {
	return slices.ContainsFunc(c.values, func(v string) bool { return len(v) <= maxKindBytes && !looksLikeSentence(v) && test(v) })
}

// isFlagNamed reports whether c is true in some rows and false in others, and has one of the parts in its name.
func (c *column) isFlagNamed(parts ...string) bool {
	isNamed := slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(c.keys[0], part) })
	return isNamed && c.mostly(isBool) && c.varies()
}
