package metric

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

type testEnum uint8

func (v testEnum) String() string { return [...]string{"", "first", "second", ""}[min(v, 3)] }

// Enum value 0 means absent and must not be counted. Without that check, its index of -1 would
// increment a series of the previous (bot, channel) pair.
func TestAbsentEnumValuesAreNotCounted(t *testing.T) {
	p := NewPairs(1, 2)
	p.Intern("shop", "web", 1)
	p.Intern("shop", "voice", 1)
	one := NewCounterVec1[testEnum](Counter("bot_one_total", "Test.", EnumLabel[testEnum]("kind")), p)
	both := NewCounterVec2[testEnum, testEnum](Counter("bot_two_total", "Test.", EnumLabel[testEnum]("kind"), EnumLabel[testEnum]("rank")), p)
	times := NewHistogramVec1[testEnum](Histogram("bot_test_seconds", "Test.", []float64{1}, EnumLabel[testEnum]("kind")), p)
	for pair := range Pair(2) {
		for v := range testEnum(3) {
			one.Inc(pair, v)
			both.Inc(pair, v, 2)
			both.Inc(pair, 2, v)
			times.ObserveNanos(pair, v, 1)
		}
	}
	require.Equal(t, []float64{1, 1, 1, 1}, one.Read(nil, 0))
	require.Equal(t, []float64{0, 1, 1, 2, 0, 1, 1, 2}, both.Read(nil, 0))
	for i := range times.Len() {
		require.Equal(t, uint64(1), times.Count(i))
	}
}

func TestLoadMigratesChangedLabels(t *testing.T) {
	p := NewPairs(1, 2)
	p.Intern("shop", "web", 1)
	p.Intern("shop", "voice", 1)
	now := Counter("bot_test_total", "Test.", EnumLabel[testEnum]("kind"), EnumLabel[testEnum]("rank"))
	for name, v := range map[string]struct {
		was   []Label
		saved []uint64 // values for both channels
		want  []float64
	}{
		"the same":            {now.extraLabels(), []uint64{1, 2, 3, 4, 5, 6, 7, 8}, []float64{1, 2, 3, 4, 5, 6, 7, 8}},
		"another order":       {[]Label{OneOf("rank", "second", "first"), OneOf("kind", "first", "second")}, []uint64{1, 2, 3, 4, 0, 0, 0, 9}, []float64{3, 1, 4, 2, 0, 0, 9, 0}},
		"a value was added":   {[]Label{OneOf("kind", "second"), now.extraLabels()[1]}, []uint64{1, 2, 3, 4}, []float64{0, 0, 1, 2, 0, 0, 3, 4}},
		"a value was removed": {[]Label{OneOf("kind", "zeroth", "first"), now.extraLabels()[1]}, []uint64{9, 9, 1, 2, 9, 9, 3, 4}, []float64{1, 2, 0, 0, 3, 4, 0, 0}},
		"a label was added":   {now.extraLabels()[1:], []uint64{1, 2, 3, 4}, []float64{1, 2, 0, 0, 3, 4, 0, 0}},
		"a label was removed": {[]Label{OneOf("size", "s", "l"), now.extraLabels()[1]}, []uint64{1, 2, 3, 4, 5, 6, 7, 8}, []float64{4, 6, 0, 0, 12, 14, 0, 0}},
		"no labels":           {nil, []uint64{1, 2}, []float64{1, 0, 0, 0, 2, 0, 0, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			w := codec.NewWriter(nil)
			(&enumFamily{def: &Def{Labels: v.was}}).saveLabels(w)
			saveUints(w, v.saved)
			r, c := codec.NewVersionReader(4, w.Bytes()), NewCounterVec2[testEnum, testEnum](now, p)
			c.Load(r)
			require.NoError(t, r.Close())
			require.Equal(t, v.want, c.Read(nil, 0))

			w = codec.NewWriter(nil)
			saveUints(w, append(v.saved, 1))
			r, c = codec.NewVersionReader(4, w.Bytes()), NewCounterVec2[testEnum, testEnum](now, p)
			c.LoadAs(v.was, r)
			require.Error(t, r.Close(), "an extra value must be rejected")
		})
	}
}

func TestTruncateCutsAtCharacterBoundary(t *testing.T) {
	for in, want := range map[string]string{
		"":                              "",
		"two words":                     "two words",
		strings.Repeat("x", 128):        strings.Repeat("x", 128),
		strings.Repeat("x", 129):        strings.Repeat("x", 128),
		strings.Repeat("x", 127) + "é":  strings.Repeat("x", 127),
		strings.Repeat("x", 126) + "é":  strings.Repeat("x", 126) + "é",
		strings.Repeat("x", 127) + " y": strings.Repeat("x", 127),
		strings.Repeat("x", 126) + " é": strings.Repeat("x", 126),
		strings.Repeat("日", 43):         strings.Repeat("日", 42),
		strings.Repeat("😀", 33):         strings.Repeat("😀", 32),
		"é" + strings.Repeat("😀", 32):   "é" + strings.Repeat("😀", 31),
	} {
		t.Run(fmt.Sprint(len(in), " bytes"), func(t *testing.T) { require.Equal(t, want, Truncate(in), "%q", in) })
	}
}

