package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// change is a statistically significant change of one bot's KPI.
type change struct {
	Row                             // the bot's row; if only one step of its chart changed, Value and Previous are about that step
	span         timetext.TimeRange // the step in which the change happened; a lasting change has only the end of the period
	when         string             // a phrase for the step, such as "on Monday, 7 December"; empty for the whole period
	significance float64            // see kpiByBot.improvement
	ofPeriod     *Row               // the bot's row for the whole period
	cases        float64            // the sample size of the step; 0 for the whole period
}

func (c *change) bot() string { return c.Group[0] }

// subject returns the name of the evaluator whose score changed, or else the name of the KPI.
func (c *change) subject() string { return cmp.Or(c.Item, c.KPI) }

// describe returns a phrase such as "shop: LLM error rate on Monday, 7 December".
func (c *change) describe() string {
	return strings.TrimSuffix(c.bot()+": "+c.subject()+" "+c.when, " ")
}

// changeGroup lists changes, with the most significant first.
type changeGroup struct {
	changes []change
	note    string
}

// sampleID identifies the sample size of one bot, or of all bots together.
type sampleID struct {
	bot, item string
	isTotal   bool
}

// indexSamples returns the given sample sizes of each bot, and their totals.
func indexSamples(rows []Row) map[sampleID]*Row {
	samples := map[sampleID]*Row{}
	for i := range rows {
		row := &rows[i]
		samples[sampleID{bot: row.Group[0], item: row.Item}] = row
		all := sampleID{item: row.Item, isTotal: true}
		if samples[all] == nil {
			samples[all] = &Row{}
		}
		samples[all].Value += zeroIfUnknown(row.Value)
		samples[all].Previous += zeroIfUnknown(row.Previous)
	}
	return samples
}

// sampleOf returns the sample sizes of a row that is about one bot or about all bots. It returns nil if they are unknown.
func (k *kpiByBot) sampleOf(row *Row) *Row {
	if len(row.Group) == 0 {
		return k.samples[sampleID{item: row.Item, isTotal: true}]
	}
	return k.samples[sampleID{bot: row.Group[0], item: row.Item}]
}

// improvement tests the change of a row that has the given sample sizes. The result is at least 1 for a significant
// improvement, at most -1 for a significant deterioration, and NaN if the change cannot be tested. A KPI without a direction
// cannot improve, so both a rise and a fall are negative.
func (k *kpiByBot) improvement(row, sample *Row) float64 {
	if sample == nil {
		return math.NaN()
	}
	rise := k.Significance(row.Value, row.Previous, sample.Value, sample.Previous)
	switch {
	case k.NoDirection:
		return -math.Abs(rise)
	case k.LowIsBad:
		return rise
	default:
		return -rise
	}
}

// testOf returns the KPI with which a row of the report is tested, or nil if the row is not tested. The sample sizes are known
// only by bot, so a row of another grouping is not tested.
func (r *Report) testOf(row *Row) *kpiByBot {
	i := slices.IndexFunc(r.perBot, func(k kpiByBot) bool { return k.Name == row.KPI && k.samples != nil })
	knowsSamples := len(r.By) == 0 || slices.Equal(r.By, []string{metric.Bot.Name})
	if i < 0 || row.Item != "" || !knowsSamples {
		return nil
	}
	return &r.perBot[i]
}

// verdict returns "better" or "worse" if the row's change is statistically significant, and "" otherwise.
func (r *Report) verdict(row *Row) string {
	k := r.testOf(row)
	if k == nil || k.NoDirection {
		return ""
	}
	switch significance := k.improvement(row, k.sampleOf(row)); {
	case significance >= 1:
		return "better"
	case significance <= -1:
		return "worse"
	default:
		return ""
	}
}

// significantChanges returns a summary that has only the significant changes in the bots' ratios and scores. The evaluators
// have their own limit, so that a change of many evaluators cannot displace a KPI that got worse.
func (r *Report) significantChanges() (s summary) {
	var ofKPIs, ofEvaluators []change
	for i := range r.perBot {
		if k := &r.perBot[i]; k.NoDirection {
			ofEvaluators = append(ofEvaluators, r.changesOf(k)...)
		} else {
			ofKPIs = append(ofKPIs, r.changesOf(k)...)
		}
	}
	shown := mostSignificant(ofKPIs)
	for i := range shown.changes {
		if c := &shown.changes[i]; c.significance > 0 {
			s.better.changes = append(s.better.changes, *c)
		} else {
			s.worse.changes = append(s.worse.changes, *c)
		}
	}
	if s.better.changes != nil {
		s.better.note = shown.note
	} else {
		s.worse.note = shown.note
	}
	s.evaluators = mostSignificant(ofEvaluators)
	s.evaluators.note = strings.TrimSpace("The meaning of a high score depends on the evaluator. " + s.evaluators.note)
	if _, missing := r.comparisonGap(); len(ofKPIs)+len(ofEvaluators) == 0 && !missing && r.isCompared() {
		s.noChangeNote = r.noChangeNote()
	}
	return s
}

