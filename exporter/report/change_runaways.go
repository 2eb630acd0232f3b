package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// runawayNote explains why the findings can differ from the figures and charts.
const runawayNote = "Failures that a single chat repeated many times are left out."

func runawayName(kpi string) string { return kpi + ", runaway failures" }

// runawayKPIs returns a count of the runaway failures for each KPI that can have them.
func runawayKPIs(kpis []collectors.KPI) (list []collectors.KPI) {
	for i := range kpis {
		if count, ok := collectors.RunawaysOf(kpis[i].Name); ok && hasSampleSize(&kpis[i]) {
			list = append(list, collectors.Number(runawayName(kpis[i].Name), "", count))
		}
	}
	return list
}

// leaveOutRunaways removes the failures of runaway chats from a series, so that such a chat neither is a finding nor hides one.
func (r *Report) leaveOutRunaways(s *kpiSeries) {
	name := runawayName(s.kpi.Name)
	i := slices.IndexFunc(r.perBot, func(k kpiByBot) bool { return k.Name == name })
	if i < 0 {
		return
	}
	row := indexSamples(r.perBot[i].rows)[sampleID{bot: s.bot()}]
	if row == nil {
		return
	}
	s.leaveOut(&s.now, row.Value)
	s.leaveOut(&s.before, row.Previous)
	for span := range s.spans {
		s.leaveOut(&s.spans[span], row.ChartValues[span])
	}
	if s.hasRunaways {
		s.row.Value = s.shown(s.now)
	}
}

// leaveOut removes failures from an observation. It keeps them if several chats had failures, and the remaining cases are bad but too
// few to be tested, as in the outage of a small bot.
func (s *kpiSeries) leaveOut(o *observation, failures float64) {
	const minShare = 0.1 // Fewer failures cause no finding, so the values can stay as the charts show them.
	const ofTwoChats = 2 * collectors.MaxFailuresPerChat
	failures = min(zeroIfUnknown(failures), o.sum)
	rest := observation{o.sum - failures, o.cases - failures, o.days}
	isOutage := rest.sum >= ofTwoChats && rest.cases < collectors.MinSampleSize && rest.value() > 1.0/3
	if failures > minShare*o.sum && !isOutage {
		*o = rest
		s.hasRunaways = true
	}
}
