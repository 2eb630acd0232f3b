package metric

import (
	"maps"
	"slices"
)

// seriesByValue indexes the series of a family by the value that they have in one [LabelLimit], so
// that retiring a value does not require a scan of all series.
type seriesByValue struct {
	limit  boundLimit
	series map[admittedKey]map[int]struct{}
}

func (x *seriesByValue) add(k *seriesKey, i int) {
	a := x.limit.key(k, x.limit.positions)
	if x.series[a] == nil {
		x.series[a] = map[int]struct{}{}
	}
	x.series[a][i] = struct{}{}
}

func (x *seriesByValue) delete(k *seriesKey, i int) {
	a := x.limit.key(k, x.limit.positions)
	delete(x.series[a], i)
	if len(x.series[a]) == 0 {
		delete(x.series, a)
	}
}

// seriesWith returns the indexes of the series that have the value a of the limit l. They are in
// descending order, so that removing one series does not change the indexes that follow it. The
// index is built on first use, because most labels never reach their limit.
func (o *freeFormFamily) seriesWith(l boundLimit, a admittedKey) []int {
	at := slices.IndexFunc(o.byValue, func(x seriesByValue) bool { return x.limit.LabelLimit == l.LabelLimit })
	if at < 0 {
		at = len(o.byValue)
		o.byValue = append(o.byValue, seriesByValue{l, map[admittedKey]map[int]struct{}{}})
		for i := range o.keys {
			o.byValue[at].add(&o.keys[i], i)
		}
	}
	return slices.SortedFunc(maps.Keys(o.byValue[at].series[a]), func(i, k int) int { return k - i })
}
