package baseline

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
)

// officeDesk returns a desk that gets 20 requests an hour, and usually accepts 18 of them from 08:00 until 18:00. It has learned
// for the hours of its history, and then until an hour of the next days. The map has the acceptances of the hours that differ.
func officeDesk(history, until int, accepted map[int]uint32) *Subject {
	s := new(Monitor).Add(&Spec{Scale: Rate, Tests: []Test{Collapse}, Presence: true, Queue: true}, "shop", "web")
	for hour := learned - history; hour <= learned+until; hour++ {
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
		ifNew    bool // the result after two days, when the usual share is still estimated too low
	}{
		"at night":                    {3, nil, false, false},
		"just after opening":          {9, nil, false, false},
		"slow in the first hour":      {8, map[int]uint32{8: 11}, true, false},
		"faster in the second hour":   {9, map[int]uint32{8: 11, 9: 25}, true, false},
		"slow in the second hour":     {9, map[int]uint32{9: 8}, true, false},
		"very slow in the first hour": {8, map[int]uint32{8: 7}, true, true},
		"two hours after opening":     {10, nil, true, true},
		"catching up":                 {13, inHours(8, 18, 40), false, false},
		"catching up for six hours":   {14, inHours(8, 18, 40), true, true},
		"too slow for the backlog":    {10, inHours(8, 18, 15), true, true},
		"after the clocks changed":    {10, map[int]uint32{8: 0, 9: 200}, false, false},
		"after opening 3 hours late":  {11, map[int]uint32{8: 0, 9: 0, 10: 0, 11: 30}, true, true},
		"after an unreported outage":  {16, map[int]uint32{15: 0, 16: 38}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			forEachHistory(t, func(t *testing.T, history int) {
				want := c.applies
				if history < hoursPerWeek {
					want = c.ifNew
				}
				assert.Equal(t, want, officeDesk(history, c.hour, c.accepted).ThresholdApplies(atHour(learned+c.hour)+30*oneMinute))
			})
		})
	}
}

func TestNewDeskIsExcusedUntilItsOfficeHoursAreKnown(t *testing.T) {
	outage := map[int]uint32{15: 0, 16: 38}
	for name, c := range map[string]struct {
		history, hour int // a negative history starts later than midnight
		accepted      map[int]uint32
		applies       bool
	}{
		"first morning":                 {0, 9, nil, false},
		"outage 22 hours after start":   {7, 16, outage, false},
		"outage 26 hours after start":   {11, 16, outage, true},
		"pauses as it did two days ago": {48, 16, map[int]uint32{-33: 0, 15: 0, 16: 38}, true},
		"pauses as it did yesterday":    {48, 16, map[int]uint32{-9: 0, 15: 0, 16: 38}, false},
		"second morning":                {24, 8, nil, false},
		"starts with a backlog":         {-8, 8, inHours(8, 18, 40), false},
		"still works off that backlog":  {-8, 10, inHours(8, 18, 40), false},
		"starts without a backlog":      {-8, 10, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := officeDesk(c.history, c.hour, c.accepted)
			assert.Equal(t, c.applies, s.ThresholdApplies(atHour(learned+c.hour)+30*oneMinute))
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
			forEachHistory(t, func(t *testing.T, history int) {
				assert.InDelta(t, c.want, officeDesk(history, c.hour, c.accepted).Recent(atHour(learned+c.hour)), 1e-9)
			})
		})
	}
}

func TestLastWeeksHolidayDoesNotExcuseAnOutage(t *testing.T) {
	accepted := inHours(-hoursPerWeek, -hoursPerWeek+24, 0)
	assert.InDelta(t, 0.9, officeDesk(learned, 23, accepted).Recent(atHour(learned+23)), 1e-9, "closed as usual")

	maps.Copy(accepted, inHours(12, 18, 0))
	assert.Zero(t, officeDesk(learned, 23, accepted).Recent(atHour(learned+23)), "failed at noon")
}

func TestDeskThatNeverWorksOnThisWeekdayIsUsuallyClosed(t *testing.T) {
	accepted := inHours(0, 24, 0)
	maps.Copy(accepted, inHours(-hoursPerWeek, -hoursPerWeek+24, 0))
	p := officeDesk(learned, 14, accepted).profile
	assert.True(t, p.isUsuallyClosed(p.hour), "closed since the morning, as last week")

	maps.Copy(accepted, inHours(8, 12, 18))
	p = officeDesk(learned, 14, accepted).profile
	assert.False(t, p.isUsuallyClosed(p.hour), "last week was a holiday")
}

func TestDeskIsComparedWithYesterdayUntilLastWeeksPreviousHourIsKnown(t *testing.T) {
	const noon = 12
	pausedYesterday := map[int]uint32{noon - hoursPerDay: 0}
	sinceNoonLastWeek := hoursPerWeek - noon

	p := officeDesk(sinceNoonLastWeek, noon, pausedYesterday).profile
	assert.True(t, p.isUsuallyClosed(p.hour), "closed at noon yesterday")

	p = officeDesk(sinceNoonLastWeek+1, noon, pausedYesterday).profile
	assert.False(t, p.isUsuallyClosed(p.hour), "open at noon last week")
}
