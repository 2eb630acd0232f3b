package history

import (
	"bytes"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

var start = time.Date(2026, 3, 27, 9, 0, 0, 0, time.UTC)

func configIn(t testing.TB, zone string) collectors.Config {
	t.Helper()
	cfg := collectors.Defaults()
	var err error
	cfg.Session.Location, err = time.LoadLocation(zone)
	require.NoError(t, err)
	return cfg
}

// counter is a Set with its Recorder.
type counter struct {
	*Recorder
	cfg  collectors.Config
	sent int
}

func newCounter(cfg collectors.Config) *counter {
	return &counter{Recorder: NewRecorder(collectors.New(cfg), cfg.Session.Location), cfg: cfg}
}

// apply applies an event in a new chat of a new user.
func (c *counter) apply(at time.Time, e event.Event) {
	c.sent++
	id := strconv.Itoa(c.sent)
	e.Bot, e.Channel, e.ID, e.Chat, e.User, e.Time, e.HasTime = "shop", "web", id, "chat-"+id, "user-"+id, at.UnixNano(), true
	c.set.Apply(at.UnixNano(), &e, nil)
}

func (c *counter) send(at time.Time) { c.apply(at, event.Event{Kind: event.MessageUser}) }

func raw(s codec.Section) collectors.RawSection {
	w := codec.NewWriter(nil)
	s.Write(w)
	return collectors.RawSection{Name: s.Name, Version: s.Version, Data: w.Bytes()}
}

// restart continues from a checkpoint.
func (c *counter) restart(t *testing.T) {
	t.Helper()
	var sections []collectors.RawSection
	for _, s := range c.set.Sections() {
		sections = append(sections, raw(s))
	}
	set := collectors.New(c.cfg)
	require.NoError(t, set.Restore(sections))
	var err error
	c.Recorder, err = Restore(raw(c.Section()), set, c.cfg.Session.Location)
	require.NoError(t, err)
}

func contents(t testing.TB, files []File) map[string][]byte {
	t.Helper()
	byName := map[string][]byte{}
	for _, f := range files {
		data, err := f.Read()
		require.NoError(t, err)
		byName[f.Name()] = data
	}
	return byName
}

// totals returns the change of a metric in each file.
func totals(t *testing.T, files []File, def *metric.Def) (list []int64) {
	t.Helper()
	for _, f := range files {
		day, err := new(Decoder).Decode(f, true)
		require.NoError(t, err)
		total := int64(0)
		for _, p := range day.Changes {
			series, field := p.Series()
			if name, _ := SplitSeries(day.Series[series]); name == def.Name && field == whole {
				total += p.N
			}
		}
		list = append(list, total)
	}
	return list
}

func TestRestartsAndReadsDoNotChangeTheFiles(t *testing.T) {
	cfg, random := configIn(t, "Asia/Kolkata"), rand.New(rand.NewPCG(1, 1))
	steady, restarted := newCounter(cfg), newCounter(cfg)
	end := start.AddDate(0, 0, 4)
	for at, e := range simulate.New(simulate.Config{Seed: 2, Start: start, ChatsPerHour: 4}).Until(end) {
		for _, c := range []*counter{steady, restarted} {
			copied := *e
			c.set.Apply(at.UnixNano(), &copied, nil)
		}
		switch random.IntN(200) {
		case 0:
			restarted.restart(t)
		case 1:
			restarted.Unstored(at.Add(50 * time.Hour).UnixNano())
		case 2:
			restarted.Reconfigure(cfg)
		}
	}
	want := contents(t, steady.Unstored(end.UnixNano()))
	require.Len(t, want, 5)
	require.Equal(t, want, contents(t, restarted.Unstored(end.UnixNano())))
}

func TestDaysFollowDaylightSavingTime(t *testing.T) {
	c := newCounter(configIn(t, "Europe/Rome"))
	for hour := range 4 * 24 {
		c.send(start.Add(time.Duration(hour)*time.Hour + time.Minute))
	}
	files := c.Unstored(0)
	require.Equal(t, []int64{14, 24, 23, 24, 11}, totals(t, files, collectors.Events))
	require.Equal(t, "2026-03-29+0200_1774738800000000000_1774821600000000000.day", files[2].Name())
}

func TestANewTimeZoneStartsANewFile(t *testing.T) {
	c, tokyo := newCounter(collectors.Defaults()), configIn(t, "Asia/Tokyo")
	c.send(start)
	c.send(start.Add(time.Minute))
	c.Reconfigure(tokyo)
	c.send(start.Add(2 * time.Minute))
	c.send(start.Add(7 * time.Hour))
	files := c.Unstored(0)
	require.Equal(t, []int64{2, 1, 1}, totals(t, files, collectors.Events))
	require.False(t, files[0].InZone(tokyo.Session.Location))
	require.True(t, files[1].InZone(tokyo.Session.Location))
	require.True(t, Covers(files, Range{start.UnixNano(), start.Add(7 * time.Hour).UnixNano()}))
}

func TestLostMessagesLeaveAGap(t *testing.T) {
	for name, pause := range map[string]time.Duration{"a deleted message": time.Minute, "expired messages": 72 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			c := newCounter(collectors.Defaults())
			c.send(start)
			c.Interrupt()
			c.restart(t)
			c.send(start.Add(pause))
			files := c.Unstored(0)
			require.Equal(t, pause < Resolution, Covers(files, Range{start.UnixNano(), start.Add(pause).UnixNano()}))
			require.Equal(t, map[bool][]int64{true: {2}, false: {1, 1}}[pause < Resolution], totals(t, files, collectors.Events))
		})
	}
}

