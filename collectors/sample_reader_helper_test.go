package collectors

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// sampleReader reads the samples of a Set at its current stream time.
type sampleReader struct{ *Set }

func (n sampleReader) each(d *metric.Def, suffix string, f func(labels []string, v float64)) {
	for _, family := range n.Families() {
		if family.Def() == d {
			for _, s := range samples(family, n.Clock()) {
				if s.name == d.Name+suffix {
					f(s.labels, s.value)
				}
			}
		}
	}
}

func (n sampleReader) Sum(d *metric.Def, labels ...string) (sum float64) {
	n.each(d, "", func(have []string, v float64) {
		for i := 0; i < len(labels); i += 2 {
			if !slices.Contains(have, labels[i]+`="`+escape(labels[i+1])+`"`) {
				return
			}
		}
		sum += v
	})
	return sum
}
