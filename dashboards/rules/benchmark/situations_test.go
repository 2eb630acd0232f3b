package benchmark

// Patterns of alert names.
const (
	handoverAlert  = "HandoverRate"
	csatAlerts     = "CSATLow|CSATDropped"
	mainAlerts     = "HandoverRate|HandoverFell|" + csatAlerts
	calendarAlerts = mainAlerts + "|Traffic"
	downtimeAlerts = calendarAlerts + "|Silent|ExporterDown"
	kpiAlerts      = "Handover|CSAT|Fallback|Abandoned|Feedback|Model|Segment|Silent|Slow|Traffic|Missing"
)

// Settings of alerts.
const (
	raisedThreshold = "BotHandoverRateHigh: {above: 0.8}"
	noThreshold     = "BotHandoverRateHigh: {min_count: 1000000}"
)

const tuesday = 15*day + 10*hour

var (
	workday     = lasting(tuesday, 8*hour)
	weekLater   = lasting(tuesday+week, 8*hour)
	nightAndDay = lasting(15*day+hour, 16*hour)
	saturday    = lasting(19*day+10*hour, 12*hour)
	fourWeeks   = days(11, 39)
	oneWeek     = days(11, 18)
	fiveWeeks   = days(0, 35)

	fourChannels = []float64{0.4, 0.3, 0.2, 0.1}
)

// Ratings, named after their mean.
var (
	csat48          = scores{0.01, 0.01, 0.02, 0.09, 0.87}
	csat43          = scores{0.04, 0.04, 0.10, 0.22, 0.60}
	csat42          = scores{0.05, 0.05, 0.11, 0.23, 0.56}
	csat38          = scores{0.12, 0.08, 0.13, 0.22, 0.45}
	csat38Polarized = scores{0.24, 0.03, 0.03, 0.09, 0.61}
	csat36          = scores{0.16, 0.09, 0.13, 0.21, 0.41}
	csat33          = scores{0.24, 0.09, 0.13, 0.21, 0.33}
	csat30          = scores{0.28, 0.13, 0.16, 0.17, 0.26}
	csat23          = scores{0.48, 0.14, 0.12, 0.12, 0.14}
)

var healthySituations = []situation{
	{name: "control", alerts: mainAlerts, watched: fiveWeeks, maxAlarms: 1},
	{name: "usual-handover-25", alerts: handoverAlert, changes: with(handoverRate(0.25)), watched: oneWeek, maxAlarms: 0.5},
	{name: "usual-handover-35", alerts: handoverAlert, changes: with(handoverRate(0.35)), watched: oneWeek, maxAlarms: 0.5},
	{name: "usual-handover-60", alerts: handoverAlert, changes: with(handoverRate(0.6)), watched: oneWeek, maxAlarms: 0.5},
	{name: "usual-handover-35-runbook", alerts: handoverAlert, changes: with(handoverRate(0.35)), watched: oneWeek, maxAlarms: 0.5,
		settings: "BotHandoverRateHigh: {above: 0.4}"},
	{name: "usual-csat-3.3", alerts: csatAlerts, changes: with(rated(csat33)), watched: oneWeek, maxAlarms: 0.5},
	{name: "usual-csat-3.3-dropped-only", alerts: "CSATDropped", changes: with(rated(csat33)), watched: fiveWeeks, maxAlarms: 1},
	{name: "usual-csat-1s-and-5s", alerts: csatAlerts, changes: with(rated(csat38Polarized)), watched: fiveWeeks, maxAlarms: 1},
	{name: "usual-csat-1s-and-5s-low", alerts: "CSATDropped", changes: with(rated(csat38Polarized)), watched: fiveWeeks, maxAlarms: 0.5,
		settings: "BotCSATDropped: {sensitivity: low}"},

	{name: "holiday", alerts: calendarAlerts, changes: with(helpDesk, holiday), watched: days(15, 17), maxAlarms: 0.5},
	{name: "holiday-next-week", alerts: calendarAlerts, changes: with(helpDesk, holiday), watched: days(22, 24), maxAlarms: 0.5},
	{name: "dst-spring", alerts: calendarAlerts, changes: with(helpDeskWithClockChange(hour)), watched: days(13, 21), maxAlarms: 1},
	{name: "dst-autumn", alerts: calendarAlerts, changes: with(helpDeskWithClockChange(-hour)), watched: days(13, 21), maxAlarms: 1},
	{name: "campaign", alerts: kpiAlerts, changes: with(campaign), watched: days(15, 17), maxAlarms: 0.5},
	{name: "campaign-next-week", alerts: calendarAlerts, changes: with(campaign), watched: days(22, 24)},

	{name: "angry-user", alerts: "Fallback|Feedback", changes: with(angryUser), watched: days(15, 16), maxAlarms: 0.5},
	{name: "test-script", alerts: mainAlerts, changes: with(testScript), watched: days(15, 16), maxAlarms: 3},
	{name: "batch-ratings-4.2", alerts: "CSAT", changes: with(nightlyRatings), watched: oneWeek, maxAlarms: 0.5},
	{name: "batch-ratings-3.3", alerts: "CSATDropped", changes: with(nightlyRatings, rated(csat33)), watched: oneWeek, maxAlarms: 0.5},
	{name: "four-channels", alerts: calendarAlerts, channels: fourChannels, watched: oneWeek, maxAlarms: 0.5},

	{name: "prometheus-down", alerts: downtimeAlerts, changes: with(helpDesk), watched: days(15, 16),
		monitoring: prometheusDown(tuesday, 3*hour)},
	{name: "prometheus-down-next-week", alerts: calendarAlerts, changes: with(helpDesk), watched: days(22, 23),
		monitoring: prometheusDown(tuesday, 3*hour)},
	{name: "exporter-down", alerts: downtimeAlerts, changes: with(helpDesk), watched: days(15, 16), maxAlarms: 1,
		monitoring: monitoring{scrapeInterval: 1, exporterDown: lasting(tuesday, 2*hour)}},
	{name: "retention-15d", alerts: mainAlerts, changes: with(helpDesk), watched: days(18, 21), maxAlarms: 0.5,
		monitoring: monitoring{retention: 15 * day}},
}

