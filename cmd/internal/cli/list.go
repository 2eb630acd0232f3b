package cli

import "strings"

// SplitList returns the values of a repeatable flag, each of which may hold several with commas between them, as charts and
// operators hand over lists in one variable. Where there are none it returns an empty one, which every check refuses: no
// subjects at all would mean the whole stream.
func SplitList(values []string) (out []string) {
	for _, v := range values {
		for part := range strings.SplitSeq(v, ",") {
			if part = strings.TrimSpace(part); part != "" {
				out = append(out, part)
			}
		}
	}
	if out == nil {
		return []string{""}
	}
	return out
}
