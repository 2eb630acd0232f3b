package history

import (
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// eventFields has the field that counts the events, for each counter and histogram with a bot and a channel.
var eventFields = sync.OnceValue(func() map[string]Field {
	byName := map[string]Field{}
	for _, m := range collectors.Catalog() {
		for _, def := range m.Defs {
			switch {
			case !def.PerPair():
			case def.Type == metric.TypeCounter:
				byName[def.Name] = whole
			case def.Type == metric.TypeHistogram:
				byName[def.Name] = observations
			}
		}
	}
	return byName
})

// pairTally adds up the steps that r touches, by metric, bot and channel. These are too many series for stepTallies.
func pairTally(files []File, r Range) tally {
	sum := tally{}
	var decoder Decoder
	for _, f := range overlapping(files, r) {
		day, err := decoder.Decode(f, true)
		if err != nil { // comparison.read doubts this time
			continue
		}
		values := make([]Value, len(day.Series))
		for _, p := range day.Changes {
			if series, field := p.Series(); r.touches(p.Step) {
				values[series][field] += p.N
			}
		}
		for i, series := range day.Series {
			name, labels := SplitSeries(series)
			if field, ok := eventFields()[name]; ok && len(labels) >= 2 {
				sum[name+labelSeparator+pairKey(labels[0], labels[1])] += values[i][field]
			}
		}
	}
	return sum
}
