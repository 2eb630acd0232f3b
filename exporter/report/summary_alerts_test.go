package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestTableOfAlertsSaysWhenTheyStarted(t *testing.T) {
	startingAt := func(minutes ...time.Duration) (list []timetext.TimeRange) {
		for _, minute := range minutes {
			list = append(list, instant(inDecember(14).Add(minute*time.Minute)))
		}
		return list
	}
	result := &Result{
		Alerts: []Alert{{"BotSilent", "shop", 2, 1800}, {"BotSilent", "bank", 2, 900}, {"BotSilent", "desk", 2, 0}},
		Firing: map[AlertID][]timetext.TimeRange{{"BotSilent", "shop"}: startingAt(0, 20, 55, 85), {"BotSilent", "bank"}: startingAt(25, 55, 175)},
	}
	r := weekReport(result)
	r.filter.Channel = "web"
	r.Tables = []Table{r.alerts()}
	assert.Equal(t, []string{
		"Name|Times fired|Total duration|Started",
		"shop: Not Responding|2|30m|14 Dec 00:00, 14 Dec 00:20, 14 Dec 00:55, …",
		"bank: Not Responding|2|15m|14 Dec 00:25, 14 Dec 00:55, 14 Dec 02:55",
		"desk: Not Responding|2|0s|–",
	}, tableLines(r, "Alerts"))
	assert.Equal(t, "The alerts of a bot cover all of its channels.", r.alerts().Note)
	assert.Equal(t, "No alerts fired in this period.", weekReport(&Result{}).alerts().Note)
}
