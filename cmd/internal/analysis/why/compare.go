package why

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
)

const (
	maxCauses = 3
	// falsePositiveRate is the accepted probability of naming a cause if there is none, across all
	// values and start times that are tried. It is low because rates also vary with the hour and
	// the day, not only by chance.
	falsePositiveRate = 0.001
	// minOverallScore is the excessScore that all cases together must reach. Without this check, a
	// new value would be blamed for merely taking over cases that have always been bad.
	minOverallScore = 0.7
	// minOddsRatio is the factor by which the odds of a bad case must rise to count as clearly
	// worse.
	minOddsRatio = 1.5
	// A cause needs at least minBad bad cases and at least minCases cases in total, both weighted
	// by user.
	minBad, minCases = 5, 8
	// userCorrelation is the assumed correlation between cases of the same user on the same day.
	userCorrelation = 0.2
	// inherentRate is the earlier failure rate at which a value is considered bad by design and is
	// not reported. An example is an agent whose only job is to open tickets for human agents.
	inherentRate = 0.95
)

// tally is a weighted count of all cases and of bad cases. Several cases from one user weigh less
// than cases from different users.
type tally struct{ all, bad float64 }

func (t tally) plus(o tally) tally  { return tally{t.all + o.all, t.bad + o.bad} }
func (t tally) minus(o tally) tally { return tally{t.all - o.all, t.bad - o.bad} }

// rate returns the smoothed failure rate. It is never 0 or 1, because a small sample cannot prove
// that an outcome is impossible.
func (t tally) rate() float64 { return (max(t.bad, 0) + 0.5) / (max(t.all, 0) + 1) }

// excessScore measures the evidence that a group has more bad cases now than before. The score is
// the log-likelihood ratio in favor of the group having a new failure rate. It is 0 unless the odds
// of a bad case rose by more than factor. If the group has grown, its additional cases are expected
// to fail at the rate of the cases outside the group.
func excessScore(factor float64, now, before, allNow, allBefore tally) float64 {
	if now.bad < minBad || allBefore.all <= 0 {
		return 0
	}
	rest, usual := allBefore.minus(before), before.all/allBefore.all*allNow.all
	own := min(1, usual/now.all)
	p := own*before.rate() + (1-own)*rest.rate()
	variance := own*own*before.rate()*(1-before.rate())/(before.all+1) + (1-own)*(1-own)*rest.rate()*(1-rest.rate())/(rest.all+1)
	n, q := p*(1-p)/variance, now.bad/now.all
	if q*(1-p) <= factor*p*(1-q) {
		return 0
	}
	pooled := (now.bad + p*n) / (now.all + n)
	return now.all*divergence(q, pooled) + n*divergence(p, pooled)
}

// judgedCase is a case with its final verdict.
type judgedCase struct {
	*chats.Chat
	at      int64 // Unix nanoseconds
	bad     bool
	factors []uint32 // distinct IDs of the dimension values that may explain the verdict
}

// sample holds the cases, sorted by time, and the weight of each.
type sample struct {
	cases  []judgedCase
	weight []float64
	values []chats.DimensionValue
	calls  bool // the cases are calls, so a model or tool can be a cause even if all cases share it
}

// canBeCause reports whether value n may be named as a cause. It excludes values with too few
// cases, values that nearly all cases share, and values that have nearly always been bad, unless
// the value is itself an error.
func (s *sample) canBeCause(n int, now, before, allNow, allBefore tally) bool {
	const nearly = 0.98
	return now.all >= minCases && (now.all < nearly*allNow.all || before.all < nearly*allBefore.all) &&
		(before.all < minBad || before.bad < inherentRate*before.all || s.values[n].Error != "")
}

// divergence returns the Kullback-Leibler divergence between two Bernoulli distributions with the
// rates p and q.
func divergence(p, q float64) float64 {
	term := func(p, q float64) float64 {
		if p <= 0 {
			return 0
		}
		return p * math.Log(p/q)
	}
	return term(p, q) + term(1-p, 1-q)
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
	s := &sample{cases: cases, values: values}
	for i := range cases {
		w := 1.0
		if cases[i].User != 0 {
			w /= 1 + userCorrelation*(n[keyOf(&cases[i])]-1)
		}
		s.weight = append(s.weight, w)
	}
	return s
}

func (s *sample) tallyOf(i int) tally {
	if s.cases[i].bad {
		return tally{s.weight[i], s.weight[i]}
	}
	return tally{all: s.weight[i]}
}

