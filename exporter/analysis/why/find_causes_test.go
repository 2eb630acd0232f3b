package why

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

func newCase(from origin, minute int, bad bool, factors ...uint32) judgedCase {
	return judgedCase{origin: &from, factorSet: &factorSet{factors}, at: int64(minute) * int64(time.Minute), bad: bad}
}

// Compare must name a failure-prone device whose share of the traffic grew, together with the
// traffic that was expected for it. It must also name a failing device that never occurred before.
func TestCompareNamesGrownAndNewValues(t *testing.T) {
	values := []chats.DimensionValue{{}, {Dimension: chats.Device, Name: "desktop"}, {Dimension: chats.Device, Name: "mobile"}, {Dimension: chats.Device, Name: "tv"}}
	every := []int{0, 25, 3, 1} // failure rates by device ID: 1 in 25 on desktop, 1 in 3 on mobile, and always on TV
	var cases []judgedCase
	seen := map[uint32]int{}
	// add appends n chats or replies, one minute apart and five per user. In every group of twenty,
	// the first perTwenty use the device whose ID is the second argument, and the rest use a
	// desktop. Entries on a TV have no known user, and two of them share a chat ID.
	add := func(n int, value uint32, perTwenty int) {
		for i := range n {
			with, id := uint32(1), len(cases)
			if i%20 < perTwenty {
				with = value
			}
			seen[with]++
			user, chat := uint64(1+id/5), id
			if with == 3 {
				user, chat = 0, id-id%2
			}
			cases = append(cases, newCase(origin{ID: strconv.Itoa(chat), User: user}, id, seen[with]%every[with] == 0, with))
		}
	}
	const old = 1000
	add(old, 2, 3)
	before := Share{34 + 50, old}
	add(200, 2, 15)
	from, until := time.Unix(0, cases[old].at), time.Unix(0, cases[len(cases)-1].at)
	require.Equal(t, Answer{
		Since: from, Until: until, Now: Share{2 + 50, 200}, Before: before, Overall: before.Plus(Share{2 + 50, 200}), Chats: []string{"1199", "1194"},
		Causes: []Cause{{Values: Attributes{values[2]}, Share: Share{50, 150}, Before: Share{50, 150}, ExpectedCases: 30, Chats: []string{"1194", "1188"}}},
		Rest:   &Group{Status: Unaffected, Now: Share{2, 50}, Before: Share{34, 850}},
	}, newSample(cases, values).answer(from, until))

	cases = cases[:old]
	add(40, 3, 10)
	answer := newSample(cases, values).answer(from, until)
	require.Equal(t, before, answer.Before)
	require.Equal(t, []Cause{{Values: Attributes{values[3]}, Share: Share{20, 20}, Chats: []string{"1028", "1026"}}}, answer.Causes)

	cases = cases[:old]
	add(20, 3, minCases-1)
	answer = newSample(cases, values).answer(from, until)
	require.Nil(t, answer.Causes[0].Values, "a value with so few cases must not be named")

	cases, every[1] = cases[:old], 3
	add(600, 2, 2)
	answer = newSample(cases, values).answer(from, until)
	require.Equal(t, []string{"device desktop"}, answer.Causes[0].Values.Names(), "a value can be the cause even if 90% of the cases have it")
}

// The cause must be the tool's error rather than the tool, even though a few failed chats used the
// tool without an error.
func TestToolErrorIsPreferredOverTool(t *testing.T) {
	values := []chats.DimensionValue{{}, {Dimension: chats.Tool, Name: "crm"}, {Dimension: chats.Tool, Name: "crm", Error: "503"}}
	const old = 1000
	var cases []judgedCase
	for i := range old + 200 {
		in := newCase(origin{User: uint64(i + 1)}, i, i%25 == 0)
		if i%20 < 8 {
			in.factors = []uint32{1}
		}
		if i >= old && i%20 < 8 {
			in.bad = true
		}
		if i >= old && i%20 < 7 {
			in.factors = []uint32{1, 2}
		}
		cases = append(cases, in)
	}
	require.Equal(t, []string{"tool crm: 503"}, newSample(cases, values).answer(time.Unix(0, cases[old].at), time.Time{}).Causes[0].Values.Names())
}