var incidentSituations = []situation{
	{name: "handover-12-26", alerts: handoverAlert,
		incident: workday, fault: handoverRate(0.26), within: delays{8 * hour, 3 * hour}},
	{name: "handover-12-26-again", alerts: handoverAlert, changes: with(during(workday, handoverRate(0.26))),
		incident: weekLater, fault: handoverRate(0.26), within: delays{8 * hour, 3 * hour}},
	{name: "handover-12-45", alerts: handoverAlert,
		incident: workday, fault: handoverRate(0.45), within: delays{3 * hour, hour}},
	{name: "handover-12-45-again", alerts: handoverAlert, changes: with(during(workday, handoverRate(0.45))),
		incident: weekLater, fault: handoverRate(0.45), within: delays{3 * hour, hour}},
	{name: "csat-4.2-3.0", alerts: csatAlerts,
		incident: workday, fault: rated(csat30), within: delays{8 * hour, 3 * hour}},
	{name: "csat-4.2-3.0-again", alerts: csatAlerts, changes: with(during(workday, rated(csat30))),
		incident: weekLater, fault: rated(csat30), within: delays{8 * hour, 3 * hour}},
	{name: "csat-retention-10d", alerts: csatAlerts, monitoring: monitoring{retention: 10 * day},
		incident: workday, fault: rated(csat30), within: delays{8 * hour, 3 * hour}},
	{name: "csat-batch", alerts: csatAlerts, changes: with(nightlyRatings),
		incident: days(15, 17), fault: rated(csat30), within: delays{28 * hour, 28 * hour}},
	{name: "slide-handover-10-22", alerts: handoverAlert, changes: with(handoverRate(0.1)),
		incident: fourWeeks, fault: handoversSlide, within: delays{4 * week, 4 * week}, maxNotifications: 2},
	{name: "slide-csat-4.2-3.5", alerts: csatAlerts,
		incident: fourWeeks, fault: ratingsSlide, within: delays{4 * week, 4 * week}, maxNotifications: 2},

	{name: "night-handover", alerts: handoverAlert,
		incident: nightAndDay, fault: handoverRate(0.45), within: delays{9 * hour, 3 * hour}},
	{name: "night-csat", alerts: csatAlerts,
		incident: nightAndDay, fault: rated(csat30), within: delays{12 * hour, 6 * hour}},
	{name: "saturday-handover", alerts: handoverAlert,
		incident: saturday, fault: handoverRate(0.45), within: delays{5 * hour, hour}},
	{name: "saturday-csat", alerts: csatAlerts,
		incident: saturday, fault: rated(csat30), within: delays{10 * hour, 2 * hour}},
	{name: "four-channels-handover", alerts: handoverAlert, channels: fourChannels, watched: days(14, 18),
		incident: workday, fault: handoverRate(0.45), within: delays{3 * hour, hour}, maxNotifications: 4},
	{name: "four-channels-csat", alerts: csatAlerts, channels: fourChannels,
		incident: workday, fault: rated(csat30), within: delays{8 * hour, 2 * hour}},

	{name: "handover-60-90", alerts: handoverAlert, changes: with(handoverRate(0.6)),
		incident: workday, fault: handoverRate(0.9), within: delays{4 * hour, hour}},
	{name: "handover-60-90-tuned", alerts: handoverAlert, changes: with(handoverRate(0.6)), settings: raisedThreshold,
		incident: workday, fault: handoverRate(0.9), within: delays{4 * hour, hour}},
	{name: "handover-60-95-usual-only", alerts: handoverAlert, changes: with(handoverRate(0.6)), settings: noThreshold,
		incident: workday, fault: handoverRate(0.95), within: delays{4 * hour, hour}},
	{name: "handover-45-70-usual-only", alerts: handoverAlert, changes: with(handoverRate(0.45)), settings: noThreshold,
		incident: workday, fault: handoverRate(0.7), within: delays{8 * hour, 3 * hour}},
	{name: "handover-12-45-raised-threshold", alerts: handoverAlert, settings: raisedThreshold,
		incident: workday, fault: handoverRate(0.45), within: delays{3 * hour, hour}},
	{name: "csat-4.8-4.2", alerts: csatAlerts, changes: with(rated(csat48)),
		incident: lasting(tuesday, 2*day), fault: rated(csat42), within: delays{12 * hour, 3 * hour}},

	{name: "ten-days-handover", alerts: handoverAlert,
		incident: lasting(tuesday, 10*day), fault: handoverRate(0.26), within: delays{8 * hour, 3 * hour}, maxNotifications: 2},
	{name: "ten-days-csat", alerts: csatAlerts,
		incident: lasting(tuesday, 10*day), fault: rated(csat30), within: delays{8 * hour, 3 * hour}, maxNotifications: 2},
	{name: "one-hour", alerts: handoverAlert, watched: days(14, 18),
		incident: lasting(tuesday, hour), fault: handoverRate(0.8), within: delays{2 * hour, hour}, maxNotifications: 2, resolvesWithin: 2 * hour},
	{name: "eight-hours", alerts: handoverAlert, watched: days(14, 18),
		incident: workday, fault: handoverRate(0.45), within: delays{3 * hour, hour}, maxNotifications: 2, resolvesWithin: 6 * hour},

	{name: "handovers-stop", alerts: "Handover",
		incident: lasting(tuesday, 3*day), fault: handoverRate(0), within: delays{day, 3 * hour}, maxNotifications: 2},
	{name: "handovers-stop-monday", alerts: "Handover", changes: with(helpDesk),
		incident: days(14, 17), fault: handoverRate(0), within: delays{day, 12 * hour}},
	{name: "traffic-stops", alerts: "Traffic",
		incident: lasting(tuesday, 2*day), fault: trafficTimes(0), within: delays{hour, 15}, maxNotifications: 2},
	{name: "llm-outage", alerts: kpiAlerts, watched: days(15, 17),
		incident: lasting(tuesday, 2*hour), fault: llmOutage, within: delays{30, 10}, maxNotifications: 4, resolvesWithin: 2 * hour},
	{name: "llm-outage-four-channels", alerts: kpiAlerts, channels: fourChannels, watched: days(15, 17),
		incident: lasting(tuesday, 2*hour), fault: llmOutage, within: delays{hour, 10}, maxNotifications: 8, resolvesWithin: 2 * hour},
}

