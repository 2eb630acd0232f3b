package why

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// Answer describes what the failed chats, replies or calls (the "bad cases") have in common.
type Answer struct {
	Question  *Question // the rate that the answer is about
	AlsoWorse *Question // the alert's other rate, if that rate has a cause too
	OtherRate *Answer   // the answer about the alert's other rate, if neither rate has a cause

	Since, Until time.Time // Since is zero if no start was given and no cause was found
	Ended        time.Time // zero unless the problem is over
	Now, Before  Share
	After        Share    // the cases since the problem ended
	Overall      Share    // all cases, including those of the Outages
	Outages      []Outage // left out of Before; oldest first
	Causes       []Cause  // strongest cause first; empty if no cause was found
	Chats        []string // IDs of example chats with a failure, from different users

	// Rest describes the cases that match none of the causes. It is nil unless the causes name attributes and leave some cases over.
	Rest *Group
	// Breakdowns says who is and who is not affected. It is set if the named attributes do not explain the whole rise.
	Breakdowns []Breakdown
	Endings    []EndingCount // how the abandoned chats ended; nil if the question is not about abandoned chats
	Patterns   []Pattern     // rises that are not causes, because they recur at the same time every day or week
	Rejections *Rejections   // nil unless the share of rejected events clearly rose
	// Weighted is the failure rate in percent if very active users have less weight, as they do in the search for causes. It is nil
	// unless it differs noticeably from the plain rate.
	Weighted   *float64
	MayBeOlder bool // the problem may have begun before Since, in a gap between Cases.Periods
	SideBySide bool // a new release was compared with the releases that ran at the same time
	// UsuallyClosed is true if the question is about traffic, and the same hours of earlier weeks had no chats.
	UsuallyClosed bool
}

// Attributes are the dimension values that the cases of a Cause or a Pattern have in common.
type Attributes []chats.DimensionValue

// Names returns each attribute in the form that the JSON output has, such as "model gpt-5". The result is never nil.
func (a Attributes) Names() []string {
	names := make([]string, len(a))
	for i, v := range a {
		names[i] = v.String()
	}
	return names
}

// String lists the attributes for human readers.
func (a Attributes) String() string {
	var names []string
	for _, v := range a.withoutImplied() {
		names = append(names, v.Quoted())
	}
	return strings.Join(names, ", ")
}

// withoutImplied leaves out a tool or a model that is also listed with an error.
func (a Attributes) withoutImplied() Attributes {
	return slices.DeleteFunc(slices.Clone(a), func(v chats.DimensionValue) bool {
		return v.Error == "" && slices.ContainsFunc(a, func(other chats.DimensionValue) bool {
			return other.Error != "" && other.Dimension == v.Dimension && other.Name == v.Name
		})
	})
}

// isSpecific reports whether the attributes say more than the bot and the channel, which an alert already names.
func (a Attributes) isSpecific() bool {
	return slices.ContainsFunc(a, func(v chats.DimensionValue) bool { return v.Dimension > chats.Channel })
}

// Share counts how many chats, replies or calls failed (Bad) out of how many in total (All).
type Share struct{ Bad, All int }

// Percent returns the failure rate as a percentage.
func (s Share) Percent() float64 { return 100 * float64(s.Bad) / float64(max(1, s.All)) }

// Plus returns the sum of two shares.
func (s Share) Plus(o Share) Share { return Share{s.Bad + o.Bad, s.All + o.All} }

func (s Share) tally() tally { return tally{float64(s.All), float64(s.Bad)} }

func (s *Share) add(bad bool) {
	s.All++
	if bad {
		s.Bad++
	}
}

// clearlyWorseThan reports whether s has clearly more failures than its argument. The odds of
// failure must be more than minOddsRatio times as high.
func (s Share) clearlyWorseThan(than Share) bool {
	return s.Percent()*(100-than.Percent()) > minOddsRatio*than.Percent()*(100-s.Percent())
}

