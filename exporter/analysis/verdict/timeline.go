package verdict

import "time"

const (
	slotsPerPeriod = 48
	allSlots       = slotSet(1<<slotsPerPeriod - 1)

	// runLimit is the number of standard errors from which a run of slots is unusually bad. It is high, because a period has many runs.
	runLimit   = 4
	minRunSize = 10 // effective sample size
	// minOrdinaryShare is the share of a period that must remain without its bad runs.
	minOrdinaryShare = 0.2
)

// slotSet is a set of the equal parts into which the time of a period is divided.
type slotSet uint64

func (s slotSet) has(slot int) bool { return s&(1<<slot) != 0 }

// slotOf returns the slot in which a chat started.
func (p *period) slotOf(s *sample) int {
	length := p.To.Sub(p.From).Nanoseconds()/slotsPerPeriod + 1
	return int((s.Start - p.From.UnixNano()) / length)
}

func (p *period) weekendSlots() (slots slotSet) {
	length := p.To.Sub(p.From) / slotsPerPeriod
	for slot := range slotsPerPeriod {
		if p.daysOff.Contains(p.From.Add(length*time.Duration(slot) + length/2)) {
			slots |= 1 << slot
		}
	}
	return slots
}

// timeline holds the course of a KPI within one period.
type timeline struct {
	*measurement // of the whole period
	k            *kpi
	slots        [slotsPerPeriod]terms
}

func (k *kpi) timeline(whole *measurement) *timeline {
	line := &timeline{measurement: whole, k: k}
	for i, t := range whole.termsOf(k) {
		s := &whole.samples[i]
		line.slots[whole.slotOf(s)].add(terms{t.numerator * s.weight, t.denominator * s.weight})
	}
	return line
}

func (t *terms) add(other terms) {
	t.numerator += other.numerator
	t.denominator += other.denominator
}

func (line *timeline) sum(slots slotSet) (sum terms) {
	for i, t := range &line.slots {
		if slots.has(i) {
			sum.add(t)
		}
	}
	return sum
}

// part returns the measurement for a part of the period, which gets its share of the effective sample size.
func (line *timeline) part(t terms) *measurement {
	return &measurement{value: line.k.scale.clamp(t.numerator / t.denominator), n: line.n * t.denominator / line.total}
}

// badRuns returns the runs of slots that are far worse than the rest of the period.
func (line *timeline) badRuns() (runs []slotSet) {
	remaining := allSlots
	for run := line.worstRun(remaining); run != 0; run = line.worstRun(remaining) {
		run = line.withEdges(run, remaining&^run)
		runs = append(runs, run)
		remaining &^= run
	}
	return runs
}

// withEdges adds the adjacent slots to a run if they are worse than the rest, because an outage begins and ends within a slot.
func (line *timeline) withEdges(run, rest slotSet) slotSet {
	usual := line.part(line.sum(rest)).value
	for _, edge := range []slotSet{run << 1 & rest, run >> 1 & rest} {
		if sum := line.sum(edge); sum.denominator > 0 && line.k.isNotablyWorse(usual, line.part(sum).value) {
			run |= edge
		}
	}
	return run
}

// worstRun returns the run among the given slots that differs most clearly from the others, or 0 if no run is far worse.
func (line *timeline) worstRun(among slotSet) (worst slotSet) {
	minRest := minOrdinaryShare * line.total
	if line.k.twoSided { // otherwise, the ordinary hours could count as worse than an outage
		minRest = line.total / 2
	}
	all := line.sum(among)
	strongest := float64(runLimit)
	for first := range slotsPerPeriod {
		var run slotSet
		var inside terms
		for last := first; last < slotsPerPeriod && among.has(last); last++ {
			run |= 1 << last
			inside.add(line.slots[last])
			rest := terms{all.numerator - inside.numerator, all.denominator - inside.denominator}
			if rest.denominator < minRest {
				break
			}
			part := line.part(inside)
			if part.n < minRunSize {
				continue
			}
			if evidence := line.k.evidence(part, line.part(rest)); evidence > strongest {
				strongest = evidence
				worst = run
			}
		}
	}
	return worst
}

// recursIn reports whether a bad run is far better in less than a third of the other periods.
func (line *timeline) recursIn(others []*timeline, run slotSet) bool {
	bad := line.part(line.sum(run))
	var better int
	for _, other := range others {
		if sum := other.sum(run); sum.denominator > 0 && line.k.isFarWorse(bad, other.part(sum)) {
			better++
		}
	}
	return 3*better < len(others)
}

// isStandard reports whether a bad run is the bot's usual level, so that the other hours were unusually good. As for whole days, it
// must have more than two thirds of the period.
func (line *timeline) isStandard(run slotSet, now *timeline) bool {
	return 3*line.sum(run).denominator > 2*line.total && now.total > 0 && line.isContinued(run, now.measurement)
}

// isWeeklyRhythm reports whether a bad run is the period's weekend or its working days, and the new period has the same level on that
// kind of day. If the periods start on different days of the week, those days lie in other slots.
func (line *timeline) isWeeklyRhythm(run slotSet, now *timeline) bool {
	own := line.weekendSlots()
	theirs := now.weekendSlots()
	if own == theirs {
		return false
	}
	inside := line.sum(run)
	if 2*line.sum(run&own).denominator < inside.denominator {
		own ^= allSlots
		theirs ^= allSlots
	}
	sameKind := now.sum(theirs)
	if own == allSlots || 3*line.sum(run^own).denominator > inside.denominator || sameKind.denominator == 0 {
		return false
	}
	return line.isContinued(run, now.part(sameKind))
}

// isContinued reports whether a bad run is no collapse, and the new value is not far better. Failed calls do not depend on the
// users or the staff, so their bad runs are always outages.
func (line *timeline) isContinued(run slotSet, now *measurement) bool {
	if line.k.Name == llmErrors.Name || line.k.Name == toolErrors.Name {
		return false
	}
	level := line.part(line.sum(run))
	rest := line.part(line.sum(allSlots &^ run))
	return !line.k.isCollapse(level, rest) && !line.k.isFarWorse(level, now)
}
