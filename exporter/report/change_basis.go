package report

import (
	"cmp"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// basis says what a KPI is compared with on its card and in the table of bots.
type basis struct {
	badDirection float64 // see kpiSeries.badDirections
	verdict      string  // of the KPI's finding, if it has one
	usual        float64 // the previous value without its incidents
	hadIncident  bool    // the previous period had an incident, so usual replaces the previous value
}

// basisOf returns the basis for a series, given its change, which may be nil. The total of several bots takes its usual value from
// the bots, because the incident of one bot need not stand out in the total.
func (t *timeline) basisOf(s *kpiSeries, c *change, all []*kpiSeries) (b basis) {
	parts := []*kpiSeries{s}
	if s.bot() == allBots {
		parts = slices.DeleteFunc(slices.Clone(all), func(other *kpiSeries) bool { return other.kpi != s.kpi || other == s })
	}
	var usual observation
	for _, part := range parts {
		if part.hasOutlierIn(t.previous) && part.usual.cases > 0 && part.before.cases > 0 {
			b.hadIncident = true
			usual = s.merge(usual, part.usual.scaledTo(part.before.cases))
		} else {
			usual = s.merge(usual, part.before)
		}
	}
	b.badDirection = s.badDirections()[0]
	b.usual = s.shown(usual)
	if c != nil && s.improvement(s.now, usual)*c.significance > 0 && s.matters(s.now, usual) {
		b.verdict = "worse"
		if c.isBetter() {
			b.verdict = "better"
		}
	}
	return b
}

// withFairPrevious returns a bot's row, or a total, with the previous value that its change is measured from. An incident in the
// previous period would make any value look good, so the usual value replaces it. It is NaN if no comparison is fair.
func (r *Report) withFairPrevious(row Row, bot string) (_ Row, isUsual bool) {
	b, isTested := r.findings.bases[verdictID{row.KPI, bot}]
	if b.hadIncident {
		row.Previous = b.usual
	}
	// An incident also affects the days and the KPIs in which it is too mild to be recognized.
	looksBetter := row.isRateOrScore() && row.difference().amount*b.badDirection < 0
	isFalseImprovement := looksBetter && b.verdict == "" && r.findings.hadIncident[bot]
	followsLostChats := !isTested && r.findings.bases[verdictID{collectors.Chats.Name, bot}].hadIncident // as users and costs do
	if isFalseImprovement || followsLostChats {
		row.Previous = math.NaN()
	}
	return row, b.hadIncident
}

// compareCard makes the figure of a card agree with the findings.
func (r *Report) compareCard(figure *htmlpage.Figure, row Row) {
	verdict := r.findings.bases[verdictID{row.KPI, allBots}].verdict
	fair, isUsual := r.withFairPrevious(row, allBots)
	switch {
	case math.IsNaN(fair.Previous) && !math.IsNaN(row.Previous):
		figure.Change = htmlpage.Change{}
		figure.FollowsIncident = true
	case isUsual:
		figure.Previous = "the usual " + FormatValue(fair.Unit, fair.Previous)
		figure.Change = htmlpage.Change{Text: fair.change(), Verdict: verdict}
	default:
		figure.Change.Verdict = cmp.Or(figure.Change.Verdict, verdict)
	}
}
