package why

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

func TestScoresFollowTheirFormulas(t *testing.T) {
	// This is half the G statistic for 20 of 50 against 10 of 100.
	score := 20*math.Log(20.0/10) + 30*math.Log(30.0/40) + 10*math.Log(10.0/20) + 90*math.Log(90.0/80)
	now := tally{50, 20}
	before := tally{99, 9.5} // 10 of 100 after smoothing
	high, low := Share{20, 50}, Share{10, 100}
	for name, c := range map[string]struct{ want, got float64 }{
		"difference":           {score, differenceScore(now, tally{100, 10})},
		"single cases":         {2 * math.Ln2, differenceScore(tally{1, 1}, tally{1, 0})},
		"no cases":             {0, differenceScore(now, tally{}) + differenceScore(tally{}, now)},
		"odds rose enough":     {score, excessScore(5.9, now, before, now, before)},
		"odds rose too little": {0, excessScore(6.1, now, before, now, before)},
		"new group":            {score, excessScore(1, now, tally{}, tally{70, 30}, before)},
		"no past":              {0, excessScore(1, tally{9, 9}, tally{}, now, tally{})},
		"four failures":        {0, excessScore(1, tally{4, 4}, before, now, before)},
		"five failures":        {differenceScore(tally{5, 5}, tally{100, 10}), excessScore(1, tally{5, 5}, before, now, before)},
		"overall rise":         {score, (&Answer{Now: high, Before: low, Causes: []Cause{{Share: low}}}).evidence()},
		"rise in the cause":    {score, (&Answer{Causes: []Cause{{Share: high, Before: low}}}).evidence()},
		"fall":                 {0, (&Answer{Now: low, Before: high}).evidence()},
		"explained part":       {0.25, explainedPart(tally{99, 89.5}, tally{99, 29.5}, before)},
		"same hours are alike": {0, explainedPart(tally{99, 89.5}, tally{99, 18}, before)},
		"nothing to explain":   {0, explainedPart(before, now, before)},
		"percent of one":       {100, Share{1, 1}.Percent()},
	} {
		assert.InDelta(t, c.want, c.got, 1e-9, name)
	}
}

func TestEachRuleHoldsUpToItsThreshold(t *testing.T) {
	const tool, toolError, segment = 0, 1, 2
	s := &sample{values: []chats.DimensionValue{{Dimension: chats.Tool}, {Dimension: chats.Tool, Error: "503"}, {Dimension: chats.Segment}}}
	canBeCause := func(id int, now float64, before tally) bool {
		return s.canBeCause(id, tally{all: now}, before, tally{all: 100}, tally{all: 200})
	}
	canBlame := func(id int, rise float64) bool { return s.canBlameTraffic(id, totals{rise: rise}) }
	hasOwnPast := func(id int, cases float64) bool {
		return s.attributeScore(id, tally{9, 9}, tally{cases, 0}, totals{}) > 0
	}
	usual := func(cycle int, explained, excess float64) bool {
		return hourComparison{cycle: cycle, explained: explained, excess: excess}.isUsual()
	}
	isWeighted := func(weighted float64, plain int) bool {
		two := &sample{cases: []judgedCase{newCase(origin{}, 0, true), newCase(origin{}, 1, false)}, weight: []float64{weighted, 100 - weighted}}
		return two.weightedPercent(Answer{Now: Share{plain, 100}}) != nil
	}
	allGotWorse := func(bad float64) bool { return newTotals(tally{1000, bad}, tally{1000, 400}).score() > 0 }
	withCause := &Answer{Causes: []Cause{{}}}
	withRise := &Answer{Now: Share{9, 9}, Before: Share{0, 9}}
	for name, got := range map[string][2]bool{
		"a cause has 8 cases":             {canBeCause(tool, 8, tally{}), canBeCause(tool, 7.9, tally{})},
		"a cause is not everywhere":       {canBeCause(tool, 97, tally{196, 0}), canBeCause(tool, 98, tally{196, 0})},
		"or was not everywhere":           {canBeCause(tool, 98, tally{195, 0}), canBeCause(tool, 98, tally{196, 0})},
		"a cause did not always fail":     {canBeCause(tool, 8, tally{100, 94}), canBeCause(tool, 8, tally{100, 95})},
		"unless it was rare":              {canBeCause(tool, 8, tally{4, 4}), canBeCause(tool, 8, tally{5, 5})},
		"unless it is an error":           {canBeCause(toolError, 8, tally{9, 9}), canBeCause(tool, 8, tally{9, 9})},
		"growth needs an overall rise":    {canBlame(tool, 0.7), canBlame(tool, 0.69)},
		"a segment needs a clearer rise":  {canBlame(segment, 6), canBlame(segment, 5.9)},
		"a segment's past has 8 cases":    {hasOwnPast(segment, 8), hasOwnPast(segment, 7)},
		"only a segment needs no rise":    {hasOwnPast(segment, 9), hasOwnPast(tool, 9)},
		"two thirds make a rise usual":    {usual(week, 2.0/3, 99), usual(week, 0.66, 0)},
		"a quarter does for days":         {usual(day, 0.25, 0), usual(day, 0.24, 0)},
		"if the remainder is weak":        {usual(day, 0.5, 6.4), usual(day, 0.5, 6.5)},
		"clearly worse odds":              {Share{51, 100}.clearlyWorseThan(Share{4, 10}), Share{50, 100}.clearlyWorseThan(Share{4, 10})},
		"missing by 3 standard errors":    {isMissing(Share{30, 50}), isMissing(Share{29, 50})},
		"all traffic is clearly worse":    {allGotWorse(501), allGotWorse(499)},
		"missing by 15%":                  {isMissing(Share{300, 2000}), isMissing(Share{299, 2000})},
		"weights matter from 2 points":    {isWeighted(7, 5), isWeighted(6.5, 5)},
		"weights matter from a fifth":     {isWeighted(40, 50), isWeighted(41, 50)},
		"a cause is stronger than a rise": {withCause.isStrongerThan(withRise), withRise.isStrongerThan(withCause)},
	} {
		assert.Equal(t, [2]bool{true, false}, got, name)
	}
}

