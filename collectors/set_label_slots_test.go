package collectors

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// slotTest applies events at chosen times to a Set in which every label has room for two values. A
// second Set gets the same events and is restarted after each step.
type slotTest struct {
	t              *testing.T
	set, restarted *Set
	events         int
	noRestarts     bool
}

var slotStart = time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)

func twoSlots() Config {
	c := Defaults()
	c.MaxClicks, c.MaxAgents, c.MaxCustom, c.MaxTopics, c.MaxSegments, c.MaxModels, c.MaxErrors = 2, 2, 2, 2, 2, 2, 2
	c.MaxTools, c.MaxCurrencies, c.MaxGuardrails, c.MaxEvaluations, c.MaxEvaluators = 2, 2, 2, 2, 2
	return c
}

func newSlotTest(t *testing.T, cfg Config) *slotTest {
	return &slotTest{t: t, set: New(cfg), restarted: New(cfg)}
}

// apply applies events that were stored at the given time after slotStart.
func (s *slotTest) apply(after time.Duration, events ...event.Event) {
	for _, e := range events {
		s.events++
		e.Source, e.ID, e.Bot, e.Channel, e.User = "s", fmt.Sprint(s.events), "shop", "web", "u"
		e.Time, e.HasTime = slotStart.Add(after).UnixNano(), true
		s.set.Apply(e.Time, &e, nil)
		s.restarted.Apply(e.Time, &e, nil)
	}
	if s.noRestarts {
		return
	}
	s.restarted = (&replayer{set: s.restarted}).restarted(s.t).set
	requireSameSections(s.t, encodeSections(s.set.Sections()), encodeSections(s.restarted.Sections()))
}

// hasValue reports whether any series has the label value.
func hasValue(s *Set, value string) bool {
	for _, f := range s.Families() {
		for i := range f.Len() {
			if slices.Contains(f.Labels(nil, i), value) {
				return true
			}
		}
	}
	return false
}

// allTimeTotals returns the sum of each counter, and of each bucket, sum and count of a histogram.
func allTimeTotals(s *Set) map[string]float64 {
	totals := map[string]float64{}
	for _, f := range slices.Concat(s.Families(), s.RetiredFamilies()) {
		if f.Def().Type == metric.TypeGauge || f.Def() == LabelOverflow {
			continue
		}
		for _, one := range samples(f, s.Clock()) {
			name := one.name
			if strings.HasSuffix(name, "_bucket") {
				name += one.labels[len(one.labels)-1]
			}
			totals[name] += one.value
		}
	}
	return totals
}

func llmCall(model, failure, currency string) event.Event {
	return event.Event{
		Kind: event.LLMCalled, Provider: "p", Model: model, Operation: event.OperationChat, Error: failure, Currency: currency,
		Tokens: event.Tokens{Input: 5, Output: 4, CacheRead: 3, CacheWrite: 2, Reasoning: 1}, HasCost: true, Cost: 75e7,
		HasDuration: true, Duration: 15e8, HasFirstChunk: true, FirstChunk: 25e7,
	}
}