// furtherSituations do not count toward the number of situations that must meet their goals.
var furtherSituations = []situation{
	{name: "two-days-handover", alerts: handoverAlert, watched: days(14, 20),
		incident: lasting(tuesday, 2*day), fault: handoverRate(0.45), within: delays{3 * hour, hour}, maxNotifications: 2, resolvesWithin: day},
	{name: "two-days-csat", alerts: csatAlerts, watched: days(14, 20),
		incident: lasting(tuesday, 2*day), fault: rated(csat30), within: delays{8 * hour, 3 * hour}, maxNotifications: 2, resolvesWithin: day},
	// A partial fix may resolve the alert once.
	{name: "partial-fix-handover", alerts: handoverAlert, changes: with(during(lasting(tuesday, 6*day), handoverRate(0.24))),
		incident: lasting(tuesday, 6*day), fault: during(workday, handoverRate(0.45)), watched: days(15, 23),
		within: delays{3 * hour, hour}, maxNotifications: 4, maxEarly: 1, firesAtEnd: true},
	{name: "partial-fix-csat", alerts: "CSATDropped", changes: with(during(lasting(tuesday, 9*day), rated(csat36))),
		incident: lasting(tuesday, 9*day), fault: during(workday, rated(csat23)), watched: days(15, 26),
		within: delays{8 * hour, 3 * hour}, maxNotifications: 4, maxEarly: 1, firesAtEnd: true},
	// With the LLM errors, 19% of the answers are fallbacks. The fixed threshold may fire, but it must not flap.
	{name: "usual-fallbacks-19", alerts: "Fallback", changes: with(fallbackRate(0.182)), watched: oneWeek,
		incident: oneWeek, fault: fallbackRate(0.182), within: delays{never, never}, maxNotifications: 2, maxEarly: 1},
	{name: "tool-0-18", alerts: "ToolErrors", changes: with(toolErrorRate(0)),
		incident: workday, fault: toolErrorRate(0.18), within: delays{2 * hour, 30}, maxNotifications: 2},
	// The smaller bots get 35 ratings a day.
	{name: "csat-4.3-3.8-few-ratings", alerts: csatAlerts, changes: with(rated(csat43), responseRate(0.07)),
		incident: lasting(tuesday, week), fault: rated(csat38), within: delays{5 * day, day}, maxNotifications: 2},
	{name: "prometheus-restarts-in-incident", alerts: handoverAlert, monitoring: prometheusDown(tuesday+16*hour, 2),
		incident: lasting(tuesday, 2*day), fault: handoverRate(0.26), within: delays{8 * hour, 3 * hour}, maxNotifications: 2},
	// The alert expires in Alertmanager, which adds a resolution and a notification.
	{name: "prometheus-down-in-incident", alerts: handoverAlert, monitoring: prometheusDown(tuesday+day, hour),
		incident: lasting(tuesday, 2*day), fault: handoverRate(0.26), within: delays{8 * hour, 3 * hour}, maxNotifications: 4, maxEarly: 1,
		firesAtEnd: true},
}

