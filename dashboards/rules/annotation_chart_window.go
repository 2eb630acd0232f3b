package rules

import "cmp"

// windowParameter sets the trailing window of a dashboard's trends, so that they show the value on which an alert fired.
const windowParameter = "&var-smoothing="

// IncidentVariable is the hidden dashboard variable in which the link of an incident names its KPI.
const IncidentVariable = "incident"

// minChartWindow is the shortest window that a link selects. In a shorter window, the lines of a quiet bot would have gaps.
const minChartWindow = hour

// View holds the length of the time range and the trailing window that a link to a dashboard selects.
type View struct{ Range, Window Duration }

// String returns the part of the link that follows "from=now-".
func (v View) String() string {
	if v.Window == 0 {
		return v.Range.String()
	}
	return v.Range.String() + windowParameter + v.Window.String()
}

// View returns the view that shows the alert. Its window is 0 if the dashboard should choose one.
func (a *Alert) View() View {
	if a.period == 0 || a.Labels[alertBaseline.Name] == learned {
		return View{Range: a.Range()}
	}
	return View{a.Range(), max(minChartWindow, cmp.Or(a.shortest, a.period))}
}

// IncidentViews returns the views for incidents of increasing age. Each view is for twice the age of the previous view.
// Its window is no longer than that age, because a longer window would flatten the incident. The first view is also for newer incidents.
func IncidentViews() (list []View) {
	for age := minChartWindow; age < 14*day; age *= 2 {
		list = append(list, View{max(IncidentRange, 3*age), min(age, day)})
	}
	return list
}
