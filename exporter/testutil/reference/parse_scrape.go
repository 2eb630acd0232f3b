package reference

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var labelPattern = regexp.MustCompile(`\w+="(?:[^"\\]|\\.)*"`)

// ParseScrape parses a response in the Prometheus text format for comparison with the second
// argument, the result of [Compute]. It omits series whose value is 0. It also omits metrics whose
// names do not occur in that result, because the reference does not implement every metric.
func ParseScrape(text string, wanted map[string]float64) map[string]float64 {
	implemented := map[string]bool{}
	all := map[string]float64{}
	for id := range wanted {
		implemented[nameOf(id)] = true
	}
	for line := range strings.Lines(text) {
		i := strings.LastIndexByte(line, ' ')
		if i < 0 || line[0] == '#' || !implemented[nameOf(line[:i])] {
			continue
		}
		id := line[:i]
		value := strings.TrimSpace(line[i:])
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