// Cause is an attribute, such as a model or a channel, or a combination of attributes that has more
// failures than usual.
type Cause struct {
	// Values is nil if failures rose across the board and no attribute stands out.
	Values Attributes
	Share
	Before Share
	// ExpectedCases is nonzero only if the cause is a growth in traffic: chats, replies or calls
	// with these attributes became more frequent, but their failure rate did not clearly rise. It
	// is how many of them there would be if their share of the traffic had stayed the same.
	ExpectedCases int
	RuledOut      []chats.Dimension // set only if Values is nil; see sample.ruledOut
	Chats         []string          // IDs of example chats with a failure, from different users
	ByTime        bool              // the first value is a release, and the only evidence for it is its time
	OneUser       bool              // all cases belong to one user, and Values has that user's bot and channel
	// Separate is set if the cause was found by searching one channel alone. That answer has its own period and kind of failure.
	Separate *Answer

	found    candidate
	channels []string // see sample.explainedChannels
}

// qualifier returns the words that follow the name of a cause.
func (c *Cause) qualifier() string {
	if c.ByTime {
		return " (released at about that time)"
	}
	return ""
}

// compare compares the period [from, until] with the time before it, and finds what the additional
// failures have in common. If the start time is zero, the period starts at the most significant
// rise in failures.
func (c *Cases) compare(cases []judgedCase, from, until time.Time) Answer {
	s := newSample(cases, c.Values)
	s.calls = c.question.calls
	if !s.calls {
		s.universal = s.findUniversal(c.question.perTurn)
	}
	s.surveys = c.question.surveys
	s.hasStart = !from.IsZero()
	s.isOneOfMany = c.isOneOfMany
	s.ownPastOnly = c.looksForSegment()
	s.alwaysOpen = !c.question.ServiceDesk
	s.zone = c.zone
	s.weekend = c.findWeekend(s, until)
	if len(c.Periods) > 1 {
		s.recent = c.Periods[len(c.Periods)-1].From.UnixNano()
	}
	a, compared := s.explain(from, until)
	if a.Causes == nil && !from.IsZero() {
		compared.compareReleases(&a, a.Before.All)
	}
	// A problem that began long after the given start may barely show in the rate of the whole period.
	if a.Causes == nil && !from.IsZero() {
		if later, part := s.compare(suspicion{}, until); later.Causes != nil && later.Since.After(from) {
			a = later
			compared = part
		}
	}
	if len(a.Causes) > 0 && !a.Causes[0].Values.isSpecific() && !c.question.ServiceDesk {
		c.blameRelease(&a, compared)
	}
	if len(a.Causes) > 0 && a.Causes[0].found.isNarrow {
		a.Causes[0].found.isNarrow = !c.beganWithRelease(&a, compared)
	}
	isOnlyProblem := len(a.Causes) == 1 && (a.Rest == nil || a.Rest.Status != Affected)
	for i := range a.Causes {
		a.Causes[i].channels = compared.explainedChannels(a.Causes[i].found, a.Before.All, isOnlyProblem)
	}
	a.Weighted = compared.weightedPercent(a)
	if c.question.abandonment {
		a.Endings = countEndings(compared.cases[a.Before.All:], compared.cases[:a.Before.All], cases)
	}
	a.Rejections = c.rejections.rise(c.set, until)
	return a
}

// explain describes the latest problem, or the problem that began at from. It also returns the cases that
// Answer.Before and Answer.Now count.
func (s *sample) explain(from, until time.Time) (Answer, *sample) {
	plain, compared := s.compare(suspicion{onset: from}, until)
	if len(s.cases) == 0 || plain.Causes != nil && !from.IsZero() {
		return plain, compared
	}
	// Even if the start is given, a short outage after it may barely show in the rate of the whole period.
	if latest := s.latestProblem(); latest.onset.After(from) {
		if a, part := s.compare(latest, until); a.Causes != nil {
			a.MayBeOlder = part.startsLastPeriod(a.Before.All)
			return a, part
		}
	}
	return plain, compared
}

