package why

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	// An outage multiplies the odds of failure by at least outageOddsRatio, and makes about outageShare or more of the successes fail.
	outageOddsRatio, outageShare = 3, 0.05
	// minOutageExcess is the number of additional failures that an outage has outside its worst hour. Anything smaller, such as a few
	// minutes of errors from a provider, is part of ordinary days, unless its score exceeds all others by the factor shortOutageMargin.
	minOutageExcess, shortOutageMargin = 15, 5

	minOutageScore     = 12 // evidence (see differenceScore) that a period is worse than the other time
	minRecoveryScore   = 3  // evidence that ordinary time has followed an outage
	minSeparationScore = 8  // evidence that ordinary time lies between an outage and the next problem
	maxPauseRatio      = 2  // of the cases in a pause of an outage to the cases in the outage before it
	maxOutageRounds    = 4  // each round finds the outages of one attribute, or of all traffic
)

// Outage is a period before the problem in which far more cases failed than in ordinary time.
type Outage struct {
	Values Attributes // as in Cause
	timetext.TimeRange
	Share
}

// OutagePeriods returns the times of the Outages, oldest first. It joins outages that overlap or have only a short break between them,
// because a few successes in a row can split a long outage.
func (a *Answer) OutagePeriods() (periods []timetext.TimeRange) {
	const maxBreak = 6 * time.Hour
	for _, o := range slices.SortedFunc(slices.Values(a.Outages), func(a, b Outage) int { return a.From.Compare(b.From) }) {
		last := len(periods) - 1
		switch {
		case last < 0 || o.From.Sub(periods[last].To) > min(maxBreak, (periods[last].Length()+o.Length())/2):
			periods = append(periods, o.TimeRange)
		case o.To.After(periods[last].To):
			periods[last].To = o.To
		}
	}
	return periods
}

// outage is a period in which the cases that match a candidate failed far more often than in ordinary time.
type outage struct {
	candidate
	from, to int64 // the times of the first and the last case
	failures tally
	isOver   bool // ordinary time has followed
	cycle    int  // nonzero if the outage is a daily or weekly pattern
}

func (o *outage) contains(in *judgedCase) bool {
	return o.from <= in.at && in.at <= o.to && o.matches(in)
}

// outageRate returns the failure rate of the mildest outage, given the ordinary cases.
func outageRate(usual tally) float64 {
	odds := outageOddsRatio * usual.odds()
	return max(odds/(1+odds), usual.rate()+outageShare*(1-usual.rate()))
}

// outageDetector is a CUSUM test of the cases with one attribute.
type outageDetector struct {
	sample        *sample
	total         tally
	ifBad, ifGood float64 // what a case adds to the log-likelihood ratio in favor of an outage
	minScore      float64
	sum, peak     float64
	sinceStart    tally
	current       outage // reaches from the start to the peak
	found, short  []outage
	size, score   float64 // the totals of the outages that were found
}

func (d *outageDetector) add(at int64, one tally) {
	if d.sinceStart.all == 0 {
		d.current.from = at
	}
	d.sinceStart = d.sinceStart.plus(one)
	d.sum += one.bad*d.ifBad + (one.all-one.bad)*d.ifGood
	if d.sum > d.peak {
		d.peak = d.sum
		d.current.to = at
		d.current.failures = d.sinceStart
	}
	if d.sum <= 0 || d.peak-d.sum >= minRecoveryScore {
		d.current.isOver = true
		d.finish()
	}
}

// finish keeps the current period if it is an outage, and starts over.
func (d *outageDetector) finish() {
	o := d.current
	usual := d.total.minus(o.failures)
	isSevere := o.failures.odds() >= outageOddsRatio*usual.odds()
	isException := d.size+o.failures.all < d.total.all/2 // What holds most of the time is ordinary.
	o.score = differenceScore(o.failures, usual)
	switch {
	case o.score < d.minScore || !isSevere || !isException:
	case d.isLasting(&o, usual):
		d.keep(o)
	default:
		d.short = append(d.short, o)
	}
	d.sum = 0
	d.peak = 0
	d.sinceStart = tally{}
	d.current = outage{candidate: candidate{factors: o.factors}}
}

func (d *outageDetector) keep(o outage) {
	d.found = append(d.found, o)
	d.size += o.failures.all
	d.score += o.score - d.minScore
}

