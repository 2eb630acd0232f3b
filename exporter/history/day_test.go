package history

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

func TestVisitsAndRatingsKeepTheirTimes(t *testing.T) {
	d := Day{Label: Label{Date: 20000}}
	for _, v := range []session.Visit{{Date: 20000, Previous: session.Never}, {Date: 20002, Previous: 20001}, {Date: 19990, Previous: 19000}} {
		group, date, previous := d.Visit(Point{cell: d.visitCell(7, &v)})
		assert.Equal(t, []any{7, v.Date, v.Previous}, []any{group, date, previous})
	}
	for step, cameBack := range map[Step]bool{19990 * 96: false, 20001*96 + 50: true} {
		rating := session.BadRating{CameBack: cameBack, At: (step + 1).Start()}
		group, gotCameBack, at := d.BadRating(Point{cell: d.badRatingCell(3, &rating)})
		assert.Equal(t, []any{3, cameBack, step}, []any{group, gotCameBack, at})
	}
	assert.Equal(t, groupCell(1, 0, numberMask), groupCell(1, -1, numberMask+1))
}

func TestValuesAreExactToABillionth(t *testing.T) {
	for number, want := range map[float64]Value{2.3: {2, 3e8, 7}, -1.25: {-1, -25e7, 7}, 1e30: {1 << 62, 0, 7}, -1e30: {-1 << 62, 0, 7}} {
		assert.Equal(t, want, valueOf(number, 7))
	}
	sum := Value{2, 35e8, 7}
	assert.InDelta(t, 5.5, sum.Number(), 0)
	assert.EqualValues(t, 7, sum.Count())
	assert.Equal(t, Value{4, 0, 0}, Integer(4))
}

func TestStallsAreMergedAndLimited(t *testing.T) {
	const m = int64(time.Minute)
	var s Stalls
	for _, r := range []Range{{0, 9 * m}, {m, 2 * m}, {5 * m, 9 * m}, {4 * m, 9 * m}, {9 * m, 11 * m}, {12 * m, 13*m + 1}} {
		s.Observe(&session.Fact{Stored: r.From, Clock: r.To})
	}
	require.Equal(t, Stalls{{4 * m, 11 * m}, {12 * m, 13*m + 1}}, s)
	for i := int64(2); i <= 100; i++ {
		s.Observe(&session.Fact{Stored: 10 * i * m, Clock: (10*i + 2) * m})
	}
	require.Equal(t, Stalls{{990 * m, 1002 * m}}, s[99:])
}

func TestReleasesAreDeduplicatedAndLimited(t *testing.T) {
	const gap = int64(10 * time.Minute)
	var d Day
	releases := []Release{{"shop", 5 * gap}, {"bank", 5 * gap}, {"shop", 4 * gap}, {"shop", 6*gap - 1}}
	for _, r := range releases {
		d.addRelease(r.Bot, r.At)
	}
	require.Equal(t, releases[:3], d.Releases)
	for bot := range 200 {
		d.addRelease(strconv.Itoa(bot), 0)
	}
	require.Len(t, d.Releases, 200)
}
