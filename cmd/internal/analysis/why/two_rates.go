package why

import "time"

// Explain answers the question with CompareAcrossGaps. If the question covers two rates, it returns the answer about the rate that has
// the stronger evidence of a rise.
func (c *Cases) Explain(from, until time.Time) Answer {
	a := c.CompareAcrossGaps(from, until)
	if c.second == nil {
		return a
	}
	b := c.second.CompareAcrossGaps(from, until)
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

func (a *Answer) isStrongerThan(b *Answer) bool {
	if (a.Causes == nil) != (b.Causes == nil) {
		return a.Causes != nil
	}
	return a.evidence() > b.evidence()
}

// evidence returns the score (see differenceScore) of the rise in the first cause, or in all cases if no cause has a past to compare with.
func (a *Answer) evidence() float64 {
	now, before := a.Now, a.Before
	if len(a.Causes) > 0 && a.Causes[0].Before.All > 0 {
		now, before = a.Causes[0].Share, a.Causes[0].Before
	}
	if now.Percent() <= before.Percent() {
		return 0
	}
	return differenceScore(now.tally(), before.tally())
}
