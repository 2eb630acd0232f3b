package history

import "slices"

// part is a file, or a piece of it. A file can be cut between two steps, and anywhere in a step in which it counted nothing.
type part struct {
	Range
	source *File
	day    *Day // the whole source; nil if it has a newer format, and so cannot be cut
}

// without returns the pieces of p that are needed in addition to the other parts.
func (p part) without(others []part) (pieces []part) {
	for _, covered := range coveredBy(others) {
		cut := p.removable(covered)
		if cut.isEmpty() {
			continue
		}
		if p.From < cut.From {
			pieces = append(pieces, part{Range{p.From, cut.From}, p.source, p.day})
		}
		p.From = cut.To
	}
	if !p.isEmpty() {
		pieces = append(pieces, p)
	}
	return pieces
}

// coveredBy returns the ranges of the parts in order. It joins the ranges that meet exactly, but not the ranges that
// overlap, because the counts of a shared step cannot be added up.
func coveredBy(parts []part) (ranges []Range) {
	var files []File
	for _, p := range parts {
		files = append(files, File{Label: Label{Range: p.Range}})
	}
	for _, f := range Select(files) {
		if last := len(ranges) - 1; last >= 0 && ranges[last].To == f.From {
			ranges[last].To = f.To
		} else {
			ranges = append(ranges, f.Range)
		}
	}
	return ranges
}

// removable returns the longest range within r that can be cut out of p. It may be empty.
func (p part) removable(r Range) Range {
	r = Range{max(r.From, p.From), min(r.To, p.To)}
	if r == p.Range {
		return r
	}
	if r.isEmpty() || p.day == nil {
		return Range{}
	}
	if !p.canCutAt(r.From) {
		r.From = addUpTo(stepOf(r.From).Start(), Resolution)
	}
	if !p.canCutAt(r.To) {
		r.To = stepOf(r.To).Start()
	}
	return r
}

func (p part) canCutAt(at int64) bool {
	if at == p.From || at == p.To || at%int64(Resolution) == 0 {
		return true
	}
	isLevel := p.day.seriesOf(levelMetrics())
	return !slices.ContainsFunc(p.day.Changes, func(change Point) bool {
		series, _ := change.Series()
		return change.Step == stepOf(at) && !isLevel[series]
	})
}

// file returns p as a file of its own.
func (p part) file() File {
	if p.Range == p.source.Range {
		return *p.source
	}
	isOutside := func(point Point) bool { return !p.touches(point.Step) }
	d := *p.day
	d.Range = p.Range
	d.Changes = slices.DeleteFunc(p.changesWithInitialLevels(), isOutside)
	d.KeepGroupPoints(p.touches)
	d.Releases = slices.DeleteFunc(slices.Clone(d.Releases), func(r Release) bool { return !p.owns(r.At) })
	d.Stalls = slices.DeleteFunc(slices.Clone(d.Stalls), func(stall Range) bool { return !p.owns(stall.To) })
	return d.file()
}

// changesWithInitialLevels moves the earlier changes of the levels to the first step of p, because each file starts from 0.
func (p part) changesWithInitialLevels() []Point {
	isLevel := p.day.seriesOf(levelMetrics())
	changes := slices.Clone(p.day.Changes)
	for i, change := range changes {
		if series, _ := change.Series(); isLevel[series] {
			changes[i].Step = max(change.Step, stepOf(p.From+1))
		}
	}
	return changes
}

// owns reports whether p is the piece of its source that is nearest to the given time.
func (p part) owns(at int64) bool {
	at = min(max(at, p.source.From+1), p.source.To)
	return p.From < at && at <= p.To
}
