package collectors

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// flood returns events with many distinct bots, models, tools and other label values, in order to
// exceed the series limit.
func flood(from, to int) (list []event.Event) {
	for i := from; i < to; i++ {
		e := event.Event{
			Source: "s", ID: fmt.Sprint(i), Bot: fmt.Sprint("bot", i%50), Channel: fmt.Sprint("channel", i%6), Chat: fmt.Sprint(i), User: fmt.Sprint(i),
			Device: fmt.Sprint("device", i%9), Browser: fmt.Sprint("browser", i%11),
		}
		switch i % 8 {
		case 0:
			e.Kind, e.Input = event.MessageUser, event.InputText
		case 1:
			e.Kind, e.Element, e.Target, e.Title = event.ElementClicked, event.Link, event.TargetURL, fmt.Sprint("title", i%997)
		case 2:
			e.Kind, e.Agent = event.AgentTriggered, event.Agent{ID: fmt.Sprint("agent", i%1009), Kind: event.KindAgent}
		case 3:
			e.Kind, e.Key = event.Custom, fmt.Sprint("key", i%499)
		case 4:
			e.Kind, e.Provider, e.Model, e.Operation = event.LLMCalled, "p", fmt.Sprint("model", i%503), event.OperationChat
			e.Tokens, e.HasDuration, e.Cost, e.Currency = event.Tokens{Input: 1}, true, 1e9, "USD"
		case 5:
			e.Kind, e.Tool, e.Error = event.ToolCalled, fmt.Sprint("tool", i%509), fmt.Sprint("error", i%3)
		case 6:
			e.Kind, e.Evaluator, e.HasGrade = event.EvaluationGiven, fmt.Sprint("evaluator", i%71), true
		case 7:
			e.Kind, e.Topic = event.ChatStarted, fmt.Sprint("topic", i%521)
			if i%16 == 15 {
				e.Kind, e.Chat = event.ChatEnded, fmt.Sprint(i-8)
				e.Bot, e.Channel = fmt.Sprint("bot", (i-8)%50), fmt.Sprint("channel", (i-8)%6)
			}
		}
		list = append(list, e)
	}
	return list
}

// counterTotals returns the total of each counter. It returns the total of the overflow counter
// separately.
func counterTotals(s *Set) (sums map[string]float64, overflows float64) {
	sums = map[string]float64{}
	for _, f := range s.Families() {
		if f.Def().Type != metric.TypeCounter {
			continue
		}
		for _, v := range f.(metric.Scalars).Read(nil, s.Clock()) {
			sums[f.Def().Name] += v
		}
	}
	overflows = sums[LabelOverflow.Name]
	delete(sums, LabelOverflow.Name)
	return sums, overflows
}

// samplesOfOther counts the samples that have metric.Other as a label value.
func samplesOfOther(s *Set) (n int) {
	for _, f := range s.Families() {
		for i := range f.Len() {
			if slices.Contains(f.Labels(nil, i), metric.Other) {
				n += f.Def().Samples()
			}
		}
	}
	return n
}

// At the series limit, new label values must become "__other__". No increment may be lost, and
// bot_label_overflow_total must count the replacements.
func TestSeriesLimitLosesNoIncrements(t *testing.T) {
	testutil.Slow(t)
	apply := func(cfg Config) *Set {
		s := New(cfg)
		for i, e := range flood(0, 20_000) {
			s.Apply(int64(i)*1e6+1e18, &e, nil)
		}
		return s
	}
	free := Defaults()
	free.MaxSeries = 1e9
	want, before := counterTotals(apply(free))
	for _, limit := range []int{1, 1_000, 5_000, 30_000, 60_000} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			cfg := Defaults()
			cfg.MaxSeries = limit
			s := apply(cfg)
			require.LessOrEqual(t, s.Samples()-samplesOfOther(s), limit+New(cfg).Samples(), "only overflow series may exceed the limit")
			have, overflows := counterTotals(s)
			require.Equal(t, want, have)
			require.Greater(t, overflows, before)
			if limit > 5_000 {
				require.Greater(t, s.Samples(), limit-400, "nearly all allowed series are used")
			}
		})
	}
}

func TestSeriesLimitIsUnaffectedByRestarts(t *testing.T) {
	cfg := Defaults()
	cfg.MaxSeries = 20_000
	events := flood(0, 6_000)
	whole := New(cfg)
	for i := range events {
		whole.Apply(int64(i)*1e6+1e18, &events[i], nil)
	}
	for _, at := range testutil.Sample(2, []int{1, 40, 900, 3_001}) {
		s := New(cfg)
		for i := range events {
			if i == at {
				next := New(cfg)
				require.NoError(t, next.Restore(encodeSections(s.Sections())))
				require.Equal(t, s.Samples(), next.Samples())
				s = next
			}
			s.Apply(int64(i)*1e6+1e18, &events[i], nil)
		}
		require.Equal(t, encodeSections(whole.Sections()), encodeSections(s.Sections()))
	}
}