// Loading must reject a histogram with impossible buckets. Valid bucket counts are tested
// elsewhere, against the Prometheus client library.
func TestHistogramLoadRejectsInvalidBuckets(t *testing.T) {
	pairs := NewPairs(1, 1)
	pairs.Intern("shop", "web", 1)
	load := func(first int64, native, classic int) error {
		w := codec.NewWriter(nil)
		w.Uint(1) // number of series
		w.Uint(1) // number of observations
		w.Uint(0)
		w.Int(1)
		w.Int(0)
		w.Int(first)
		saveUints(w, make([]uint64, native))
		saveUints(w, make([]uint64, classic))
		r := codec.NewVersionReader(4, w.Bytes())
		NewHistogramVec(Histogram("bot_test_seconds", "Test.", []float64{1, 2}), pairs).Load(r)
		return r.Close()
	}
	require.NoError(t, load(0, 1, 3))
	require.NoError(t, load(-1000, 2000, 3), "almost all possible buckets")
	require.Error(t, load(-1100, 1, 3), "below the zero threshold")
	require.Error(t, load(8200, 1, 3), "above the largest number")
	require.Error(t, load(0, 8200, 3), "extends beyond the largest number")
	require.Error(t, load(1<<40, 1, 3))
	require.Error(t, load(-1<<40, 1, 3))
	require.Error(t, load(0, 1, 2), "wrong number of classic buckets")
}

func TestLimitAdmitsFirstValuesPermanently(t *testing.T) {
	l := NewLimit(2)
	buf := []byte("first")
	require.Equal(t, "first", l.Admit(string(buf)))
	require.Equal(t, Other, l.Admit(Other), "Other must not use up the limit")
	require.Equal(t, "second", l.Admit("second"))
	require.Equal(t, Other, l.Admit("third"))
	require.Equal(t, "first", l.Admit("first"), "an admitted value stays admitted")
	i, ok := l.Index("second")
	require.True(t, ok)
	require.EqualValues(t, 1, i)
	require.Equal(t, "second", l.Value(1))
	require.Equal(t, 2, l.Len())

	lower := NewLimit(1)
	reload(t, l, lower)
	require.Equal(t, "second", lower.Admit("second"), "a series does not disappear when the limit is lowered")
	require.Equal(t, Other, lower.Admit("third"))
}

func reload(t *testing.T, from, to Saver) {
	t.Helper()
	w := codec.NewWriter(nil)
	from.Save(w)
	r := codec.NewVersionReader(4, w.Bytes())
	to.Load(r)
	require.NoError(t, r.Close())
	again := codec.NewWriter(nil)
	to.Save(again)
	require.Equal(t, w.Bytes(), again.Bytes())
}

// All bots beyond the limit must share the label "__other__", even if there are more bot names than
// the lookup cache can hold.
func TestPairsBeyondLimitsShareOther(t *testing.T) {
	p := NewPairs(2, 1)
	shop, otherBot, otherChannel := p.Intern("shop", "web", 100)
	require.False(t, otherBot)
	require.False(t, otherChannel)
	again, _, _ := p.Intern("shop", "web", 200)
	require.Equal(t, shop, again)
	require.EqualValues(t, 100, p.Start(shop))
	_, otherBot, otherChannel = p.Intern("bank", "voice", 300)
	require.False(t, otherBot)
	require.True(t, otherChannel)
	var other Pair
	for i := range maxCachedPairs + 10 {
		pair, bot, channel := p.Intern(fmt.Sprint("bot", i), "web", 400)
		require.True(t, bot)
		require.False(t, channel)
		if i == 0 {
			other = pair
		}
		require.Equal(t, other, pair)
	}
	require.Len(t, p.index, maxCachedPairs)
	bot, channel := p.Labels(other)
	require.Equal(t, [2]string{Other, "web"}, [2]string{bot, channel})
	require.Equal(t, 3, p.Len())
	next := NewPairs(2, 1)
	reload(t, p, next)
	require.Equal(t, p.list, next.list)
	after, otherBot, _ := next.Intern("bot7", "web", 500)
	require.True(t, otherBot)
	require.Equal(t, other, after)
}

func TestPairsListTheirNamesAndTellIfSomeAreMissing(t *testing.T) {
	p := NewPairs(2, 2)
	p.Intern("shop", "web", 1)
	p.Intern("bank", "app", 2)
	require.False(t, p.Overflow())
	p.Intern("third", "web", 3)
	require.True(t, p.Overflow())
	bots, all := p.Bots()
	require.Equal(t, []string{"bank", "shop"}, bots)
	require.False(t, all)
	channels, all := p.Channels()
	require.Equal(t, []string{"app", "web"}, channels)
	require.True(t, all)
}

func TestPrintableKeepsJoinersAndReplacesControlCharacters(t *testing.T) {
	require.Equal(t, "é \u200c\u200d\ufffd\ufffd", strings.Map(Printable, "é \u200c\u200d\n\u202e"))
}

func TestLabelIsFoundByName(t *testing.T) {
	d := Gauge("bot_test", "Test.", model, kind)
	require.Equal(t, kind, d.Label("kind"))
	require.PanicsWithValue(t, "BUG: bot_test{bot,channel,model,kind} has no label tool", func() { d.Label("tool") })
}
