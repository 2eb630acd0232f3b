package why

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The attribute IDs of the generated traffic.
const (
	web uint32 = iota + 1
	sms
	crm
	orders
)

var trafficValues = []chats.DimensionValue{
	{}, {Dimension: chats.Channel, Name: "web"}, {Dimension: chats.Channel, Name: "sms"},
	{Dimension: chats.Tool, Name: "crm"}, {Dimension: chats.Tool, Name: "orders"},
}

// moment describes a generated case to the function that decides how likely it is to fail.
type moment struct {
	time.Time
	left          time.Duration // until the end of the traffic
	channel, tool uint32
}

func (m moment) atNight() bool { return m.Hour() >= 21 || m.Hour() < 7 }

// dailyTraffic returns cases that are busiest in the afternoon. The odds of failure vary a little from day to day.
func dailyTraffic(rng *rand.Rand, start, end time.Time, perHour float64, rate func(moment) float64) *sample {
	var cases []judgedCase
	var today int
	var variation float64
	for at := start; at.Before(end); at = at.Add(time.Duration(rng.ExpFloat64() * float64(time.Hour) / perHour)) {
		if at.Day() != today {
			today, variation = at.Day(), math.Exp(0.1*rng.NormFloat64())
		}
		if rng.Float64() > 0.6+0.4*math.Cos(float64(at.Hour()-15)*math.Pi/12) {
			continue
		}
		m := moment{at, end.Sub(at), web, []uint32{0, crm, orders}[rng.IntN(3)]}
		if rng.IntN(4) == 0 || m.atNight() && rng.IntN(2) == 0 {
			m.channel = sms
		}
		p := rate(m)
		in := newCase(origin{}, 0, rng.Float64() < p*variation/(1-p+p*variation), m.channel)
		if in.at = at.UnixNano(); m.tool != 0 {
			in.factors = append(in.factors, m.tool)
		}
		cases = append(cases, in)
	}
	s := newSample(cases, trafficValues)
	s.zone = start.Location()
	return s
}

func rateIf(condition bool, then, otherwise float64) float64 {
	if condition {
		return then
	}
	return otherwise
}

// Each situation is generated 40 times, with 3 to 7 days of history. Some of the histories include a change to daylight saving time.
func TestDailyPatternsAreToldApartFromIncidents(t *testing.T) {
	testutil.Slow(t)
	zone, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	desk := func(m moment) float64 { return rateIf(m.atNight(), 0.95, 0.08) }
	nightlyTool := func(m moment) float64 { return rateIf(m.tool == crm && m.Hour() >= 1 && m.Hour() < 4, 0.9, 0.08) }
	const none, runs = "no cause", 40
	for name, c := range map[string]struct {
		perHour  float64
		from, to int // the traffic ends between these hours of the last day
		rate     func(moment) float64
		want     string // the first cause; empty if it has no attribute
		atLeast  int
	}{
		"the service desk closes":                {15, 21, 34, desk, none, 39},
		"a busy service desk closes":             {150, 21, 34, desk, none, 39},
		"a tool is down every night":             {100, 1, 8, nightlyTool, none, 39},
		"a channel that fails is busy at night":  {150, 21, 34, func(m moment) float64 { return rateIf(m.channel == sms, 0.5, 0.05) }, none, 39},
		"nothing depends on the time of the day": {60, 0, 24, func(moment) float64 { return 0.2 }, none, 39},
		"a holiday without human agents": {15, 12, 21, func(m moment) float64 {
			return rateIf(m.left < 24*time.Hour && m.Day() == m.Add(m.left).Day(), 1, desk(m))
		}, "", 37},
		"a tool is down for the first night": {100, 3, 4, func(m moment) float64 {
			return rateIf(m.left < 6*time.Hour, nightlyTool(m), 0.08)
		}, "tool crm", 37},
		"a nightly problem is much worse": {200, 3, 4, func(m moment) float64 {
			return rateIf(m.left < 6*time.Hour, nightlyTool(m), min(0.25, nightlyTool(m)))
		}, "tool crm", 37},
		"an incident during the nightly outage of another tool": {100, 2, 5, func(m moment) float64 {
			return rateIf(m.tool == orders && m.left < 9*time.Hour, 0.4, nightlyTool(m))
		}, "tool orders", 37},
	} {
		t.Run(name, func(t *testing.T) {
			right := 0
			for seed := range uint64(runs) {
				rng := rand.New(rand.NewPCG(seed, 1))
				start := time.Date(2026, 3, 20+rng.IntN(8), 0, 0, 0, 0, zone)
				end := time.Date(2026, 3, start.Day()+3+rng.IntN(5), c.from, rng.IntN(60*(c.to-c.from)), 0, 0, zone)
				a := dailyTraffic(rng, start, end, c.perHour, c.rate).answer(time.Time{}, end)
				switch {
				case a.Causes == nil && c.want == none,
					a.Causes != nil && (slices.Contains(a.Causes[0].Values.Names(), c.want) || c.want == "" && a.Causes[0].Values == nil):
					right++
				default:
					t.Logf("seed %d, until %s: patterns %v, causes %v", seed, end, a.Patterns, a.Causes)
				}
			}
			t.Logf("%d of %d answers are right", right, runs)
			assert.GreaterOrEqual(t, right, c.atLeast)
		})
	}
}

