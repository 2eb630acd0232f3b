package statuspage

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestStatusPageShowsAStalledClock(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		stored  []time.Duration // relative to now
		stalled bool
	}{
		"the clock was ahead":           {[]time.Duration{3 * day, 0}, true},
		"the stall is over":             {[]time.Duration{-time.Hour, -3 * day}, false},
		"the clock is still ahead":      {[]time.Duration{3 * day, 3 * day}, false},
		"the clock went back by little": {[]time.Duration{3 * day, 3*day - time.Second}, false},
		"no messages":                   {},
	} {
		t.Run(name, func(t *testing.T) {
			now := time.Now()
			var list []stream.Message
			for i, offset := range c.stored {
				e := event.New(event.MessageUser, "/b", strconv.Itoa(i), now.Add(offset))
				e.Bot, e.Channel, e.Chat, e.User = "shop", "web", "c-1", "u-1"
				list = append(list, stream.Message{Seq: uint64(i + 1), Time: e.Time, Data: e.AppendJSON(nil, "")})
			}
			page := run(t, Options{}, list...).page()
			require.Equal(t, c.stalled, strings.Contains(page, `id="problems"`), page)
			if c.stalled {
				require.Contains(t, page, "clock is stalled until "+now.Add(3*day).UTC().Format(time.DateTime)+" UTC")
			}
		})
	}
}

func TestStatusPageShowsEventsThatWereNotStored(t *testing.T) {
	r := run(t, Options{})
	opts := prometheus.CounterOpts{Name: self.ReceiverRejected.Name, ConstLabels: prometheus.Labels{"reason": "not_stored"}}
	r.Registry().MustRegister(prometheus.NewCounterFunc(opts, func() float64 { return 3 }))
	page := r.page()
	require.Contains(t, page, "the receiver has answered 3 requests with\nstatus 503")
}

func TestStatusPageListsRecentRejectionsAsAProblem(t *testing.T) {
	const problem = "Events were rejected in the last hour</span>, so they are missing from the KPIs.\n" +
		`See the <a href="#rejected">list</a>. Reasons: malformed, unknown_type.</p>`
	for age, isListed := range map[time.Duration]bool{59 * time.Minute: true, time.Hour: false} {
		now := time.Now()
		valid := event.New(event.MessageUser, "/b", "1", now)
		valid.Bot, valid.Channel, valid.Chat, valid.User = "shop", "web", "c-1", "u-1"
		deadLetter := `{"specversion": "1.0", "id": "2", "source": "/b", "type": "bot.dead_letter", "data": {}}`
		rejectedAt := now.Add(-age).UnixNano()
		page := run(t, Options{},
			stream.Message{Seq: 1, Time: rejectedAt, Data: []byte(deadLetter)},
			stream.Message{Seq: 2, Time: rejectedAt, Data: []byte(deadLetter)},
			stream.Message{Seq: 3, Time: rejectedAt, Data: []byte("{")},
			stream.Message{Seq: 4, Time: valid.Time, Data: valid.AppendJSON(nil, "")},
		).page()
		require.Equal(t, isListed, strings.Contains(page, `id="problems"`), page)
		require.Equal(t, isListed, strings.Contains(page, problem), page)
	}
}
