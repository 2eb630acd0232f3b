package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// change is a statistically significant change of a KPI, for one bot or for all bots together.
type change struct {
	Row                             // for an incident, Value and Previous are about its span
	span         timetext.TimeRange // has no start if the change may have begun before the period
	when         string             // a phrase for an incident, such as "on Monday, 7 December"; empty for the whole period
	significance float64            // in standard deviations; positive for an improvement
	series       *kpiSeries
	steps        stepRange // of an incident
	now, before  observation
	location     *location // nil if no single part accounts for the change
}

func (c *change) bot() string { return c.Group[0] }

func (c *change) botName() string { return cmp.Or(c.bot(), "All bots") }

// subject returns the name of the evaluator whose score changed, or else the name of the KPI.
func (c *change) subject() string { return cmp.Or(c.Item, c.KPI) }

// name returns a phrase such as "shop: LLM error rate".
func (c *change) name() string { return c.botName() + ": " + c.subject() }

// changeGroup lists changes by bot, with the most significant first.
type changeGroup struct {
	changes []change
	note    string
}

// findings holds the results of testing a report's KPIs.
type findings struct {
	worse, better changeGroup
	evaluators    changeGroup          // the evaluation scores that changed, which are neither better nor worse
	noChangeNote  string               // set if the periods were compared and nothing changed significantly
	verdicts      map[verdictID]string // for each tested KPI; see Report.verdict
}

type verdictID struct{ kpi, bot string }

// verdict returns "better" or "worse" if the row's change is statistically significant, and "" otherwise.
func (r *Report) verdict(row *Row) string {
	verdict, _ := r.lookUpVerdict(row)
	return verdict
}

// lookUpVerdict is like verdict, but also reports whether the row is tested. Only the rows of bots and their totals are.
func (r *Report) lookUpVerdict(row *Row) (verdict string, tested bool) {
	id := verdictID{row.KPI, allBots}
	switch {
	case slices.Equal(r.By, []string{metric.Bot.Name}) && len(row.Group) > 0:
		id.bot = row.Group[0]
	case len(r.By) > 0:
		return "", false
	}
	verdict, tested = r.findings.verdicts[id]
	return verdict, tested
}

// significantChanges tests the KPIs of all bots. The evaluators have their own list, so that a change of many evaluators cannot
// displace a KPI that got worse.
func (r *Report) significantChanges() findings {
	f := findings{verdicts: map[verdictID]string{}}
	all := r.allSeries()
	tests := 0
	for _, s := range all {
		if s.now.cases > 0 {
			tests++
		}
	}
	var ofKPIs, ofEvaluators []change
	for _, s := range all {
		verdict := s.verdict(tests)
		if !s.kpi.NoDirection {
			f.verdicts[verdictID{s.row.KPI, s.bot()}] = verdict
			f.verdicts[verdictID{s.row.KPI, allBots}] = verdict // A KPI's last series is its total or its only bot.
		}
		switch c := r.changeOf(s, verdict, tests); {
		case c == nil:
		case s.kpi.NoDirection:
			ofEvaluators = append(ofEvaluators, *c)
		case s.bot() != allBots || !slices.ContainsFunc(ofKPIs, c.isLike): // a total would only repeat the change of a bot
			ofKPIs = append(ofKPIs, *c)
		}
	}
	f.worse, f.better = mostSignificant(ofKPIs)
	f.evaluators, _ = mostSignificant(ofEvaluators)
	f.evaluators.note = strings.TrimSpace("The meaning of a high score depends on the evaluator. " + f.evaluators.note)
	if _, missing := r.comparisonGap(); len(ofKPIs)+len(ofEvaluators) == 0 && !missing && r.isCompared() {
		f.noChangeNote = "No rate, score or response time of any bot changed significantly from the previous period."
	}
	return f
}

// isLike reports whether two changes have the same KPI and direction.
func (c *change) isLike(other change) bool {
	return c.KPI == other.KPI && c.significance*other.significance > 0
}

