package reference

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var labelPattern = regexp.MustCompile(`\w+="(?:[^"\\]|\\.)*"`)

// ParseScrape parses a scrape response in the Prometheus text format, so that it can be compared
// with the expected series from [Compute], which are the second argument. It omits series whose
// value is 0. It also omits metrics that are not among the expected series, because the reference
// does not implement them.
func ParseScrape(text string, wanted map[string]float64) map[string]float64 {
	implemented, all := map[string]bool{}, map[string]float64{}
	for id := range wanted {
		implemented[nameOf(id)] = true
	}
	for line := range strings.Lines(text) {
		i := strings.LastIndexByte(line, ' ')
		if i < 0 || line[0] == '#' || !implemented[nameOf(line[:i])] {
			continue
		}
		id, value := line[:i], strings.TrimSpace(line[i:])
		if name := nameOf(id); name != id {
			pairs := labelPattern.FindAllString(id[len(name):], -1)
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
