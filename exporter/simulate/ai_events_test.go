package simulate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func isAIEvent(e *event.Event) bool {
	return e.Kind == event.AgentFinished || e.Kind.Has(event.Standalone) && e.Kind != event.Custom
}

func TestNoAILeavesChatsUnchanged(t *testing.T) {
	c := Config{Seed: 3, Start: monday, Duplicates: 0.05, OutageEvery: 3 * time.Hour, OutageLength: 20 * time.Minute}
	with := New(c)
	c.NoAI = true
	without := New(c)
	events := 100_000
	if testing.Short() {
		events = 20_000
	}
	for range events {
		wantAt, want := without.Next()
		at, e := with.Next()
		for isAIEvent(e) {
			at, e = with.Next()
		}
		require.Equal(t, wantAt, at)
		requireSameEvent(t, want, e)
	}
}

func TestAboutThirtyPercentOfEventsAreAIEvents(t *testing.T) {
	testutil.Slow(t)
	for seed := range uint64(3) {
		s := New(Config{Seed: seed, Start: monday})
		for range 10 {
			n := 0
			for range 10_000 {
				if _, e := s.Next(); isAIEvent(e) {
					n++
				}
			}
			assert.InDelta(t, 3000, n, 500, "seed %d: AI events among 10,000 events", seed)
		}
	}
}

// callCounts counts LLM calls, excluding embeddings and transcriptions.
type callCounts struct{ failed, standby, all float64 }

func countCalls(s *Simulator, bot string, until time.Time) (n callCounts) {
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

// While a provider is down, most of its calls fail and the standby provider responds. The other
// bot's provider is unaffected.
func TestStandbyRespondsDuringProviderOutage(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true})
	down := monday
	for !s.isProviderDown(Shop, down) {
		down = down.Add(time.Minute)
	}
	up := down
	for s.isProviderDown(Shop, up) {
		up = up.Add(time.Minute)
	}
	assert.GreaterOrEqual(t, up.Sub(down), 9*time.Minute, "length of the outage")
	assert.LessOrEqual(t, up.Sub(down), 26*time.Minute, "length of the outage")
	before := countCalls(s, "shop", down)
	during := countCalls(s, "shop", up)
	after := countCalls(s, "shop", up.Add(time.Hour))
	for name, normal := range map[string]callCounts{"before": before, "after": after} {
		assert.GreaterOrEqual(t, normal.all, 100.0, "calls %s the outage", name)
		assert.LessOrEqual(t, normal.failed, 0.03*normal.all, "failed calls %s the outage", name)
	}
	assert.GreaterOrEqual(t, during.all, 30.0, "calls during the outage")
	assert.GreaterOrEqual(t, during.failed, 0.35*during.all, "failed calls during the outage")
	assert.GreaterOrEqual(t, during.standby, 0.9*during.failed, "standby calls during the outage")
	assert.False(t, s.isProviderDown(Bank, down), "both providers are down at once")
}

func TestTopicsDifferInHandoverRateAndToolLatency(t *testing.T) {
	testutil.Slow(t)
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
	returns, advisor := handovers["returns"]/chats["returns"], handovers["product-advisor"]/chats["product-advisor"]
	assert.GreaterOrEqual(t, advisor, 0.02, "handover rate of product-advisor")
	assert.GreaterOrEqual(t, returns, 1.7*advisor, "handover rate of returns")
	assert.GreaterOrEqual(t, took["calendar"]/used["calendar"], 3*took["accounts"]/used["accounts"], "mean seconds of the calendar tool")
}
