package why

import (
	"slices"
	"time"
)

const (
	minRecoveryTime = 30 * time.Minute
	// minRecoveryShare is the number of cases that must follow an incident, relative to its last 24 hours. A quiet night has fewer.
	minRecoveryShare = 0.25
	// minTailScore is the evidence that an incident continued in a milder form.
	minTailScore = 6
	// pauseMargin is the factor by which the recovery must outweigh each pause within an incident.
	pauseMargin = 1.5
)

// end returns the index of the first case after an incident. It returns len(s.cases) unless the cases show that the incident
// is over, and that no other problem has followed.
func (s *sample) end(incident suspicion) int {
	if incident.causes == nil {
		return len(s.cases)
	}
	from := s.index(incident.onset.UnixNano())
	end, ok := s.candidateEnd(incident.causes[0], from)
	if !ok {
		return len(s.cases)
	}
	for _, c := range incident.causes[1:] {
		if later, ok := s.candidateEnd(c, from); ok {
			end = max(end, later)
		}
	}
	rest := s.filter(func(i int) bool { return i < from || i >= end })
	if rest.search(s.timeOf(end)).causes != nil {
		return len(s.cases)
	}
	if f := rest.search(time.Time{}); f.causes != nil && f.onset >= s.cases[end].at {
		return len(s.cases)
	}
	return end
}

// candidateEnd returns the index from which the cause c, which began at the given index, fails only as often as before.
func (s *sample) candidateEnd(c candidate, from int) (end int, ok bool) {
	// An error mostly does harm by becoming frequent, and has almost no cases when it is over.
	isError := slices.ContainsFunc(c.factors, func(n uint32) bool { return s.values[n].Error != "" })
	outcome := s.outcomes(c, !isError && s.gotWorse(c, from))
	before := outcome.sum(0, from)
	end, _ = outcome.worstPrefix(from, len(s.cases), before)
	for {
		next, score := outcome.worstPrefix(end, len(s.cases), before)
		if score < minTailScore || s.compareHours(c, end, next, from, day, keepAll).isUsual() {
			break
		}
		end = next
	}
	if end == from || s.timeOf(len(s.cases)-1).Sub(s.timeOf(end-1)) < minRecoveryTime {
		return 0, false
	}
	lastDay := outcome.sum(max(from, s.index(s.cases[end-1].at-int64(24*time.Hour))), end)
	after := outcome.sum(end, len(s.cases))
	if after.all < minRecoveryShare*lastDay.all || excessScore(minOddsRatio, after, before, after, before) >= minGroupScore {
		return 0, false
	}
	// A lack of failures proves little, so there must be enough cases to rule out a partial fix.
	rise := outcome.sum(from, end).rate() - before.rate()
	partial := min(before.rate()+rise/3, outageRate(before))
	isBelow := after.all*divergence(after.bad/after.all, partial) >= minGroupScore
	return end, isBelow && partial*after.all-after.bad > pauseMargin*outcome.longestPause(from, end, partial)
}

func (outcome outcomes) sum(from, to int) (sum tally) {
	for i := from; i < to; i++ {
		sum = sum.plus(outcome(i))
	}
	return sum
}

// worstPrefix returns the end of the range that starts at from and has the strongest evidence of being clearly worse than before.
func (outcome outcomes) worstPrefix(from, to int, before tally) (end int, best float64) {
	end = from
	var sum tally
	for i := from; i < to; i++ {
		sum = sum.plus(outcome(i))
		if sum.bad == 0 || sum.odds() <= minOddsRatio*before.odds() {
			continue
		}
		if score := sum.all * divergence(sum.bad/sum.all, before.rate()); score > best {
			best = score
			end = i + 1
		}
	}
	return end, best
}

// longestPause returns the largest number of failures by which a period between two bad periods fell short of the given rate.
func (outcome outcomes) longestPause(from, to int, rate float64) (longest float64) {
	var shortfall, pause float64
	for i := to - 1; i >= from; i-- {
		one := outcome(i)
		shortfall = max(0, shortfall+rate*one.all-one.bad)
		pause = max(pause, shortfall)
		if shortfall == 0 {
			longest = pause
		}
	}
	return longest
}
