package verdict

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// customers divides the chats of a botModel into segments whose sizes follow Zipf's law.
type customers struct {
	cumulative []float64 // of the sizes
	offsets    []float64 // of the containment rate
	campaign   float64   // additional share of the chats for the difficult customer
}

// difficultCustomer is the index of a customer whose containment rate is 25 points lower than usual.
const difficultCustomer = 3

func newCustomers(rng *rand.Rand, n int) *customers {
	c, sum := &customers{}, 0.0
	for i := range n {
		sum += 1 / float64(i+1)
		c.cumulative, c.offsets = append(c.cumulative, sum), append(c.offsets, 0.04*rng.NormFloat64())
	}
	c.offsets[difficultCustomer] = -0.25
	return c
}

// assign gives the chat a segment, and returns how much that segment changes the containment rate.
func (c *customers) assign(rng *rand.Rand, ch *chats.Record) float64 {
	i, _ := slices.BinarySearch(c.cumulative, rng.Float64()*c.cumulative[len(c.cumulative)-1])
	if rng.Float64() < c.campaign {
		i = difficultCustomer
	}
	ch.Segment = uint32(i + 1)
	return c.offsets[i]
}

// customerDays returns a simulation of an earlier week and a new day, each day with 3,000 chats from n customers.
func customerDays(n int, campaign, change float64) func(*botModel) {
	return func(m *botModel) {
		m.customers = newCustomers(m.Rand, n)
		for i := range n {
			m.Values = append(m.Values, chats.DimensionValue{Dimension: chats.Segment, Name: strconv.Itoa(i)})
		}
		for d := 7; d > 0; d-- {
			m.addDay(d, chats.NoSide, 3000, 0)
		}
		m.customers.campaign = campaign
		m.addDay(0, chats.NoSide, 3000, change)
	}
}

func TestReleaseIsNotBlamedForTheMixOfCustomers(t *testing.T) {
	testutil.Slow(t)
	const runs = 50
	for name, simulate := range map[string]func(*botModel){
		"same mix":                   customerDays(200, 0, 0),
		"a difficult customer grows": customerDays(200, 0.2, 0),
	} {
		t.Run(name, func(t *testing.T) {
			if name == "same mix" {
				testutil.Nightly(t)
			}
			t.Parallel()
			require.LessOrEqual(t, 100*verdicts(t, runs, simulate)[Worse], 3*runs)
		})
	}
}

func TestManySegmentsDoNotHideAFivePointDrop(t *testing.T) {
	testutil.Slow(t)
	const runs = 50
	require.GreaterOrEqual(t, 100*verdicts(t, runs, customerDays(200, 0, -0.05))[Worse], 90*runs)
}
