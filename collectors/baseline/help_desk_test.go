package baseline

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
)

// officeDesk returns a desk that gets 20 requests an hour, and usually accepts 18 of them from 08:00 until 18:00. It has learned
// for two weeks, and then until an hour of the next days. The map has the acceptances of the hours that differ on those days.
func officeDesk(until int, accepted map[int]uint32) *Subject {
	s := new(Monitor).Add(&Spec{Scale: Rate, Tests: []Test{Collapse}, Presence: true, Queue: true}, "shop", "web")
	for hour := range learned + until + 1 {
		sum, differs := accepted[hour-learned]
		if !differs && hour%24 >= 8 && hour%24 < 18 {
			sum = 18
		}
		s.Learn(atHour(hour), 20, sum)
	}
	return s
}

func inHours(from, until int, accepted uint32) map[int]uint32 {
	hours := map[int]uint32{}
	for hour := from; hour < until; hour++ {
		hours[hour] = accepted
	}
	return hours
}

func TestLongWaitsAreExpectedOnlyAfterTheUsualClosure(t *testing.T) {
	for name, c := range map[string]struct {
		hour     int
		accepted map[int]uint32
		applies  bool
	}{
		"at night":                   {3, nil, false},
		"just after opening":         {9, nil, false},
		"slow in the first hour":     {8, map[int]uint32{8: 11}, true},
		"faster in the second hour":  {9, map[int]uint32{8: 11, 9: 25}, true},
		"slow in the second hour":    {9, map[int]uint32{9: 8}, true},
		"two hours after opening":    {10, nil, true},
		"catching up":                {13, inHours(8, 18, 40), false},
		"catching up for six hours":  {14, inHours(8, 18, 40), true},
		"too slow for the backlog":   {10, inHours(8, 18, 15), true},
		"after the clocks changed":   {10, map[int]uint32{8: 0, 9: 200}, false},
		"after opening 3 hours late": {11, map[int]uint32{8: 0, 9: 0, 10: 0, 11: 30}, true},
		"after an unreported outage": {16, map[int]uint32{15: 0, 16: 38}, true},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.applies, officeDesk(c.hour, c.accepted).ThresholdApplies(atHour(learned+c.hour)+30*oneMinute))
		})
	}
}

func TestRecentAcceptancesCoverOnlyOfficeHours(t *testing.T) {
	for name, c := range map[string]struct {
		hour     int
		accepted map[int]uint32
		want     float64
	}{
		"at night":                   {23, nil, 0.9},
		"closed at half past":        {23, map[int]uint32{17: 9}, 0.9},
		"on a holiday":               {23, inHours(8, 18, 0), 0.9},
		"closed for a week":          {hoursPerWeek, inHours(0, hoursPerWeek, 0), 0},
		"failed at noon":             {23, inHours(12, 18, 0), 0},
		"failed at noon yesterday":   {40, inHours(12, 48, 0), 0},
		"accepts hardly any all day": {23, inHours(8, 18, 2), 0.1},
		"works again":                {16, inHours(8, 13, 5), 0.9},
	} {
		t.Run(name, func(t *testing.T) {
			assert.InDelta(t, c.want, officeDesk(c.hour, c.accepted).Recent(atHour(learned+c.hour)), 1e-9)
		})
	}
}

func TestLastWeeksHolidayDoesNotExcuseAnOutage(t *testing.T) {
	accepted := inHours(-hoursPerWeek, -hoursPerWeek+24, 0)
	assert.InDelta(t, 0.9, officeDesk(23, accepted).Recent(atHour(learned+23)), 1e-9, "closed as usual")

	maps.Copy(accepted, inHours(12, 18, 0))
	assert.Zero(t, officeDesk(23, accepted).Recent(atHour(learned+23)), "failed at noon")
}
