package reference

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// labels holds the labels of one series, excluding le.
type labels map[string]string

// series maps each sample's name and labels, written as in the Prometheus text format, to its
// value.
type series map[string]float64

func (s series) add(name string, l labels, n float64) { s[key(name, l)] += n }

// remove removes all series that have the given labels, and whose names have the prefix.
func (s series) remove(prefix string, l labels) {
	maps.DeleteFunc(s, func(id string, _ float64) bool {
		for name, value := range l {
			if text := name + `="` + escaper.Replace(value) + `"`; !strings.Contains(id, "{"+text) && !strings.Contains(id, ","+text) {
				return false
			}
		}
		return strings.HasPrefix(id, prefix)
	})
}

// observe adds an observation to a histogram.
func (s series) observe(name string, l labels, value float64) {
	for _, bound := range upperBounds(name) {
		if value <= bound {
			s.add(name+"_bucket", withBound(l, bound), 1)
		}
	}
	s.add(name+"_sum", l, value)
	s.add(name+"_count", l, 1)
}

func withBound(l labels, bound float64) labels {
	all := maps.Clone(l)
	all["le"] = "+Inf"
	if !math.IsInf(bound, 1) {
		all["le"] = strconv.FormatFloat(bound, 'g', -1, 64)
	}
	return all
}

var (
	waits = []float64{5, 15, 30, 60, 120, 300, 600, 1800, 3600}
)

// buckets lists the upper bounds of each histogram's buckets, excluding +Inf.
var buckets = map[string][]float64{
	"bot_user_messages":                   {1, 2, 3, 5, 8, 13, 21, 34, 55, 100},
	"bot_chat_duration_seconds":           {0, 10, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200},
	"bot_chat_user_messages":              {0, 1, 2, 3, 5, 8, 13, 21, 34, 55, 100},
	"bot_response_seconds":                {0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60},
	"bot_handover_wait_seconds":           waits,
	"bot_handover_first_response_seconds": waits,
	"bot_csat_score":                      {1, 2, 3, 4, 5},
	"bot_event_delay_seconds":             {0.1, 1, 10, 60, 300, 1800, 3600, 21600, 86400},
}

func upperBounds(name string) []float64 {
	return append(slices.Clone(buckets[name]), math.Inf(1))
}

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

func key(name string, l labels) string {
	if len(l) == 0 {
		return name
	}
	parts := []string{}
	for _, label := range slices.Sorted(maps.Keys(l)) {
		parts = append(parts, label+`="`+escaper.Replace(l[label])+`"`)
	}
	return name + "{" + strings.Join(parts, ",") + "}"
}
