package report

import "github.com/bot-exporter/bot-exporter/collectors/session"

// userSpan counts the unique users of a span that starts at midnight.
//
// A run of days counts each user at the first visit in that run. If that visit was not recorded, the user is missed despite
// any later visits, so a longer run can show fewer users. Counting every visit that follows a missing day would count
// regular users twice instead. The span therefore takes the largest count of all runs that end on its last day. That count
// is exact if no day is missing, and is otherwise the smallest number of users who can have made the recorded visits.
type userSpan struct {
	first, last session.Date
	end         int64 // if the span ends within a day, the visits that were recorded after this time do not count
	// added holds the users that each day adds to the days after it. It is indexed like userCounter.groups, and then by
	// the number of days before the last day.
	added [][]int64
}

// add adds a visit whose date is in the span.
func (s *userSpan) add(group int, date, previous session.Date, users int64) {
	s.addToDay(group, date, users)
	if previous >= s.first {
		s.addToDay(group, previous, -users)
	}
}

func (s *userSpan) addToDay(group int, date session.Date, users int64) {
	age := int(s.last - date)
	s.added = padded(s.added, group+1)
	s.added[group] = padded(s.added[group], age+1)
	s.added[group][age] += users
}

// daysWithMostUsers returns the length of the longest run of days in which the groups have their largest total.
func (s *userSpan) daysWithMostUsers(groups []int) (days int) {
	var added []int64
	for _, group := range groups {
		ofGroup := s.addedBy(group)
		added = padded(added, len(ofGroup))
		for age, users := range ofGroup {
			added[age] += users
		}
	}
	var total, most int64
	for age, users := range added {
		total += users
		if total >= most {
			most = total
			days = age + 1
		}
	}
	return days
}

// users returns the users of a group in the last days of the span.
func (s *userSpan) users(group, days int) (total int64) {
	added := s.addedBy(group)
	for _, users := range added[:min(days, len(added))] {
		total += users
	}
	return total
}

func (s *userSpan) addedBy(group int) []int64 {
	if group >= len(s.added) {
		return nil
	}
	return s.added[group]
}

// padded appends zero values to a list until it has at least n elements.
func padded[T any](list []T, n int) []T {
	if len(list) >= n {
		return list
	}
	return append(list, make([]T, n-len(list))...)
}
