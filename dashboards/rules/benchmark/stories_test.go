package benchmark

import "fmt"

const (
	handoverAlerts = "HandoverRate|HandoverFell"
	rateHigh       = "RateHigh"
	fell           = "Fell"
	anyAlert       = ""

	lateTuesday = tuesday + 2*week // the profile is full by then
)

var (
	always     = from(0)
	eightWeeks = days(21, 77)
	badRelease = during(lasting(tuesday, 3*day), handoverRate(0.26), rated(csat30))
	mildRise   = during(lasting(tuesday+2*day, 9*day), handoverRate(0.22))
)

func from(minute int) period { return period{minute, never} }

var lifecycleStories = []story{
	{name: "launch-monday", alerts: mainAlerts, changes: with(helpDesk), born: 9 * hour, watched: days(0, 10),
		goals: []goal{quietIn(anyAlert, always)}},
	{name: "launch-friday-evening", alerts: mainAlerts, changes: with(helpDesk), born: 4*day + 18*hour, watched: days(4, 14),
		goals: []goal{quietIn(anyAlert, always)}},
	{name: "first-day-12-60", alerts: handoverAlerts, born: 9 * hour, watched: days(0, 5),
		changes: with(during(lasting(14*hour, 10*hour), handoverRate(0.6))),
		goals:   []goal{sends(fired, rateHigh, lasting(14*hour, 4*hour)), firingAt(rateHigh, 23*hour), quietIn(fell, always)}},
	{name: "launch-broken-90", alerts: handoverAlerts, born: 9 * hour, watched: days(0, 14),
		changes: with(during(days(0, 4), handoverRate(0.9))),
		goals:   []goal{sends(fired, rateHigh, days(0, 2)), quietIn(fell, always)}},
	{name: "first-week-12-35", alerts: handoverAlerts, watched: days(0, 14),
		changes: with(during(lasting(day+10*hour, 6*day), handoverRate(0.35))),
		goals:   []goal{sends(fired, rateHigh, days(1, 2)), firingAt(rateHigh, 7*day), quietIn(fell, always)}},
	{name: "first-week-csat", alerts: "CSATDropped", watched: days(0, 12),
		changes: with(during(lasting(2*day+10*hour, 6*day), rated(csat33))),
		goals:   []goal{sends(fired, "CSAT", days(2, 4)), firingAt("CSAT", 8*day)}},
	{name: "renamed", alerts: calendarAlerts, renamed: tuesday, watched: days(15, 25),
		goals: []goal{quietIn("Handover", always), quietIn("CSAT", always)}},
	{name: "renamed-and-broken", alerts: handoverAlerts, renamed: tuesday, watched: days(15, 19),
		changes: with(during(from(tuesday), handoverRate(0.6))),
		goals:   []goal{sends(fired, rateHigh, lasting(tuesday, day))}},

	{name: "four-weeks-12-45", alerts: handoverAlerts, watched: days(29, 80),
		changes: with(during(lasting(lateTuesday, 4*week), handoverRate(0.45))),
		goals:   []goal{firingAt(rateHigh, lateTuesday+4*week-hour), quietIn(fell, always)}},
	{name: "four-weeks-csat", alerts: csatAlerts, watched: days(29, 57),
		changes: with(rated(csat48), during(from(lateTuesday), rated(csat38))),
		goals:   []goal{firingAt("CSAT", lateTuesday+16*day)}},
	{name: "ten-days-in-second-week", alerts: handoverAlerts, watched: days(7, 22),
		changes: with(during(lasting(week+10*hour, 12*day), handoverRate(0.28))),
		goals:   []goal{firingAt(rateHigh, 19*day)}},
	{name: "day-apart-handover", alerts: handoverAlert, watched: days(15, 19),
		changes: with(during(workday, handoverRate(0.45)), during(lasting(tuesday+day, 8*hour), handoverRate(0.45))),
		goals:   []goal{firingAt(rateHigh, tuesday+day+4*hour), sends(resolved, rateHigh, days(16, 18))}},
	{name: "day-apart-milder", alerts: handoverAlert, sizes: []int{200, 500}, watched: days(15, 26),
		changes: with(during(workday, handoverRate(0.6)), mildRise),
		goals:   []goal{firingAt(rateHigh, tuesday+5*day)}},
	{name: "day-apart-control", alerts: handoverAlert, sizes: []int{200, 500}, changes: with(mildRise), watched: days(15, 26),
		goals: []goal{firingAt(rateHigh, tuesday+5*day)}},

	{name: "recount-healthy", alerts: mainAlerts, changes: with(helpDesk), recounted: tuesday, watched: days(15, 22),
		goals: []goal{quietIn(anyAlert, always)}},
	{name: "recount-in-incident", alerts: handoverAlerts, recounted: tuesday + 2*day, watched: days(15, 25),
		changes: with(during(lasting(tuesday, 8*day), handoverRate(0.28))),
		goals:   []goal{firingAt(rateHigh, tuesday+week)}},
	{name: "data-lost-in-incident", alerts: mainAlerts, changes: with(badRelease), dataLost: tuesday + day, watched: days(15, 20),
		goals: []goal{firingAt(rateHigh, tuesday+32*hour), firingAt("CSATDropped", tuesday+32*hour)}},
	{name: "restart-at-night", alerts: mainAlerts, changes: with(badRelease), watched: days(15, 20),
		monitoring: prometheusDown(tuesday+40*hour, 10),
		goals:      []goal{firingAt(rateHigh, tuesday+42*hour), firingAt("CSATDropped", tuesday+42*hour)}},
	{name: "partial-45-24", alerts: handoverAlert, watched: days(15, 23),
		changes: with(during(workday, handoverRate(0.45)), during(lasting(workday.until, 6*day), handoverRate(0.24))),
		goals:   []goal{firingAt(rateHigh, tuesday+day), firingAt(rateHigh, tuesday+3*day), firingAt(rateHigh, tuesday+6*day)}},
	{name: "partial-csat-2.3-3.6", alerts: "CSATDropped", watched: days(15, 25),
		changes: with(during(workday, rated(csat23)), during(lasting(workday.until, 9*day), rated(csat36))),
		goals:   []goal{firingAt("CSAT", tuesday+day), firingAt("CSAT", tuesday+3*day), firingAt("CSAT", tuesday+6*day)}},

	{name: "closed-wednesdays", alerts: calendarAlerts, changes: with(onWednesdays(trafficTimes(0))), watched: days(0, 24),
		goals: []goal{quietIn(anyAlert, from(week))}},
	{name: "no-desk-wednesdays", alerts: handoverAlerts, changes: with(onWednesdays(handoverRate(0))), watched: days(0, 32),
		goals: []goal{quietIn(anyAlert, from(2*week))}},
	{name: "slide-8w-10-22", alerts: handoverAlert, changes: with(handoversSlideSlowly(0.1, 0.22)), watched: eightWeeks,
		goals: []goal{sends(fired, rateHigh, eightWeeks)}},
	{name: "slide-8w-20-45", alerts: handoverAlert, changes: with(handoversSlideSlowly(0.2, 0.45)), watched: eightWeeks,
		goals: []goal{sends(fired, rateHigh, eightWeeks), firingAt(rateHigh, eightWeeks.until)}},
	{name: "slide-8w-csat-4.2-3.6", alerts: csatAlerts, changes: with(during(eightWeeks, ratingsSlideSlowly)), watched: eightWeeks,
		goals: []goal{sends(fired, "CSAT", eightWeeks)}},
}

