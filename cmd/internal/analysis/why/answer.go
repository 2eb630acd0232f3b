package why

import (
	"math"
	"slices"
	"time"
)

// Answer is what cases that went wrong have in common.
type Answer struct {
	Since, Until time.Time // no Since where nothing stands out, unless it was given
	Now, Before  Share
	Causes       []Cause  // the one that explains most first; none where nothing stands out
	Chats        []string // ids of some that went wrong, of different people
}

// Share is how many of some cases went wrong.
type Share struct{ Bad, All int }

// Percent is that of the bad ones.
func (s Share) Percent() float64 { return 100 * float64(s.Bad) / float64(max(1, s.All)) }

// worse reports whether the odds of going wrong are clearly higher.
func (s Share) worse(than Share) bool {
	return s.Percent()*(100-than.Percent()) > clearly*than.Percent()*(100-s.Percent())
}

// Cause is a thing, or two together, with which more goes wrong than usual.
type Cause struct {
	Things []string // none where nothing tells these cases from others
	Share
	Before Share
	// Usual is how many cases there would be now if they had not become more, where that is all that changed: no more of them go wrong
	// than before. It is 0 otherwise.
	Usual int
	Chats []string // ids of some that went wrong, of different people
}

// Compare finds what cases have in common where more go wrong from a moment on than before it; without one, since things
// changed most. Events end at until.
func (c *Cases) Compare(from, until time.Time) Answer {
	s := newSample(c.judged(until.UnixNano()), c.Things)
	s.calls = c.ask.calls
	return s.compare(from, until)
}

func (s *sample) compare(from, until time.Time) Answer {
	var at int
	if from.IsZero() {
		at = s.onset()
	} else {
		at, _ = slices.BinarySearchFunc(s.cases, from.UnixNano(), func(in sampled, t int64) int { return int(in.at - t) })
	}
	now, before := s.cases[at:], s.cases[:at]
	all := candidate{}
	a := Answer{Since: from, Until: until, Now: share(now, all), Before: share(before, all), Chats: examples(s.cases, all)}
	if len(now) == 0 || len(before) == 0 {
		return a
	}
	for _, found := range s.causes(at) {
		cause := Cause{Share: share(now, found), Before: share(before, found), Chats: examples(now, found)}
		for _, n := range found.with {
			cause.Things = append(cause.Things, s.things[n].String())
		}
		if was := cause.Before; found.with != nil && was.All > 0 && !cause.worse(was) {
			cause.Usual = int(math.Round(float64(was.All) / float64(len(before)) * float64(len(now))))
		}
		a.Causes = append(a.Causes, cause)
	}
	if from.IsZero() && a.Causes != nil {
		a.Since = time.Unix(0, now[0].at)
	}
	return a
}

// examples returns the ids of the last two chats of different people in which it went wrong.
func examples(cases []sampled, c candidate) (ids []string) {
	people := map[uint64]bool{}
	for i := len(cases) - 1; i >= 0 && len(ids) < 2; i-- {
		if in := &cases[i]; in.bad && in.ID != "" && c.has(in) && !people[in.Person] && !slices.Contains(ids, in.ID) {
			people[in.Person] = in.Person != 0
			ids = append(ids, in.ID)
		}
	}
	return ids
}

func share(cases []sampled, c candidate) (s Share) {
	for i := range cases {
		if c.has(&cases[i]) {
			s.All++
			if cases[i].bad {
				s.Bad++
			}
		}
	}
	return s
}
