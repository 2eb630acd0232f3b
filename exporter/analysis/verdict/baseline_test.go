package verdict

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
)

// baselineOf returns days with the given logarithms of a cost, newest first. The sampling error of a day is 0.06, which makes 0.1
// together with the default variation between days.
func baselineOf(logarithms ...float64) baseline {
	b := baseline{k: &kpi{scale: logarithmic{}}}
	for i, z := range logarithms {
		p := &period{days: i + 1}
		p.From = releaseTime.AddDate(0, 0, -p.days)
		b.days = append(b.days, measurement{period: p, value: math.Exp(z), n: 1 / (0.06 * 0.06)})
	}
	return b
}

func TestTypicalDaysLeaveOutIncidentsAndOutdatedDays(t *testing.T) {
	for name, c := range map[string]struct {
		days     []float64
		weekend  float64 // of the oldest day
		release  int     // days ago
		lowIsBad bool
		want     []int
	}{
		"within three deviations": {days: []float64{0, 0.29, 0}, want: []int{1, 2, 3}},
		"incident":                {days: []float64{0, 0.31, 0}, want: []int{1, 3}},
		"erratic days":            {days: []float64{0, 1, -1, 4.4, -4.5}, want: []int{1, 2, 3, 4}},
		"one good day":            {days: []float64{-1, 0, 0}, want: []int{2, 3}},
		"two good days":           {days: []float64{-1, -1, 0, 0, 0}, want: []int{1, 2}},
		"two bad days":            {days: []float64{1, 1, 0, 0, 0}, want: []int{3, 4, 5}},
		"two bad low days":        {days: []float64{-1, -1, 0, 0, 0}, lowIsBad: true, want: []int{3, 4, 5}},
		"three bad days":          {days: []float64{1, 1, 1, 0, 0, 0, 0}, want: []int{1, 2, 3}},
		"old incident":            {days: []float64{0, 0, 0, 1, 0}, want: []int{1, 2, 3, 5}},
		"different weekend":       {days: []float64{0, 0.36}, weekend: 0.3, want: []int{1}},
		"similar weekend":         {days: []float64{0, 0.35}, weekend: 1, want: []int{1, 2}},
		"mostly a working day":    {days: []float64{0, 1}, weekend: 0.29, want: []int{1, 2}},
		"release with an effect":  {days: []float64{1.31, 1, 1}, release: 1, want: []int{1}},
		"release without one":     {days: []float64{1.29, 1, 1}, release: 1, want: []int{1, 2, 3}},
	} {
		b := baselineOf(c.days...)
		b.k.LowIsBad = c.lowIsBad
		b.days[len(b.days)-1].weekend = c.weekend
		var got []int
		for _, m := range b.typical(&period{}, releaseTime.AddDate(0, 0, -c.release)).days {
			got = append(got, m.days)
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestDayWithFewChatsIsNoIncident(t *testing.T) {
	b := baselineOf(0, 1.4, 0)
	b.days[1].n = 4
	assert.Len(t, b.typical(&period{}, releaseTime).days, 3)
}

func TestDailyVarianceCountsTheDefaultAsOneDay(t *testing.T) {
	assert.InDelta(t, 0.08*0.08, baselineOf(1).dailyVariance(), 1e-12)
	assert.InDelta(t, (0.08*0.08+2*0.2*0.2-2*0.06*0.06)/3, baselineOf(0.8, 1, 1.2).dailyVariance(), 1e-12)
	assert.InDelta(t, 0.02*0.02, baselineOf(1, 1, 1).dailyVariance(), 1e-12, "the floor")
}

func TestMiddleDayIsTheBetterOfTwo(t *testing.T) {
	b := baselineOf(3, 1, 4, 2)
	assert.Equal(t, 4, b.middle().days[0].days)
	b.k.LowIsBad = true
	assert.Equal(t, 1, b.middle().days[0].days)
}

func TestScalesFollowTheirFormulas(t *testing.T) {
	stars := proportion{1, 5}
	for name, c := range map[string]struct{ want, got float64 }{
		"severe score":           {0.6, stars.severe(4)},
		"severe amount":          {7, logarithmic{}.severe(7)},
		"severe count":           {40, frequency{}.severe(100)},
		"lowest score":           {1, stars.clamp(0)},
		"highest score":          {5, stars.clamp(6)},
		"lowest amount":          {0, logarithmic{}.clamp(-1)},
		"count below zero":       {-0.375, frequency{}.from(-2, 1)},
		"score above the top":    {5.15, stars.from(2, 10)},
		"score below the bottom": {0.85, stars.from(-1, 10)},
		"size by variance":       {30, stars.size(&measurement{value: 4, users: 20, total: 25, variance: 0.1})},
		"size with rare lows":    {19, stars.size(&measurement{value: 4, users: 19, total: 25, variance: 0.1})},
		"size with rare highs":   {19, stars.size(&measurement{value: 2, users: 19, total: 25, variance: 0.1})},
		"least size":             {20, stars.size(&measurement{value: 4, users: 20, total: 25, variance: 1})},
		"greatest size":          {100, stars.size(&measurement{value: 4, users: 20, total: 25})},
		"median of two":          {2.5, median([]float64{9, 2, 1, 3})},
		"median of nothing":      {0, median(nil)},
	} {
		assert.InDelta(t, c.want, c.got, 1e-9, name)
	}
}
