package report

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// change is a statistically significant change of a KPI, for one bot or for all bots together.
type change struct {
	Row                  // Previous is the usual value; for an incident, both values are about its steps
	when         string  // a phrase for an incident, such as "on Monday, 7 December"; empty for the whole period
	significance float64 // in standard deviations; positive for an improvement
	series       *kpiSeries
	steps        stepRange // of an incident, or else all steps
	now, before  observation
	location     *location // nil if no single part accounts for the change
}

func (c *change) bot() string { return c.Group[0] }

func (c *change) isBetter() bool { return c.significance > 0 }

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
	evaluators    changeGroup         // the evaluation scores that changed, which are neither better nor worse
	noChangeNote  string              // set if the periods were compared and nothing changed significantly
	recoveryNote  string              // names the KPIs that are back to usual
	marks         map[verdictID]mark  // for each tested KPI; see Report.markOf
	bases         map[verdictID]basis // for each tested KPI; see Report.withFairPrevious
	hadIncident   map[string]bool     // the bots, and allBots, whose previous period had an incident in a main KPI
}

type verdictID struct{ kpi, bot string }

// mark is the verdict that is shown next to the value of a KPI.
type mark struct {
	verdict     string // "better" or "worse" if the change is statistically significant, and "" otherwise
	isFromUsual bool   // the previous period has too few cases, so the change from its value would mislead
}

// markOf returns the mark of a row. Only the rows of bots and their totals are tested.
func (r *Report) markOf(row *Row) mark {
	id := verdictID{row.KPI, allBots}
	switch {
	case slices.Equal(r.By, []string{metric.Bot.Name}) && len(row.Group) > 0:
		id.bot = row.Group[0]
	case len(r.By) > 0:
		return mark{}
	}
	return r.findings.marks[id]
}

// significantChanges tests the KPIs of all bots. The evaluators have their own list, so that a change of many evaluators cannot
// displace a KPI that got worse.
func (r *Report) significantChanges() findings {
	f := findings{marks: map[verdictID]mark{}, bases: map[verdictID]basis{}, hadIncident: map[string]bool{}}
	all := r.allSeries()
	tests := 0
	for _, s := range all {
		if s.now.cases > 0 {
			tests++
		}
	}
	var ofKPIs, ofEvaluators, recovered []change
	for _, s := range all {
		verdict := r.timeline.verdict(s, tests)
		c := r.changeOf(s, verdict, tests)
		if c != nil && (r.isDueToLongDelay(c, all, tests) || r.timeline.isWeeklyBacklog(c)) {
			verdict = ""
			c = nil
		}
		if c == nil || c.isBetter() {
			c = cmp.Or(r.worstDayDespiteRhythm(s, tests), c)
		}
		if !s.kpi.NoDirection {
			f.addVerdict(s, s.mark(verdict, c), r.timeline.basisOf(s, c, all))
		}
		switch {
		case c == nil && s.bot() != allBots && r.timeline.isBackToUsual(s):
			recovered = append(recovered, change{Row: s.row, significance: s.improvement(s.now, s.before)})
		case c == nil:
		case s.kpi.NoDirection:
			ofEvaluators = append(ofEvaluators, *c)
		case s.bot() != allBots || !slices.ContainsFunc(ofKPIs, c.isLike): // a total would only repeat the change of a bot
			ofKPIs = append(ofKPIs, *c)
		}
	}
	f.worse, f.better = mostSignificant(ofKPIs)
	if slices.ContainsFunc(f.worse.changes, func(c change) bool { return c.series.hasOutlierIn(r.timeline.previous) }) {
		f.worse.note = strings.TrimSpace("The usual values leave out incidents and holidays in the previous period. " + f.worse.note)
	}
	if slices.ContainsFunc(f.worse.changes, func(c change) bool { return c.series.hasOtherDays }) {
		f.worse.note = strings.TrimSpace("The usual values include similar days of the week before. " + f.worse.note)
	}
	f.evaluators, _ = mostSignificant(ofEvaluators)
	f.evaluators.note = strings.TrimSpace("The meaning of a high score depends on the evaluator. " + f.evaluators.note)
	f.recoveryNote = describeRecoveries(recovered)
	if _, missing := r.comparisonGap(); len(ofKPIs)+len(ofEvaluators)+len(recovered) == 0 && !missing && r.isCompared() {
		f.noChangeNote = "No rate, score or response time of any bot changed significantly from its usual value. " +
			"A short period or a small channel can have too few chats to show a change."
	}
	if slices.ContainsFunc(all, func(s *kpiSeries) bool { return s.hasRunaways }) {
		f.addNote(runawayNote)
	}
	return f
}

// addVerdict stores how the value of a series is compared. A KPI's last series is its total or its only bot, and so stands for all bots.
func (f *findings) addVerdict(s *kpiSeries, m mark, b basis) {
	for _, bot := range []string{s.bot(), allBots} {
		f.marks[verdictID{s.row.KPI, bot}] = m
		f.bases[verdictID{s.row.KPI, bot}] = b
		if b.hadIncident && s.kpi.Primary {
			f.hadIncident[bot] = true
		}
	}
}

// addNote adds a sentence to the note on what got worse.
func (f *findings) addNote(text string) {
	if f.noChangeNote != "" {
		f.noChangeNote += " " + text
	} else {
		f.worse.note = strings.TrimSpace(f.worse.note + " " + text)
	}
}

