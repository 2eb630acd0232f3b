package expose

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// Families returns the snapshot's metrics, for callers that need the values rather than a rendered
// response. A metric appears twice if it has retired label values (see
// collectors.Set.RetiredFamilies), so that the sum of all series is the all-time total.
func (c *Snapshot) Families() []metric.Family {
	list := make([]metric.Family, 0, len(c.families))
	for i := range c.families {
		t := snapshotFamily{c, &c.families[i]}
		switch {
		case t.retired && t.Len() == 0:
		case t.def.Type == metric.TypeHistogram:
			list = append(list, snapshotHistograms{t})
		default:
			list = append(list, snapshotScalars{t})
		}
	}
	return list
}

// snapshotFamily is an immutable view of one metric family in a Snapshot.
type snapshotFamily struct {
	snapshot *Snapshot
	*familyValues
}

func (f snapshotFamily) Def() *metric.Def { return f.def }
func (f snapshotFamily) Len() int         { return len(f.order) }

func (f snapshotFamily) Labels(dst []string, i int) []string {
	at := len(dst)
	ownLabels := len(f.def.Labels)
	dst = append(dst, make([]string, ownLabels)...)
	ids, _ := f.row(uint32(i))
	for k, id := range ids {
		if position := f.positions[k]; position < ownLabels { // skip the constant labels, which follow the family's own labels
			dst[at+position] = f.snapshot.labelValues[id]
		}
	}
	return dst
}

func (f snapshotFamily) Start(i int) int64 {
	_, origin := f.row(uint32(i))
	return origin.start
}

type snapshotScalars struct{ snapshotFamily }

func (f snapshotScalars) Read(dst []float64, _ int64) []float64 { return append(dst, f.values...) }

type snapshotHistograms struct{ snapshotFamily }

func (f snapshotHistograms) Read(i int, dst *metric.HistogramValue) { *dst = f.hist(uint32(i)) }
func (f snapshotHistograms) Count(i int) uint64                     { return f.hist(uint32(i)).Count }
