package why

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestOutagePeriodsJoinThePartsOfAnOutage(t *testing.T) {
	type periods = []timetext.TimeRange
	days := func(from, to float64) timetext.TimeRange { return timetext.TimeRange{From: atDay(from), To: atDay(to)} }
	for name, c := range map[string]struct{ outages, want periods }{
		"no outages":               {},
		"short breaks":             {periods{days(1, 1.5), days(1.51, 3), days(3.1, 4)}, periods{days(1, 4)}},
		"one within another":       {periods{days(2, 2.5), days(1, 4)}, periods{days(1, 4)}},
		"long outages a day apart": {periods{days(1, 4), days(5, 8)}, periods{days(1, 4), days(5, 8)}},
		"short outages on one day": {periods{days(1, 1.05), days(1.2, 1.25)}, periods{days(1, 1.05), days(1.2, 1.25)}},
	} {
		var a Answer
		for _, period := range c.outages {
			a.Outages = append(a.Outages, Outage{TimeRange: period})
		}
		assert.Equal(t, c.want, a.OutagePeriods(), name)
	}
}