func TestGroupIsUnaffectedIfItStaysClearlyBelowTheOverallRise(t *testing.T) {
	allBefore, allNow := tally{99, 19.5}, tally{99, 59.5} // the odds rose sixfold, and half of the successes became failures
	for name, c := range map[string]struct {
		now, before tally
		want        Status
		expected    float64 // the failure rate if the group were affected
	}{
		"rose":                {tally{100, 20}, tally{100, 10}, Unaffected, 63 / 153.5},
		"clearly rose":        {tally{100, 21}, tally{100, 10}, Affected, 0},
		"odds rose little":    {tally{9999, 1400}, tally{9999, 999.5}, Unaffected, 0.4},
		"always failed often": {tally{100, 50}, tally{99, 49.5}, Unaffected, 0.75},
		"five cases":          {tally{5, 5}, tally{99, 0}, Affected, 0},
		"four cases":          {tally{4, 4}, tally{99, 0}, Unclear, 0},
		"few successes":       {tally{3, 0}, tally{99, 9.5}, Unclear, 0},
		"new group":           {tally{20, 20}, tally{7, 7}, Affected, 0},
		"always failed":       {tally{20, 20}, tally{8, 8}, Unclear, 0},
	} {
		status, score := classify(c.now, c.before, allNow, allBefore)
		assert.Equal(t, c.want, status, name)
		want := 0.0
		if c.want == Unaffected {
			want = differenceScore(c.now, tally{c.before.all, c.expected * c.before.all})
		}
		assert.InDelta(t, want, score, 1e-9, name)
	}
}

// Later steps of the search often make up for a mistake in an earlier step, so the golden file has the result of each step.
// TestDailyPatternsAreToldApartFromIncidents checks how often such answers are right.
func TestStepsOfTheSearchMatchGoldenFile(t *testing.T) {
	nightlyTool := func(m moment) float64 { return rateIf(m.tool == crm && m.atNight(), 0.9, 0.08) }
	recently := func(m moment) bool { return m.left < 9*time.Hour }
	var text strings.Builder
	for _, c := range []struct {
		name  string
		hours time.Duration
		rate  func(moment) float64
	}{
		{"nothing happens", 40, func(moment) float64 { return 0.2 }},
		{"everything is a little worse", 44, func(m moment) float64 { return rateIf(recently(m), 0.33, 0.2) }},
		{"a tool is a little worse", 44, func(m moment) float64 { return rateIf(recently(m) && m.tool == crm, 0.4, 0.15) }},
		{"a tool has failed most of the time", 48, func(m moment) float64 { return rateIf(m.left < 38*time.Hour && m.tool == crm, 0.8, 0.1) }},
		{"a tool fails on one channel", 44, func(m moment) float64 { return rateIf(recently(m) && m.tool == crm && m.channel == web, 0.8, 0.1) }},
		{"a tool and a channel fail", 44, func(m moment) float64 { return rateIf(recently(m) && (m.tool == crm || m.channel == sms), 0.8, 0.1) }},
		{"a channel that fails is busy at night", 78, func(m moment) float64 { return rateIf(m.channel == sms, 0.9, 0.02) }},
		{"a tool is down every night", 78, nightlyTool},
		{"a nightly problem is much worse", 78, func(m moment) float64 { return min(nightlyTool(m), rateIf(recently(m), 1, 0.3)) }},
		{"an incident during a nightly problem", 78, func(m moment) float64 { return rateIf(recently(m) && m.tool == orders, 0.9, nightlyTool(m)) }},
		{"a mild incident before a nightly problem", 78, func(m moment) float64 {
			return rateIf(m.left < 16*time.Hour && m.tool == orders, 0.3, nightlyTool(m))
		}},
		{"a holiday follows the night", 83, func(m moment) float64 { return rateIf(m.atNight() || recently(m), 0.95, 0.08) }},
	} {
		for seed := range uint64(3) {
			end := scenario.Start.Add(c.hours * time.Hour)
			s := dailyTraffic(rand.New(rand.NewPCG(seed, 1)), scenario.Start, end, 40, c.rate)
			fmt.Fprintf(&text, "== %s, seed %d\n", c.name, seed)
			at := s.onset()
			best := s.bestCandidate(at, keepAll)
			h := s.compareHours(best, at, len(s.cases), at, day, keepAll)
			fmt.Fprintf(&text, "estimate %d, onset %d, best [%s] %.3f, excess %.3f, explained %.3f\n",
				s.changePoint(), at, s.attributes(best), best.score, h.excess, h.explained)
			var from time.Time
			if seed == 2 {
				from = end.Add(-9 * time.Hour)
			}
			text.WriteString(describeAnswer(new(s.answer(from, end))))
		}
	}
	golden.File(t, "testdata/search_steps.txt", text.String())
}
