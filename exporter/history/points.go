package history

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// A list of points is sorted by cell and then by step, latest first. It is written column by column, because similar
// numbers compress better together:
//
//	totals  the number of cells, each cell as the difference from the cell before, and the total of each cell
//	steps   the number of points of each cell, each step as the difference from the step before, and the N of each point

// writePoints writes points whose steps are not after last.
func writePoints(totals, steps *codec.Writer, points []Point, last Step) {
	cells := groupByCell(points)
	totals.Uint(uint64(len(cells)))
	previous := uint64(0)
	for _, cell := range cells {
		totals.Uint(cell[0].cell - previous)
		previous = cell[0].cell
	}
	for _, cell := range cells {
		total := int64(0)
		for _, p := range cell {
			total += p.N
		}
		totals.Int(total)
		steps.Uint(uint64(len(cell)))
	}
	for _, cell := range cells {
		later := last
		for _, p := range cell {
			steps.Uint(uint64(later - p.Step))
			later = p.Step
		}
	}
	for _, cell := range cells {
		for _, p := range cell {
			steps.Int(p.N)
		}
	}
}

// groupByCell returns the points of each cell, in the order of the file. It merges the points that have the same cell
// and step, and drops those that change nothing.
func groupByCell(points []Point) (cells [][]Point) {
	type bucket struct {
		cell       uint64
		start, end int
	}
	var buckets []bucket
	indexes := map[uint64]int32{}
	bucketOf := make([]int32, len(points))
	for i, p := range points {
		index, ok := indexes[p.cell]
		if !ok {
			index = int32(len(buckets))
			indexes[p.cell] = index
			buckets = append(buckets, bucket{cell: p.cell})
		}
		bucketOf[i] = index
		buckets[index].end++
	}
	size := 0
	for i := range buckets {
		size += buckets[i].end
		buckets[i].start = size
		buckets[i].end = size
	}
	grouped := make([]Point, len(points))
	for i, p := range points { // a Recorder appends in the order of time, so filling backward leaves little to sort
		b := &buckets[bucketOf[i]]
		b.start--
		grouped[b.start] = p
	}
	slices.SortFunc(buckets, func(a, b bucket) int { return cmp.Compare(a.cell, b.cell) })
	for _, b := range buckets {
		if merged := mergeSteps(grouped[b.start:b.end]); len(merged) > 0 {
			cells = append(cells, merged)
		}
	}
	return cells
}

// mergeSteps reduces the points of one cell to one point for each step that has a change.
func mergeSteps(points []Point) []Point {
	slices.SortFunc(points, func(a, b Point) int { return cmp.Compare(b.Step, a.Step) })
	merged := points[:1]
	for _, p := range points[1:] {
		if last := &merged[len(merged)-1]; last.Step == p.Step {
			last.N += p.N
		} else {
			merged = append(merged, p)
		}
	}
	return slices.DeleteFunc(merged, func(p Point) bool { return p.N == 0 })
}

// maxStepsPerDay is more than any day has, even where a time zone has repeated a date.
const maxStepsPerDay = 256

// readPoints appends the output of writePoints to an empty list. If steps is nil, it appends only the total of each cell.
func readPoints(points []Point, totals, steps *codec.Reader, last Step) []Point {
	cell := uint64(0)
	for range totals.Len(2) {
		cell += totals.Uint()
		points = append(points, Point{cell: cell, Step: last})
	}
	for i := range points {
		points[i].N = totals.Int()
	}
	if steps == nil {
		return points
	}
	sizes := make([]int, len(points))
	for i := range sizes {
		sizes[i] = steps.Len(2)
	}
	var all []Point
	for i, size := range sizes {
		age := uint64(0)
		for range size {
			age += min(steps.Uint(), maxStepsPerDay)
			if age >= maxStepsPerDay || steps.Err() != nil {
				steps.Fail()
				return nil
			}
			all = append(all, Point{cell: points[i].cell, Step: last - Step(age)})
		}
	}
	for i := range all {
		all[i].N = steps.Int()
	}
	return all
}