// isWeeklyBacklog reports whether a wait of hours was about as long at the same time of the week before, as when a help desk opens.
func (t *timeline) isWeeklyBacklog(c *change) bool {
	if !c.isWaitOfHours() {
		return false
	}
	var weekBefore observation
	for _, span := range t.counterparts[c.steps.first:c.steps.end] {
		if span >= 0 {
			weekBefore = weekBefore.plus(c.series.spans[span])
		}
	}
	return weekBefore.cases >= collectors.MinSampleSize && !c.series.matters(c.now, weekBefore)
}

func (c *change) isWaitOfHours() bool {
	return c.Unit == collectors.UnitSeconds && c.now.value() >= time.Hour.Seconds()
}

// isLike reports whether two changes have the same KPI and direction.
func (c *change) isLike(other change) bool {
	return c.KPI == other.KPI && c.significance*other.significance > 0
}

// improvement returns by how many standard deviations a KPI has improved. A KPI without a direction cannot improve, so both a rise
// and a fall are negative.
func (s *kpiSeries) improvement(now, before observation) float64 {
	rise := s.rise(now, before)
	if s.kpi.NoDirection {
		return -math.Abs(rise)
	}
	return -s.badDirections()[0] * rise
}

// verdict compares the period with the usual value, as one of a number of tests.
func (t *timeline) verdict(s *kpiSeries, tests int) string {
	now, usual := t.undistorted(s)
	switch improvement := s.improvement(now, usual); {
	case !s.matters(now, usual) || math.Abs(improvement) < threshold(tests):
		return ""
	case improvement > 0:
		return "better"
	default:
		return "worse"
	}
}

// mark returns no verdict if it would contradict the listed change c, or the change from the previous period that is shown with it.
func (s *kpiSeries) mark(verdict string, c *change) mark {
	if verdict == "" || (verdict == "better") != c.isBetter() {
		return mark{}
	}
	isFromUsual := s.before.cases < collectors.MinSampleSize && !s.isTraffic()
	if !isFromUsual && s.improvement(s.now, s.before)*c.significance <= 0 {
		return mark{}
	}
	return mark{verdict, isFromUsual}
}

// changeOf returns the significant change of a series, or nil. There is at most one, so that a KPI is never both better and worse.
// An incident takes precedence over an improvement of the whole period.
func (r *Report) changeOf(s *kpiSeries, verdict string, tests int) *change {
	t := &r.timeline
	worst := t.worstIncident(s)
	ranges := t.steps * (t.steps + 1) / 2
	isIncident := worst.deviations >= threshold(tests*ranges)
	if verdict == "worse" {
		isIncident = s.isExplainedBy(worst, t.steps)
	}
	if verdict == "" && !isIncident {
		return nil
	}
	c := &change{Row: s.row, series: s, now: s.now, before: s.usual, significance: s.improvement(s.now, s.usual)}
	c.Previous = s.shown(s.usual)
	c.steps = stepRange{0, t.steps}
	if !isIncident {
		return c
	}
	c.steps = worst.stepRange
	c.now = worst.now
	c.before = worst.before
	c.Value = s.shown(worst.now)
	c.Previous = s.shown(worst.before)
	c.significance = -worst.deviations
	c.when = t.describe(worst.stepRange)
	return c
}

// isExplainedBy reports whether the rest of a worse period was about as usual, and clearly differs from the incident.
func (s *kpiSeries) isExplainedBy(worst incident, steps int) bool {
	rest := s.now.minus(worst.now)
	if s.isTraffic() { // The rest may be a weekend, which is always quiet.
		return worst.deviations > 0 && rest.sum > 0 && !s.matters(rest, s.usual.minus(worst.before))
	}
	return s.improvement(rest, s.usual) > -clearlyWorse && math.Abs(s.rise(worst.now, rest)) >= threshold(steps)
}

// mostSignificant returns as many changes as the summary has room for. Improvements get only the room that regressions leave.
func mostSignificant(all []change) (worse, better changeGroup) {
	for i := range all {
		if all[i].isBetter() {
			better.changes = append(better.changes, all[i])
		} else {
			worse.changes = append(worse.changes, all[i])
		}
	}
	worse.changes = leadingChanges(worse.changes, maxSummaryItems)
	better.changes = leadingChanges(better.changes, maxSummaryItems-len(worse.changes))
	last := &worse
	if len(better.changes) > 0 {
		last = &better
	}
	last.note = truncationNote("most important changes", len(worse.changes)+len(better.changes), len(all))
	return worse, better
}

// leadingChanges returns up to limit changes, grouped by bot. Each bot's most significant change takes precedence, so that the many
// effects of one incident do not hide another bot.
func leadingChanges(all []change, limit int) []change {
	slices.SortFunc(all, func(a, b change) int {
		return cmp.Or(cmp.Compare(math.Abs(b.significance), math.Abs(a.significance)), strings.Compare(a.name(), b.name()))
	})
	ranks := map[string]int{}
	var leading, further []change
	for i := range all {
		if _, seen := ranks[all[i].bot()]; seen {
			further = append(further, all[i])
		} else {
			ranks[all[i].bot()] = i
			leading = append(leading, all[i])
		}
	}
	shown := slices.Concat(leading, further)[:min(len(all), limit)]
	slices.SortStableFunc(shown, func(a, b change) int { return ranks[a.bot()] - ranks[b.bot()] })
	return shown
}
