package metric

// This file removes the series of label values that have given up their slot in a [LabelLimit].
//
// The counts of a removed series move to a second family with the same definition, in which the
// retired value is replaced with Other. That family is never exposed to Prometheus, where the
// moved counts would look like new events. It only keeps the all-time totals complete.

// Retiring is a Family whose series can be removed. Removing a series changes the indexes of
// others, which [Pairs.Removals] reveals.
type Retiring interface {
	Family
	Retired() Stateful // returns the counts of the removed series
}

// seriesValues is implemented by each type of family with free-form labels. V is the type itself.
type seriesValues[V any] interface {
	labelIndex() *freeFormFamily
	// absorb adds the value of series k of another family to series i, which may be new.
	absorb(i int, from V, k int)
	// removeValue replaces the value of series i with the last value, and drops the last value.
	removeValue(i int)
}

// followLimits makes the family live give up the series of every value that one of the limits retires.
func followLimits[V seriesValues[V]](live, retired V, limits []*LabelLimit) {
	for _, l := range limits {
		bound := boundLimit{l, l.positions(live.labelIndex().def)}
		l.followers = append(l.followers, func(a admittedKey, _ int64) {
			if live.labelIndex().pairs.keepRetired {
				return
			}
			moveSeries(retired, retired, bound, a) // series that were removed because of another label
			moveSeries(live, retired, bound, a)
		})
	}
}

// OnRetire registers a function that removes the series of a retired value. It is called for every pair if the limit
// is not per pair, and never after [Pairs.KeepRetiredSeries].
func (l *LabelLimit) OnRetire(pairs *Pairs, remove func(p Pair, value string)) {
	l.followers = append(l.followers, func(a admittedKey, _ int64) {
		switch {
		case pairs.keepRetired:
		case l.perPair:
			remove(a.pair, a.a)
		default:
			for p := range Pair(pairs.Len()) {
				remove(p, a.a)
			}
		}
	})
}

// moveSeries removes the series with the label value a from one family, and adds their counts to
// the series of another family that have Other in place of a. The two families may be the same.
func moveSeries[V seriesValues[V]](from, to V, l boundLimit, a admittedKey) {
	source := from.labelIndex()
	target := to.labelIndex()
	for _, k := range source.seriesWith(l, a) {
		key := source.keys[k]
		for _, i := range l.positions {
			key.values[i] = Other
		}
		i, ok := target.index[key]
		if !ok {
			i = uint32(target.add(key, 0))
		}
		to.absorb(int(i), from, k)
		from.removeValue(k)
		source.remove(k)
	}
}

func (o *freeFormFamily) labelIndex() *freeFormFamily { return o }

// remove removes the labels of series i. The last series takes its index.
func (o *freeFormFamily) remove(i int) {
	last := len(o.keys) - 1
	for x := range o.byValue {
		o.byValue[x].delete(&o.keys[i], i)
		if i != last {
			o.byValue[x].delete(&o.keys[last], last)
			o.byValue[x].add(&o.keys[last], i)
		}
	}
	o.index[o.keys[last]] = uint32(i)
	delete(o.index, o.keys[i])
	o.keys = swapRemove(o.keys, i)
	o.start = swapRemove(o.start, i)
	o.pairs.seriesRemoved()
}

// swapRemove replaces element i with the last element, and returns the shortened list.
func swapRemove[T any](list []T, i int) []T {
	last := len(list) - 1
	list[i] = list[last]
	clear(list[last:])
	return list[:last]
}