func firstWeekStories() []story {
	const launch = 3 * week
	sixHours := func(from int, fault change) change { return during(lasting(from, 6*hour), fault) }
	findsAt := func(alert string, from int) goal { return sends(fired, alert, lasting(from, 6*hour)) }
	surge := lasting(tuesday, 3*day)
	stories := []story{
		{name: "pilot-high", alerts: handoverAlerts, sizes: []int{1000}, watched: days(21, 26),
			changes: with(pilot(launch, 0.015, handoverRate(0.5)), sixHours(launch+4*day+13*hour, handoverRate(0.45))),
			goals:   []goal{quietIn(anyAlert, days(21, 25)), findsAt(rateHigh, launch+4*day+13*hour), quietIn(fell, always)}},
		{name: "pilot-low", alerts: mainAlerts, sizes: []int{1000}, watched: days(21, 35),
			changes: with(handoverRate(0.15), pilot(launch+14*hour, 0.015, handoverRate(0.02), rated(csat48), responseRate(0.5))),
			goals:   []goal{quietIn(anyAlert, always)}},
		{name: "pilot-with-many-ratings", alerts: csatAlerts, sizes: []int{500}, watched: days(14, 21),
			changes: with(pilot(14*day, 0.06, rated(csat48), responseRate(1))),
			goals:   []goal{quietIn(anyAlert, from(15*day)), notFiringAt(anyAlert, 15*day+6*hour)}},
		{name: "pilot-and-small-launch", alerts: mainAlerts, sizes: []int{300}, watched: days(10, 24),
			changes: with(pilot(12*day, 1.0/15, handoverRate(0.01))),
			goals:   []goal{quietIn(anyAlert, always)}},
		{name: "pilot-and-broken-launch", alerts: handoverAlerts, sizes: []int{1000}, watched: days(21, 24),
			changes: with(handoverRate(0.91), pilot(launch+9*hour, 0.015, handoverRate(0.5))),
			goals:   []goal{findsAt(rateHigh, launch+9*hour), firingAt(rateHigh, launch+2*day)}},
		{name: "incident-multiplies-traffic", alerts: mainAlerts, sizes: []int{60, 500}, watched: days(15, 19),
			changes: with(during(surge, trafficTimes(10), handoverRate(0.45), rated(csat30))),
			goals:   []goal{findsAt(rateHigh, tuesday), firingAt(rateHigh, surge.until), firingAt("CSATDropped", surge.until)}},
		{name: "campaign-then-incident", alerts: handoverAlerts, sizes: []int{200, 500}, watched: days(15, 21),
			changes: with(during(surge, trafficTimes(10), handoverRate(0.05)), sixHours(tuesday+5*day, handoverRate(0.6))),
			goals:   []goal{quietIn(anyAlert, period{0, tuesday + 5*day}), findsAt(rateHigh, tuesday+5*day)}},
		{name: "same-weekday-first-weeks", alerts: handoverAlerts, sizes: []int{1000}, watched: days(9, 11),
			changes: with(sixHours(3*day+10*hour, handoverRate(0.45)), sixHours(10*day+10*hour, handoverRate(0.45))),
			goals:   []goal{findsAt(rateHigh, 10*day+10*hour)}},
		{name: "same-weekday-three-times", alerts: mainAlerts, sizes: []int{1000, 5000}, watched: days(21, 23),
			changes: with(everyWeek(tuesday-week, 6*hour, handoverRate(0.35), rated(csat30))),
			goals:   []goal{findsAt(rateHigh, tuesday+week), findsAt("CSATDropped", tuesday+week)}},
		{name: "desk-in-america", alerts: handoverAlerts, born: 5*day + 19*hour, watched: days(5, 21),
			changes: with(inTimeZone(-8*hour, helpDesk, whileDeskIsOpen(handoverRate(0.8)))),
			goals:   []goal{quietIn(anyAlert, period{0, week}), quietIn(anyAlert, from(8*day)), notFiringAt(anyAlert, 9*day)}},
		{name: "friday-launch-and-incident", alerts: handoverAlerts, born: 4*day + 4*hour, watched: days(4, 9),
			changes: with(sixHours(8*day+11*hour, handoverRate(0.5))),
			goals:   []goal{quietIn(anyAlert, days(0, 8)), findsAt(rateHigh, 8*day+11*hour)}},
		{name: "worse-weekends", alerts: handoverAlerts, watched: days(0, 22),
			changes: with(everyWeek(5*day, 2*day, handoverRate(0.3))),
			goals:   []goal{quietIn(anyAlert, from(week+day))}},
	}
	stories = append(stories, story{name: "hands-over-by-design", alerts: handoverAlerts, sizes: []int{500}, watched: days(0, 30),
		changes: with(handoverRate(0.9)),
		goals:   []goal{firingAt(rateHigh, 20*day), notFiringAt(anyAlert, 23*day), quietIn(anyAlert, from(2*day))}})
	for name, c := range map[string]struct {
		born, rise    int
		before, after float64
	}{
		"first-sunday-night-5-60":  {4*day + 9*hour, 6*day + 20*hour, 0.05, 0.6},
		"first-sunday-night-25-70": {5*day + 9*hour, week + 2*hour, 0.25, 0.7},
		"first-monday-12-95":       {5*day + 9*hour, week + 9*hour, 0.12, 0.95},
	} {
		stories = append(stories, story{name: name, alerts: handoverAlerts, sizes: []int{1000}, born: c.born, watched: days(4, 10),
			changes: with(handoverRate(c.before), during(from(c.rise), handoverRate(c.after))),
			goals:   []goal{quietIn(anyAlert, period{0, c.rise}), sends(fired, rateHigh, lasting(c.rise, 8*hour)), firingAt(rateHigh, c.rise+2*day)}})
	}
	// These launches fall on each day of the week, at different times.
	for born := 9 * hour; born < week; born += day + 5*hour/2 {
		name := timeOf(born).Format("Mon-15")
		watched := period{born, born + 15*day}
		// A first opening with a jump to 80% looks like a failure, so it may alert in the first week.
		for rate, quiet := range map[float64]period{0.18: always, 0.45: always, 0.8: from(born + week)} {
			stories = append(stories, story{name: fmt.Sprintf("desk-%.0f-%s", 100*rate, name), alerts: handoverAlerts, born: born, watched: watched,
				changes: with(helpDesk, whileDeskIsOpen(handoverRate(rate))),
				goals:   []goal{quietIn(anyAlert, quiet), notFiringAt(anyAlert, born+week)}})
		}
		stories = append(stories, story{name: "broken-" + name, alerts: handoverAlerts, born: born, watched: lasting(born, 4*day),
			changes: with(during(period{0, born + 2*day}, handoverRate(0.91))),
			goals:   []goal{sends(fired, rateHigh, lasting(born, day)), firingAt(rateHigh, born+2*day), quietIn(anyAlert, from(born+day))}})
	}
	return stories
}