func TestPairIsNamedIfNeitherValueExplainsFailures(t *testing.T) {
	values := []chats.DimensionValue{{}, {Dimension: chats.Channel, Name: "web"}, {Dimension: chats.Channel, Name: "sms"}, {Dimension: chats.Model, Name: "a"}, {Dimension: chats.Model, Name: "b"}}
	const old = 2000
	var cases []judgedCase
	for i := range old + 400 {
		channel, model := uint32(1+i%2), uint32(3+i/2%2)
		broken := i >= old && channel == 2 && model == 4
		cases = append(cases, newCase(origin{User: uint64(i + 1)}, i, broken || i%21 == 0, channel, model))
	}
	answer := newSample(cases, values).answer(time.Time{}, time.Time{})
	require.Equal(t, [][]string{{"model b", "channel sms"}}, [][]string{answer.Causes[0].Values.Names()})
	require.Len(t, answer.Causes, 1)
	require.Equal(t, Share{100, 100}, answer.Causes[0].Share)
	require.Equal(t, time.Unix(0, cases[old+3].at), answer.Since, "the onset is the first broken case")
}

func TestPairNeedsEightCasesButFewerFailures(t *testing.T) {
	values := []chats.DimensionValue{
		{}, {Dimension: chats.Channel, Name: "web"}, {Dimension: chats.Channel, Name: "sms"},
		{Dimension: chats.Model, Name: "a"}, {Dimension: chats.Model, Name: "b"},
	}
	const old, failures = 8000, 7
	for matches, isPair := range map[int]bool{minCases - 1: false, minCases: true} {
		var cases []judgedCase
		add := func(bad bool, channel, model uint32) {
			cases = append(cases, newCase(origin{User: uint64(len(cases) + 1)}, len(cases), bad, channel, model))
		}
		for i := range old {
			add(i%999 == 0, uint32(1+i%2), uint32(3+i/2%2))
		}
		for i := range 100 {
			add(false, 1, 3)
			add(false, 1, 4)
			add(false, 2, 3)
			if i < matches {
				add(i < failures, 2, 4)
			}
		}
		best := newSample(cases, values).bestCandidate(old, keepAll)
		assert.Equal(t, isPair, len(best.factors) == 2, "%d cases have both attributes", matches)
	}
}

func TestPairIsNamedWithoutTheSynonymOfAValue(t *testing.T) {
	values := []chats.DimensionValue{
		{}, {Dimension: chats.Channel, Name: "web"}, {Dimension: chats.Channel, Name: "whatsapp"},
		{Dimension: chats.Browser, Name: "Chrome"}, {Dimension: chats.Browser, Name: "WhatsApp"},
		{Dimension: chats.Model, Name: "a"}, {Dimension: chats.Model, Name: "b"},
	}
	const old = 2000
	var cases []judgedCase
	for i := range old + 400 {
		channel, browser, model := uint32(1+i%2), uint32(3+i%2), uint32(5+i/2%2)
		broken := i >= old && channel == 2 && model == 6
		cases = append(cases, newCase(origin{User: uint64(i + 1)}, i, broken || i%21 == 0, channel, browser, model))
	}
	answer := newSample(cases, values).answer(time.Time{}, time.Time{})
	require.Equal(t, []string{"model b", "channel whatsapp"}, answer.Causes[0].Values.Names())
}

// answer returns only the first result of explain.
func (s *sample) answer(from, until time.Time) Answer {
	a, _ := s.explain(from, until)
	for i := range a.Causes {
		a.Causes[i].found = candidate{} // not part of the output
	}
	return a
}