// keepUniqueShortOutage keeps the worst short outage if it is far worse than all other short outages.
func (d *outageDetector) keepUniqueShortOutage() {
	slices.SortFunc(d.short, func(a, b outage) int { return cmp.Compare(b.score, a.score) })
	usual := d.minScore
	if len(d.short) > 1 {
		usual = d.short[1].score
	}
	if len(d.short) > 0 && d.short[0].score >= shortOutageMargin*usual {
		d.keep(d.short[0])
	}
}

// isLasting reports whether a period has enough additional failures even without its worst hour.
func (d *outageDetector) isLasting(o *outage, usual tally) bool {
	s := d.sample
	outcome := s.outcomes(o.candidate, true)
	var hour tally
	var worst float64
	first := s.index(o.from)
	for i := first; i < len(s.cases) && s.cases[i].at <= o.to; i++ {
		hour = hour.plus(outcome(i))
		for ; s.cases[i].at-s.cases[first].at > int64(time.Hour); first++ {
			hour = hour.minus(outcome(first))
		}
		worst = max(worst, hour.bad)
	}
	return o.failures.bad-worst-usual.rate()*o.failures.all >= minOutageExcess
}

// clearestOutages returns the outages of all traffic, or of one attribute if the evidence for those is stronger.
func (s *sample) clearestOutages() []outage {
	totals, all := s.count(0, len(s.cases), nil)
	totals[0] = all // No attribute has the ID 0.
	detectors := make([]outageDetector, len(totals))
	for n, total := range totals {
		high := outageRate(total)
		d := &detectors[n]
		d.total = total
		d.ifBad = math.Log(high / total.rate())
		d.ifGood = math.Log((1 - high) / (1 - total.rate()))
		d.sample = s
		d.minScore = minOutageScore
		if n > 0 {
			d.current.factors = []uint32{uint32(n)}
			d.minScore += math.Log(float64(len(totals)))
		}
	}
	for i, in := range s.cases {
		detectors[0].add(in.at, s.tallyOf(i))
		for _, n := range in.factors {
			detectors[n].add(in.at, s.tallyOf(i))
		}
	}
	for n := range detectors {
		detectors[n].finish()
		detectors[n].keepUniqueShortOutage()
	}
	return slices.MaxFunc(detectors, func(a, b outageDetector) int { return cmp.Compare(a.score, b.score) }).found
}

// findOutages returns the outages in the order of their ends. A severe outage raises the average rate so much that it hides milder
// outages, so the search sets aside what it has found and starts over.
func (s *sample) findOutages() (list []outage) {
	rest := s
	for range maxOutageRounds {
		found := rest.clearestOutages()
		if found == nil {
			break
		}
		rest = rest.withoutOutages(found)
		for _, o := range found {
			o.cycle = s.cycleOf(&o)
			list = append(list, o)
		}
	}
	slices.SortStableFunc(list, func(a, b outage) int { return cmp.Compare(a.to, b.to) })
	return list
}

// cycleOf returns the cycle with which an outage recurs, or 0 if it does not.
func (s *sample) cycleOf(o *outage) int {
	compare := func(cycle int) hourComparison {
		return s.compareHours(o.candidate, s.index(o.from), s.index(o.to+1), len(s.cases), cycle, keepAll)
	}
	daily := compare(day)
	// The outage is the worst of many periods, so it needs strong evidence that it is more than a bad night.
	isLikeOtherDays := daily.usual.All >= daily.now.All && daily.excess < minOutageScore
	if daily.isUsual() || isLikeOtherDays {
		return day
	}
	weekly := compare(week)
	isLikeOtherWeeks := weekly.explained >= partlyUsual && weekly.excess < minUnusualScore
	if weekly.isUsual() || isLikeOtherWeeks {
		return week
	}
	return 0
}

// mayBeOnlyWeekend reports whether an outage looks like a usual day off, and the sample has no other week to compare it with.
func (s *sample) mayBeOnlyWeekend(o *outage) bool {
	at := time.Unix(0, o.from+(o.to-o.from)/2).In(s.zone)
	hasWeekBefore := at.AddDate(0, 0, -week).After(s.timeOf(0))
	hasWeekAfter := at.AddDate(0, 0, week).Before(s.timeOf(len(s.cases) - 1))
	if hasWeekBefore || hasWeekAfter || !s.weekend.IsUsuallyBad(at) {
		return false
	}
	_, all := s.count(0, len(s.cases), o.matches)
	return !s.alwaysOpen || o.failures.odds() < calendar.MaxFactor(true)*all.minus(o.failures).odds()
}