func TestAJumpToTheEndOfTimeAddsFewFiles(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	c.send(time.Unix(0, math.MaxInt64))
	files := c.Unstored(0)
	require.Len(t, files, 32, "the longest rolling window has 30 days")
	require.True(t, Covers(files, Range{start.UnixNano(), math.MaxInt64}))
}

func TestASeriesThatIsRetiredAndReturnsInOneStepStartsFromZero(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.MaxModels = 2
	c := newCounter(cfg)
	call := func(at time.Time, models ...string) {
		for _, model := range models {
			c.apply(at, event.Event{Kind: event.LLMCalled, Provider: "p", Model: model})
		}
	}
	call(start.Add(time.Minute), "a", "a", "a")
	call(start.Add(2*time.Minute), "b")
	call(start.AddDate(0, 0, 40).Add(time.Minute), "c", "a")
	require.NotZero(t, c.set.Removals())
	calls := totals(t, c.Unstored(0), collectors.LLMCalls)
	require.Equal(t, []int64{4, 2}, []int64{calls[0], calls[len(calls)-1]})
}

// Some messages after the upgrade have the same stored time as the last message before it.
func TestFillAndRecorderTogetherCountEachMessageOnce(t *testing.T) {
	upgrade := start.Add(30*time.Hour + time.Minute)
	before, after := []time.Time{start, upgrade}, []time.Time{upgrade, upgrade.Add(time.Second), upgrade.Add(20 * time.Hour)}
	live := newCounter(collectors.Defaults())
	for _, at := range before {
		live.send(at)
	}
	live.Recorder = NewRecorder(live.set, time.UTC)
	live.restart(t)
	for _, at := range after {
		live.send(at)
	}
	replay := newCounter(collectors.Defaults())
	fill := NewFill(replay.set, replay.cfg, live.MissedUntil(), 0)
	for _, at := range append(before, after...) {
		replay.send(at)
	}
	fill.Finish()
	files := append(fill.Take(), live.Unstored(0)...)
	require.Equal(t, []int64{1, 2, 1, 1}, totals(t, files, collectors.Events))
	require.True(t, Covers(files, Range{start.UnixNano(), after[2].UnixNano()}))
}

func TestFilesContainNoIDs(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	for _, block := range c.sealDay(start.UnixNano()).encodeBlocks() {
		require.False(t, bytes.Contains(block, []byte("user-1")))
		require.False(t, bytes.Contains(block, []byte("chat-1")))
	}
}

// Other gauges are recorded only as changes, so a KPI could not read their value.
func TestReportsReadOnlyLevelsAtTheEndOfAPeriod(t *testing.T) {
	require.NotEmpty(t, reportedSeries())
	for _, s := range reportedSeries() {
		require.Equal(t, s.AtEnd(), IsLevel(s.Metric), s.Metric.Name)
	}
}