// usesOf lists, for each limit, events that put a value into all metrics that share the limit.
var usesOf = map[string]func(v string) []event.Event{
	"clicks": func(v string) []event.Event {
		return []event.Event{{Kind: event.ElementClicked, Chat: "c", Element: event.Link, Target: event.TargetURL, Title: v}}
	},
	"agents": func(v string) []event.Event {
		agent := event.Agent{ID: v, Kind: event.KindAgent}
		return []event.Event{{Kind: event.AgentTriggered, Chat: "c", Agent: agent}, {Kind: event.AgentFinished, Chat: "c", Agent: agent, Result: 1}}
	},
	"custom": func(v string) []event.Event { return []event.Event{{Kind: event.Custom, Key: v}} },
	"topics": func(v string) []event.Event {
		return []event.Event{{Kind: event.ChatStarted, Chat: v, Topic: v}, {Kind: event.ChatEnded, Chat: v}}
	},
	"segments": func(v string) []event.Event {
		call := llmCall("m", "", "USD")
		call.Chat = v
		return []event.Event{{Kind: event.ChatStarted, Chat: v, Segment: v}, call, {Kind: event.ChatEnded, Chat: v},
			{Kind: event.CSATSubmitted, Chat: v, Score: 4, Scale: 5}}
	},
	"llm/models": func(v string) []event.Event {
		unpriced := llmCall(v, "timeout", "USD")
		unpriced.HasCost, unpriced.Cost = false, 0
		return []event.Event{llmCall(v, "", "USD"), unpriced}
	},
	"llm/errors":     func(v string) []event.Event { return []event.Event{llmCall("m", v, "USD"), llmCall("m", "", "USD")} },
	"llm/currencies": func(v string) []event.Event { return []event.Event{llmCall("m", "", v)} },
	"llm/all":        func(v string) []event.Event { return []event.Event{llmCall(v, v, v)} },
	"tools": func(v string) []event.Event {
		return []event.Event{{Kind: event.ToolCalled, Tool: v, Error: v, HasDuration: true, Duration: uint64(len(v)) * 25e7}}
	},
	"quality/guardrails": func(v string) []event.Event {
		return []event.Event{{Kind: event.GuardrailChecked, Guardrail: v, Side: 1, Verdict: 1}}
	},
	"quality/evaluations": func(v string) []event.Event {
		return []event.Event{{Kind: event.EvaluationGiven, Evaluator: v, Label: "good", HasGrade: true, Grade: 5e8}}
	},
}

func TestLongestUnusedValueGivesUpItsSlot(t *testing.T) {
	const later = 10 * day // so that no 30 days fall into one calendar month
	for name, use := range testutil.SampleMap(2, usesOf) {
		module, _, _ := strings.Cut(name, "/")
		if _, ok := moduleOf(module); !ok {
			continue
		}
		t.Run(name, func(t *testing.T) {
			s, unlimited := newSlotTest(t, twoSlots()), newSlotTest(t, Defaults())
			unlimited.noRestarts = testing.Short()
			step := func(after time.Duration, value string, want ...string) {
				t.Helper()
				s.apply(later+after, use(value)...)
				unlimited.apply(later+after, use(value)...)
				have := slices.DeleteFunc([]string{"first", "second", "third", "4th"}, func(v string) bool { return !hasValue(s.set, v) })
				require.Equal(t, want, have)
				require.Equal(t, allTimeTotals(unlimited.set), allTimeTotals(s.set))
			}
			step(0, "first", "first")
			step(time.Hour, "second", "first", "second")
			step(2*time.Hour, "first", "first", "second")
			step(metric.RetireAfter+time.Hour-1, "third", "first", "second")
			step(metric.RetireAfter+time.Hour, "third", "first", "third")
			step(metric.RetireAfter+time.Hour, "4th", "first", "third")
			step(3*metric.RetireAfter, "third", "first", "third") // no value is retired unless a new value needs its slot
			step(3*metric.RetireAfter, "second", "second", "third")
			step(5*metric.RetireAfter, "4th", "third", "4th") // of two values with the same last use, the first in the alphabet is retired
			require.Zero(t, unlimited.set.Removals())
			for _, f := range s.set.RetiredFamilies() {
				for i := range f.Len() {
					require.Contains(t, f.Labels(nil, i), metric.Other)
					require.NotContains(t, f.Labels(nil, i), "first", "retired counts keep no retired label value")
				}
			}
		})
	}
}

