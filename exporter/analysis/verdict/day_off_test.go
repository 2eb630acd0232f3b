package verdict

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestDaysOffExcuseNoTotalFailure(t *testing.T) {
	const (
		healthy = "ask 1s reply csat:4"
		slower  = "ask 4s reply csat:4"
		stalled = "ask 60s reply csat:4"
		unhappy = "ask 1s reply csat:1"
	)
	for name, c := range testutil.SampleMap(2, map[string]struct {
		steps       string // on the days off, including the day of the release
		earlierDays int
		isWorse     bool
		doubt       string
	}{
		"slower replies":         {slower, 9, false, ""},
		"stalled replies":        {stalled, 9, true, ""},
		"only the worst ratings": {unhappy, 9, true, ""},
		"the worst ratings of three weeks": {unhappy, 14, false, "CSAT score is 1.00, compared with 4.00 on working days. " +
			"Either that is usual on this day of the week, or the earlier days off had an outage and the release is worse."},
	}) {
		t.Run(name, func(t *testing.T) {
			var traffic strings.Builder
			for day := range c.earlierDays + 1 {
				if weekday := releaseTime.AddDate(0, 0, -day).Weekday(); weekday == time.Thursday || weekday == time.Friday {
					fmt.Fprintln(&traffic, day, 150, c.steps)
				} else {
					fmt.Fprintln(&traffic, day, 300, healthy)
				}
			}
			r := judgeTraffic(t, traffic.String())
			assert.Equal(t, c.isWorse, r.Verdict == Worse)
			assert.Equal(t, c.doubt, strings.Join(r.Doubts, "\n"))
		})
	}
}

func TestReleaseAfterTwoHolidaysIsComparedWithWorkingDays(t *testing.T) {
	const fast, usual, slow = "ask 1s reply", "ask 4s reply", "ask 12s reply"
	for _, c := range testutil.Sample(1, []struct{ daysOff, release string }{{fast, usual}, {slow, slow}}) {
		var traffic strings.Builder
		fmt.Fprintln(&traffic, 0, 300, c.release)
		for day := 1; day <= 14; day++ {
			switch releaseTime.AddDate(0, 0, -day).Weekday() {
			case releaseTime.Weekday(), time.Saturday, time.Sunday:
				fmt.Fprintln(&traffic, day, 120, c.daysOff)
			default:
				fmt.Fprintln(&traffic, day, 300, usual)
			}
		}
		r := judgeTraffic(t, traffic.String())
		assert.Equal(t, c.release == slow, r.Verdict == Worse, c)
		assert.Empty(t, r.Doubts, c)
	}
}
