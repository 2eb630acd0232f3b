package history

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// cohortOfMetric has the metrics that depend on earlier visits, each with the first cohort that it counts.
var cohortOfMetric = sync.OnceValue(func() map[string]session.Cohort {
	cohorts := map[string]session.Cohort{
		collectors.UsersNew.Name:    session.CohortNew,
		collectors.UserReturns.Name: session.CohortReturning,
		collectors.UserIDs.Name:     session.CohortReturning,
	}
	for _, m := range collectors.Catalog() {
		for _, gauge := range m.UserGauges {
			cohorts[gauge.Metric.Name] = gauge.Cohorts[0]
		}
	}
	return cohorts
})

// takeUsers replaces the numbers of users with the stored numbers, because they depend on visits that the replay has not seen. It
// leaves out the users who asked for a human agent on the given bots and channels.
func (d *Day) takeUsers(stored []part, otherHandovers map[string]bool) {
	isTaken := func(c session.Cohort, bot, channel string) bool {
		return c != session.CohortRequestedHandover || !otherHandovers[pairKey(bot, channel)]
	}
	hasSameMessages := d.hasMessagesPerUserOf(stored)
	takenSeries := func(day *Day) []bool { return day.userSeries(isTaken, hasSameMessages) }
	isOfUsers := takenSeries(d)
	d.Changes = slices.DeleteFunc(d.Changes, func(p Point) bool {
		series, _ := p.Series()
		return isOfUsers[series]
	})
	d.Visits = slices.DeleteFunc(d.Visits, func(p Point) bool {
		group, _, _ := p.splitGroupCell()
		g := d.Groups[group]
		return isTaken(g.Cohort, g.Bot, g.Channel)
	})
	users := Day{}
	for _, s := range stored {
		cancelLevels(&users, stepOf(s.From+1)) // each file starts from 0
		users.addSeries(s.day, takenSeries(s.day))
		for _, p := range s.day.Visits {
			group, age, pause := p.splitGroupCell()
			if g := s.day.Groups[group]; isTaken(g.Cohort, g.Bot, g.Channel) {
				d.Visits = append(d.Visits, Point{groupCell(len(d.Groups)+group, age, pause), p.Step, p.N})
			}
		}
		d.Groups = append(d.Groups, s.day.Groups...)
		d.KnownSince = s.day.KnownSince
		d.UsersSince = s.day.UsersSince
	}
	d.addSeries(&users, takenSeries(&users))
}

// hasMessagesPerUserOf reports whether the messages per user add up as in the stored days. Only the number of their users can then differ.
func (d *Day) hasMessagesPerUserOf(stored []part) bool {
	sums := func(days ...*Day) map[string]int64 {
		bySeriesAndStep := map[string]int64{}
		for _, day := range days {
			isSelected := day.seriesOf([]*metric.Def{collectors.UserMessages})
			for _, p := range day.Changes {
				if series, field := p.Series(); isSelected[series] && field == whole {
					bySeriesAndStep[fmt.Sprint(day.Series[series], " ", p.Step)] += p.N
				}
			}
		}
		return bySeriesAndStep
	}
	var storedDays []*Day
	for _, s := range stored {
		storedDays = append(storedDays, s.day)
	}
	return maps.Equal(sums(d), sums(storedDays...))
}

// userSeries reports for each element of d.Series whether it counts users that the function selects, or optionally their messages.
func (d *Day) userSeries(selects func(c session.Cohort, bot, channel string) bool, withMessages bool) []bool {
	isSelected := make([]bool, len(d.Series))
	for i, series := range d.Series {
		isSelected[i] = withMessages && metricOf(series) == collectors.UserMessages.Name
		if cohort, ok := cohortOfMetric()[metricOf(series)]; ok {
			_, labels := SplitSeries(series)
			isSelected[i] = len(labels) >= 2 && selects(cohort, labels[0], labels[1])
		}
	}
	return isSelected
}

// addSeries adds the selected series of another day, with their changes.
func (d *Day) addSeries(other *Day, isSelected []bool) {
	indexes := make([]int, len(other.Series))
	for i, name := range other.Series {
		if isSelected[i] {
			indexes[i] = len(d.Series)
			d.Series = append(d.Series, name)
		}
	}
	for _, p := range other.Changes {
		if series, field := p.Series(); isSelected[series] {
			d.Changes = append(d.Changes, Point{seriesCell(indexes[series], field), p.Step, p.N})
		}
	}
}