func TestRetiredCountsAreNotAddedToOtherAndReturningValuesStartAtZero(t *testing.T) {
	s, use := newSlotTest(t, twoSlots()), usesOf["custom"]
	s.apply(0, slices.Concat(use("a"), use("a"), use("a"), use("b"), use("c"))...)
	s.apply(metric.RetireAfter, slices.Concat(use("d"), use("a"))...)
	n := sampleReader{s.set}
	for value, want := range map[string]float64{"a": 1, "b": 0, "d": 1, metric.Other: 1} {
		require.Equal(t, want, n.Sum(CustomEvents, CustomKey.Name, value), value)
	}
	f := s.set.Families()[slices.IndexFunc(s.set.Families(), func(f metric.Family) bool { return f.Def() == CustomEvents })]
	require.Equal(t, []any{"a", s.set.Clock()}, []any{f.Labels(nil, f.Len()-1)[2], f.Start(f.Len() - 1)})
}

func TestUnusedValuesShrinkALabelToALoweredLimit(t *testing.T) {
	s, use := newSlotTest(t, Defaults()), usesOf["custom"]
	s.apply(0, slices.Concat(use("a"), use("b"), use("c"), use("d"))...)
	s.apply(day, use("a")...)
	s.set, s.restarted = s.set.Reconfigure(twoSlots()), s.restarted.Reconfigure(twoSlots())
	s.apply(metric.RetireAfter, use("e")...)
	require.Equal(t, []bool{true, false, false, false, true},
		[]bool{hasValue(s.set, "a"), hasValue(s.set, "b"), hasValue(s.set, "c"), hasValue(s.set, "d"), hasValue(s.set, "e")})
}

// A month can be longer than 30 days, so a model can be retired in the month of its last call.
func TestMonthlyCostKeepsARetiredModelUntilTheMonthEnds(t *testing.T) {
	s := newSlotTest(t, twoSlots())
	s.apply(0, llmCall("first", "", "USD"), llmCall("second", "", "USD"))
	s.apply(metric.RetireAfter, llmCall("third", "", "USD")) // March 31
	require.Zero(t, sampleReader{s.set}.Sum(LLMCost, Model.Name, "first"))
	require.Equal(t, 3*0.75, sampleReader{s.set}.Sum(LLMMonthCost))
	s.apply(metric.RetireAfter+day, llmCall("third", "", "USD"))
	require.Equal(t, 0.75, sampleReader{s.set}.Sum(LLMMonthCost))
	require.False(t, hasValue(s.set, "first"))
}

func TestDevicesAndBrowsersKeepTheirSlots(t *testing.T) {
	cfg := Defaults()
	cfg.Session.MaxDevices, cfg.Session.MaxBrowsers = 1, 1
	s := newSlotTest(t, cfg)
	s.apply(0, event.Event{Kind: event.ChatStarted, Chat: "1", Device: "old", Browser: "old"})
	s.apply(2*metric.RetireAfter, event.Event{Kind: event.ChatStarted, Chat: "2", Device: "new", Browser: "new"})
	require.Equal(t, 1.0, sampleReader{s.set}.Sum(UsersNew, Device.Name, "old", Browser.Name, "old"))
	require.Zero(t, sampleReader{s.set}.Sum(UsersNew, Device.Name, "new"))
}

// Older checkpoints do not say when a value was last used. Replicas that are upgraded at different
// times of one day must still retire the same values at the same time, and none before 30 days.
func TestReplicasThatWereUpgradedOnTheSameDayRetireTheSameValues(t *testing.T) {
	upgrade := func(s *Set) *Set {
		next := New(s.cfg)
		require.NoError(t, next.Restore(slices.DeleteFunc(encodeSections(s.Sections()), func(r RawSection) bool { return r.Name == slotsSection })))
		return next
	}
	use, midnight := usesOf["custom"], 15*time.Hour
	cfg := twoSlots()
	cfg.MaxCustom = 3
	early, late := newSlotTest(t, cfg), newSlotTest(t, cfg)
	for _, s := range []*slotTest{early, late} {
		s.apply(-100*day, use("unused")...)
		s.apply(0, use("used")...)
		if s == early {
			s.set, s.restarted = upgrade(s.set), upgrade(s.restarted)
		}
		s.apply(time.Hour, use("used")...)
		s.apply(2*time.Hour, use("young")...)
		if s == late {
			s.set, s.restarted = upgrade(s.set), upgrade(s.restarted)
		}
		s.apply(midnight+metric.RetireAfter-1, use("youngest")...)
		require.False(t, hasValue(s.set, "youngest"))
		s.apply(midnight+metric.RetireAfter, use("youngest")...)
		require.True(t, hasValue(s.set, "youngest"))
	}
	requireSameState(t, early.set, late.set)
}