func TestHolidayBeginsInTheMorningRatherThanOnTheEveningBefore(t *testing.T) {
	start := time.Date(2026, 12, 21, 0, 0, 0, 0, time.UTC)
	opening, end := start.Add(103*time.Hour), start.Add(110*time.Hour)
	a := dailyTraffic(rand.New(rand.NewPCG(1, 1)), start, end, 40, func(m moment) float64 {
		return rateIf(m.atNight() || m.After(opening), 1, 0.08)
	}).answer(time.Time{}, end)
	require.Len(t, a.Causes, 1)
	require.WithinDuration(t, opening, a.Since, 30*time.Minute)
}

func TestPatternsStayVisible(t *testing.T) {
	monday := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		end    time.Time
		closed func(moment) bool
		weekly bool
	}{
		"every night":  {monday.Add(95 * time.Hour), moment.atNight, false},
		"every Sunday": {monday.AddDate(0, 0, 13).Add(18 * time.Hour), func(m moment) bool { return m.Weekday() == time.Sunday }, true},
	} {
		t.Run(name, func(t *testing.T) {
			rate := func(m moment) float64 { return rateIf(c.closed(m), 1, 0.05) }
			a := dailyTraffic(rand.New(rand.NewPCG(1, 1)), monday, c.end, 40, rate).answer(time.Time{}, c.end)
			require.Empty(t, a.Causes)
			require.Len(t, a.Patterns, 1)
			require.Equal(t, c.weekly, a.Patterns[0].Weekly)
			require.InDelta(t, 100, a.Patterns[0].Usual.Percent(), 5)
		})
	}
}

func TestWeekendsMayDifferMoreThanOtherDays(t *testing.T) {
	monday := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	for name, c := range testutil.SampleMap(1, map[string]struct {
		first, last time.Weekday
		rate        float64
		isCause     bool
	}{
		"a worse weekend":            {time.Saturday, time.Sunday, 0.35, false},
		"two worse weekdays":         {time.Wednesday, time.Thursday, 0.35, true},
		"a total outage each Sunday": {time.Sunday, time.Sunday, 1, true},
	}) {
		t.Run(name, func(t *testing.T) {
			end := monday.AddDate(0, 0, 15+(int(c.last)+6)%7)
			s := dailyTraffic(rand.New(rand.NewPCG(1, 1)), monday, end, 40, func(m moment) float64 {
				return rateIf(m.Weekday() == c.first || m.Weekday() == c.last, c.rate, 0.1)
			})
			s.alwaysOpen = true
			a := s.answer(time.Time{}, end)
			assert.Equal(t, c.isCause, a.Causes != nil)
			assert.Equal(t, c.isCause, a.Patterns == nil)
		})
	}
}