// compare compares the time from the start to the end of a problem with the ordinary time before it.
// Both parts of the suspicion are optional.
func (s *sample) compare(suspected suspicion, until time.Time) (Answer, *sample) {
	from := suspected.onset
	overall := share(s.cases, candidate{})
	var outages []Outage
	if !from.IsZero() {
		s, outages = s.withOrdinaryPast(from)
	}
	f := s.search(from)
	if f.causes != nil {
		suspected = suspicion{time.Unix(0, f.onset), f.causes}
	}
	compared := s
	if end := s.end(suspected); end < len(s.cases) {
		if undiluted := s.upTo(end).search(from); undiluted.causes != nil {
			f = undiluted
			compared = s.upTo(end)
		}
	}
	if later := compared.laterStart(f, from); !later.IsZero() {
		if undiluted := compared.search(later); undiluted.causes != nil {
			f = undiluted
			from = later
		}
	}
	a := compared.describe(f, from, until)
	a.Overall = overall
	a.Outages = outages
	if end := len(compared.cases); end < len(s.cases) {
		a.Ended = time.Unix(0, s.cases[end-1].at)
		a.After = share(s.cases[end:], candidate{})
	}
	return a, compared
}

// describe returns the answer for the result of a search.
func (s *sample) describe(f finding, from, until time.Time) Answer {
	at := len(s.cases)
	if !from.IsZero() {
		at = s.index(from.UnixNano())
	} else if f.onset != 0 {
		at = s.index(f.onset)
	}
	now, before := s.cases[at:], s.cases[:at]
	all := candidate{}
	a := Answer{Since: from, Until: until, Now: share(now, all), Before: share(before, all), Chats: exampleChats(s.cases, all)}
	if !from.IsZero() {
		a.Chats = exampleChats(now, all)
	}
	for i := range f.patterns {
		p := &f.patterns[i]
		a.Patterns = append(a.Patterns, Pattern{s.attributes(p.candidate), p.period.From, p.cycle == week, p.now, p.usual})
	}
	if f.causes == nil {
		return a
	}
	for _, found := range f.causes {
		cause := Cause{Values: s.attributes(found), Share: share(now, found), Before: share(before, found), Chats: exampleChats(now, found)}
		cause.found = found
		if was := cause.Before; found.factors != nil && was.All > 0 && !cause.clearlyWorseThan(was) {
			cause.ExpectedCases = s.expectedCases(was, at)
		}
		if found.factors == nil {
			cause.RuledOut = s.ruledOut(at)
		}
		a.Causes = append(a.Causes, cause)
	}
	a.Rest = s.rest(f.causes, at)
	restIsAffected := a.Rest != nil && a.Rest.Status == Affected
	if f.causes[0].factors == nil || restIsAffected {
		a.Breakdowns = s.breakdowns(at)
	}
	if from.IsZero() {
		a.Since = time.Unix(0, now[0].at)
		a.MayBeOlder = s.startsLastPeriod(at)
	}
	return a
}

// expectedCases returns how many cases a group would have in s.cases[from:] if its share of the traffic had stayed the same.
func (s *sample) expectedCases(before Share, from int) int {
	return int(math.Round(float64(before.All) / float64(from) * float64(len(s.cases)-from)))
}

// startsLastPeriod reports whether an onset directly follows the last gap in the cases. The onset is only an estimate, so it allows for
// a few cases that did not fail.
func (s *sample) startsLastPeriod(onset int) bool {
	return s.recent != 0 && onset-s.index(s.recent) < (len(s.cases)-onset)/20
}

// attributes returns the attributes of a suspected cause, most specific first.
func (s *sample) attributes(c candidate) (list Attributes) {
	for _, n := range slices.Concat(c.factors, c.equivalents) {
		list = append(list, s.values[n])
	}
	slices.SortStableFunc(list, func(a, b chats.DimensionValue) int { return cmp.Compare(b.Dimension, a.Dimension) })
	return list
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
			s.add(cases[i].bad)
		}
	}
	return s
}
