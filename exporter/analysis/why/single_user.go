package why

import (
	"cmp"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// The search for causes gives very active users little weight, whereas an alert counts all their chats. One user, such as a mail
// program that answers every reply, can therefore fire an alert that the search cannot explain.

const (
	// minUserShare is the share of a channel's additional failures from which one user is their cause.
	minUserShare = 2.0 / 3
	// maxUsualShare limits that user's earlier share of the cases. A higher share suggests an ID that many people have.
	maxUsualShare = 0.5
	// maxUserPause is the longest pause between the failures of one problem.
	maxUserPause = time.Hour
)

// blameUser names a user as the cause if that user's failures make up most of a rise. Without a start, it examines the last day.
func (c *Cases) blameUser(a *Answer, cases []judgedCase, from, until time.Time) {
	if len(cases) == 0 {
		return
	}
	s := &sample{cases: cases, values: c.Values, zone: c.zone}
	end := s.timeOf(len(cases) - 1)
	start := s.index(cmp.Or(from, end.Add(-24*time.Hour)).UnixNano())
	if a.Causes != nil { // an earlier loop is no cause of that problem
		start = max(start, s.index(a.Since.UnixNano()))
	}
	user := mostFailingUser(cases[start:])
	if user == 0 {
		return
	}
	first, last := s.failuresOf(user, start)
	since := a.Since
	if from.IsZero() {
		start = first
		since = s.timeOf(first)
	}
	cause, isCause := s.userCause(user, start, last)
	if !isCause {
		return
	}
	others := slices.DeleteFunc(slices.Clone(cases), func(in judgedCase) bool { return in.User == user })
	rest := c.compare(others, from, until)
	isOver := !rest.Ended.IsZero() && rest.Ended.Before(since)
	if rest.Causes != nil && !isOver && a.Causes != nil {
		a.Causes = append(a.Causes, cause)
		a.Rest = nil // It includes the user's cases.
		return
	}
	*a = Answer{
		Question: a.Question, Since: since, Until: until, Causes: []Cause{cause}, Chats: cause.Chats,
		Now: share(cases[start:], candidate{}), Before: share(cases[:start], candidate{}), Overall: a.Overall, Rejections: a.Rejections,
	}
	if end.Sub(s.timeOf(last)) > maxUserPause {
		a.Ended = s.timeOf(last)
		a.Now = share(cases[start:last+1], candidate{})
		a.After = share(cases[last+1:], candidate{})
	}
}

// mostFailingUser returns the user who has the most chats with a failure, or 0 if no user has minCases of them. Alerts limit the
// failures of a single chat.
func mostFailingUser(cases []judgedCase) (found uint64) {
	seen := map[*origin]bool{}
	failedChats := map[uint64]int{}
	most := minCases - 1
	for i := range cases {
		in := &cases[i]
		if !in.bad || in.User == 0 || seen[in.origin] {
			continue
		}
		seen[in.origin] = true
		failedChats[in.User]++
		if failedChats[in.User] > most {
			most = failedChats[in.User]
			found = in.User
		}
	}
	return found
}

// failuresOf returns the indexes of a user's first and last failure from an index on. Earlier failures count if no long pause follows them.
func (s *sample) failuresOf(user uint64, from int) (first, last int) {
	first = -1
	for i := len(s.cases) - 1; i >= 0; i-- {
		switch in := &s.cases[i]; {
		case !in.bad || in.User != user:
		case first < 0:
			first, last = i, i
		case i >= from || s.timeOf(first).Sub(s.timeOf(i)) <= maxUserPause:
			first = i
		default:
			return first, last
		}
	}
	return first, last
}

// userCause describes a user's cases from an index on, and reports whether they explain a rise in the user's channel. The
// argument last is the index of the user's last failure.
func (s *sample) userCause(user uint64, from, last int) (_ Cause, isCause bool) {
	var channel candidate
	cause := Cause{OneUser: true, Chats: []string{s.cases[last].ID}}
	for _, n := range s.cases[last].factors {
		if v := s.values[n]; v.Dimension <= chats.Channel {
			channel.factors = append(channel.factors, n)
			cause.channels = []string{v.Name} // the channel follows the bot
		}
	}
	cause.Values = s.attributes(channel)
	for i := range s.cases {
		switch in := &s.cases[i]; {
		case in.User != user:
		case i < from:
			cause.Before.add(in.bad)
		default:
			cause.add(in.bad)
		}
	}
	before := share(s.cases[:from], channel)
	if before.All < minCases || float64(cause.Before.All) > maxUsualShare*float64(before.All) {
		return cause, false
	}
	now := share(s.cases[from:], channel)
	additional := float64(now.Bad) - float64(now.All)*before.tally().rate()
	usualOwn := float64(cause.Before.Bad) / float64(before.All) * float64(now.All-cause.All)
	hasRisen := now.clearlyWorseThan(before) && differenceScore(now.tally(), before.tally()) >= minContrastScore
	return cause, hasRisen && float64(cause.Bad)-usualOwn >= minUserShare*additional
}
