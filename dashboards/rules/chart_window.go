package rules

import "cmp"

// windowParameter sets the trailing window of a dashboard's trends, so that they show the value on which an alert fired.
const windowParameter = "&var-smoothing="

// minChartWindow is the shortest window in which trends find enough samples.
const minChartWindow = 15 * minute

// View holds the length of the time range and the trailing window that a link to a dashboard selects.
type View struct{ Range, Window Duration }

// String returns the part of the link that follows "from=now-".
func (v View) String() string { return v.Range.String() + windowParameter + v.Window.String() }

// View returns the view that shows the alert. Its window is 0 if the rule has none.
func (a *Alert) View() View { return View{a.Range(), chartWindowFor(cmp.Or(a.shortest, a.period))} }

func chartWindowFor(period Duration) Duration {
	if period == 0 {
		return 0
	}
	return max(minChartWindow, period)
}

// linkStartFor returns a template for the start of a dashboard link's time range, followed by its trailing window.
func linkStartFor(period Duration) string {
	start := timeTemplate(-rangeFor(period))
	if period == 0 {
		return start
	}
	return start + windowParameter + chartWindowFor(period).String()
}
