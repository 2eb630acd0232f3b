package chatlog

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// assignAll applies all flags --column for one meaning. The last name wins, but the text, question and answer also use an earlier name
// that only other rows have, as in a log whose fields were renamed.
func (l *layout) assignAll(m meaning, names []string) error {
	last := names[len(names)-1]
	exists := func(name string) bool { return l.contentColumns(name) != nil }
	// chooseLayout expands the JSON in a cell only if assign fails.
	isInCell := !exists(last) && slices.ContainsFunc(l.columns, func(c *column) bool {
		return strings.HasPrefix(last, c.name+".") && c.count(rows.ResemblesJSON) > 0
	})
	if !m.isContent() || last == "" || isInCell || !slices.ContainsFunc(names, exists) {
		return l.assign(m, last)
	}
	l.given[m] = true
	for _, name := range slices.Backward(names) {
		columns := l.contentColumns(name)
		disagrees := slices.ContainsFunc(l.sample, func(row rows.Row) bool {
			earlier := anyCell(columns, row)
			later := anyCell(l.of[m], row)
			return earlier != "" && later != "" && earlier != later
		})
		if !disagrees {
			l.useParent(m, name) // the key may first occur after the sample
		}
	}
	return nil
}

// checkRepeatedColumns warns about each flag --column that a later flag overrides. It needs the columns of the whole table.
func (l *layout) checkRepeatedColumns(o Options) error {
	for m := range numMeanings {
		names := o.Columns[m.String()]
		if len(names) < 2 {
			continue
		}
		last := names[len(names)-1]
		if m.isContent() && l.contentColumns(last) == nil {
			return l.refuseMissing(m, last)
		}
		for _, name := range names[:len(names)-1] {
			if !slices.Contains(l.namesOf(m), name) {
				l.warn("%s is ignored, because the later %s cannot be combined with it. Remove it, or merge the columns in the file.",
					flagFor(m, name), flagFor(m, last))
			}
		}
	}
	return nil
}

// flagsToAdd returns the flags that add a column to each meaning, and keep its current columns.
func (l *layout) flagsToAdd(meanings ...meaning) string {
	var flags []string
	for _, m := range meanings {
		for _, name := range append(l.namesOf(m), "NAME") {
			flags = append(flags, flagFor(m, name))
		}
	}
	return strings.Join(flags, " ")
}
