package why

import "time"

const (
	maxCauses = 3
	// A problem with this much evidence and this rise in the odds of failure is named even if worse problems have happened before.
	undeniableScore, undeniableOddsRatio = 25, 10
)

// finding is the result of a search for causes.
type finding struct {
	onset    int64       // when the causes began, in Unix nanoseconds
	causes   []candidate // strongest cause first
	patterns []pattern
}

// search looks for the causes of a problem that began at the given time, or at the most likely time if from is zero. A daily pattern can
// be stronger than an incident, so the search sets such a pattern aside and starts over.
func (s *sample) search(from time.Time) (f finding) {
	whole := s
	for round := range maxCauses {
		var at int
		if from.IsZero() {
			at = s.onset()
		} else {
			at = s.index(from.UnixNano())
		}
		if at == 0 || at == len(s.cases) {
			break
		}
		if round == 0 {
			f.onset = s.cases[at].at
		}
		first := s.bestCandidate(at, keepAll)
		if first.score == 0 {
			break
		}
		start := s.skipUsualHours(first, at)
		if p, ok := s.findPattern(first, start, keepAll); ok {
			f.patterns = append(f.patterns, p)
			s = s.without(p)
			continue
		}
		if round > 0 { // The few cases that are left next to a pattern can stand out by chance.
			if _, usual := whole.findPattern(first, whole.index(s.cases[start].at), keepAll); usual {
				break
			}
		}
		if s.isUnprecedented(first, at, keepAll) {
			if from.IsZero() {
				at = start
			}
			f.onset = s.cases[at].at
			s.addCauses(&f, first, at)
		}
		break
	}
	return f
}

// addCauses adds up to maxCauses explanations of why s.cases[from:] has a higher failure rate than s.cases[:from], starting with the
// given one. Each search leaves out the traffic that matches the explanations found so far.
func (s *sample) addCauses(f *finding, first candidate, from int) {
	f.causes = []candidate{first}
	explained := []candidate{first}
	keep := func(in *judgedCase) bool { return !s.mayMatchAny(explained, in) }
	for len(f.causes) < maxCauses && len(explained) < 2*maxCauses {
		c := s.bestCandidate(from, keep)
		if c.factors == nil {
			return
		}
		switch p, usual := s.findPattern(c, from, keep); {
		case usual:
			f.patterns = append(f.patterns, p)
		case s.isUnprecedented(c, from, keep):
			f.causes = append(f.causes, c)
		default:
			return
		}
		explained = append(explained, c)
	}
}

// isUnprecedented reports whether the suspected cause c scores higher now than in every earlier
// period of the same length. The check excludes problems that come and go regularly. An earlier period does not count
// if a daily pattern explains it, because a service desk that closes every night does not explain a day without human agents.
func (s *sample) isUnprecedented(c candidate, from int, keep func(*judgedCase) bool) bool {
	length := s.cases[len(s.cases)-1].at - s.cases[from].at + 1
	spans := map[int64]struct{ matching, all tally }{}
	var before, allBefore tally
	for i := range from {
		in := &s.cases[i]
		if !keep(in) {
			continue
		}
		span := (s.cases[from].at - in.at) / length
		t := spans[span]
		t.all = t.all.plus(s.tallyOf(i))
		allBefore = allBefore.plus(s.tallyOf(i))
		if c.matches(in) {
			t.matching = t.matching.plus(s.tallyOf(i))
			before = before.plus(s.tallyOf(i))
		}
		spans[span] = t
	}
	_, now := s.countPairs(from, len(s.cases), keep, c)
	if c.score >= undeniableScore && now.odds() >= undeniableOddsRatio*before.odds() {
		return true
	}
	for span, t := range spans {
		if excessScore(minOddsRatio, t.matching, before.minus(t.matching), t.all, allBefore.minus(t.all)) < c.score {
			continue
		}
		end := s.cases[from].at - span*length + 1
		if !s.compareHours(c, s.index(end-length), min(from, s.index(end)), from, day, keep).isUsual() {
			return false
		}
	}
	return true
}
