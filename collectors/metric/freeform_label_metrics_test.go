package metric

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

var (
	model       = FreeFormLabel("model", 2, PerBotAndChannel)
	tool        = FreeFormLabel("tool", 2, PerExporter)
	kind        = OneOf("kind", "in", "out")
	overflowDef = StreamCounter("bot_test_overflow_total", "Test.", Label{Name: "metric"}, Label{Name: "label"})
)

// freeFormFixture has two families and two label limits. Both families share the limit on models.
type freeFormFixture struct {
	pairs    *Pairs
	overflow *SparseCounterVec
	calls    *FreeFormCounterVec
	seconds  *FreeFormHistogramVec
	limits   []*LabelLimit
}

func newFreeFormFixture() *freeFormFixture {
	p := NewPairs(10, 10)
	o := &freeFormFixture{pairs: p, overflow: NewSparseCounterVec(overflowDef, p)}
	models, tools := NewLabelLimit("models", 2, model), NewLabelLimit("tools", 2, tool)
	o.calls = NewFreeFormCounterVec(Counter("bot_test_total", "Test.", model, kind, tool), p, o.overflow, models, tools)
	o.seconds = NewFreeFormHistogramVec(Histogram("bot_test_seconds", "Test.", []float64{1, 2}, model), p, o.overflow, models)
	o.limits = []*LabelLimit{models, tools}
	return o
}

func (o *freeFormFixture) overflowed() map[string]float64 {
	m := map[string]float64{}
	for i, v := range o.overflow.Read(nil, 0) {
		l := o.overflow.Labels(nil, i)
		m[l[0]+" "+l[1]] = v
	}
	return m
}

func valuesByLabels(f Scalars) map[string]float64 {
	m := map[string]float64{}
	for i, v := range f.Read(nil, 0) {
		m[fmt.Sprint(f.Labels(nil, i))] = v
	}
	return m
}

// Each limit applies independently, and overflows are counted by metric and label.
func TestFreeFormLimitsAreSharedAndSurviveRestart(t *testing.T) {
	o := newFreeFormFixture()
	web, _, _ := o.pairs.Intern("shop", "web", 1)
	app, _, _ := o.pairs.Intern("shop", "app", 2)
	o.calls.Inc(web, 10, "small", "in", "search")
	o.calls.Add(web, 11, 5, "small", "in", "search")
	o.seconds.ObserveNanos(web, 12, 1_500_000_000, "large")
	o.calls.Inc(web, 13, "third", "out", "search") // a third model exceeds the limit of two models on the web channel
	o.calls.Inc(app, 14, "third", "out", "mail")   // the app channel has its own model limit, and "mail" is only the second tool
	o.calls.Inc(app, 15, "third", "out", "chart")  // the third tool exceeds the exporter-wide limit
	o.seconds.Observe(web, 16, 3, "third")
	want := map[string]float64{
		"[shop web small in search]":      6,
		"[shop web __other__ out search]": 1,
		"[shop app third out mail]":       1,
		"[shop app third out __other__]":  1,
	}
	require.Equal(t, want, valuesByLabels(o.calls))
	require.Equal(t, map[string]float64{"bot_test_total model": 1, "bot_test_total tool": 1, "bot_test_seconds model": 1}, o.overflowed())
	require.EqualValues(t, 10, o.calls.Start(0))

	next := newFreeFormFixture()
	reload(t, o.pairs, next.pairs)
	reload(t, o.calls, next.calls)
	reload(t, o.seconds, next.seconds)
	for i := range o.limits {
		reload(t, o.limits[i], next.limits[i])
	}
	require.Equal(t, want, valuesByLabels(next.calls))
	var h, again HistogramValue
	require.Equal(t, 2, next.seconds.Len())
	o.seconds.Read(0, &h)
	next.seconds.Read(0, &again)
	require.Equal(t, h, again)
	require.Equal(t, HistogramValue{Classic: []uint64{0, 1, 0}, Count: 1, Sum: 1.5, First: h.First, Native: []uint64{1}}, h)
	require.Equal(t, []string{"shop", "web", Other}, next.seconds.Labels(nil, 1))
	next.calls.Inc(web, 20, "fourth", "in", "chart")
	require.Equal(t, 1.0, valuesByLabels(next.calls)["[shop web __other__ in __other__]"])
}

func TestPreLimitedOtherCountsAsOverflow(t *testing.T) {
	p := NewPairs(1, 1)
	overflow := NewSparseCounterVec(overflowDef, p)
	c := NewFreeFormCounterVec(Counter("bot_test_total", "Test.", model, tool), p, overflow)
	pair, _, _ := p.Intern("shop", "web", 1)
	c.Inc(pair, 1, "small", Other)
	c.Inc(pair, 1, "small", "search")
	require.Equal(t, []float64{0, 1}, overflow.Read(nil, 0))
}

