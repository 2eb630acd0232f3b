package why

import "time"

// earliestOnset returns the lowest index at which a problem may begin, given the lowest index for cases without gaps.
func (s *sample) earliestOnset(withoutGaps int) int {
	if s.recent == 0 {
		return withoutGaps
	}
	return max(s.index(s.recent), len(s.cases)/4)
}

// onset returns the index in s.cases at which the problem most likely began. Starting from a rough
// estimate, it finds the most likely cause, estimates when that cause began, and repeats this up to
// three times.
func (s *sample) onset() int {
	at := s.changePoint()
	for range 3 {
		c := s.bestCandidate(at, keepAll)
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

// outcomes returns how the case with an index counts for a suspected cause.
type outcomes func(i int) tally

// outcomes covers the two ways in which c can cause more failures. If its failure rate rose, only the traffic that matches c
// counts. If its traffic grew or is new, all other traffic counts as successful, so that the growth shows up as a rise in the
// overall failure rate.
func (s *sample) outcomes(c candidate, gotWorse bool) outcomes {
	return func(i int) tally {
		switch {
		case c.matches(&s.cases[i]):
			return s.tallyOf(i)
		case gotWorse:
			return tally{}
		}
		return tally{all: s.weight[i]}
	}
}

// gotWorse reports whether the failure rate of the suspected cause c is clearly higher from the given index on.
func (s *sample) gotWorse(c candidate, from int) bool {
	before := share(s.cases[:from], c)
	return before.All >= minCases && share(s.cases[from:], c).clearlyWorseThan(before)
}

// candidateOnset returns the index in s.cases at which the suspected cause c most likely began to
// fail more often. The second argument is an initial estimate of that index.
func (s *sample) candidateOnset(c candidate, from int) int {
	bad := s.outcomes(c, s.gotWorse(c, from))
	was := bad.sum(0, len(s.cases))
	var now tally
	logLikelihood := func(t tally) float64 { return t.all * divergence(t.rate(), 0.5) }
	best := 0.0
	at := len(s.cases)
	earliest := s.earliestOnset(len(s.cases) / 4)
	for i := len(s.cases) - 1; i > 0; i-- {
		one := bad(i)
		was = was.minus(one)
		now = now.plus(one)
		if now.rate() > was.rate() && i >= earliest {
			if sum := logLikelihood(was) + logLikelihood(now); sum > best {
				best = sum
				at = i
			}
		}
	}
	return at
}

// laterStart returns when a problem began if the cases show that it had not yet begun at the given start, and the zero time otherwise.
// Reports and threshold alerts know only the day or the window in which a problem began.
func (s *sample) laterStart(f finding, from time.Time) time.Time {
	if f.causes == nil || from.IsZero() {
		return time.Time{}
	}
	c := f.causes[0]
	given := s.index(from.UnixNano())
	onset := s.candidateOnset(c, given)
	if onset <= given || onset == len(s.cases) {
		return time.Time{}
	}
	outcome := s.outcomes(c, s.gotWorse(c, given))
	before := outcome.sum(0, given)
	_, evidence := classify(outcome.sum(given, onset), before, outcome.sum(onset, len(s.cases)), before)
	if evidence < minContrastScore || s.upTo(onset).search(from).causes != nil {
		return time.Time{}
	}
	return s.timeOf(onset)
}

// changePoint returns a rough estimate of where the problem began. It picks the index in the second
// half of s.cases that gives the highest excessScore, either for all traffic or for a single
// attribute.
func (s *sample) changePoint() int {
	count := func(i int, each []tally, all *tally) {
		one := s.tallyOf(i)
		*all = all.plus(one)
		for _, n := range s.cases[i].factors {
			each[n] = each[n].plus(one)
		}
	}
	before := make([]tally, len(s.values))
	now := make([]tally, len(s.values))
	var allBefore, allNow tally
	for i := range s.cases {
		count(i, before, &allBefore)
	}
	best := 0.0
	at := len(s.cases)
	const firstSize, growth = 16.0, 1.03 // of the numbers of latest cases that are tried
	next := firstSize
	earliest := s.earliestOnset(len(s.cases) / 2)
	for i := len(s.cases) - 1; i >= earliest; i-- {
		count(i, now, &allNow)
		if allNow.all < next {
			continue
		}
		next = allNow.all * growth
		allWas := allBefore.minus(allNow)
		all := newTotals(allNow, allWas)
		if score := all.score(); score > best {
			best = score
			at = i
		}
		for n := range now {
			was := before[n].minus(now[n])
			if score := s.attributeScore(n, now[n], was, all); score > best && s.canBeCause(n, now[n], was, allNow, allWas) {
				best = score
				at = i
			}
		}
	}
	return at
}
