package why

import (
	"math"
	"slices"
	"time"
)

// Answer describes what the failed chats, replies or calls (the "bad cases") have in common.
type Answer struct {
	Since, Until time.Time // Since is zero if no start was given and no cause was found
	Now, Before  Share
	Causes       []Cause  // strongest cause first; empty if no cause was found
	Chats        []string // IDs of example chats with a failure, from different users
}

// Share counts how many chats, replies or calls failed (Bad) out of how many in total (All).
type Share struct{ Bad, All int }

// Percent returns the failure rate as a percentage.
func (s Share) Percent() float64 { return 100 * float64(s.Bad) / float64(max(1, s.All)) }

// clearlyWorseThan reports whether s has clearly more failures than its argument. The odds of
// failure must be more than minOddsRatio times as high.
func (s Share) clearlyWorseThan(than Share) bool {
	return s.Percent()*(100-than.Percent()) > minOddsRatio*than.Percent()*(100-s.Percent())
}

// Cause is an attribute, such as a model or a channel, or a combination of attributes that has more
// failures than usual.
type Cause struct {
	// Values names the attributes, such as "model gpt-5". It is empty if failures rose across the
	// board and no attribute stands out.
	Values []string
	Share
	Before Share
	// ExpectedCases is nonzero only if the cause is a growth in traffic: chats, replies or calls
	// with these attributes became more frequent, but their failure rate did not clearly rise. It
	// is how many of them there would be if their share of the traffic had stayed the same.
	ExpectedCases int
	Chats         []string // IDs of example chats with a failure, from different users
}

// Compare compares the period [from, until] with the time before it, and finds what the additional
// failures have in common. If the start time is zero, the period starts at the most significant
// rise in failures.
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

// exampleChats returns the IDs of the last two chats, from different users, with a failure that
// matches the suspected cause c.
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
