package report

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// segmentGrid returns the grid of segments, each of which has a containment rate and a number of engaged chats.
func segmentGrid(segments map[string][2]float64) *grid {
	g := &grid{}
	for _, m := range sharedCatalog() {
		if i := slices.IndexFunc(m.Breakdowns, isWorstFirst); i >= 0 {
			g.Breakdown = &m.Breakdowns[i]
		}
	}
	rate, cases := g.Ranking()
	for name, s := range segments {
		values := make([]float64, len(g.Columns))
		values[rate], values[cases] = s[0], s[1]
		g.rows = append(g.rows, gridRow{name, values})
	}
	g.sortWorstFirst()
	return g
}

// Each segment gets 30 more chats at the overall rate of 80%.
func TestSegmentsAreRankedByTheirBayesianAverage(t *testing.T) {
	var got []string
	for _, row := range segmentGrid(map[string][2]float64{
		"59.8%": {0.538, 100}, "60.0%": {0, 10}, "60.2%": {0.542, 100}, "68.6%": {0, 5}, "80.0%": {0.8, 1e6},
		"tiny and poor": {0, 4}, "tiny and good": {1, 3}, "no rate": {nan, 0},
	}).rows {
		got = append(got, row.item)
	}
	require.Equal(t, []string{"59.8%", "60.0%", "60.2%", "68.6%", "80.0%", "tiny and poor", "tiny and good", "no rate"}, got)
}

func TestOutlierIsFourDeviationsBelowAllOtherSegments(t *testing.T) {
	segments := map[string][2]float64{"a": {0.412, 1000}, "b": {0.48, 750}, "c": {0.56, 250}}
	require.Empty(t, segmentGrid(segments).outliers(3))
	segments["a"] = [2]float64{0.409, 1000}
	require.Equal(t, []Outlier{{Row: 0, Column: 2, Others: 0.5}}, segmentGrid(segments).outliers(1))
}

func TestNoteNamesThreeOutliers(t *testing.T) {
	table := Table{Title: "Segments", Columns: []TableColumn{{Name: "Segment"}, {Name: "Rate"}}}
	for i, want := range []string{
		"s0 (0% vs. 50.0%)", "s0 (0% vs. 50.0%) and s1 (1% vs. 60.0%)", "s0 (0% vs. 50.0%), s1 (1% vs. 60.0%) and s2 (2% vs. 70.0%)",
		"s0 (0% vs. 50.0%), s1 (1% vs. 60.0%), s2 (2% vs. 70.0%) and 1 more",
	} {
		table.Rows = append(table.Rows, []Cell{textCell(fmt.Sprint("s", i)), textCell(fmt.Sprint(i, "%"))})
		table.Outliers = append(table.Outliers, Outlier{i, 1, float64(5+i) / 10})
		assert.Equal(t, "The rate is significantly lower than in the other segments for "+want+".", table.outlierNote())
	}
}

func TestRankingNotesSayHowManyRowsAreShown(t *testing.T) {
	table := Table{Title: "Segments", allRows: 30}
	const order = "The worst segments come first. Small segments are ranked closer to the average, and tiny segments come last."
	assert.Equal(t, []string{order}, table.rankingNotes(30))
	assert.Equal(t, []string{order, "Showing the 10 worst segments out of 30."}, table.rankingNotes(10))

	table.unranked = true
	const bySize = "The largest segments come first, because their rates are unknown."
	assert.Equal(t, []string{bySize}, table.rankingNotes(30))
	assert.Equal(t, []string{bySize, "Showing the 10 largest segments out of 30."}, table.rankingNotes(10))
}
