package jetstream

import (
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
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
		"raised max_age":                   {threeWeeks, ages{created: 90 * day, first: 2 * day, maxAge: 22 * day, deleted: 4000}, 2 * day, "DESK"},
		"raised max_age, restored":         {threeWeeks, ages{created: hour, first: 2 * day, maxAge: 22 * day, deleted: 4000}, 2 * day, "DESK"},
		"purge of an old stream":           {threeWeeks, ages{created: 90 * day, first: 3 * day, maxAge: 30 * day, deleted: 4000}, 3 * day, "DESK"},
		"busy desk after a short pause":    {threeWeeks, ages{created: 90 * day, first: 5*day - hour, maxAge: 5 * day, deleted: 4000}, 5 * day, "DESK"},
		"same max_age, enforced late": {
			ages{created: 90 * day, first: 7*day + time.Second, maxAge: 7 * day, deleted: 5},
			ages{created: 90 * day, first: 6 * day, maxAge: 7 * day, deleted: 5}, 7 * day, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := &merger{}
			for _, leader := range []*leaderInfo{describe("BOT", c.bot), describe("DESK", c.desk)} {
				source := &Source{opts: Options{Stream: leader.Config.Name}}
				m.inputs = append(m.inputs, &input{Source: source, leader: leader, mark: now.UnixNano(), kinds: chatKinds})
			}
			start, history, err := m.findHistory(t.Context())
			require.NoError(t, err)
			require.Empty(t, history.Gaps)
			require.Equal(t, c.want, now.Sub(time.Unix(0, start)))
			require.Equal(t, c.limit, history.Limit.Stream)
		})
	}
}

const rating, reply = `{"type": "csat.submitted", "score": 4}`, `{"type": "message.bot"}`

func TestOnlyAStreamOfChatsLimitsTheHistory(t *testing.T) {
	t.Parallel()
	for payload, want := range map[string]string{
		rating:                                   "a=3 lost=0",
		`{"type": "custom", "event": "release"}`: "a=3 lost=0",
		"not JSON":                               "a=3 lost=0",
		`{"type": "handover.accepted"}`:          "a=1 lost=0",
		`{"type": "chat.ended"}`:                 "a=1 lost=0",
	} {
		t.Run(payload, func(t *testing.T) {
			t.Parallel()
			tm := newBackdatedTeam(t)
			tm.restore("A", "{}", hoursAgo(90, 60, 2)...)
			tm.restore("B", payload, hoursAgo(3)...)
			c := tm.start("A,B")
			c.waitCounts(want)
			require.Len(t, c.warnings(time.Time{}, time.Time{}), 1)
			require.Empty(t, c.warnings(hoursAgo(3)[0], time.Time{}))
		})
	}
}

func TestStreamThatMayHideChatsLimitsTheHistory(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		payload  string
		messages int
		change   func(*team)
		want     string
	}{
		"handover after much noise": {"noise", 2 * maxExamined / eventWeight, func(tm *team) { store(t, tm.nc, "b.x", `{"type": "handover.accepted"}`) }, "a=1 lost=0"},
		"purged busy stream":        {"{}", 2 * maxRareMessages, func(tm *team) { require.NoError(t, tm.stream("B").Purge(t.Context())) }, "a=1 lost=0"},
		"purged rare notices":       {"{}", 5, func(tm *team) { require.NoError(t, tm.stream("B").Purge(t.Context())) }, "a=2 lost=0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tm := newBackdatedTeam(t)
			tm.restore("A", "{}", hoursAgo(90)...)
			tm.restore("B", c.payload, slices.Repeat(hoursAgo(3), c.messages)...)
			c.change(tm)
			tm.send("a.x")
			tm.count("A,B", c.want)
		})
	}
}

