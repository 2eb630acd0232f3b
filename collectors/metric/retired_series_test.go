package metric

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const thirtyDays = int64(30 * 24 * time.Hour)

// newShopFixture returns a fixture in which pair 0 exists.
func newShopFixture() *freeFormFixture {
	o := newFreeFormFixture()
	o.pairs.Intern("shop", "web", 1)
	return o
}

func (o *freeFormFixture) restarted(t *testing.T) *freeFormFixture {
	next := newShopFixture()
	reload(t, o.calls, next.calls)
	reload(t, o.calls.Retired(), next.calls.Retired())
	for i, l := range o.calls.Limits() {
		reload(t, l, next.limits[i])
		reload(t, l.LastUse(), next.limits[i].LastUse())
	}
	return next
}

func (o *freeFormFixture) models() (list []string) {
	for i := range o.calls.Len() {
		list = append(list, o.calls.Labels(nil, i)[2])
	}
	slices.Sort(list)
	return list
}

func TestValueIsRetiredThirtyDaysAfterItsLastUse(t *testing.T) {
	type use struct {
		at    int64
		model string
	}
	for name, c := range map[string]struct {
		uses []use
		want []string
	}{
		"too early":                  {[]use{{1, "b"}, {2, "a"}, {thirtyDays, "c"}}, []string{Other, "a", "b"}},
		"the oldest value":           {[]use{{1, "b"}, {2, "a"}, {thirtyDays + 1, "c"}}, []string{"a", "c"}},
		"a tie goes by the alphabet": {[]use{{1, "b"}, {1, "a"}, {thirtyDays + 1, "c"}}, []string{"b", "c"}},
		"the first value is reused":  {[]use{{1, "a"}, {2, "b"}, {3, "a"}, {thirtyDays + 3, "c"}}, []string{"a", "c"}},
		"the second value is reused": {[]use{{1, "a"}, {2, "b"}, {3, "a"}, {4, "b"}, {thirtyDays + 4, "c"}}, []string{"b", "c"}},
		"a retired value is new":     {[]use{{1, "a"}, {2, "b"}, {thirtyDays + 1, "c"}, {thirtyDays + 2, "a"}}, []string{"a", "c"}},
		"a value is retired twice": {
			[]use{{1, "a"}, {2, "b"}, {2 * thirtyDays, "c"}, {3 * thirtyDays, "a"}, {4 * thirtyDays, "d"}, {5 * thirtyDays, "e"}}, []string{"d", "e"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			running := newShopFixture()
			restarted := newShopFixture()
			for _, u := range c.uses {
				running.calls.Inc(0, u.at, u.model, "in", "search")
				restarted.calls.Inc(0, u.at, u.model, "in", "search")
				restarted = restarted.restarted(t)
			}
			require.Equal(t, c.want, running.models())
			require.Equal(t, c.want, restarted.models(), "with restarts")
		})
	}
}

func TestRetiredCountsLoseEveryRetiredValue(t *testing.T) {
	o := newShopFixture()
	o.calls.Add(0, 1, 1, "a", "in", "mail")
	o.calls.Add(0, 2, 2, "b", "in", "search")
	o.calls.Add(0, 1, 4, "a", "out", "search")
	o.calls.Add(0, thirtyDays+1, 8, "c", "in", "chart") // retires a and mail
	o.calls.Add(0, thirtyDays+1, 16, "b", "in", "search")
	require.Equal(t, map[string]float64{"[shop web b in search]": 18, "[shop web c in chart]": 8}, valuesByLabels(o.calls))
	require.Equal(t, map[string]float64{"[shop web __other__ in __other__]": 1, "[shop web __other__ out search]": 4},
		valuesByLabels(o.calls.Retired().(Scalars)))
	require.Equal(t, []int64{2, thirtyDays + 1}, []int64{o.calls.Start(0), o.calls.Start(1)})
	require.EqualValues(t, 3, o.pairs.Removals())
}

func TestRetiredSeriesCanBeKept(t *testing.T) {
	o := newShopFixture()
	o.pairs.KeepRetiredSeries()
	for i, name := range []string{"a", "b", "c"} {
		o.calls.Inc(0, int64(i)*thirtyDays, name, "in", "search")
	}
	require.Equal(t, []string{"a", "b", "c"}, o.models())
}

