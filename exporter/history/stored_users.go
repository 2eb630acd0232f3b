package history

import (
	"slices"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

var userGauges = sync.OnceValue(func() (list []collectors.UserGauge) {
	for _, m := range collectors.Catalog() {
		list = append(list, m.UserGauges...)
	}
	return list
})

// takeUsers replaces the numbers of users with the stored numbers, because they depend on visits that the replay has not seen. The
// users who asked for a human agent are included only if withHandovers is true.
func (d *Day) takeUsers(stored []part, withHandovers bool) {
	isTaken := func(c session.Cohort) bool { return withHandovers || c != session.CohortRequestedHandover }
	metrics := []*metric.Def{collectors.UsersNew, collectors.UserReturns}
	for _, gauge := range userGauges() {
		if slices.ContainsFunc(gauge.Cohorts, isTaken) {
			metrics = append(metrics, gauge.Metric)
		}
	}
	isOfUsers := d.seriesOf(metrics)
	d.Changes = slices.DeleteFunc(d.Changes, func(p Point) bool {
		series, _ := p.Series()
		return isOfUsers[series]
	})
	d.Visits = slices.DeleteFunc(d.Visits, func(p Point) bool {
		group, _, _ := p.splitGroupCell()
		return isTaken(d.Groups[group].Cohort)
	})
	users := Day{}
	for _, s := range stored {
		cancelLevels(&users, stepOf(s.From+1)) // each file starts from 0
		users.addSeries(s.day, s.day.seriesOf(metrics))
		for _, p := range s.day.Visits {
			if group, age, pause := p.splitGroupCell(); isTaken(s.day.Groups[group].Cohort) {
				d.Visits = append(d.Visits, Point{groupCell(len(d.Groups)+group, age, pause), p.Step, p.N})
			}
		}
		d.Groups = append(d.Groups, s.day.Groups...)
		d.KnownSince = s.day.KnownSince
		d.UsersSince = s.day.UsersSince
	}
	d.addSeries(&users, users.seriesOf(metrics))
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