// If only the last hours and the same hours of three earlier days were read, the onset must be in the last hours.
func TestOnsetIsFoundDespiteGaps(t *testing.T) {
	start := time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)
	end := start.AddDate(0, 0, 7).Add(16 * time.Hour)
	for _, age := range []time.Duration{time.Hour, 3 * time.Hour, 9 * time.Hour} {
		s := dailyTraffic(rand.New(rand.NewPCG(1, 1)), start, end, 200, func(m moment) float64 {
			return rateIf(m.tool == crm && m.left < age, 0.7, 0.08)
		})
		s = newSample(slices.DeleteFunc(s.cases, func(in judgedCase) bool {
			at := time.Unix(0, in.at).UTC()
			return at.Hour() < 12 || at.Hour() >= 16 || at.Day() > 2 && at.Day() < 7
		}), s.values)
		s.recent = end.Add(-4 * time.Hour).UnixNano()
		a := s.answer(time.Time{}, end)
		require.Len(t, a.Causes, 1, age)
		require.Equal(t, []string{"tool crm"}, a.Causes[0].Values.Names())
		require.WithinDuration(t, end.Add(-min(age, 4*time.Hour)), a.Since, 10*time.Minute)
		require.Equal(t, age > 4*time.Hour, a.MayBeOlder, age)
	}
}

func TestSameHoursFollowTheLocalClock(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	for name, friday := range map[string]time.Time{
		"daylight saving time starts": time.Date(2026, 3, 27, 0, 0, 0, 0, zone),
		"daylight saving time ends":   time.Date(2026, 10, 23, 0, 0, 0, 0, zone),
	} {
		t.Run(name, func(t *testing.T) {
			monday := friday.AddDate(0, 0, 3)
			s := dailyTraffic(rand.New(rand.NewPCG(1, 1)), friday, monday.AddDate(0, 0, 1), 100, func(m moment) float64 {
				return rateIf(m.Hour() == 12, 1, 0)
			})
			for _, midnight := range []time.Time{friday, monday} {
				from := s.index(midnight.Add(12 * time.Hour).UnixNano())
				to := s.index(midnight.Add(13 * time.Hour).UnixNano())
				h := s.compareHours(candidate{}, from, to, len(s.cases), day, keepAll)
				require.Equal(t, h.usual.All, h.usual.Bad, "all cases at noon fail")
				require.InEpsilon(t, 3*h.now.All, h.usual.All, 0.25, "there are three other days")
			}
		})
	}
}

func TestOccurrencesCountHowOftenAPeriodContainsEachTimeOfDay(t *testing.T) {
	var cases []judgedCase
	for halfDay := range 10 {
		cases = append(cases, newCase(origin{}, halfDay*12*60, false))
	}
	s := newSample(cases, nil)
	for name, c := range map[string]struct {
		first, last, cycle int
		want               []int16
	}{
		"one moment":        {3, 3, day, []int16{0, 1, 0, 1, 0, 1, 0, 1, 0, 1}},
		"one day":           {3, 5, day, []int16{1, 2, 1, 2, 1, 2, 1, 2, 1, 2}},
		"the last two days": {5, 9, day, []int16{2, 3, 2, 3, 2, 3, 2, 3, 2, 3}},
		"a day of the week": {3, 5, week, []int16{0, 0, 0, 1, 1, 1, 0, 0, 0, 0}},
	} {
		period := timetext.TimeRange{From: s.timeOf(c.first), To: s.timeOf(c.last)}
		assert.Equal(t, c.want, s.occurrences(period, c.cycle), name)
	}
}

func TestHolidaysAreNoWeeklyPattern(t *testing.T) {
	start := time.Date(2025, 12, 22, 0, 0, 0, 0, time.UTC)
	today := time.Date(2026, 1, 8, 0, 0, 0, 0, time.UTC)
	end := today.Add(18 * time.Hour)
	all := dailyTraffic(rand.New(rand.NewPCG(1, 1)), start, end, 100, func(m moment) float64 {
		return rateIf(m.Weekday() == time.Thursday, 0.2, 0.1)
	})
	for quietUntil, want := range map[time.Time]bool{today: false, end: true} {
		s := all.filter(func(i int) bool {
			at := all.timeOf(i)
			return i%2 == 0 || at.Weekday() != time.Thursday || at.After(quietUntil)
		})
		c := &Cases{judged: s.cases, zone: time.UTC}
		s.weekend = c.findWeekend(s, end)
		_, isPattern := s.findPattern(candidate{}, s.index(today.UnixNano()), keepAll)
		assert.Equal(t, want, isPattern, "Thursdays are quiet until %s", quietUntil)
	}
}
