package metric

// Samples returns the number of samples that one series of the metric produces in the Prometheus
// text format.
func (d *Def) Samples() int {
	if d.Type == TypeHistogram {
		return len(d.Buckets) + 3 // the +Inf bucket, _sum and _count add three samples
	}
	return 1
}

// Samples returns the total number of samples that families produce in the Prometheus text format.
func Samples(families []Family) (n int) {
	for _, f := range families {
		n += f.Len() * f.Def().Samples()
	}
	return n
}

// Budget limits the total number of samples across all metrics. Per-label limits are not enough,
// because they multiply.
//
// A metric family calls Pairs.HasCapacity before it creates a series. If the budget is used up, the
// observation goes to a series labeled "__other__", which is always allowed, so nothing is lost.
// The Budget has no state of its own, so the series of a retired label value make room for others.
type Budget struct {
	max         int
	pairSamples int // number of samples that a new (bot, channel) pair adds
	families    []Family
}

// NewBudget returns a Budget that limits the families to max samples in total. The pair argument is
// the number of samples that each new (bot, channel) pair adds.
func NewBudget(max, pair int, families []Family) *Budget { return &Budget{max, pair, families} }

// HasCapacity reports whether the budget allows the given number of additional samples.
func (p *Pairs) HasCapacity(samples int) bool {
	return p.budget == nil || Samples(p.budget.families)+samples <= p.budget.max
}

// SetBudget applies b to all series that are subsequently created in the families that use p.
func (p *Pairs) SetBudget(b *Budget) { p.budget = b }

// withinBudget returns the given bot and channel unchanged if their series already exist or fit in
// the sample budget. Otherwise, it returns "__other__" for both.
func (p *Pairs) withinBudget(key [2]string) [2]string {
	if _, ok := p.known[key]; ok || p.budget == nil || p.HasCapacity(p.budget.pairSamples) {
		return key
	}
	return [2]string{Other, Other}
}
