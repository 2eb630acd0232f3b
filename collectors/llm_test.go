package collectors

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Costs that a float64 cannot represent must still add up exactly, in any order.
func TestCostIsExact(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	costs := []string{"0.1", "0.2", "0.7", "1e-9", "0.0000000005", "0.0000000004", "1234.000000012", "999.999999999"}
	want, s, d := int64(0), New(Defaults()), event.NewDecoder(event.Config{})
	for i := range 5000 {
		cost := costs[random.IntN(len(costs))]
		want += map[string]int64{"0.1": 100_000_000, "0.2": 200_000_000, "0.7": 700_000_000, "1e-9": 1, "0.0000000005": 1, "0.0000000004": 0,
			"1234.000000012": 1_234_000_000_012, "999.999999999": 999_999_999_999}[cost]
		var e event.Event
		require.NoError(t, d.Decode(nil, fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":"s","type":"bot.llm.called",
			"data":{"bot":"b","channel":"web","provider":"p","model":"m","cost":%s}}`, i, cost), &e))
		s.Apply(1, &e, nil)
	}
	require.Equal(t, float64(want)/1e9, series(s, 1)[`bot_llm_cost_total{bot="b",channel="web",currency="USD",model="m",provider="p"}`])
}

func TestOnlyCallsWithTokensAndWithoutACostAreUnpriced(t *testing.T) {
	for fields, want := range map[string]int{
		`"input_tokens":5`:                   1,
		`"output_tokens":1`:                  1,
		`"input_tokens":5,"output_tokens":5`: 1,
		`"input_tokens":0`:                   0,
		`"input_tokens":5,"cost":0`:          0,
		`"input_tokens":5,"cost":0.1`:        0,
	} {
		t.Run(fields, func(t *testing.T) {
			payload := `{"specversion":"1.0","id":"1","source":"s","type":"bot.llm.called",
				"data":{"bot":"b","channel":"web","provider":"p","model":"m",` + fields + `}}`
			var e event.Event
			require.NoError(t, event.NewDecoder(event.Config{}).Decode(nil, []byte(payload), &e))
			s := New(Defaults())
			s.Apply(1, &e, nil)
			require.Equal(t, want, int(sampleReader{s}.Sum(LLMUnpricedCalls)))
		})
	}
}

// The counter must have enough range for years of costs in a currency with large nominal amounts.
func TestLargeCostsDoNotOverflow(t *testing.T) {
	s := New(Defaults())
	for i := range 100 {
		s.Apply(1, &event.Event{Kind: event.LLMCalled, ID: fmt.Sprint(i), Source: "s", Bot: "b", Channel: "web", Provider: "p", Model: "m",
			Operation: event.OperationChat, Cost: event.MaxCost * 1e9, Currency: "VND"}, nil)
	}
	require.Equal(t, 100.0*event.MaxCost, sampleReader{s}.Sum(LLMCost))
}

// A token counter must stop at its maximum instead of wrapping around. Prometheus would take a
// wraparound for a counter reset and compute a wrong increase.
func TestTokensNeverWrap(t *testing.T) {
	s, last := New(Defaults()), 0.0
	for i := range 3000 {
		s.Apply(1, &event.Event{Kind: event.LLMCalled, ID: fmt.Sprint(i), Source: "s", Bot: "b", Channel: "web", Provider: "p", Model: "m",
			Operation: event.OperationChat, Tokens: event.Tokens{Input: event.MaxTokens}}, nil)
		now := sampleReader{s}.Sum(LLMInputTokens)
		require.GreaterOrEqual(t, now, last)
		last = now
	}
	require.Equal(t, float64(math.MaxUint64), last)
}

// The month's cost follows the calendar of the configured time zone, and resets at the end of the
// month even if no message arrives.
func TestMonthCostResetsAtLocalMonthEnd(t *testing.T) {
	cfg := Defaults()
	rome, err := time.LoadLocation("Europe/Rome")
	require.NoError(t, err)
	cfg.Session.Location = rome
	s, random := New(cfg), rand.New(rand.NewPCG(3, 4))
	at, want, sums := time.Date(2027, 12, 30, 0, 0, 0, 0, rome), map[string]uint64{}, map[string]float64{}
	month := func(now time.Time) map[string]float64 {
		sum := map[string]float64{}
		for id, v := range series(s, now.UnixNano()) {
			if name, rest, _ := strings.Cut(id, "{"); name == LLMMonthCost.Name {
				sum[strings.Split(rest, `"`)[5]] += v
			}
		}
		return sum
	}
	for i := 0; at.Before(time.Date(2028, 3, 1, 0, 0, 0, 0, rome)); i++ { // a leap year
		e := event.Event{Kind: event.LLMCalled, ID: fmt.Sprint(i), Source: "s", Bot: "b", Channel: "web", Provider: "p", Model: fmt.Sprint(i % 3),
			Operation: event.OperationChat, Cost: random.Uint64N(1e9), Currency: []string{"USD", "EUR"}[i%2]}
		want[at.Format("2006-01 ")+e.Currency] += e.Cost
		s.Apply(at.UnixNano(), &e, nil)
		next := at.Add(time.Duration(random.IntN(3600)) * time.Second)
		if next.Month() != at.Month() {
			last := time.Date(at.Year(), at.Month()+1, 1, 0, 0, 0, 0, rome)
			for currency, sum := range month(last.Add(-1)) {
				sums[at.Format("2006-01 ")+currency] = sum
			}
			require.Equal(t, map[string]float64{"USD": 0, "EUR": 0}, month(last))
			again := New(cfg)
			require.NoError(t, again.Restore(encodeSections(s.Sections())))
			s = again
			next = last // the first call of the next month is at midnight
		}
		at = next
	}
	require.Len(t, want, 6)
	for key, nanos := range want {
		require.InDelta(t, float64(nanos)/1e9, sums[key], 1e-6, key)
	}
}
