package report

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// cardBasis says what the card of a KPI is compared with.
type cardBasis struct {
	badDirection float64 // see kpiSeries.badDirections
	verdict      string  // of the KPI's finding, if it has one
	usual        float64 // the previous value without its incidents
	hadIncident  bool    // the previous period had an incident, so the card shows usual instead of the previous value
}

// cardBasis returns the basis for a series, given its change, which may be nil. The total of several bots takes its usual value from
// the bots, because the incident of one bot need not stand out in the total.
func (t *timeline) cardBasis(s *kpiSeries, c *change, all []*kpiSeries) (basis cardBasis) {
	parts := []*kpiSeries{s}
	if s.bot() == allBots {
		parts = slices.DeleteFunc(slices.Clone(all), func(other *kpiSeries) bool { return other.kpi != s.kpi || other == s })
	}
	var usual observation
	for _, part := range parts {
		if part.hasOutlierIn(t.previous) && part.usual.cases > 0 && part.before.cases > 0 {
			basis.hadIncident = true
			usual = s.merge(usual, part.usual.scaledTo(part.before.cases))
		} else {
			usual = s.merge(usual, part.before)
		}
	}
	basis.badDirection = s.badDirections()[0]
	basis.usual = s.shown(usual)
	if c != nil && s.improvement(s.now, usual)*c.significance > 0 && s.matters(s.now, usual) {
		basis.verdict = "worse"
		if c.isBetter() {
			basis.verdict = "better"
		}
	}
	return basis
}

// compareCard makes the figure of a card agree with the findings. An incident in the previous period would make any value look good,
// so the figure is then compared with the usual value.
func (b *pageBuilder) compareCard(figure *htmlpage.Figure, row Row) {
	basis, isTested := b.findings.cards[row.KPI]
	figure.Change.Verdict = cmp.Or(figure.Change.Verdict, basis.verdict)
	if basis.hadIncident {
		row.Previous = basis.usual
		figure.Previous = "the usual " + FormatValue(row.Unit, row.Previous)
		figure.Change = htmlpage.Change{Text: row.change(), Verdict: basis.verdict}
	}
	// An incident also affects the days and the KPIs in which it is too mild to be recognized.
	hadIncident := func(other Row) bool { return other.primary && b.findings.cards[other.KPI].hadIncident }
	looksBetter := row.isRateOrScore() && row.difference().amount*basis.badDirection < 0
	isFalseImprovement := looksBetter && basis.verdict == "" && slices.ContainsFunc(b.Rows, hadIncident)
	followsLostChats := !isTested && b.findings.cards[collectors.Chats.Name].hadIncident // as users and costs do
	if isFalseImprovement || followsLostChats {
		figure.Change = htmlpage.Change{}
		figure.FollowsIncident = true
	}
}
