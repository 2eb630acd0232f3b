package reference

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var pairOfLabel = regexp.MustCompile(`\w+="(?:[^"\\]|\\.)*"`)

// Page reads series in the text format. Those that are 0 are left out, and so are metrics of which the wanted series have none: they have
// no rules.
func Page(text string, wanted map[string]float64) map[string]float64 {
	ruled, all := map[string]bool{}, map[string]float64{}
	for id := range wanted {
		ruled[nameOf(id)] = true
	}
	for line := range strings.Lines(text) {
		i := strings.LastIndexByte(line, ' ')
		if i < 0 || line[0] == '#' || !ruled[nameOf(line[:i])] {
			continue
		}
		id, value := line[:i], strings.TrimSpace(line[i:])
		if name := nameOf(id); name != id {
			pairs := pairOfLabel.FindAllString(id[len(name):], -1)
			slices.Sort(pairs)
			id = name + "{" + strings.Join(pairs, ",") + "}"
		}
		if v, err := strconv.ParseFloat(value, 64); err != nil || v != 0 {
			all[id] = v
		}
	}
	return all
}

func nameOf(id string) string {
	name, _, _ := strings.Cut(id, "{")
	return name
}