func TestOnlyAStreamOfChatsCanLackOldChats(t *testing.T) {
	t.Parallel()
	for payload, want := range map[string]bool{rating: false, reply: true} {
		tm := newBackdatedTeam(t)
		tm.restore("A", "{}", hoursAgo(90, 2)...)
		tm.restore("B", payload, hoursAgo(89, 3)...)
		require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeSequence(2)))
		r, err := NewReader(t.Context(), tm.nc, Options{Stream: "A,B", MappingIsConfigured: true, KindsOf: mapping.NewDecoder(teamMapping(t), config.Defaults().Events).KindsOf})
		require.NoError(t, err)
		info, err := r.Check(t.Context(), stream.Position{})
		require.NoError(t, err)
		require.Equal(t, want, info.LacksOldChats(), payload)
	}
}

func TestKindsOfAStreamAreLearnedFromItsFirstMessages(t *testing.T) {
	t.Parallel()
	tm := newBackdatedTeam(t)
	tm.restore("A", "{}", hoursAgo(90, 2)...)
	tm.create("B")
	c := tm.start("A,B")
	c.waitCounts("a=2 lost=0")
	store(t, tm.nc, "b.x", rating)
	yesterday := timetext.TimeRange{From: hoursAgo(48)[0], To: hoursAgo(24)[0]}
	gapFor := func(kind event.Kind) *stream.Gap {
		return c.Position().Cursor.GapFor(stream.KindsOf(kind), yesterday, 0)
	}
	c.waitFor("the ratings of yesterday are unknown", func() bool { return gapFor(event.CSATSubmitted) != nil })
	require.Nil(t, gapFor(event.MessageUser))
}

func TestReadersSeeWhatTheExporterCountedBeforeAStreamWasAdded(t *testing.T) {
	t.Parallel()
	tm := newBackdatedTeam(t)
	tm.restore("A", "{}", hoursAgo(90, 60)...)
	tm.count("A", "a=2 lost=0")
	tm.restore("B", "{}", hoursAgo(5, 4)...)
	c := tm.start("A,B")
	c.waitCounts("a=2 b=2 lost=0")
	messages := func(known stream.Position) uint64 {
		r, err := NewReader(t.Context(), tm.nc, Options{Stream: "A,B", MappingIsConfigured: true, Known: known})
		require.NoError(t, err)
		extent, err := r.Extent(t.Context())
		require.NoError(t, err)
		return extent.Messages
	}
	require.EqualValues(t, 4, messages(c.Position()))
	require.EqualValues(t, 2, messages(stream.Position{}))

	require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeSequence(2)))
	require.EqualValues(t, 1, messages(c.Position()), "the stream no longer has what the exporter counted")
}

func TestMessagesThatExpiredUnreadLeaveAGapOnTheirOwnDays(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		payload    string
		subjects   []string
		want       string
		isRecorded bool
	}{
		"chats":    {payload: "{}", want: "a=4 b=2 lost=1"},
		"filtered": {payload: "{}", subjects: []string{"a.x", "b.x"}, want: "a=4 b=2 lost=0"},
		"ratings":  {payload: rating, want: "a=4 lost=1", isRecorded: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tm := newBackdatedTeam(t)
			tm.subjects = c.subjects
			clock := pastClockAt(hoursAgo(88)[0])
			tm.changeInfo("B", func(info *jetstream.StreamInfo) {
				info.Created = hoursAgo(100)[0] // as if it had never been restored
				clock.apply(info)
			})
			tm.restore("A", "{}", hoursAgo(90)...)
			tm.restore("B", c.payload, hoursAgo(89)...)
			first := tm.start("A,B")
			first.waitFor("it is live", func() bool { return first.Status().Phase == engine.PhaseLive })
			first.stop()

			clock.moveToPresent()
			tm.restore("A", "{}", hoursAgo(90, 70, 50, 2)...)
			tm.restore("B", c.payload, hoursAgo(89, 60, 10)...)
			require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeSequence(3)))
			second := tm.start("A,B")
			second.waitCounts(c.want)
			require.Equal(t, c.isRecorded, second.hasRecorded(hoursAgo(60)[0]))
			require.True(t, second.hasRecorded(hoursAgo(5)[0]))
			require.Contains(t, second.warnings(hoursAgo(61)[0], hoursAgo(59)[0])[0], "Stream B was not counted from")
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
