package verdict

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

func TestClosedHoursAreNoMissedChats(t *testing.T) {
	const thursday, friday, monday = 11, 12, 15
	december := analysistest.December
	for name, c := range map[string]struct {
		last, end time.Time
		want      float64
	}{
		"a night":               {december(thursday, 16, 0), december(friday, 8, 30), 0},
		"a weekend":             {december(friday, 16, 0), december(monday, 8, 30), 0},
		"an afternoon":          {december(thursday, 12, 0), december(thursday, 20, 0), 4},
		"a weekend and morning": {december(friday, 16, 0), december(monday, 11, 30), 3},
	} {
		for _, firstDay := range []int{1, 10} {
			var starts []time.Time
			for at := december(firstDay, 0, 0); !at.After(c.last); at = at.Add(time.Hour) {
				isWorkingDay := at.Weekday() >= time.Monday && at.Weekday() <= time.Friday
				if isWorkingDay && at.Hour() >= 9 && at.Hour() < 17 {
					starts = append(starts, at)
				}
			}
			assert.Equal(t, c.want, chatsMissedUntil(starts, c.end), "%s, with chats since day %d", name, firstDay)
		}
	}
}

func TestWeekendIsMissedOnlyIfTheLastWeekendHadChats(t *testing.T) {
	const sunday, monday, friday = 7, 8, 12
	december := analysistest.December
	for firstDay, want := range map[int]float64{sunday: 24, monday: 0} {
		var starts []time.Time
		for at := december(firstDay, 0, 0); at.Day() < friday; at = at.Add(time.Hour) {
			starts = append(starts, at)
		}
		assert.Equal(t, want, chatsMissedUntil(starts, december(monday+7, 0, 0)), "chats since day %d", firstDay)
	}
}
