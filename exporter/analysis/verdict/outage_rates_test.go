package verdict

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// health holds the expected values of a chat.
type health struct{ contained, errors, seconds, score, cost float64 }

// fault changes the health of the chats in a part of a period. The bounds are shares of the period.
type fault struct {
	from, to float64
	change   func(*health)
}

// addPeriod adds n chats, whose health varies from period to period by the default of each scale times daily.
func (m *botModel) addPeriod(daysEarlier int, side chats.Side, n int, daily float64, faults ...fault) {
	noise := func(sigma float64) float64 { return daily * sigma * m.NormFloat64() }
	usual := health{0.8 + noise(0.02), 0.018 * math.Exp(noise(0.2)), 2 * math.Exp(noise(0.08)), 4.2 + noise(0.07), 1e7 * math.Exp(noise(0.08))}
	add := func(ch *chats.Record, measure chats.Measure, numerator, denominator float64) {
		x, y := m.Counters(measure)
		ch.Parts[0].Add(x.ID, int64(numerator))
		if y.OfEvent != nil {
			ch.Parts[0].Add(y.ID, int64(denominator))
		}
	}
	for i := range n {
		h := usual
		position := float64(i) / float64(n)
		for _, f := range faults {
			if position >= f.from && position < f.to {
				f.change(&h)
			}
		}
		at := releaseTime.AddDate(0, 0, -daysEarlier).Add(time.Duration(position * float64(testPeriod)))
		ch := m.addChat(at.UnixNano(), m.Uint64(), session.Contained)
		ch.Parts[0].Side = side
		if m.Float64() > h.contained {
			ch.End.Outcome = session.Abandoned
		}
		ch.Cases = []chats.Case{{Numerator: int64(1e9 * h.seconds * math.Exp(0.6*m.NormFloat64()))}}
		add(ch, chats.BotMessagesPerChat, 1, 0)
		add(ch, responseTime, float64(ch.Cases[0].Numerator), 1)
		add(ch, chats.ChatsWithCost, 1, 0)
		add(ch, chats.CostPerChat.For("USD"), h.cost*math.Exp(m.NormFloat64()), 0)
		for range 3 {
			add(ch, llmErrors, oneIf(m.Float64() < h.errors), 1)
		}
		if m.Float64() < 0.3 {
			add(ch, csatScore, min(5, max(1, math.Round(h.score+m.NormFloat64()))), 1)
		}
	}
}

// harms holds, for a KPI, an outage and a release that is clearly worse than usual but better than the outage.
var harms = map[string]struct{ outage, release func(*health) }{
	"LLM error rate":            {func(h *health) { h.errors = 1 }, func(h *health) { h.errors *= 5 }},
	"Containment rate":          {func(h *health) { h.contained = 0.2 }, func(h *health) { h.contained -= 0.12 }},
	"Average bot response time": {func(h *health) { h.seconds = 30 }, func(h *health) { h.seconds *= 2 }},
	"CSAT score":                {func(h *health) { h.score = 1.5 }, func(h *health) { h.score -= 0.6 }},
}

// history lists the hours of the outages in each earlier period, starting with the newest.
type history [][][2]float64

var (
	whole, early, late = [][2]float64{{0, 1}}, [][2]float64{{0.15, 0.3}}, [][2]float64{{0.4, 1}}
	recurring          = [][2]float64{{0.1, 0.15}, {0.35, 0.4}, {0.6, 0.65}, {0.85, 0.9}}

	histories = map[string]history{
		"1 period, short outage":           {early},
		"1 period, long outage":            {late},
		"1 period, four outages":           {recurring},
		"2 periods, short outage":          {early, nil},
		"2 periods, one lost":              {nil, whole},
		"2 periods, an outage in each":     {early, late},
		"3 periods, two lost":              {whole, nil, whole},
		"3 periods, the same hours":        {early, early, early},
		"4 periods, two lost":              {whole, whole, nil, nil},
		"7 periods, the latest three lost": {whole, whole, whole, nil, nil, nil, nil},
		"7 periods, an outage in most":     {early, late, recurring, nil, early, late, recurring},
	}
)

func faultsIn(hours [][2]float64, change func(*health)) (list []fault) {
	for _, h := range hours {
		list = append(list, fault{h[0], h[1], change})
	}
	return list
}

// outageScenarios returns simulations of a release after each history, and of canaries during an outage.
func outageScenarios(outage func(*health)) map[string]func(m *botModel, release fault) {
	const n = 1500
	canary := func(old, both [][2]float64) func(*botModel, fault) {
		return func(m *botModel, release fault) {
			m.Old, m.New = "/v1", "/v2"
			m.addPeriod(1, chats.OldSide, n, 0)
			m.addPeriod(0, chats.OldSide, n, 0, faultsIn(slices.Concat(old, both), outage)...)
			m.addPeriod(0, chats.NewSide, n, 0, append([]fault{release}, faultsIn(both, outage)...)...)
		}
	}
	scenarios := map[string]func(*botModel, fault){
		"canary, short outage of the old version": canary(early, nil),
		"canary, long outage of the old version":  canary(late, nil),
		"canary, old version always down":         canary(whole, nil),
		"canary, shared outage":                   canary(nil, late),
	}
	for name, days := range histories {
		scenarios[name] = func(m *botModel, release fault) {
			for d, hours := range days {
				m.addPeriod(d+1, chats.NoSide, n, 0.25, faultsIn(hours, outage)...)
			}
			m.addPeriod(0, chats.NoSide, n, 0.25, release)
		}
	}
	return scenarios
}

func TestOutageNeitherExcusesNorFlattersARelease(t *testing.T) {
	testutil.Slow(t)
	for kpi, harm := range harms {
		t.Run(kpi, func(t *testing.T) {
			t.Parallel()
			for name, simulate := range outageScenarios(harm.outage) {
				for _, release := range []fault{{}, {0, 1, harm.release}} {
					m := newBotModel(1)
					simulate(m, release)
					r := m.judge(t)
					isHealthy := release.change == nil
					assert.Equal(t, isHealthy, r.Verdict == MayStay, "%s: approval; findings: %s", name, findings(r))
					isBetter := slices.ContainsFunc(r.KPIs, func(k Change) bool { return k.Name == kpi && k.Assessment == Better })
					assert.False(t, isBetter, "%s: the KPI is called better", name)
				}
			}
		})
	}
}

func TestBadHoursOfEveryDayRarelyPreventAnApproval(t *testing.T) {
	testutil.Slow(t)
	const runs = 30
	night := fault{0, 0.25, func(h *health) { h.contained, h.seconds = 0.55, 3.6 }}
	for _, days := range []int{1, 2, 7} {
		counts := verdicts(t, runs, func(m *botModel) {
			for d := range days + 1 {
				m.addPeriod(d, chats.NoSide, 1500, 0.25, night)
			}
		})
		assert.GreaterOrEqual(t, 100*counts[MayStay], 90*runs, "%d earlier days", days)
	}
}