// count tallies the cases in [from, to), per dimension value and in total. If keep is not nil, it
// counts only the cases that keep accepts.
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

// candidate is a possible cause with its excessScore. It matches the cases that have all of its
// factors, so a candidate without factors matches every case.
type candidate struct {
	factors []uint32
	score   float64
}

func (c candidate) matches(in *judgedCase) bool {
	return !slices.ContainsFunc(c.factors, func(n uint32) bool { return !slices.Contains(in.factors, n) })
}

// onset returns the index of the case at which the problem most likely began. It refines a first
// estimate by alternately finding the best candidate and that candidate's own onset.
func (s *sample) onset() int {
	all := func(*judgedCase) bool { return true }
	at := s.changePoint()
	for range 3 {
		c := s.bestCandidate(at, all)
		if c.score == 0 {
			break
		}
		next := s.candidateOnset(c, at)
		if next == at {
			break
		}
		at = next
	}
	return at
}

// candidateOnset returns the index that best splits the cases of c into a low failure rate followed
// by a high failure rate. The argument from is an initial estimate.
func (s *sample) candidateOnset(c candidate, from int) int {
	before := share(s.cases[:from], c)
	// If the existing cases of c got worse, only they are examined. Otherwise c grew or appeared together with
	// the problem, so all other cases are included as good cases.
	gotWorse := before.All >= minCases && share(s.cases[from:], c).clearlyWorseThan(before)
	bad := func(i int) tally {
		switch {
		case c.matches(&s.cases[i]):
			return s.tallyOf(i)
		case gotWorse:
			return tally{}
		}
		return tally{all: s.weight[i]}
	}
	var was, now tally
	for i := range s.cases {
		was = was.plus(bad(i))
	}
	logLikelihood := func(t tally) float64 { return t.all * divergence(t.rate(), 0.5) }
	best, at := 0.0, len(s.cases)
	for i := len(s.cases) - 1; i > 0; i-- {
		one := bad(i)
		was, now = was.minus(one), now.plus(one)
		if now.rate() > was.rate() && i >= len(s.cases)/4 {
			if sum := logLikelihood(was) + logLikelihood(now); sum > best {
				best, at = sum, i
			}
		}
	}
	return at
}

// changePoint returns the index in the second half of the cases that gives the highest excessScore,
// either for all cases or for a single value.
func (s *sample) changePoint() int {
	count := func(i int, each []tally, all *tally) {
		one := s.tallyOf(i)
		*all = all.plus(one)
		for _, n := range s.cases[i].factors {
			each[n] = each[n].plus(one)
		}
	}
	before, now := make([]tally, len(s.values)), make([]tally, len(s.values))
	var allBefore, allNow tally
	for i := range s.cases {
		count(i, before, &allBefore)
	}
	best, at, next := 0.0, len(s.cases), 16.0
	for i := len(s.cases) - 1; i >= len(s.cases)/2; i-- {
		count(i, now, &allNow)
		if allNow.all < next {
			continue
		}
		next = allNow.all * 1.03
		allWas := allBefore.minus(allNow)
		if excessScore(1, allNow, allWas, allNow, allWas) < minOverallScore {
			continue
		}
		if score := excessScore(minOddsRatio, allNow, allWas, allNow, allWas); score > best {
			best, at = score, i
		}
		for n := range now {
			was := before[n].minus(now[n])
			if score := excessScore(minOddsRatio, now[n], was, allNow, allWas); score > best && s.canBeCause(n, now[n], was, allNow, allWas) {
				best, at = score, i
			}
		}
	}
	return at
}

// causes returns up to maxCauses candidates that explain why the cases starting at index from are
// worse than the earlier cases. Each search excludes the cases that are already explained.
func (s *sample) causes(from int) []candidate {
	var found []candidate
	for len(found) < maxCauses {
		keep := func(in *judgedCase) bool {
			return !slices.ContainsFunc(found, func(c candidate) bool { return c.matches(in) })
		}
		c := s.bestCandidate(from, keep)
		if c.score == 0 || !s.isUnprecedented(c, from, keep) || c.factors == nil && found != nil {
			break
		}
		found = append(found, c)
	}
	return found
}