func TestAssumedUseAppliesToEarlierAndLaterValues(t *testing.T) {
	o := newShopFixture()
	o.calls.Inc(0, 1, "a", "in", "search")
	o.limits[0].AssumeUsed(100)
	o = o.restarted(t)
	o.calls.Inc(0, 2, "a", "in", "search")
	o.calls.Inc(0, 3, "b", "in", "search")
	require.Equal(t, Other, o.calls.Inc(0, thirtyDays+99, "c", "in", "search")[0])
	require.Equal(t, "c", o.calls.Inc(0, thirtyDays+100, "c", "in", "search")[0])
}

func TestRetiredHistogramsAreMerged(t *testing.T) {
	o := newShopFixture()
	whole := newShopFixture()
	for name, durations := range map[string][]int64{"a": {0, 7e8, 3e9}, "b": {0, 7e8, 19e8}} {
		for _, ns := range durations {
			o.seconds.ObserveNanos(0, 1, ns, name)
			whole.seconds.ObserveNanos(0, 1, ns, "all")
		}
	}
	o.seconds.Observe(0, thirtyDays+1, 2, "c")
	o.seconds.Observe(0, thirtyDays+1, 1, "d")
	var want, have HistogramValue
	whole.seconds.Read(0, &want)
	o.seconds.Retired().(Histograms).Read(0, &have)
	require.Equal(t, HistogramValue{Classic: []uint64{4, 1, 1}, Count: 6, Zero: 2, Sum: 6.3, First: want.First, Native: want.Native}, have)
	o.seconds.Read(0, &have)
	require.Equal(t, HistogramValue{Classic: []uint64{0, 1, 0}, Count: 1, Sum: 2, First: nativeBucket(2), Native: []uint64{1}}, have)
	o.seconds.Read(1, &have)
	require.Equal(t, []uint64{1, 0, 0}, have.Classic)
}

func TestMonthKeepsRetiredAmountsUntilItEnds(t *testing.T) {
	const length = thirtyDays + 10
	o := newShopFixture()
	total := NewFreeFormAmountVec(Counter("bot_test_cost_total", "Test.", model), o.pairs, o.overflow, o.limits[0])
	def := Gauge("bot_test_month_cost", "Test.", model)
	month := NewMonthVec(def, total, func(clock int64) int64 { return clock - clock%length + length })
	add := func(at int64, nanos uint64, name string) {
		month.AddNanos(0, at, nanos, total.AddNanos(0, at, nanos, name)...)
	}
	add(1, 15e8, "a")
	add(2, 275e7, "b")
	add(thirtyDays+1, 4e9, "c")
	require.Equal(t, map[string]float64{"[shop web b]": 2.75, "[shop web c]": 4}, valuesByLabels(total))
	restored := NewMonthVec(def, NewFreeFormAmountVec(total.Def(), o.pairs, o.overflow), nil)
	reload(t, month, restored)
	require.Equal(t, []float64{1.5, 2.75, 4}, restored.Read(nil, length-1))
	require.Equal(t, []float64{0, 0, 0}, restored.Read(nil, length))
	require.Zero(t, restored.Start(0))

	add(length, 5e9, "c")
	require.Equal(t, map[string]float64{"[shop web b]": 0, "[shop web c]": 5}, valuesByLabels(month))
	add(length+1, 6e9, "d")
	require.Equal(t, map[string]float64{"[shop web c]": 5, "[shop web d]": 6}, valuesByLabels(month))
	require.Equal(t, map[string]float64{"[shop web __other__]": 4.25}, valuesByLabels(total.Retired().(Scalars)))
}

func TestCompanionCounterFollowsRetirementAndSaturates(t *testing.T) {
	o := newShopFixture()
	points := NewCompanionCounterVec(o.calls.Def(), o.pairs, o.limits...)
	for i, name := range []string{"a", "b", "c", "c"} {
		at := int64(i) * thirtyDays
		points.Add(0, at, 1<<63, o.calls.Inc(0, at, name, "in", "x")...)
	}
	require.Equal(t, map[string]float64{"[shop web b in x]": 1 << 63, "[shop web c in x]": math.MaxUint64}, valuesByLabels(points))
}