func eventStories() []story {
	const toolErrors, signalStart = "ToolErrors", 10*day + 11*hour
	usualErrors := func(w *world) { w.toolErrors = 0.02 }
	stories := []story{
		{name: "handovers-reported-late", alerts: handoverAlerts, sizes: []int{500}, watched: days(10, 16),
			changes: with(during(period{0, signalStart}, handoverRate(0)), during(workday, handoverRate(0.5))),
			goals:   []goal{quietIn(anyAlert, period{0, tuesday}), sends(fired, rateHigh, workday)}},
		{name: "fallbacks-reported-late", alerts: "Fallback|Abandon", sizes: []int{500}, watched: days(10, 16),
			changes: with(during(period{0, signalStart}, func(w *world) { w.fallbacks = 0 })),
			goals:   []goal{quietIn(anyAlert, always)}},
		{name: "flawless-tool-breaks", alerts: toolErrors, sizes: []int{500}, watched: days(15, 16),
			changes: with(during(workday, func(w *world) { w.toolErrors = 0.1 })),
			goals:   []goal{sends(fired, toolErrors, lasting(tuesday, 2*hour))}},
		{name: "credential-expires", alerts: toolErrors, sizes: []int{600}, watched: days(15, 16),
			changes: with(usualErrors, during(workday, func(w *world) { w.brokenChats = 0.12 })),
			goals:   []goal{sends(fired, toolErrors, lasting(tuesday, 90)), quietIn(anyAlert, from(tuesday+90))}},
		{name: "one-angry-user", alerts: "Fallback", sizes: []int{100, 500}, changes: with(angryUser), watched: days(15, 16),
			goals: []goal{quietIn(anyAlert, always)}},
	}
	for _, minutes := range []int{1, 35, 60} {
		stories = append(stories, story{name: fmt.Sprintf("retry-every-%dm", minutes), alerts: toolErrors, sizes: []int{60, 600},
			watched: days(15, 18),
			changes: with(usualErrors, during(lasting(tuesday, 2*day), func(w *world) { w.retryInterval = minutes })),
			goals:   []goal{quietIn(anyAlert, always)}})
	}
	for i := range stories {
		stories[i].fromEvents = true
	}
	return stories
}

