package collectors

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

func TestTalliesAddUpToTheMetricsInEveryExample(t *testing.T) {
	counts := map[*Tally][]Count{}
	for _, k := range PerChatKPIs() {
		counts[k.PerChat.Numerator] = append(counts[k.PerChat.Numerator], k.Numerator)
		counts[k.PerChat.Denominator] = append(counts[k.PerChat.Denominator], k.Denominator)
	}
	delete(counts, nil)
	used := map[*Tally]bool{}
	for _, m := range Catalog() {
		g := readExample(t, m.Name)
		r := g.replayer()
		sums := map[*Tally]float64{}
		r.set.OnFact(func(f *session.Fact) {
			for tally := range counts {
				sums[tally] += amountOf(tally, f)
			}
		})
		r.applyAll(g.events)
		for range 2 { // close all chats; the second tick confirms the jump of the clock
			r.set.Apply(r.stored+int64(10*day), &event.Event{}, nil)
		}
		for tally, list := range counts {
			used[tally] = used[tally] || sums[tally] != 0
			for _, c := range list {
				require.InDelta(t, sampleReader{r.set}.count(c, nil)[""], sums[tally], 1e-6, "%s in %s", tally.Name, examplePath(m.Name))
			}
		}
	}
	for tally := range counts {
		require.True(t, used[tally], "%s is 0 in every example", tally.Name)
	}
}

func amountOf(tally *Tally, f *session.Fact) float64 {
	var sum int64
	if tally.OfEvent != nil {
		sum = tally.OfEvent(f)
	}
	if tally.OfEnd != nil {
		for i := range f.Closed {
			sum += tally.OfEnd(&f.Closed[i])
		}
	}
	for _, late := range f.Late { // The readers of single chats give the missed chat an acceptance instead.
		if tally.OfEvent != nil {
			sum += tally.OfEvent(&session.Fact{Event: &event.Event{}, Accepted: true, Wait: late.Wait})
		}
		if tally.OfEnd != nil {
			sum -= tally.OfEnd(&session.Chat{Started: true, Unanswered: true}) - tally.OfEnd(&session.Chat{Started: true})
		}
	}
	if tally.Billionths {
		return float64(sum) / 1e9
	}
	return float64(sum)
}
