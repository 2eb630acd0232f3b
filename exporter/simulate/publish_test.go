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

// clock stands still but for sleep and what a test adds.
type clock struct {
	now  time.Time
	naps []time.Duration
}

func (c *clock) pace(p Pace) Pace {
	p.Now = func() time.Time { return c.now }
	p.Sleep = func(_ context.Context, d time.Duration) error {
		c.naps = append(c.naps, d)
		c.now = c.now.Add(d)
		return nil
	}
	return p
}

// late is how long before now an event happened.
func (c *clock) late(e *event.Event) time.Duration { return c.now.Sub(time.Unix(0, e.Time)) }

func TestPublishRate(t *testing.T) {
	c := &clock{now: monday.Add(100 * time.Hour)}
	start := c.now
	s := New(Config{Seed: 1, Start: monday, Duplicates: 0.5})
	n := 0
	err := s.Publish(t.Context(), c.pace(Pace{Rate: 1000, Limit: 5001}), func(m Message) error {
		if late := c.late(m.Event); late < -2*time.Millisecond && late > -5*time.Minute {
			t.Fatalf("happens in the future: %v", late)
		}
		if n == 2500 {
			c.now = c.now.Add(10 * time.Second) // the broker was slow
		}
		n++
		return nil
	})
	require.False(t, err != nil || n != 5001, "%v, %v", n, err)
	if took := c.now.Sub(start).Round(10 * time.Millisecond); took != 14*time.Second {
		t.Errorf("took %v", took)
	}
}

// TestPublishOutage checks that nothing is published in an outage, and all of it afterwards with its own times; and that
// a rate knows no outages.
func TestPublishOutage(t *testing.T) {
	c := Config{Seed: 1, Start: monday.Add(10 * time.Hour), OutageEvery: 30 * time.Minute, OutageLength: 10 * time.Minute}
	from, to := c.Start.Add(c.OutageEvery), c.Start.Add(c.OutageEvery+c.OutageLength)
	twin := New(c)
	real := &clock{now: c.Start}
	burst := 0
	err := New(c).Publish(t.Context(), real.pace(Pace{Limit: 20_000}), func(m Message) error {
		if _, want := twin.Next(); m.Event.Time != want.Time {
			t.Fatalf("happens at %d, want %d", m.Event.Time, want.Time)
		}
		require.False(t, real.now.After(from) && real.now.Before(to.Add(-minSleep)), "published at %v", real.now)
		if happened := time.Unix(0, m.Event.Time); happened.After(from) && happened.Before(to) {
			burst++
		}
		return nil
	})
	assert.False(t, err != nil || burst < 1000, "%v, %v", burst, err)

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

func TestPublishEnds(t *testing.T) {
	broken := errors.New("broken")
	s := New(Config{Start: monday})
	err := s.Publish(t.Context(), Pace{Rate: 1e6}, func(Message) error { return broken })
	assert.True(t, errors.Is(err, broken), err)
	ctx, cancel := context.WithCancel(t.Context())
	err = s.Publish(ctx, Pace{Rate: 0.001}, func(Message) error { cancel(); return nil }) // asleep
	assert.True(t, errors.Is(err, context.Canceled), err)
	n := 0
	err = s.Publish(ctx, Pace{Rate: 1e6}, func(Message) error { n++; return nil })
	assert.False(t, !errors.Is(err, context.Canceled) || n > 0, "%v, %v", n, err)
}

// TestDuplicates checks that one comes right after the original, unchanged.
func TestDuplicates(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Duplicates: 0.1})
	var before event.Event
	var stored time.Time
	n := 0
	for range 20_000 {
		at, e := s.Next()
		if e.ID == before.ID {
			n++
			require.False(t, *e != before || at != stored, "%+v comes again as %+v", before, e)
		}
		before, stored = *e, at
	}
	assert.False(t, n < 1500 || n > 2100, "%d duplicates", n)
}

// What is published fits the pattern that the reader subscribes to, or is refused.
func TestSubjectsLike(t *testing.T) {
	for pattern, want := range map[string]string{
		"bot.events.>": "bot.events.my_shop.web",
		"chat.>":       "chat.my_shop.web",
		">":            "my_shop.web",
		"*.x.*":        "my_shop.x.web",
		"x.*":          "x.my_shop",
		"x.y":          "x.y",
	} {
		subject, err := SubjectsLike(pattern)
		if err != nil {
			t.Fatal(pattern, err)
		}
		for range 2 {
			if have := subject("my shop", "web"); have != want {
				t.Fatalf("%s: have %s, want %s", pattern, have, want)
			}
		}
	}
	for _, pattern := range []string{"", "a..b", "a.", "a.>.b", "a b", "a*", "*.*.*", "*.>", "*.*.>"} {
		if _, err := SubjectsLike(pattern); err == nil {
			t.Fatal(pattern)
		}
	}
}

// TestOutage compares with the same traffic without outages: the same events in the same order, of which those of an
// outage are stored at its end, and none in it.
func TestOutage(t *testing.T) {
	const every, length = 3 * time.Hour, 40 * time.Minute
	for seed := range uint64(3) {
		c := Config{Seed: seed, Start: monday.Add(10 * time.Minute), ChatsPerHour: 300, Duplicates: 0.05}
		twin := New(c)
		c.OutageEvery, c.OutageLength = every, length
		s := New(c)
		bursts := map[time.Time]int{}
		before := c.Start
		for before.Before(c.Start.Add(24 * time.Hour)) {
			usual, want := twin.Next()
			at, e := s.Next()
			require.False(t, *e != *want, "%v: %+v, want %+v", at, e, want)
			require.False(t, at.Before(before), "%v after %v", at, before)
			before = at
			since := usual.Sub(c.Start)
			if into := since % every; since >= every && into < length {
				usual = usual.Add(length - into)
				bursts[usual]++
			}
			require.True(t, at.Equal(usual), "stored at %v, want %v", at, usual)
		}
		assert.False(t, len(bursts) < 7 || bursts[c.Start.Add(every).Add(length)] < 5, "seed %d: %v", seed, bursts)
	}
}

// TestHeld checks that a place of an overtaken event is used again.
func TestHeld(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true})
	most := 0
	for range 300_000 {
		s.Next()
		most = max(most, len(s.held.slots)-len(s.held.free))
	}
	if places := len(s.held.slots); most == 0 || places != most || places > 20 {
		t.Errorf("%d places for %d events", places, most)
	}
}