// bestCandidate returns the candidate that best explains the bad cases, or a zero candidate if none
// is significant.
func (s *sample) bestCandidate(from int, keep func(*judgedCase) bool) candidate {
	now, allNow := s.count(from, len(s.cases), keep)
	before, allBefore := s.count(0, from, keep)
	if excessScore(1, allNow, allBefore, allNow, allBefore) < minOverallScore {
		return candidate{}
	}
	overall := candidate{score: excessScore(minOddsRatio, allNow, allBefore, allNow, allBefore)}
	var singles []candidate
	tried := 1
	for n := range now {
		if !s.canBeCause(n, now[n], before[n], allNow, allBefore) {
			continue
		}
		tried++
		if score := excessScore(minOddsRatio, now[n], before[n], allNow, allBefore); score > 0 {
			singles = append(singles, candidate{[]uint32{uint32(n)}, score})
		}
	}
	slices.SortFunc(singles, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	// To allow for multiple testing, a single value must beat the overall score by this penalty,
	// and a pair must likewise beat a single value.
	penalty := math.Log(float64(tried))
	best, margin := overall, 2*penalty
	if len(singles) > 0 && (overall.score == 0 || singles[0].score > overall.score+penalty) {
		best, margin = singles[0], penalty
		for _, c := range singles {
			if s.values[c.factors[0]].Error != "" && c.score > best.score*0.8 { // an error is more informative than its tool or model
				best = c
				break
			}
		}
	}
	for _, c := range singles[:min(len(singles), 8)] {
		first := int(c.factors[0])
		pair, both := s.countPairs(from, len(s.cases), keep, c)
		pairBefore, bothBefore := s.countPairs(0, from, keep, c)
		for n := range pair {
			if n == first || pair[n].all < minCases {
				continue
			}
			score := excessScore(minOddsRatio, pair[n], pairBefore[n], allNow, allBefore)
			if before[first].all > 0 && before[n].all > 0 { // the pair must be worse than each value alone
				score = min(score, excessScore(minOddsRatio, pair[n], pairBefore[n], both, bothBefore),
					excessScore(minOddsRatio, pair[n], pairBefore[n], now[n], before[n]))
			}
			if score > best.score+margin {
				best, margin = candidate{[]uint32{c.factors[0], uint32(n)}, score}, 1
			}
		}
	}
	if best.factors == nil {
		tried = 1
	}
	if math.Erfc(math.Sqrt(best.score))/2*float64(tried)*20 > falsePositiveRate {
		return candidate{}
	}
	best.factors = s.addEquivalents(best.factors, now, before, allNow)
	return best
}

// addEquivalents extends a single factor with the values that have exactly the same tallies,
// because they explain the cases equally well. If the cases are calls and no factor stands out, it
// adds the provider, model or tool that all calls share. It returns at most three values.
func (s *sample) addEquivalents(factors []uint32, now, before []tally, allNow tally) []uint32 {
	list := slices.Clone(factors)
	for i, t := range s.values {
		n := uint32(i)
		if len(factors) == 1 && n != factors[0] && now[n] == now[factors[0]] && before[n] == before[factors[0]] ||
			factors == nil && s.calls && t.Dimension >= chats.Provider && t.Dimension <= chats.Tool && now[n] == allNow {
			list = append(list, n)
		}
	}
	slices.SortFunc(list, func(a, b uint32) int { return cmp.Compare(s.values[b].Dimension, s.values[a].Dimension) }) // most specific first
	return list[:min(len(list), 3)]
}

// countPairs is like count, but counts only the cases that match c.
func (s *sample) countPairs(from, to int, keep func(*judgedCase) bool, c candidate) (each []tally, all tally) {
	return s.count(from, to, func(in *judgedCase) bool { return keep(in) && c.matches(in) })
}

// isUnprecedented reports whether c scores higher now than in every earlier period of the same
// length. This excludes problems that come and go regularly.
func (s *sample) isUnprecedented(c candidate, from int, keep func(*judgedCase) bool) bool {
	length := s.cases[len(s.cases)-1].at - s.cases[from].at + 1
	spans := map[int64][2]tally{}
	var before, allBefore tally
	for i := range from {
		in := &s.cases[i]
		if !keep(in) {
			continue
		}
		span := (s.cases[from].at - in.at) / length
		t := spans[span]
		t[1], allBefore = t[1].plus(s.tallyOf(i)), allBefore.plus(s.tallyOf(i))
		if c.matches(in) {
			t[0] = t[0].plus(s.tallyOf(i))
			before = before.plus(s.tallyOf(i))
		}
		spans[span] = t
	}
	for _, t := range spans {
		if excessScore(minOddsRatio, t[0], before.minus(t[0]), t[1], allBefore.minus(t[1])) >= c.score {
			return false
		}
	}
	return true
}
