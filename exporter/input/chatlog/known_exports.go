package chatlog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/exports"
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
		if !ok || l.given[m] {
			continue
		}
		if err := l.assign(m, name); err != nil {
			return err
		}
	}
	return nil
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
