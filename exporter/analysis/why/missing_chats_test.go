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
			cases := dailyChats(monday, slices.Concat(c.earlier, c.now)...)
			a := cases.Explain(monday.AddDate(0, 0, 7), monday.AddDate(0, 0, 14).Add(-time.Second))
			assert.Equal(t, c.want, a.Now)
		})
	}
}

func TestDayWithoutChatsIsUsualOnlyIfItRecursEachWeek(t *testing.T) {
	monday := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	open := []int{600, 600, 600, 600, 600, 600, 600}
	closed := []int{600, 600, 600, 600, 600, 600, 0}
	for name, c := range map[string]struct {
		first, second []int
		want          Share
	}{
		"closed on both Sundays": {closed, closed, Share{}},
		"closed on one Sunday":   {open, closed, Share{600, 600}},
		"a gap of over one week": {closed, make([]int, 7), Share{600, 600}},
	} {
		t.Run(name, func(t *testing.T) {
			a := dailyChats(monday, slices.Concat(c.first, c.second, closed)...).Explain(monday.AddDate(0, 0, 20), monday.AddDate(0, 0, 21))
			assert.Equal(t, c.want, a.Now)
			assert.Equal(t, c.want == Share{}, a.UsuallyClosed)
		})
	}
}

func TestLossThatBeganYesterdayIsNotUsual(t *testing.T) {
	monday := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	a := dailyChats(monday, 600, 300, 300).Explain(monday.AddDate(0, 0, 2), monday.AddDate(0, 0, 3))
	assert.Equal(t, Share{300, 600}, a.Now)
}

// dailyChats returns the cases of the question about traffic, spread evenly over each day.
func dailyChats(start time.Time, perDay ...int) *Cases {
	traffic := &questions[slices.IndexFunc(questions, func(q Question) bool { return q.Traffic })]
	cases, _ := New(traffic, collectors.Defaults())
	cases.clock = start.AddDate(0, 0, len(perDay)+1).UnixNano()
	for n, count := range perDay {
		for i := range count {
			in := newCase(origin{}, 0, false)
			in.at = start.AddDate(0, 0, n).Add(time.Duration(i) * 24 * time.Hour / time.Duration(count)).UnixNano()
			cases.judged = append(cases.judged, in)
		}
	}
	return cases
}
