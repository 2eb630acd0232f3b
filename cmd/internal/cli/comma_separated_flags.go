package cli

import (
	"slices"
	"strings"
)

// SplitList splits the values of a repeatable flag at commas, because Helm charts and Kubernetes
// operators pass a list in a single variable. If there are no items, it returns one empty string so
// that validation fails. Returning an empty list would be dangerous, because an empty list of
// subjects selects the whole stream.
func SplitList(values []string) (out []string) {
	for _, v := range values {
		for part := range strings.SplitSeq(v, ",") {
			part = strings.TrimSpace(part)
			if part != "" {
				out = append(out, part)
			}
		}
	}
	if out == nil {
		return []string{""}
	}
	return out
}

// SplitNames is like SplitList, but returns no items if all values are empty.
func SplitNames(values []string) []string {
	return slices.DeleteFunc(SplitList(values), func(name string) bool { return name == "" })
}
