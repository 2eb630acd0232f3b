package why

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestEarlierOutagesDoNotHideMissingChats(t *testing.T) {
	monday := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	traffic := &questions[slices.IndexFunc(questions, func(q Question) bool { return q.Traffic })]
	steady := []int{600, 600, 600, 600, 600, 600, 600}
	outage := []int{600, 600, 20, 0, 20, 600, 600}
	loss := []int{270, 270, 270, 270, 270, 270, 270}
	office := []int{600, 600, 600, 600, 600, 100, 100}
	for name, c := range map[string]struct {
		earlier, now []int // chats per day
		want         Share
	}{
		"a loss":                         {steady, loss, Share{2310, 4200}},
		"a loss after an outage":         {outage, loss, Share{2310, 4200}},
		"a loss on the same weekdays":    {outage, []int{600, 600, 270, 270, 270, 600, 600}, Share{990, 4200}},
		"no loss after an outage":        {outage, steady, Share{0, 4200}},
		"quiet weekends":                 {office, office, Share{0, 3200}},
		"an outage on a quiet weekend":   {[]int{600, 600, 600, 600, 600, 0, 0}, office, Share{0, 3200}},
		"closed on Wednesdays":           {[]int{600, 600, 0, 600, 600, 600, 600}, []int{600, 600, 0, 600, 600, 600, 600}, Share{0, 3600}},
		"a busy day does not set a norm": {[]int{600, 3000, 600, 600, 600, 600, 600}, []int{600, 3000, 3000, 600, 600, 600, 600}, Share{0, 6600}},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := New(traffic, collectors.Defaults())
			cases.clock = monday.AddDate(0, 0, 15).UnixNano()
			for n, count := range slices.Concat(c.earlier, c.now) {
				for i := range count {
					in := newCase(origin{}, 0, false)
					in.at = monday.AddDate(0, 0, n).Add(time.Duration(i) * 24 * time.Hour / time.Duration(count)).UnixNano()
					cases.judged = append(cases.judged, in)
				}
			}
			a := cases.Explain(monday.AddDate(0, 0, 7), monday.AddDate(0, 0, 14).Add(-time.Second))
			assert.Equal(t, c.want, a.Now)
		})
	}
}
