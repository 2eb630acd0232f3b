package simulate

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// fakeClock advances only when Publish sleeps or a test moves it.
type fakeClock struct {
	now    time.Time
	sleeps []time.Duration
}

func (c *fakeClock) pace(p Pace) Pace {
	p.Now = func() time.Time { return c.now }
	p.Sleep = func(_ context.Context, d time.Duration) error {
		c.sleeps = append(c.sleeps, d)
		c.now = c.now.Add(d)
		return nil
	}
	return p
}

// late returns how long ago the event happened.
func (c *fakeClock) late(e *event.Event) time.Duration { return c.now.Sub(time.Unix(0, e.Time)) }

func TestPublishKeepsRateAndDropsBacklog(t *testing.T) {
	c := &fakeClock{now: monday.Add(100 * time.Hour)}
	start := c.now
	s := New(Config{Seed: 1, Start: monday, Duplicates: 0.5})
	n := 0
	err := s.Publish(t.Context(), c.pace(Pace{Rate: 1000, Limit: 5001}), func(m Message) error {
		if late := c.late(m.Event); late < -2*time.Millisecond && late > -5*time.Minute {
			t.Fatalf("happens in the future: %v", late)
		}
		if n == 2500 {
			c.now = c.now.Add(10 * time.Second) // simulate a slow broker
		}
		n++
		return nil
	})
	require.NoError(t, err)
	require.Equal(t, 5001, n)
	assert.Equal(t, 14*time.Second, c.now.Sub(start).Round(10*time.Millisecond))
}

// Publish must send nothing during a simulated outage, and then send the delayed events with their
// original event times. If Pace.Rate is set, it must ignore outages.
func TestPublishPausesDuringOutage(t *testing.T) {
	c := Config{Seed: 1, Start: monday.Add(10 * time.Hour), OutageEvery: 30 * time.Minute, OutageLength: 10 * time.Minute}
	from, to := c.Start.Add(c.OutageEvery), c.Start.Add(c.OutageEvery+c.OutageLength)
	twin := New(c)
	real := &fakeClock{now: c.Start}
	burst := 0
	err := New(c).Publish(t.Context(), real.pace(Pace{Limit: 20_000}), func(m Message) error {
		if _, want := twin.Next(); m.Event.Time != want.Time {
			t.Fatalf("happens at %d, want %d", m.Event.Time, want.Time)
		}
		if real.now.After(from) {
			require.GreaterOrEqual(t, real.now, to.Add(-minSleep), "published during the outage")
		}
		if happened := time.Unix(0, m.Event.Time); happened.After(from) && happened.Before(to) {
			burst++
		}
		return nil
	})
	assert.NoError(t, err)
	assert.GreaterOrEqual(t, burst, 1000, "events from the outage")

	calm := c
	calm.OutageEvery = 0
	twin = New(calm)
	real.now = monday.Add(99 * time.Hour)
	err = New(c).Publish(t.Context(), real.pace(Pace{Rate: 1000, Limit: 20_000}), func(m Message) error {
		at, want := twin.Next()
		if late := at.Sub(time.Unix(0, want.Time)); (real.late(m.Event) - late).Abs() > minSleep {
			t.Fatalf("%v late, want %v", real.late(m.Event), late)
		}
		return nil
	})
	assert.NoError(t, err)
}

func TestPublishStopsOnErrorOrCancellation(t *testing.T) {
	broken := errors.New("broken")
	s := New(Config{Start: monday})
	err := s.Publish(t.Context(), Pace{Rate: 1e6}, func(Message) error { return broken })
	assert.ErrorIs(t, err, broken)
	ctx, cancel := context.WithCancel(t.Context())
	err = s.Publish(ctx, Pace{Rate: 0.001}, func(Message) error { cancel(); return nil }) // canceled before a sleep
	assert.ErrorIs(t, err, context.Canceled)
	n := 0
	err = s.Publish(ctx, Pace{Rate: 1e6}, func(Message) error { n++; return nil })
	assert.ErrorIs(t, err, context.Canceled)
	assert.Zero(t, n, "events published after the cancellation")
}

func TestDuplicateImmediatelyFollowsOriginal(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Duplicates: 0.1})
	var before event.Event
	var stored time.Time
	n := 0
	for range 20_000 {
		at, e := s.Next()
		if e.ID == before.ID {
			n++
			require.Equal(t, stored, at)
			requireSameEvent(t, &before, e)
		}
		before, stored = *e, at
	}
	assert.InDelta(t, 1800, n, 300, "number of duplicates")
}

func TestSubjectsLikeFillsWildcardsOrRejectsPattern(t *testing.T) {
	for pattern, want := range map[string]string{
		"bot.events.>": "bot.events.my_shop.web",
		"chat.>":       "chat.my_shop.web",
		">":            "my_shop.web",
		"*.x.*":        "my_shop.x.web",
		"x.*":          "x.my_shop",
		"x.y":          "x.y",
	} {
		t.Run(pattern, func(t *testing.T) {
			subject, err := SubjectsLike(pattern)
			require.NoError(t, err)
			for range 2 {
				require.Equal(t, want, subject("my shop", "web"))
			}
		})
	}
	for _, pattern := range []string{"", "a..b", "a.", "a.>.b", "a b", "a*", "*.*.*", "*.>", "*.*.>"} {
		_, err := SubjectsLike(pattern)
		require.Error(t, err, "pattern %q", pattern)
	}
}

// A simulated outage must change only the stored times: events that happen during the outage are
// stored at its end. The events and their order must be the same as without outages.
func TestOutageOnlyDelaysStoredTimes(t *testing.T) {
	const every, length = 3 * time.Hour, 40 * time.Minute
	seeds := uint64(3)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		t.Logf("seed %d", seed)
		c := Config{Seed: seed, Start: monday.Add(10 * time.Minute), ChatsPerHour: 300, Duplicates: 0.05}
		twin := New(c)
		c.OutageEvery, c.OutageLength = every, length
		s := New(c)
		bursts := map[time.Time]int{}
		before := c.Start
		for before.Before(c.Start.Add(24 * time.Hour)) {
			usual, want := twin.Next()
			at, e := s.Next()
			requireSameEvent(t, want, e)
			require.False(t, at.Before(before), "%v after %v", at, before)
			before = at
			since := usual.Sub(c.Start)
			if into := since % every; since >= every && into < length {
				usual = usual.Add(length - into)
				bursts[usual]++
			}
			require.True(t, at.Equal(usual), "stored at %v, want %v", at, usual)
		}
		assert.GreaterOrEqual(t, len(bursts), 7, "number of outages")
		assert.GreaterOrEqual(t, bursts[c.Start.Add(every).Add(length)], 5, "events in the first outage")
	}
}

func TestSlotsOfHeldEventsAreReused(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true})
	peak := 0
	for range 300_000 {
		s.Next()
		peak = max(peak, len(s.held.slots)-len(s.held.free))
	}
	assert.Positive(t, peak, "peak number of held events")
	assert.Len(t, s.held.slots, peak)
	assert.LessOrEqual(t, len(s.held.slots), 20)
}
