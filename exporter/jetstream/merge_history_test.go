package jetstream

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestHistoryStartsWhereAllStreamsAreComplete(t *testing.T) {
	t.Parallel()
	const hour, day = time.Hour, 24 * time.Hour
	now := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	type ages struct {
		created, first, maxAge time.Duration // first is 0 for a stream without messages
		deleted                uint64
		maxMsgs                int64
	}
	describe := func(name string, a ages) *leaderInfo {
		info := &jetstream.StreamInfo{Created: now.Add(-a.created), Config: jetstream.StreamConfig{Name: name, MaxAge: a.maxAge, MaxMsgs: a.maxMsgs}}
		info.State.FirstSeq = a.deleted + 1
		if a.first > 0 {
			info.State.Msgs = 100
			info.State.FirstTime = now.Add(-a.first)
		}
		return &leaderInfo{StreamInfo: info}
	}
	threeWeeks := ages{created: 22 * day, first: 21 * day}
	for name, c := range map[string]struct {
		bot, desk ages
		want      time.Duration
		limit     string
	}{
		"desk whose first message is late": {threeWeeks, ages{created: 22 * day, first: 2 * hour}, 21 * day, ""},
		"empty desk":                       {threeWeeks, ages{created: 22 * day}, 21 * day, ""},
		"quiet desk with max_age":          {threeWeeks, ages{created: 90 * day, first: 2 * hour, maxAge: 30 * day, deleted: 5}, 21 * day, ""},
		"desk whose messages all expired":  {threeWeeks, ages{created: 90 * day, maxAge: 30 * day, deleted: 5}, 21 * day, ""},
		"young desk":                       {threeWeeks, ages{created: 2 * day, first: day}, 2 * day, "DESK"},
		"young and empty desk":             {threeWeeks, ages{created: hour}, hour, "DESK"},
		"young bot":                        {ages{created: 2 * day, first: day}, threeWeeks, 2 * day, "BOT"},
		"short max_age":                    {threeWeeks, ages{created: 90 * day, first: 4 * day, maxAge: 5 * day, deleted: 5}, 5 * day, "DESK"},
		"purge":                            {threeWeeks, ages{created: 90 * day, first: 3 * day, deleted: 5}, 3 * day, "DESK"},
		"purge before max_age can apply":   {threeWeeks, ages{created: 25 * day, first: 3 * day, maxAge: 30 * day, deleted: 5}, 3 * day, "DESK"},
		"full stream":                      {threeWeeks, ages{created: 90 * day, first: 3 * day, maxAge: 30 * day, deleted: 5, maxMsgs: 100}, 3 * day, "DESK"},
		"restored desk, quiet for a night": {threeWeeks, ages{created: hour, first: 20 * day}, 21 * day, ""},
		"restored young desk":              {threeWeeks, ages{created: hour, first: 19 * day}, 19 * day, "DESK"},
		"restored quiet desk with max_age": {threeWeeks, ages{created: hour, first: 2 * hour, maxAge: 30 * day, deleted: 5}, 21 * day, ""},
		"same max_age, enforced late": {
			ages{created: 90 * day, first: 7*day + time.Second, maxAge: 7 * day, deleted: 5},
			ages{created: 90 * day, first: 6 * day, maxAge: 7 * day, deleted: 5}, 7 * day, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			start, limit := historyStart([]*leaderInfo{describe("BOT", c.bot), describe("DESK", c.desk)}, now.UnixNano())
			require.Equal(t, c.want, now.Sub(time.Unix(0, start)))
			require.Equal(t, c.limit, limit.Stream)
		})
	}
}

func TestWrongClockIsNamed(t *testing.T) {
	t.Parallel()
	const remedy = ", so events are counted in the wrong order and can be ignored or rejected; synchronize the clocks"
	for name, c := range map[string]struct {
		seconds       []time.Duration
		wrong, reason string
	}{
		"small difference":     {seconds: []time.Duration{0, 2, 1}},
		"wrong local clock":    {seconds: []time.Duration{90, 90, 91}},
		"behind":               {[]time.Duration{0, -5}, "B", "5s behind the clock of stream A"},
		"ahead":                {[]time.Duration{60, 0}, "A", "1m0s ahead of the clock of stream B"},
		"against the majority": {[]time.Duration{-60, 0, -61}, "B", "1m1s ahead of the clock of stream C"},
	} {
		t.Run(name, func(t *testing.T) {
			m := &merger{inputs: []*input{{}}} // NATS 2.9 does not report its time
			for i, seconds := range c.seconds {
				source := &Source{opts: Options{Stream: "ABC"[i : i+1]}}
				m.inputs = append(m.inputs, &input{Source: source, inspection: Report{ClockOffset: seconds * time.Second, HasClockOffset: true}})
			}
			var want []stream.Advice
			if c.wrong != "" {
				want = []stream.Advice{{Stream: c.wrong, Setting: "clock", Reason: "its server's clock is " + c.reason + remedy}}
			}
			require.Equal(t, want, m.adviseOnClocks())
		})
	}
}
