package simulate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func ofAI(e *event.Event) bool {
	return e.Kind == event.AgentFinished || e.Kind.Has(event.Standalone) && e.Kind != event.Custom
}

// TestNoAI: without AI the same chats happen at the same times, event by event.
func TestNoAI(t *testing.T) {
	c := Config{Seed: 3, Start: monday, Duplicates: 0.05, OutageEvery: 3 * time.Hour, OutageLength: 20 * time.Minute}
	with := New(c)
	c.NoAI = true
	without := New(c)
	for range 100_000 {
		wantAt, want := without.Next()
		at, e := with.Next()
		for ofAI(e) {
			at, e = with.Next()
		}
		require.False(t, at != wantAt || *e != *want, "%v %+v, want %v %+v", at, e, wantAt, want)
	}
}

// TestAIShare: the machinery makes about three events in ten, by day and by night.
func TestAIShare(t *testing.T) {
	for seed := range uint64(3) {
		s := New(Config{Seed: seed, Start: monday})
		for range 10 {
			n := 0
			for range 10_000 {
				if _, e := s.Next(); ofAI(e) {
					n++
				}
			}
			assert.False(t, n < 2500 || n > 3500, "seed %d: %d of 10,000 events", seed, n)
		}
	}
}

// calls are those of language models that could be replaced by another provider's.
type calls struct{ failed, standby, all float64 }

func countCalls(s *Simulator, bot string, until time.Time) (n calls) {
	for {
		at, e := s.Next()
		if !at.Before(until) {
			return n
		}
		if e.Bot != bot || e.Kind != event.LLMCalled || e.Operation == event.OperationEmbeddings || e.Operation == event.OperationOther {
			continue
		}
		n.all++
		if e.Error != "" {
			n.failed++
		}
		if e.Provider == gemini.provider {
			n.standby++
		}
	}
}

// TestProviderOutage: while a provider is down, most of its calls fail and another one answers; the other assistant goes on.
func TestProviderOutage(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true})
	down := monday
	for !s.isProviderDown(Shop, down) {
		down = down.Add(time.Minute)
	}
	up := down
	for s.isProviderDown(Shop, up) {
		up = up.Add(time.Minute)
	}
	if length := up.Sub(down); length < 9*time.Minute || length > 26*time.Minute {
		t.Errorf("the outage is %v long", length)
	}
	before := countCalls(s, "shop", down)
	during := countCalls(s, "shop", up)
	after := countCalls(s, "shop", up.Add(time.Hour))
	for _, good := range []calls{before, after} {
		assert.False(t, good.failed > 0.03*good.all || good.all < 100, "on a good day: %+v", good)
	}
	assert.False(t, during.failed < 0.35*during.all || during.standby < 0.9*during.failed || during.all < 30, "in the outage: %+v", during)
	assert.False(t, s.isProviderDown(Bank, down), "both are down at once")
}

// TestTopics: topics differ in how many chats about them ask for a human, and tools in how long they take.
func TestTopics(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday})
	topic, asked := map[string]string{}, map[string]bool{}
	took, used := map[string]float64{}, map[string]float64{}
	for range 300_000 {
		_, e := s.Next()
		switch {
		case e.Topic != "":
			topic[e.Chat] = e.Topic
		case e.Kind == event.HandoverRequested:
			asked[e.Chat] = true
		case e.Kind == event.ToolCalled:
			took[e.Tool] += float64(e.Duration) / float64(second)
			used[e.Tool]++
		}
	}
	chats, handovers := map[string]float64{}, map[string]float64{}
	for chat, about := range topic {
		chats[about]++
		if asked[chat] {
			handovers[about]++
		}
	}
	if high, low := handovers["returns"]/chats["returns"], handovers["product-advisor"]/chats["product-advisor"]; high < 1.7*low || low < 0.02 {
		t.Errorf("a human is asked for in %.2f of chats about returns, and %.2f about products", high, low)
	}
	if slow, quick := took["calendar"]/used["calendar"], took["accounts"]/used["accounts"]; slow < 3*quick {
		t.Errorf("the calendar takes %.1f s, accounts %.1f s", slow, quick)
	}
}
