package timetext

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOverlapKeepsTheTimeZoneAndIsNeverNegative(t *testing.T) {
	zone := time.FixedZone("", hour)
	hours := func(h [2]int64, zone *time.Location) TimeRange {
		return TimeRange{time.Unix(h[0]*hour, 0).In(zone), time.Unix(h[1]*hour, 0).In(zone)}
	}
	r := hours([2]int64{3, 6}, zone)
	for other, want := range map[[2]int64][2]int64{{1, 9}: {3, 6}, {4, 5}: {4, 5}, {1, 2}: {3, 3}, {7, 9}: {7, 7}} {
		assert.Equal(t, hours(want, zone).String(), r.Overlap(hours(other, time.UTC)).String())
	}
	assert.Equal(t, "from 1970-01-01 04:00 to 1970-01-01 07:00", r.String())
	assert.Equal(t, 2*time.Second, TimeRange{r.From, r.From.Add(1600 * time.Millisecond)}.Length())
}
