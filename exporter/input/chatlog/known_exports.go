package chatlog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/exports"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// findExport recognizes a known export by its columns, and chooses the columns that its rules name and the flags do not.
func (l *layout) findExport() error {
	isMissing := func(name string) bool { return l.lookUp(name) == nil }
	i := slices.IndexFunc(exports.Known, func(e exports.Export) bool {
		return len(e.HasColumns) > 0 && !slices.ContainsFunc(e.HasColumns, isMissing)
	})
	if i < 0 {
		return nil
	}
	l.export = exports.Known[i]
	_, choosesRole := l.export.Columns[colRole.String()]
	if choosesRole && l.hasOwnAuthors() {
		return nil
	}
	for m := range numMeanings {
		name, ok := l.export.Columns[m.String()]
		if !ok || l.given[m] || l.exportLacks(m) {
			continue
		}
		if err := l.assign(m, name); err != nil {
			return err
		}
	}
	return nil
}

// exportLacks reports whether a known export has keys that only resemble the optional meaning m.
func (l *layout) exportLacks(m meaning) bool {
	name, ok := l.export.Columns[m.String()]
	return ok && name == "" && optionalNames[m] != nil
}

// isDiagnosticID reports whether c is a nested ID that only resembles the meaning m in a known export, and that no message has.
func (l *layout) isDiagnosticID(m meaning, c *column) bool {
	isNestedID := !c.outer && len(c.keys) > 1 && strings.HasSuffix(c.keys[0], "id")
	if !l.exportLacks(m) || !isNestedID {
		return false
	}
	for name, kinds := range l.export.Messages {
		kind := l.lookUp(name)
		inMessage := func(row rows.Row) bool { return c.cell(row) != "" && slices.Contains(kinds, roleKey(kind.cell(row))) }
		if slices.ContainsFunc(l.sample, inMessage) {
			return false
		}
	}
	return true
}

// hasOwnAuthors reports whether the flags or the general rules tell who wrote each message.
func (l *layout) hasOwnAuthors() bool {
	if l.given[colRole] || l.given[colQuestion] || l.given[colAnswer] {
		return true
	}
	return slices.ContainsFunc(l.roleCandidates(), func(t *roleTable) bool { return t.has(roleUser) })
}

// roleInExport returns the role that a known export gives to a value of column c, or roleUnknown. The set seen holds the keys of all
// values of the column.
func roleInExport(c *column, key string, seen map[string]bool) role {
	occurs := func(value string) bool { return seen[value] }
	isAbsent := func(value string) bool { return !seen[value] }
	for i := range exports.Known {
		for _, rule := range exports.Known[i].Roles {
			isOtherColumn := rule.Column != "" && rule.Column != c.keys[0]
			if isOtherColumn || slices.ContainsFunc(rule.Has, isAbsent) || slices.ContainsFunc(rule.Lacks, occurs) {
				continue
			}
			if name := cmp.Or(rule.Values[key], rule.Values[anyOther]); name != "" {
				return role(slices.Index(roleWords, name))
			}
		}
	}
	return roleUnknown
}

// wordsOfExports joins one list of words from each known export.
func wordsOfExports(list func(exports.Export) string) string {
	var all []string
	for i := range exports.Known {
		all = append(all, list(exports.Known[i]))
	}
	return strings.Join(all, " ")
}

func isButtonInExport(kind string) bool {
	return slices.ContainsFunc(exports.Known, func(e exports.Export) bool {
		return e.ButtonPrefix != "" && strings.HasPrefix(kind, e.ButtonPrefix)
	})
}