// A histogram series uses more of the sample budget than a counter series.
func TestSeriesBeyondBudgetBecomeOther(t *testing.T) {
	o := newFreeFormFixture()
	pair, _, _ := o.pairs.Intern("shop", "web", 1)
	o.pairs.SetBudget(NewBudget(6, 1, []Family{o.calls, o.seconds}))
	o.seconds.Observe(pair, 1, 1, "small") // 5 samples: two buckets, +Inf, sum and count
	o.calls.Inc(pair, 1, "small", "in", "search")
	o.calls.Inc(pair, 1, "small", "in", "mail")
	o.calls.Inc(pair, 1, "small", "in", "mail")
	o.seconds.Observe(pair, 1, 1, "large")
	o.calls.Inc(pair, 1, "third", "in", "search") // "third" exceeds both the model limit and the budget, but counts as one overflow
	require.Equal(t, map[string]float64{"[shop web small in search]": 1, "[shop web __other__ in __other__]": 3}, valuesByLabels(o.calls))
	require.Equal(t, []string{"shop", "web", Other}, o.seconds.Labels(nil, 1))
	require.Equal(t, map[string]float64{"bot_test_total model": 3, "bot_test_total tool": 3, "bot_test_seconds model": 1}, o.overflowed())
}

func TestLabelLimitCountsCombinationsPerScope(t *testing.T) {
	for _, scope := range []string{PerBotAndChannel, PerExporter} {
		first, second := FreeFormLabel("first", 2, scope+", together with second"), FreeFormLabel("second", 2, scope+", together with first")
		fresh := func() *LabelLimit { return NewLabelLimit("both", 2, first, second) }
		admit := func(l *LabelLimit, p Pair, a, b string) bool {
			return l.admit(&seriesKey{pair: p, values: [maxExtraLabels]string{a, b}}, []int{0, 1}, 1)
		}
		l := fresh()
		require.True(t, admit(l, 1, "a", "x"))
		require.True(t, admit(l, 1, "a", "y"), "another pair of values")
		require.False(t, admit(l, 1, "ax", ""), "a third combination, distinct from (a, x) despite the same concatenation")
		require.True(t, admit(l, 1, "a", "x"), "an admitted combination stays admitted")
		require.False(t, admit(l, 3, Other, ""), "Other is never admitted")
		require.Equal(t, scope == PerBotAndChannel, admit(l, 2, "b", ""), "another bot and channel")
		require.True(t, admit(l, 2, "a", "x"), "either the second combination of this pair, or already admitted globally")
		again := fresh()
		reload(t, l, again)
		require.False(t, admit(again, 1, "c", ""))
		require.True(t, admit(again, 1, "a", "y"))
	}
}

func TestEmptyValueOfOrNoneLabelIsExemptFromLimits(t *testing.T) {
	p := NewPairs(1, 1)
	fault := FreeFormLabel("fault", 1, PerBotAndChannel).OrNone()
	c := NewFreeFormCounterVec(Counter("bot_test_total", "Test.", model, fault), p, NewSparseCounterVec(overflowDef, p),
		NewLabelLimit("models", 1, model), NewLabelLimit("faults", 1, fault))
	pair, _, _ := p.Intern("shop", "web", 1)
	for _, v := range []string{"", "late", "", "broken", ""} {
		c.Inc(pair, 1, "small", v)
	}
	p.SetBudget(NewBudget(0, 1, []Family{c}))
	c.Inc(pair, 1, "large", "")
	require.Equal(t, map[string]float64{
		"[shop web small ]": 3, "[shop web small late]": 1, "[shop web small __other__]": 1, "[shop web __other__ ]": 1,
	}, valuesByLabels(c))
}

// Before section version 4, amounts were saved in millionths.
func TestLegacyAmountsLoadFromMillionths(t *testing.T) {
	p := NewPairs(1, 1)
	p.Intern("shop", "web", 1)
	w := codec.NewWriter(nil)
	w.Uint(1) // number of series
	w.Uint(0) // index of the (bot, channel) pair
	w.String("small")
	w.Uint(12_345_678)
	w.Int(7) // start time of the series
	c := NewFreeFormAmountVec(Counter("bot_test_total", "Test.", model), p, NewSparseCounterVec(overflowDef, p), NewLabelLimit("models", 1, model))
	r := codec.NewVersionReader(3, w.Bytes())
	c.Load(r)
	require.NoError(t, r.Close())
	require.Equal(t, map[string]float64{"[shop web small]": 12.345678}, valuesByLabels(c))
	c.AddNanos(0, 8, 654_322_001, "small")
	require.Equal(t, map[string]float64{"[shop web small]": 13.000000001}, valuesByLabels(c))
	require.EqualValues(t, 7, c.Start(0))
}
