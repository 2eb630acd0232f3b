package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// countedTwice returns the number of targets that count the same stream and that the rules add up.
func countedTwice(sel selection, _ Common) promql.Expr {
	perStream := sel.perInstallation(promql.Partition)
	if slices.Contains(sel.scope.Replicas, promql.Partition.Name) {
		perStream = sel.perInstallation()
	}
	firstEvents := sel.scope.Of(self.FirstEvent).LastOverTime(scrapeGapTolerance.window()).Where(">", 0)
	sameStart := firstEvents.MostEqual(perStream...).Where(">", 1)
	if len(sel.scope.Replicas) > 0 {
		return sameStart
	}
	// A replica that was added later can have another first event.
	sameLabels := sel.last(self.Ready).Without("count", promql.Instance, promql.Pod).Where(">", 1)
	return sameLabels.Or(sameStart.Unless(sameLabels, sel.perInstallation()...))
}

// seriesMissing adds the rules of BotSeriesNearLimit, which warn that series will be or are missing from Prometheus.
func seriesMissing(sel selection, s Usage) {
	sel.addAlert(Alert{
		Expr: sel.last(self.Series).Div(sel.last(self.SeriesLimit)).Where(">", s.Above),
		Summary: "Exporter " + instanceText + ": the KPI metrics use {{ $value | humanizePercentage }} of the series " +
			"limit (threshold {above:percent}).",
		Description: "When the exporter reaches 100% of its limits.series setting, it counts new bots, channels and other " +
			"label values together as __other__.",
		Meaning: "The number of KPI series is close to the exporter's series limit. At the limit, new label values are " +
			"counted together as `__other__`.",
		Threshold: "the number of KPI series is above {above:percent} of the limit in `limits.series`",
	})

	// The exporter creates both metrics with a bot's first event.
	counter := sel.last(collectors.Questions)
	classic := sel.scope.Of(collectors.ResponseTime).Count().EachOver("last_over_time", scrapeGapTolerance.window())
	perStream := sel.perInstallation(promql.Partition)
	s.Severity = warning
	sel.addAlert(Alert{
		Suffix: "histograms", Module: "exporter", Settings: s, Labels: map[string]string{"state": "no_classic_histograms"},
		Expr:    counter.Unless(classic, perStream...).Aggregate("group", sel.perInstallation()...),
		Summary: "Job {{ $labels.job }}: Prometheus stores no classic histograms, so BotSilent and other alerts cannot fire.",
		Description: "Prometheus probably scrapes only native histograms. Add always_scrape_classic_histograms: true to the " +
			"scrape job. In Prometheus 2, the setting is scrape_classic_histograms.",
		Meaning:   "Prometheus does not store the classic histogram series that several alerts and panels need.",
		Threshold: "Prometheus has the exporter's counters, but not the classic series of its histograms",
	})
}
