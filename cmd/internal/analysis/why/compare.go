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
	// doubt is how often a cause may be named where there is none, with all things and times that were tried. It is small, since chance
	// is not all that moves numbers: hours and days differ.
	doubt = 0.001
	// worse is how sure it must be that all cases together went worse: a new thing may only have taken over what always goes wrong.
	worse = 0.7
	// clearly is how many times the usual odds of going wrong it takes.
	clearly = 1.5
	// fewest is for how many people it must have gone wrong, at least, of the least number that have something in common.
	fewest, least = 5, 8
	// repeated is how much a case tells of the next one of the same person on the same day.
	repeated = 0.2
	// always is from which share on a thing goes with trouble because of what it is, such as an agent that only opens tickets for a human.
	always = 0.95
)

// tally is a number of cases, and how many of them went wrong. Those of one person count for less than as many people.
type tally struct{ all, bad float64 }

func (t tally) plus(o tally) tally  { return tally{t.all + o.all, t.bad + o.bad} }
func (t tally) minus(o tally) tally { return tally{t.all - o.all, t.bad - o.bad} }

// rate is nowhere 0 or 1: that it never happened among few does not say that it never does.
func (t tally) rate() float64 { return (max(t.bad, 0) + 0.5) / (max(t.all, 0) + 1) }

// excess says how sure it is that more goes wrong in a group of cases than is usual, by some factor in the odds: the logarithm of how
// much likelier the numbers are with a rate of their own. A group that is larger than usual is expected to be like the rest, as far as
// it is larger.
func excess(factor float64, now, before, allNow, allBefore tally) float64 {
	if now.bad < fewest || allBefore.all <= 0 {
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
	both := (now.bad + p*n) / (now.all + n)
	return now.all*divergence(q, both) + n*divergence(p, both)
}

// sampled is a case that was judged.
type sampled struct {
	*chats.Chat
	at   int64 // Unix nanoseconds
	bad  bool
	with []uint32 // things, each once
}

// sample are cases by time, and what each weighs.
type sample struct {
	cases  []sampled
	weight []float64
	things []chats.Thing
	calls  bool // what was called is a cause even if all cases called it
}

// explains reports whether a thing can be a cause: not what nearly all cases have in common, nor what goes with trouble by nature, unless
// it is a trouble itself.
func (s *sample) explains(n int, now, before, allNow, allBefore tally) bool {
	const nearly = 0.98
	return now.all >= least && (now.all < nearly*allNow.all || before.all < nearly*allBefore.all) &&
		(before.all < fewest || before.bad < always*before.all || s.things[n].Error != "")
}

// divergence is that of Kullback and Leibler, between two rates.
func divergence(p, q float64) float64 {
	term := func(p, q float64) float64 {
		if p <= 0 {
			return 0
		}
		return p * math.Log(p/q)
	}
	return term(p, q) + term(1-p, 1-q)
}

func newSample(cases []sampled, things []chats.Thing) *sample {
	type personDay struct {
		person uint64
		day    int64
	}
	of := func(in *sampled) personDay { return personDay{in.Person, in.at / int64(24*time.Hour)} }
	n := map[personDay]float64{}
	for i := range cases {
		n[of(&cases[i])]++
	}
	s := &sample{cases: cases, things: things}
	for i := range cases {
		w := 1.0
		if cases[i].Person != 0 {
			w /= 1 + repeated*(n[of(&cases[i])]-1)
		}
		s.weight = append(s.weight, w)
	}
	return s
}

func (s *sample) of(i int) tally {
	if s.cases[i].bad {
		return tally{s.weight[i], s.weight[i]}
	}
	return tally{all: s.weight[i]}
}

// count adds up the cases of a span that have a thing, for each thing, and all. A filter leaves some out.
func (s *sample) count(from, to int, keep func(*sampled) bool) (each []tally, all tally) {
	each = make([]tally, len(s.things))
	for i := from; i < to; i++ {
		if keep != nil && !keep(&s.cases[i]) {
			continue
		}
		one := s.of(i)
		all = all.plus(one)
		for _, n := range s.cases[i].with {
			each[n] = each[n].plus(one)
		}
	}
	return each, all
}

// candidate are things that cases have in common, none for all of them, and how sure it is that more of these go wrong.
type candidate struct {
	with []uint32
	sure float64
}

func (c candidate) has(in *sampled) bool {
	return !slices.ContainsFunc(c.with, func(n uint32) bool { return !slices.Contains(in.with, n) })
}

// onset returns the case with which things changed most for some thing.
func (s *sample) onset() int {
	all := func(*sampled) bool { return true }
	at := s.change()
	for range 3 {
		c := s.best(at, all)
		if c.sure == 0 {
			break
		}
		next := s.begins(c, at)
		if next == at {
			break
		}
		at = next
	}
	return at
}

// begins returns the case that divides best those of a candidate into few and many that went wrong; from is a first guess.
func (s *sample) begins(c candidate, from int) int {
	before := share(s.cases[:from], c)
	alone := before.All >= least && share(s.cases[from:], c).worse(before) // else it grew, or came with the trouble
	bad := func(i int) tally {
		switch {
		case c.has(&s.cases[i]):
			return s.of(i)
		case alone:
			return tally{}
		}
		return tally{all: s.weight[i]}
	}
	var was, now tally
	for i := range s.cases {
		was = was.plus(bad(i))
	}
	likely := func(t tally) float64 { return t.all * divergence(t.rate(), 0.5) }
	best, at := 0.0, len(s.cases)
	for i := len(s.cases) - 1; i > 0; i-- {
		one := bad(i)
		was, now = was.minus(one), now.plus(one)
		if now.rate() > was.rate() && i >= len(s.cases)/4 {
			if sum := likely(was) + likely(now); sum > best {
				best, at = sum, i
			}
		}
	}
	return at
}

// change returns the case since when it is most certain that more goes wrong with some thing.
func (s *sample) change() int {
	count := func(i int, each []tally, all *tally) {
		one := s.of(i)
		*all = all.plus(one)
		for _, n := range s.cases[i].with {
			each[n] = each[n].plus(one)
		}
	}
	before, now := make([]tally, len(s.things)), make([]tally, len(s.things))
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
		if excess(1, allNow, allWas, allNow, allWas) < worse {
			continue
		}
		if sure := excess(clearly, allNow, allWas, allNow, allWas); sure > best {
			best, at = sure, i
		}
		for n := range now {
			was := before[n].minus(now[n])
			if sure := excess(clearly, now[n], was, allNow, allWas); sure > best && s.explains(n, now[n], was, allNow, allWas) {
				best, at = sure, i
			}
		}
	}
	return at
}

