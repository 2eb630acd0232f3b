package why

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// Explain answers the question about the period from the given start, which can be zero.
func (c *Cases) Explain(from, until time.Time) Answer {
	if c.question.Traffic {
		return c.explainTraffic(from, until)
	}
	whole := c.explainTogether(c.Channel, from, until)
	return c.withChannelCauses(&whole, from, until)
}

// explainTogether answers the question for all cases at once. The channel selects the timeouts, and can be empty.
func (c *Cases) explainTogether(channel string, from, until time.Time) Answer {
	a := c.explainRates(from, until)
	if from.IsZero() || !c.question.abandonment {
		return a
	}
	// Alerts and reports count the outcome of a chat when the chat times out, which can be a day after its last event.
	timeouts := c.timeouts(channel)
	for _, delay := range slices.Compact([]time.Duration{timeouts.Idle, timeouts.Operator}) {
		earlier := c.explainRates(from.Add(-delay), until)
		isClearer := a.Causes == nil || earlier.evidence() > a.evidence()+minContrastScore
		if earlier.Causes != nil && earlier.Since.Before(from) && !earlier.SideBySide && isClearer {
			a = earlier
		}
	}
	return a
}

// explainRates returns the answer about the rate with the stronger evidence of a rise, if the question covers two rates.
func (c *Cases) explainRates(from, until time.Time) Answer {
	a := c.explainItems(from, until)
	if c.second == nil {
		return a
	}
	b := c.second.explainItems(from, until)
	if b.isStrongerThan(&a) {
		a, b = b, a
	}
	if b.Causes != nil {
		a.AlsoWorse = b.Question
	}
	if a.Causes == nil {
		a.OtherRate = &b
	}
	return a
}

// explainItems returns the strongest answer among the items of the question, such as the evaluators.
func (c *Cases) explainItems(from, until time.Time) Answer {
	all := c.judgedCases(until.UnixNano())
	if !c.question.measure.HasItems() {
		return c.explainCases(c.question, all, from, until)
	}
	best := Answer{Question: c.question}
	for i, item := range c.ItemsOf(c.question.measure) {
		cases := slices.DeleteFunc(slices.Clone(all), func(in judgedCase) bool { return c.ItemOf(in.counter) != item })
		if a := c.explainCases(c.question.about(item), cases, from, until); i == 0 || a.isStrongerThan(&best) {
			best = a
		}
	}
	return best
}

// explainCases tries the criteria of a question in turn. It returns the first answer that has a cause, or else the first answer. A problem
// has ended only if no other criterion finds a cause after the end, because replies can be far faster again and still be too slow.
func (c *Cases) explainCases(q *Question, cases []judgedCase, from, until time.Time) (best Answer) {
	var chosen criterion
	for i, criterion := range q.criteria(baselineAmounts(cases, from)) {
		criterion.mark(cases)
		a := c.compareAcrossGaps(cases, from, until)
		a.Question = new(*q)
		a.Question.predicate = criterion.predicate
		switch {
		case i == 0, a.Causes != nil && best.Causes == nil:
		case a.Causes != nil && (a.follows(&best) || c.compare(cases, best.Ended, until).Causes != nil):
		default:
			continue
		}
		best = a
		chosen = criterion
		if best.Causes != nil && best.Ended.IsZero() {
			break
		}
	}
	if !c.isOneOfMany {
		chosen.mark(cases)
		c.blameUser(&best, cases, from, until)
	}
	return best
}

func (c criterion) mark(cases []judgedCase) {
	for i := range cases {
		cases[i].bad = c.fails(cases[i].amount)
	}
}

// baselineAmounts returns the amounts of the cases before from or, if there are none, of the older half of the cases.
func baselineAmounts(cases []judgedCase, from time.Time) []float32 {
	earlier := sort.Search(len(cases), func(i int) bool { return !time.Unix(0, cases[i].at).Before(from) })
	amounts := make([]float32, cmp.Or(earlier, (len(cases)+1)/2))
	for i := range amounts {
		amounts[i] = cases[i].amount
	}
	return amounts
}

// lacksPast reports whether there was nothing to compare with. The start of an incident can be older than the oldest stored event.
func (a *Answer) lacksPast() bool { return a.Before.All == 0 && !a.SideBySide }

func (a *Answer) isStrongerThan(b *Answer) bool {
	if (a.Causes == nil) != (b.Causes == nil) {
		return a.Causes != nil
	}
	if a.Ended.IsZero() != b.Ended.IsZero() {
		return a.Ended.IsZero()
	}
	if a.follows(b) || b.follows(a) {
		return a.follows(b)
	}
	return a.evidence() > b.evidence()
}

// follows reports whether a is about a problem that began after the problem of b had ended.
func (a *Answer) follows(b *Answer) bool {
	return a.Causes != nil && !b.Ended.IsZero() && a.Since.After(b.Ended)
}

// evidence returns the score (see differenceScore) of the rise in the first cause, or in all cases if no cause has a past to compare with.
func (a *Answer) evidence() float64 {
	now, before := a.Now, a.Before
	if len(a.Causes) > 0 && a.Causes[0].Before.All > 0 {
		now = a.Causes[0].Share
		before = a.Causes[0].Before
	}
	if now.Percent() <= before.Percent() {
		return 0
	}
	return differenceScore(now.tally(), before.tally())
}