// improvement returns by how many standard deviations an observation is better than the previous period. A KPI without a direction
// cannot improve, so both a rise and a fall are negative.
func (s *kpiSeries) improvement(now observation) float64 {
	rise := s.rise(now, s.before)
	if s.kpi.NoDirection {
		return -math.Abs(rise)
	}
	return -s.badDirections()[0] * rise
}

// verdict compares the two periods, as one of a number of tests.
func (s *kpiSeries) verdict(tests int) string {
	switch improvement := s.improvement(s.now); {
	case !s.matters(s.now, s.before) || math.Abs(improvement) < threshold(tests):
		return ""
	case improvement > 0:
		return "better"
	default:
		return "worse"
	}
}

// changeOf returns the significant change of a series, or nil. There is at most one, so that a KPI is never both better and worse.
func (r *Report) changeOf(s *kpiSeries, verdict string, tests int) *change {
	t := &r.timeline
	worst := t.worstIncident(s)
	ranges := t.steps * (t.steps + 1) / 2
	if verdict == "" && worst.deviations < threshold(tests*ranges) {
		return nil
	}
	c := &change{Row: s.row, series: s, now: s.now, before: s.before, significance: s.improvement(s.now)}
	c.span.To = r.Period.To
	if verdict == "better" || verdict == "worse" && !s.isExplainedBy(worst, t.steps) {
		return c
	}
	c.steps = worst.stepRange
	c.now = worst.now
	c.before = worst.before
	c.Value = s.shown(worst.now)
	c.Previous = s.shown(worst.before)
	c.significance = -worst.deviations
	c.when = t.describe(worst.stepRange)
	c.span.To = t.spanOf(worst.stepRange).To
	mayHaveBegunEarlier := worst.first == 0 && worst.end > 1
	if !mayHaveBegunEarlier {
		c.span.From = t.spanOf(worst.stepRange).From
	}
	return c
}

// isExplainedBy reports whether the rest of a worse period was about as usual, and clearly differs from the incident.
func (s *kpiSeries) isExplainedBy(worst incident, steps int) bool {
	rest := s.now.minus(worst.now)
	if s.isTraffic() { // The rest may be a weekend, which is always quiet.
		return worst.deviations > 0 && rest.sum > 0 && !s.matters(rest, s.before.minus(worst.before))
	}
	return s.improvement(rest) > -clearlyWorse && math.Abs(s.rise(worst.now, rest)) >= threshold(steps)
}

// mostSignificant returns as many changes as the summary has room for. Each bot's most significant change in each direction
// takes precedence, so that the many effects of one incident do not hide another bot.
func mostSignificant(all []change) (worse, better changeGroup) {
	slices.SortFunc(all, func(a, b change) int {
		return cmp.Or(cmp.Compare(math.Abs(b.significance), math.Abs(a.significance)), strings.Compare(a.name(), b.name()))
	})
	type listID struct {
		bot      string
		isBetter bool
	}
	idOf := func(c *change) listID { return listID{c.bot(), c.significance > 0} }
	ranks := map[listID]int{}
	var leading, further []change
	for i := range all {
		if _, seen := ranks[idOf(&all[i])]; seen {
			further = append(further, all[i])
		} else {
			ranks[idOf(&all[i])] = i
			leading = append(leading, all[i])
		}
	}
	shown := slices.Concat(leading, further)[:min(len(all), maxSummaryItems)]
	slices.SortStableFunc(shown, func(a, b change) int { return ranks[idOf(&a)] - ranks[idOf(&b)] })
	last := &worse
	for i := range shown {
		if shown[i].significance > 0 {
			better.changes = append(better.changes, shown[i])
			last = &better
		} else {
			worse.changes = append(worse.changes, shown[i])
		}
	}
	last.note = truncationNote("most significant changes", len(shown), len(all))
	return worse, better
}
