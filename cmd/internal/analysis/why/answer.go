package why

import (
	"math"
	"slices"
	"time"
)

// Answer describes what the bad cases have in common.
type Answer struct {
	Since, Until time.Time // Since is zero if no start was given and no cause was found
	Now, Before  Share
	Causes       []Cause  // strongest cause first; empty if no cause was found
	Chats        []string // IDs of example chats with bad cases, from different users
}

// Share is the number of bad cases and the total number of cases.
type Share struct{ Bad, All int }

// Percent returns the percentage of bad cases.
func (s Share) Percent() float64 { return 100 * float64(s.Bad) / float64(max(1, s.All)) }

// clearlyWorseThan reports whether the odds of a bad case in s exceed the other share's odds by
// more than a factor of minOddsRatio.
func (s Share) clearlyWorseThan(than Share) bool {
	return s.Percent()*(100-than.Percent()) > minOddsRatio*than.Percent()*(100-s.Percent())
}

// Cause is a dimension value, or a combination of values, that has more bad cases than usual.
type Cause struct {
	Values []string // empty if all cases got worse alike
	Share
	Before Share
	// ExpectedCases is set if these cases only became more frequent, without a clearly higher
	// failure rate. It is the number of cases that their earlier frequency predicts. Otherwise it
	// is 0.
	ExpectedCases int
	Chats         []string // IDs of example chats with bad cases, from different users
}

// Compare compares the cases between from and until with the earlier cases, and finds what the
// additional bad cases have in common. If from is zero, it uses the time of the most significant
// change.
func (c *Cases) Compare(from, until time.Time) Answer {
	s := newSample(c.judgedCases(until.UnixNano()), c.Values)
	s.calls = c.question.calls
	return s.compare(from, until)
}

func (s *sample) compare(from, until time.Time) Answer {
	var at int
	if from.IsZero() {
		at = s.onset()
	} else {
		at, _ = slices.BinarySearchFunc(s.cases, from.UnixNano(), func(in judgedCase, t int64) int { return int(in.at - t) })
	}
	now, before := s.cases[at:], s.cases[:at]
	all := candidate{}
	a := Answer{Since: from, Until: until, Now: share(now, all), Before: share(before, all), Chats: exampleChats(s.cases, all)}
	if len(now) == 0 || len(before) == 0 {
		return a
	}
	for _, found := range s.causes(at) {
		cause := Cause{Share: share(now, found), Before: share(before, found), Chats: exampleChats(now, found)}
		for _, n := range found.factors {
			cause.Values = append(cause.Values, s.values[n].String())
		}
		if was := cause.Before; found.factors != nil && was.All > 0 && !cause.clearlyWorseThan(was) {
			cause.ExpectedCases = int(math.Round(float64(was.All) / float64(len(before)) * float64(len(now))))
		}
		a.Causes = append(a.Causes, cause)
	}
	if from.IsZero() && a.Causes != nil {
		a.Since = time.Unix(0, now[0].at)
	}
	return a
}

// exampleChats returns the IDs of the last two chats, from different users, that have a bad case
// matching c.
func exampleChats(cases []judgedCase, c candidate) (ids []string) {
	users := map[uint64]bool{}
	for i := len(cases) - 1; i >= 0 && len(ids) < 2; i-- {
		if in := &cases[i]; in.bad && in.ID != "" && c.matches(in) && !users[in.User] && !slices.Contains(ids, in.ID) {
			users[in.User] = in.User != 0
			ids = append(ids, in.ID)
		}
	}
	return ids
}

func share(cases []judgedCase, c candidate) (s Share) {
	for i := range cases {
		if c.matches(&cases[i]) {
			s.All++
			if cases[i].bad {
				s.Bad++
			}
		}
	}
	return s
}