func prometheusDown(from, length int) monitoring {
	return monitoring{scrapeInterval: 1, prometheusDown: []period{lasting(from, length)}}
}

func with(changes ...change) []change { return changes }

func during(p period, changes ...change) change {
	return func(w *world) {
		if p.contains(w.minute) {
			for _, apply := range changes {
				apply(w)
			}
		}
	}
}

var (
	helpDesk   = helpDeskWithClockChange(0)
	holiday    = during(days(15, 16), trafficTimes(0.5), handoverRate(0.03))
	campaign   = during(lasting(tuesday, day), trafficTimes(5))
	angryUser  = during(lasting(15*day+3*hour, 10), func(w *world) { w.angryMessages = 2 })
	testScript = during(lasting(15*day+3*hour, hour), func(w *world) { w.scriptedChats = 1 })
)

func trafficTimes(factor float64) change { return func(w *world) { w.traffic *= factor } }
func handoverRate(rate float64) change   { return func(w *world) { w.handovers = rate } }
func fallbackRate(rate float64) change   { return func(w *world) { w.fallbacks = rate } }
func responseRate(rate float64) change   { return func(w *world) { w.rated = rate } }
func rated(s scores) change              { return func(w *world) { w.scores = s } }

func toolErrorRate(rate float64) change {
	return func(w *world) {
		w.callsTool = true
		w.toolErrors = rate
	}
}

// helpDeskWithClockChange offers a human agent mainly in office hours. The clocks change on the second Sunday.
func helpDeskWithClockChange(shift int) change {
	officeHours := period{8 * hour, 18 * hour}
	return func(w *world) {
		local := w.minute
		if w.minute > 13*day {
			local += shift
		}
		w.traffic = chatTraffic(local)
		w.handovers = 0.03
		if !isWeekend(local) && officeHours.contains(local%day) {
			w.handovers = 0.18
		}
	}
}

// nightlyRatings imports each day's ratings at 03:00 on the next day.
func nightlyRatings(w *world) { w.ratingsArrive = (w.minute/day+1)*day + 3*hour }

func llmOutage(w *world) {
	w.llmErrors = 0.97
	w.handovers = 0.5
	w.abandonment = 0.8
	w.negativeFeedback = 0.8
	w.scores = csat23
	w.slow = true
}

func slideProgress(w *world) float64 { return float64(w.minute-fourWeeks.from) / (4 * week) }

func handoversSlide(w *world) { w.handovers += 0.12 * slideProgress(w) }

func ratingsSlide(w *world) {
	const finalShare = (4.2 - 3.5) / (4.2 - 3.0)
	for i := range w.scores {
		w.scores[i] += (csat30[i] - csat42[i]) * finalShare * slideProgress(w)
	}
}