// Retired values free part of limits.series, so a bot that was counted under "__other__" can get its
// own series. When that happens must not depend on a restart.
func TestRoomInTheSeriesLimitIsUnaffectedByRestarts(t *testing.T) {
	cfg := Defaults()
	cfg.MaxSeries, cfg.MaxModels = 4000, 60
	events := flood(0, 40)
	for i := range 60 {
		call := llmCall(fmt.Sprint("model", i), "", "USD")
		call.Source, call.ID, call.Bot, call.Channel = "calls", fmt.Sprint(i), "shop", "web"
		events = slices.Insert(events, i, call)
	}
	lowered := cfg
	lowered.MaxModels = 1
	var sets []*Set
	for _, restart := range []bool{false, true} {
		s := New(cfg)
		for i := range events {
			s.Apply(slotStart.UnixNano(), &events[i], nil)
		}
		s = s.Reconfigure(lowered)
		pairs, at := s.pairs.Len(), slotStart.Add(metric.RetireAfter).UnixNano()
		for i, e := range slices.Concat(events[60:], events[:1], events[60:]) {
			e.ID, e.Model, e.Time, e.HasTime = fmt.Sprint("again", i), "new", at, true
			if s.Apply(at, &e, nil); restart && i == 40 {
				s = (&replayer{set: s}).restarted(t).set
			}
		}
		require.Greater(t, s.pairs.Len(), pairs)
		sets = append(sets, s)
	}
	requireSameState(t, sets[0], sets[1])
}

func TestReplayCanKeepTheSeriesOfRetiredValues(t *testing.T) {
	s := New(twoSlots())
	s.KeepRetiredSeries()
	for i, model := range []string{"a", "b", "c", "a"} {
		e := llmCall(model, "", "USD")
		e.Source, e.ID, e.Bot, e.Channel = "s", fmt.Sprint(i), "shop", "web"
		e.Time, e.HasTime = slotStart.Add(time.Duration(i)*metric.RetireAfter).UnixNano(), true
		s.Apply(e.Time, &e, nil)
	}
	for model, want := range map[string]float64{"a": 2, "b": 1, "c": 1, metric.Other: 0} {
		require.Equal(t, want, sampleReader{s}.Sum(LLMCalls, Model.Name, model), model)
	}
	require.Zero(t, s.Removals())
}

// BenchmarkRetirement measures an event that retires a label value. The time should hardly depend on
// the number of values.
func BenchmarkRetirement(b *testing.B) {
	for _, limit := range []int{200, 200_000} {
		b.Run(fmt.Sprint(limit), func(b *testing.B) {
			cfg := Defaults()
			cfg.MaxCustom, cfg.Session.DedupMax = limit, 0
			s, names := New(cfg), numbered(2*limit, "%06d")
			e := event.Event{Kind: event.Custom, Bot: "shop", Channel: "web", HasTime: true, Time: 1}
			apply := func(i int) {
				e.Key = names[i%len(names)]
				e.Time += int64(metric.RetireAfter)/int64(limit) + 1
				s.Apply(e.Time, &e, nil)
			}
			for i := range limit + 1 {
				apply(i)
			}
			require.Positive(b, s.Removals())
			for i := limit + 1; b.Loop(); i++ {
				if e.Time > math.MaxInt64/2 { // start again, before stream time overflows
					s, e.Time = New(cfg), 1
				}
				apply(i)
			}
		})
	}
}