func (s *sample) withoutOutages(list []outage) *sample {
	if len(list) == 0 {
		return s
	}
	return s.filter(func(i int) bool {
		for j := range list {
			if list[j].contains(&s.cases[i]) {
				return false
			}
		}
		return true
	})
}

// withOrdinaryPast returns the sample without the outages before the given time, and those outages. A daily or weekly pattern is
// ordinary, and therefore stays, if the later cases include its hours.
func (s *sample) withOrdinaryPast(from time.Time) (*sample, []Outage) {
	at := s.index(from.UnixNano())
	if at == 0 || at == len(s.cases) {
		return s, nil
	}
	later := timetext.TimeRange{From: s.timeOf(at), To: s.timeOf(len(s.cases) - 1)}
	past := s.upTo(at)
	isOnDaysOff := calendar.SameKind(s.weekend.Share(later), 1)
	outages := slices.DeleteFunc(past.findOutages(), func(o outage) bool {
		if o.cycle == 0 && isOnDaysOff && past.mayBeOnlyWeekend(&o) {
			o.cycle = week
		}
		return o.cycle != 0 && slices.Max(s.occurrences(later, o.cycle)[s.index(o.from):s.index(o.to+1)]) > 0
	})
	var list []Outage
	for _, o := range outages {
		period := timetext.TimeRange{From: time.Unix(0, o.from), To: time.Unix(0, o.to)}
		list = append(list, Outage{s.attributes(o.candidate), period, share(s.cases[s.index(o.from):s.index(o.to+1)], o.candidate)})
	}
	return s.withoutOutages(outages), list
}

// suspicion is a problem that the search has yet to confirm.
type suspicion struct {
	onset  time.Time
	causes []candidate
}

// latestProblem returns the problem that follows the outages, or else the last outage. It returns a zero suspicion if no outage is
// over, because nothing then misleads a plain search.
func (s *sample) latestProblem() (latest suspicion) {
	outages := s.findOutages()
	weekly := slices.DeleteFunc(slices.Clone(outages), func(o outage) bool { return o.cycle != week })
	outages = slices.DeleteFunc(outages, func(o outage) bool { return !o.isOver || o.cycle != 0 })
	if len(outages) == 0 {
		return latest
	}
	ordinary := s.withoutOutages(outages)
	f := ordinary.search(time.Time{})
	onset := time.Unix(0, f.onset)
	// The first of several bad weekends can look like the start of a lasting problem.
	if f.causes != nil && (len(weekly) == 0 || ordinary.withoutOutages(weekly).search(onset).causes != nil) {
		latest = suspicion{onset, f.causes}
	}
	for i, o := range slices.Backward(outages) {
		if latest.causes != nil && !s.continues(&o, latest.onset.UnixNano(), ordinary) {
			continue
		}
		// The detector is tuned to mild outages, so it can be early. An earlier bad weekend must not be taken for the start.
		past := s.upTo(s.index(o.to + 1)).withoutOutages(slices.Concat(outages[:i], weekly))
		if at := past.candidateOnset(o.candidate, past.index(o.from)); at < len(past.cases) {
			latest = suspicion{past.timeOf(at), []candidate{o.candidate}}
		}
	}
	return latest
}

// continues reports whether a problem that seems to begin within a day after an outage is a part of that outage. It is if the same cases
// soon fail about as often again, as they do if a fault pauses at night, or if they never recovered, as after a partial fix.
func (s *sample) continues(o *outage, onset int64, ordinary *sample) bool {
	if onset <= o.to || onset-o.to > int64(24*time.Hour) {
		return false
	}
	_, between := s.count(s.index(o.to+1), s.index(onset), o.matches)
	_, again := s.count(s.index(onset), s.index(onset+o.to-o.from+1), o.matches)
	// The outage may have been found in several parts, so count all cases of its last day that are not ordinary.
	dayBefore := o.to - int64(24*time.Hour)
	_, lastDay := s.count(s.index(dayBefore), s.index(o.to+1), o.matches)
	_, calm := ordinary.count(ordinary.index(dayBefore), ordinary.index(o.to+1), o.matches)
	isPause := between.all <= maxPauseRatio*lastDay.minus(calm).all
	if isPause && 2*again.rate() > o.failures.rate() {
		return true
	}
	_, before := ordinary.count(0, ordinary.index(o.from), o.matches)
	_, since := s.count(s.index(onset), len(s.cases), o.matches)
	return since.odds() > minOddsRatio*before.odds() && differenceScore(between, since) < minSeparationScore
}