// causes finds what chats from a moment on have in common where more go wrong than before it.
func (s *sample) causes(from int) []candidate {
	var found []candidate
	for len(found) < maxCauses {
		keep := func(in *sampled) bool {
			return !slices.ContainsFunc(found, func(c candidate) bool { return c.has(in) })
		}
		c := s.best(from, keep)
		if c.sure == 0 || !s.unusual(c, from, keep) || c.with == nil && found != nil {
			break
		}
		found = append(found, c)
	}
	return found
}

// best returns what explains most, if anything does.
func (s *sample) best(from int, keep func(*sampled) bool) candidate {
	now, allNow := s.count(from, len(s.cases), keep)
	before, allBefore := s.count(0, from, keep)
	if excess(1, allNow, allBefore, allNow, allBefore) < worse {
		return candidate{}
	}
	everything := candidate{sure: excess(clearly, allNow, allBefore, allNow, allBefore)}
	var singles []candidate
	tried := 1
	for n := range now {
		if !s.explains(n, now[n], before[n], allNow, allBefore) {
			continue
		}
		tried++
		if sure := excess(clearly, now[n], before[n], allNow, allBefore); sure > 0 {
			singles = append(singles, candidate{[]uint32{uint32(n)}, sure})
		}
	}
	slices.SortFunc(singles, func(a, b candidate) int { return cmp.Compare(b.sure, a.sure) })
	// A thing has to be so much surer than everything, and a pair than a thing.
	more := math.Log(float64(tried))
	best, need := everything, 2*more
	if len(singles) > 0 && (everything.sure == 0 || singles[0].sure > everything.sure+more) {
		best, need = singles[0], more
		for _, c := range singles {
			if s.things[c.with[0]].Error != "" && c.sure > best.sure*0.8 { // it says more than the tool that it is of
				best = c
				break
			}
		}
	}
	for _, c := range singles[:min(len(singles), 8)] {
		one := int(c.with[0])
		pair, both := s.pairs(from, len(s.cases), keep, c)
		pairBefore, bothBefore := s.pairs(0, from, keep, c)
		for n := range pair {
			if n == one || pair[n].all < least {
				continue
			}
			sure := excess(clearly, pair[n], pairBefore[n], allNow, allBefore)
			if before[one].all > 0 && before[n].all > 0 { // it is worse than either usually is
				sure = min(sure, excess(clearly, pair[n], pairBefore[n], both, bothBefore), excess(clearly, pair[n], pairBefore[n], now[n], before[n]))
			}
			if sure > best.sure+need {
				best, need = candidate{[]uint32{c.with[0], uint32(n)}, sure}, 1
			}
		}
	}
	if best.with == nil {
		tried = 1
	}
	if math.Erfc(math.Sqrt(best.sure))/2*float64(tried)*20 > doubt {
		return candidate{}
	}
	best.with = s.likewise(best.with, now, before, allNow)
	return best
}

// likewise adds to a single thing those that took part in the very same cases, which say as much. Where nothing tells failed calls from
// others, it is what all of them called.
func (s *sample) likewise(with []uint32, now, before []tally, allNow tally) []uint32 {
	list := slices.Clone(with)
	for i, t := range s.things {
		n := uint32(i)
		if len(with) == 1 && n != with[0] && now[n] == now[with[0]] && before[n] == before[with[0]] ||
			with == nil && s.calls && t.Aspect >= chats.Provider && t.Aspect <= chats.Tool && now[n] == allNow {
			list = append(list, n)
		}
	}
	slices.SortFunc(list, func(a, b uint32) int { return cmp.Compare(s.things[b].Aspect, s.things[a].Aspect) }) // the most special first
	return list[:min(len(list), 3)]
}

// pairs counts the cases that have a candidate, and each thing beside it.
func (s *sample) pairs(from, to int, keep func(*sampled) bool, c candidate) (each []tally, all tally) {
	return s.count(from, to, func(in *sampled) bool { return keep(in) && c.has(in) })
}

// unusual reports whether things were never as bad in as long a time before: some troubles come and go.
func (s *sample) unusual(c candidate, from int, keep func(*sampled) bool) bool {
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
		t[1], allBefore = t[1].plus(s.of(i)), allBefore.plus(s.of(i))
		if c.has(in) {
			t[0] = t[0].plus(s.of(i))
			before = before.plus(s.of(i))
		}
		spans[span] = t
	}
	for _, t := range spans {
		if excess(clearly, t[0], before.minus(t[0]), t[1], allBefore.minus(t[1])) >= c.sure {
			return false
		}
	}
	return true
}
