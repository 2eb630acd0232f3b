package baseline

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// office describes a bot with 100 chats an hour from 08:00 until 18:00 on working days, of which 15% fail.
type office struct {
	closedGap int // minutes between the chats outside these hours
	holiday   int // a day without office hours, if it is not 0
	// Every chat fails from this hour until that hour. Both count from the first Monday.
	failsFrom, failsUntil int
}

// delay returns the number of minutes from the first failing hour until an incident opens, or -1 if none opens by the last.
func (o office) delay(spec *Spec) int {
	s := new(Monitor).Add(spec, "shop", "web")
	var chats uint32
	for minute := range o.failsUntil * minutesPerHour {
		hour, day := minute/minutesPerHour, minute/minutesPerDay
		at := atHour(monday) + int64(minute)*int64(time.Minute)
		s.monitor.Advance(at)
		if s.HasOpenIncident() {
			return minute - o.failsFrom*minutesPerHour
		}
		count := 0
		if day%7 < 5 && hour%24 >= 8 && hour%24 < 18 && (o.holiday == 0 || day != o.holiday) {
			count = (minute+1)*5/3 - minute*5/3
		} else if minute%o.closedGap == 0 {
			count = 1
		}
		for range count {
			chats++
			var failed uint32
			if hour >= o.failsFrom || chats*3%20 < 3 {
				failed = 1
			}
			s.Observe(at, 1, failed)
		}
	}
	return -1
}

var (
	staffedRate = &Spec{Scale: Rate, Tests: []Test{Worse}, Staffed: true}
	plainRate   = &Spec{Scale: Rate, Tests: []Test{Worse}}
)

const thirdMonday = 2 * hoursPerWeek

func TestTrickleInClosedHoursOpensAnIncidentOnlyForOtherKPIs(t *testing.T) {
	for name, o := range map[string]office{
		"weekend":       {closedGap: 100, failsFrom: thirdMonday + friday + 18, failsUntil: thirdMonday + hoursPerWeek + 8},
		"first weekend": {closedGap: 100, failsFrom: friday + 18, failsUntil: hoursPerWeek + 8},
		"holiday":       {closedGap: 100, holiday: 16, failsFrom: 15*24 + 18, failsUntil: 17*24 + 8},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, -1, o.delay(staffedRate))
			assert.Positive(t, o.delay(plainRate), "a dead bot must be found")
		})
	}
}

func TestFailureOutsideATrickleIsFoundAsSoonAsForOtherKPIs(t *testing.T) {
	const tuesday = thirdMonday + 24
	for name, o := range map[string]office{
		"night with two chats an hour": {closedGap: 30, failsFrom: tuesday + 22, failsUntil: tuesday + 32},
		"last office hour":             {closedGap: 100, failsFrom: tuesday + 17, failsUntil: tuesday + 18},
		"first office hour":            {closedGap: minutesPerDay, failsFrom: thirdMonday + 8, failsUntil: thirdMonday + 9},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Positive(t, o.delay(staffedRate))
			assert.InDelta(t, o.delay(plainRate), o.delay(staffedRate), 1)
		})
	}
}

func TestFailureThatBeginsInATrickleIsFoundWhenTheTrafficReturns(t *testing.T) {
	o := office{closedGap: 100, failsFrom: thirdMonday + 20, failsUntil: thirdMonday + 33}
	const opening = 12 * minutesPerHour
	assert.InDelta(t, opening+5, o.delay(staffedRate), 5)
}
