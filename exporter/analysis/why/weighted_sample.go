package why

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
)

// userCorrelation is the assumed correlation between the outcomes for one user on one day. It
// lowers the weight of very active users.
const userCorrelation = 0.2

// sample holds the chats, replies or calls to analyze, sorted by time, and the statistical weight
// of each.
type sample struct {
	cases       []judgedCase
	weight      []float64
	values      []chats.DimensionValue
	calls       bool  // LLM or tool calls are analyzed, so a model or tool can be the cause even if every call uses it
	universal   []int // see findUniversal
	surveys     bool  // see Question
	hasStart    bool  // the start of the problem is given, so it is known that there is a problem
	isOneOfMany bool  // see Cases
	// ownPastOnly is true if a segment may be named only because its own failure rate rose, and not because its traffic grew.
	ownPastOnly bool
	// byRelease is true if the cases are sorted by release instead of time, so that naming a release would explain nothing.
	byRelease bool
	// alwaysOpen is true unless the failures depend on a service desk, which may be closed on the same days of each week.
	alwaysOpen bool
	weekend    calendar.Weekend

	zone *time.Location // time zone of daily patterns
	// recent is the start of the last of Cases.Periods in Unix nanoseconds, or 0 if the cases have no gaps. The earlier periods serve
	// only for comparison.
	recent int64
}

func newSample(cases []judgedCase, values []chats.DimensionValue) *sample {
	type personDay struct {
		person uint64
		day    int64
	}
	keyOf := func(in *judgedCase) personDay { return personDay{in.User, in.at / int64(24*time.Hour)} }
	n := map[personDay]float64{}
	for i := range cases {
		n[keyOf(&cases[i])]++
	}
	s := &sample{cases: cases, values: values, zone: time.UTC, weight: make([]float64, 0, len(cases))}
	for i := range cases {
		w := 1.0
		if cases[i].User != 0 {
			w /= 1 + userCorrelation*(n[keyOf(&cases[i])]-1)
		}
		s.weight = append(s.weight, w)
	}
	return s
}

// filter returns a copy of the sample with the cases whose indexes keep accepts.
func (s *sample) filter(keep func(i int) bool) *sample {
	rest := *s
	rest.cases = make([]judgedCase, 0, len(s.cases))
	rest.weight = make([]float64, 0, len(s.cases))
	for i := range s.cases {
		if keep(i) {
			rest.cases = append(rest.cases, s.cases[i])
			rest.weight = append(rest.weight, s.weight[i])
		}
	}
	return &rest
}

// upTo returns the sample of the cases before an index.
func (s *sample) upTo(end int) *sample {
	first := *s
	first.cases = s.cases[:end]
	first.weight = s.weight[:end]
	return &first
}

// weightedPercent returns the value for Answer.Weighted.
func (s *sample) weightedPercent(a Answer) *float64 {
	const minPoints, minShare = 2, 0.2
	from := a.Before.All
	plain := a.Now.Percent()
	if a.Since.IsZero() {
		from = 0
		plain = a.Now.Plus(a.Before).Percent()
	}
	_, all := s.count(from, len(s.cases), nil)
	weighted := 100 * all.bad / all.all
	if math.Abs(weighted-plain) >= max(minPoints, minShare*plain) {
		return &weighted
	}
	return nil
}

// index returns the index of the first case at or after the given time.
func (s *sample) index(at int64) int {
	i, _ := slices.BinarySearchFunc(s.cases, at, func(in judgedCase, t int64) int { return cmp.Compare(in.at, t) })
	return i
}

func (s *sample) tallyOf(i int) tally {
	if s.cases[i].bad {
		return tally{s.weight[i], s.weight[i]}
	}
	return tally{all: s.weight[i]}
}

// count tallies s.cases[from:to], per attribute and in total. If the filter keep is not nil, only
// the cases that it accepts are counted.
func (s *sample) count(from, to int, keep func(*judgedCase) bool) (each []tally, all tally) {
	each = make([]tally, len(s.values))
	for i := from; i < to; i++ {
		if keep != nil && !keep(&s.cases[i]) {
			continue
		}
		one := s.tallyOf(i)
		all = all.plus(one)
		for _, n := range s.cases[i].factors {
			each[n] = each[n].plus(one)
		}
	}
	return each, all
}

// countPairs tallies the combinations of the suspected cause c with each second attribute. It works
// like sample.count, restricted to the chats, replies or calls that match c.
func (s *sample) countPairs(from, to int, keep func(*judgedCase) bool, c candidate) (each []tally, all tally) {
	return s.count(from, to, func(in *judgedCase) bool { return keep(in) && c.matches(in) })
}