// changesOf returns the significant changes in the rows of a KPI. A row has at most one, so that it is never both better and worse.
func (r *Report) changesOf(k *kpiByBot) (list []change) {
	for i := range k.rows {
		row := &k.rows[i]
		sample := k.sampleOf(row)
		// The evaluators beyond the limit share one item, whose average also moves when their mix changes.
		isOther := row.Item != "" && row.Item == k.ItemName([]string{metric.Other})
		if sample == nil || isOther {
			continue
		}
		significance := k.improvement(row, sample)
		if math.Abs(significance) >= 1 {
			list = append(list, change{Row: *row, span: r.spanOfChange(k, row, sample), significance: significance, ofPeriod: row})
		} else if worst := r.worstStep(k, row, sample); worst != nil {
			list = append(list, *worst)
		}
	}
	return list
}

// spanOfChange returns the step that accounts for the change of a row, such as the day of an outage. If there is no such step, the
// result has no start, because the change may have begun at any time, even before the period.
func (r *Report) spanOfChange(k *kpiByBot, row, sample *Row) timetext.TimeRange {
	lasting := timetext.TimeRange{To: r.Period.To}
	worst := r.worstStep(k, row, sample)
	if worst == nil {
		return lasting
	}
	rest, restSample := *row, *sample
	restSample.Value -= worst.cases
	rest.Value = (row.Value*sample.Value - worst.Value*worst.cases) / restSample.Value
	if k.improvement(&rest, &restSample) <= -1 {
		return lasting
	}
	return worst.span
}

// noChangeNote says that no bot has a significant change. The total of several bots can still have one,
// because its sample is larger.
func (r *Report) noChangeNote() string {
	for i := range r.Rows {
		if r.verdict(&r.Rows[i]) != "" {
			return "Only the totals of all bots changed significantly from the previous period. The change of each single bot could be chance."
		}
	}
	return "No rate or score of any bot changed significantly from the previous period."
}

// mostSignificant sorts the changes, and returns as many as the summary has room for.
func mostSignificant(all []change) changeGroup {
	slices.SortFunc(all, func(a, b change) int {
		return cmp.Or(cmp.Compare(math.Abs(b.significance), math.Abs(a.significance)), strings.Compare(a.describe(), b.describe()))
	})
	shown := all[:min(len(all), maxSummaryItems)]
	return changeGroup{shown, truncationNote("most significant changes", len(shown), len(all))}
}

// stepSignificance is the significance that a single step of a chart must reach. It corresponds to five
// standard deviations, because a report tests many steps and traffic differs from day to day.
const stepSignificance = 4

// worstStep finds a deterioration that is too short to show in the value of the whole period, such as an
// outage. It compares each step of the row's chart with the previous period, or with the earlier
// steps if there is no previous value. It returns nil if no step is significantly worse.
func (r *Report) worstStep(k *kpiByBot, row, sample *Row) (worst *change) {
	if len(row.ChartValues) < 2 || len(sample.ChartValues) != len(row.ChartValues) {
		return nil
	}
	lowest := float64(-stepSignificance)
	sum, total := 0.0, 0.0 // of the earlier steps
	for i, v := range row.ChartValues {
		n := sample.ChartValues[i]
		if math.IsNaN(v * n) {
			continue
		}
		step, stepSample := *row, *sample
		step.Value = v
		stepSample.Value = n
		if math.IsNaN(row.Previous) {
			step.Previous = sum / total
			stepSample.Previous = total
		}
		sum += v * n
		total += n
		if significance := k.improvement(&step, &stepSample); significance <= lowest {
			lowest = significance
			span := r.ChartSpans[i]
			worst = &change{Row: step, span: span, when: r.chartStep.describe(span.From), significance: significance, ofPeriod: row, cases: n}
		}
	}
	return worst
}