// pilot lets a bot have only a share of its traffic before its launch.
func pilot(launch int, share float64, changes ...change) change {
	return during(period{0, launch}, append(changes, trafficTimes(share))...)
}

func everyWeek(first, length int, changes ...change) change {
	apply := during(from(first), changes...)
	return func(w *world) {
		if (w.minute-first)%week < length {
			apply(w)
		}
	}
}

func onWednesdays(c change) change { return everyWeek(2*day, day, c) }

func inTimeZone(offset int, changes ...change) change {
	apply := during(always, changes...)
	return func(w *world) {
		w.minute += offset
		apply(w)
		w.minute -= offset
	}
}

// whileDeskIsOpen must follow helpDesk.
func whileDeskIsOpen(c change) change {
	return func(w *world) {
		if w.handovers > 0.1 {
			c(w)
		}
	}
}

func slowProgress(w *world) float64 { return max(float64(w.minute-eightWeeks.from)/(8*week), 0) }

func handoversSlideSlowly(start, end float64) change {
	return func(w *world) { w.handovers = start + (end-start)*slowProgress(w) }
}

func ratingsSlideSlowly(w *world) {
	for i := range w.scores {
		w.scores[i] += (csat30[i] - csat42[i]) / 2 * slowProgress(w)
	}
}
