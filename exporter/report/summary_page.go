package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// block is a section of the summary page. It has a table, a note or both.
type block struct {
	Title, Note string
	Columns     []string // the first column holds the row names
	Lines       [][]string
}

// kpiByBot holds the rows of one KPI grouped by bot, regardless of how the report itself is
// grouped.
type kpiByBot struct {
	collectors.KPI
	rows []Row
}

// summaryKPIs returns the KPIs that the summary page needs. Each KPI whose changes can be tested
// for statistical significance is followed in the list by an extra KPI that holds its sample size.
func summaryKPIs(catalog []*collectors.Module, v ChatValue) *collectors.Module {
	m := &collectors.Module{}
	for _, from := range catalog {
		for i := range from.KPIs {
			k := &from.KPIs[i]
			if k.Primary || isTested(k) || k.Name == collectors.FirstTimeUsers.Name { // see countAllUsers
				m.KPIs = append(m.KPIs, *k)
			}
			if isTested(k) {
				cases := collectors.Number(k.Name, "", k.Denominator)
				cases.GroupBy, cases.NoDirection = k.GroupBy, k.NoDirection
				m.KPIs = append(m.KPIs, cases)
			}
		}
	}
	if v.Amount > 0 {
		m.KPIs = append(m.KPIs, collectors.ChatsWithoutRecontact, collectors.UnpricedCalls)
	}
	return m
}

// isTested reports whether the summary tests the KPI's changes for significance. The only list that it
// tests is the list of evaluators, whose scores have no meaningful total.
func isTested(k *collectors.KPI) bool { return k.Testable() && hasChartValues(k) }

// botRows returns the per-bot rows of each KPI in the summary query.
func (m *builder) botRows() (list []kpiByBot) {
	m.groups = m.findGroups()
	for kpi, k := range m.query.KPIs { //nolint:gocritic // a few copies
		first := len(m.Rows)
		m.addKPI("", kpi)
		list = append(list, kpiByBot{k, m.Rows[first:]})
	}
	return list
}

// Layout limits that keep the summary on one sheet of A4 or Letter paper.
const (
	linesPerPage    = 44 // lines available below the title
	headingLines    = 4  // lines used by a block's heading and note
	maxSummaryItems = 8  // maximum number of changes, and of alerts, so that the table of bots still fits
	minBotLines     = 3  // lines that the table of bots gets even if the other sections fill the page
)

// summary returns the sections of the summary page: significant changes, alerts, the main KPIs of
// each bot, and the money saved.
func (r *Report) summary() []block {
	if r.perBot == nil {
		return nil
	}
	list := r.significantChanges()
	if r.result.RulesEvaluated {
		list = append(list, r.alerts())
	}
	at := len(list)
	if r.value.Amount > 0 {
		list = append(list, r.moneySaved())
	}
	if r.emptyModules != nil {
		list = append(list, r.missingData())
	}
	linesLeft := linesPerPage - headingLines
	for _, b := range list {
		linesLeft -= len(b.Lines) + headingLines
	}
	return slices.Insert(list, at, r.botTable(max(linesLeft, minBotLines)))
}

// significantChanges returns the statistically significant changes in the bots' ratios and scores,
// with the most significant first.
func (r *Report) significantChanges() (list []block) {
	scores := map[*Row]float64{} // significance of each row's change; positive for an improvement
	for i := range r.perBot {
		k := &r.perBot[i]
		if !isTested(&k.KPI) || k.NoDirection {
			continue
		}
		for n := range k.rows {
			row, cases := &k.rows[n], &r.perBot[i+1].rows[n]
			score := k.Significance(row.Value, row.Previous, cases.Value, cases.Previous)
			if !k.LowIsBad {
				score = -score
			}
			if math.Abs(score) >= 1 {
				scores[row] = score
			}
			if worst, drop := r.worstStep(&k.KPI, row, cases); worst != nil && !(score <= -1) {
				scores[worst] = drop
			}
		}
	}
	rows := mostSignificant(scores)
	for _, title := range []string{"Significantly worse", "Significantly better"} {
		b := block{Title: title, Columns: comparisonColumns}
		for _, row := range rows {
			if scores[row] > 0 == (title == "Significantly better") {
				b.Lines = append(b.Lines, changeLine(row))
			}
		}
		if b.Lines != nil {
			list = append(list, b)
		}
	}
	if len(list) > 0 {
		list[len(list)-1].Note = truncationNote("most significant changes", len(rows), len(scores))
	}
	if evaluators := r.evaluatorChanges(); evaluators.Lines != nil {
		list = append(list, evaluators)
	}
	if _, missing := r.comparisonGap(); len(list) == 0 && !missing {
		list = []block{{Title: "Significant changes", Note: r.noChangeNote()}}
	}
	return list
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

// mostSignificant returns the rows that the summary has room for, with the most significant change first.
func mostSignificant(scores map[*Row]float64) []*Row {
	rows := slices.SortedFunc(maps.Keys(scores), func(a, b *Row) int {
		return cmp.Or(cmp.Compare(math.Abs(scores[b]), math.Abs(scores[a])), strings.Compare(a.Group[0]+a.KPI, b.Group[0]+b.KPI))
	})
	return rows[:min(len(rows), maxSummaryItems)]
}

// changeLine returns the cells that show the change of a bot's row under comparisonColumns.
func changeLine(row *Row) []string {
	return []string{row.Group[0] + ": " + row.KPI, FormatValue(row.Unit, row.Value), FormatValue(row.Unit, row.Previous), row.change()}
}

// stepSignificance is the significance that a single step of a chart must reach. It corresponds to five
// standard deviations, because a report tests many steps and traffic differs from day to day.
const stepSignificance = 4

// worstStep finds a deterioration that is too short to show in the value of the whole period, such as an
// outage. It compares each step of the row's chart with the previous period, or with the earlier
// steps if there is no previous value. cases holds the sample sizes. The results are a row for the worst step and
// its significance, which is negative. The row is nil if no step is significantly worse. For a KPI without
// a direction, the worst step is the step with the most significant change.
func (r *Report) worstStep(k *collectors.KPI, row, cases *Row) (worst *Row, significance float64) {
	if len(row.ChartValues) < 2 || len(cases.ChartValues) != len(row.ChartValues) {
		return nil, 0
	}
	significance = -stepSignificance
	sum, total := 0.0, 0.0 // of the earlier steps
	for i, v := range row.ChartValues {
		n, before, casesBefore := cases.ChartValues[i], row.Previous, cases.Previous
		if math.IsNaN(v * n) {
			continue
		}
		if math.IsNaN(before) {
			before, casesBefore = sum/total, total
		}
		sum, total = sum+v*n, total+n
		score := k.Significance(v, before, n, casesBefore)
		if k.NoDirection {
			score = -math.Abs(score)
		} else if !k.LowIsBad {
			score = -score
		}
		if score <= significance {
			name := row.KPI + " " + r.chartStep.describe(r.ChartSpans[i].From)
			worst, significance = &Row{KPI: name, Unit: row.Unit, Group: row.Group, Value: v, Previous: before}, score
		}
	}
	return worst, significance
}

var comparisonColumns = []string{"", "value", "previous", "change"}

// columns returns the cells to show of a value, its previous value and its change. It omits the last
// two if the report has nothing to compare with.
func (r *Report) columns(value, previous, change string) []string {
	if r.startsWithFile() {
		return []string{value}
	}
	return []string{value, previous, change}
}

// Alert summarizes how often and for how long an alert fired. Bot is empty if the alert is not
// specific to a bot.
type Alert struct {
	Name, Bot      string
	Times, Seconds float64
}

// alertID identifies an Alert.
type alertID struct{ name, bot string }

// alertTitles overrides the display names of some alerts. The names of all other alerts are split
// into words with wordBoundary, so that BotCSATLow becomes "CSAT Low".
var (
	alertTitles  = map[string]string{"BotSilent": "Not Responding", "BotCountedAnew": "Exporter State Lost"}
	wordBoundary = regexp.MustCompile(`([a-z])([A-Z])|([A-Z])([A-Z][a-z])`)
)

// alerts returns the section of the summary page that lists the alerts that fired, longest first.
func (r *Report) alerts() block {
	b := block{Title: "Alerts", Columns: []string{"", "times fired", "total duration"}}
	if len(r.result.firing) > 0 {
		b.Columns = append(b.Columns, "started")
	}
	for _, a := range r.result.Alerts[:min(len(r.result.Alerts), maxSummaryItems)] {
		name := cmp.Or(alertTitles[a.Name], wordBoundary.ReplaceAllString(strings.TrimPrefix(a.Name, "Bot"), "$1$3 $2$4"))
		if a.Bot != "" {
			name = a.Bot + ": " + name
		}
		// Show at least 1 occurrence. An alert that was already firing when the period began has a
		// count of 0.
		line := []string{name, formatInteger(max(1, a.Times)), model.Duration(a.Seconds * float64(time.Second)).String()}
		if len(r.result.firing) > 0 {
			line = append(line, startTimes(r.result.firing[alertID{a.Name, a.Bot}]))
		}
		b.Lines = append(b.Lines, line)
	}
	if b.Note = truncationNote("longest-firing alerts", len(b.Lines), len(r.result.Alerts)); b.Lines == nil {
		b.Note = "No alerts fired in this period."
	}
	if r.filter.Channel != "" && b.Lines != nil {
		b.Note = strings.TrimSpace(b.Note + " The alerts of a bot cover all of its channels.")
	}
	return b
}

// startTimes lists when the first few of the spans start.
func startTimes(spans []TimeRange) string {
	const maxTimes = 3
	var list []string
	for _, s := range spans[:min(len(spans), maxTimes)] {
		list = append(list, s.From.Format("2 Jan 15:04"))
	}
	if len(spans) > maxTimes {
		list = append(list, "…")
	}
	return cmp.Or(strings.Join(list, ", "), None)
}

// botTable returns the section of the summary page that shows the most important KPIs of each bot.
// It lists at most maxLines bots, busiest first.
func (r *Report) botTable(maxLines int) block {
	b := block{Title: "Bots", Columns: []string{""}}
	size, lines := map[string]float64{}, map[string][]string{}
	for i := range r.perBot {
		k := &r.perBot[i]
		name, primary := k.Name, k.Primary
		if len(k.rows) > 0 {
			name, primary = k.rows[0].KPI, k.rows[0].primary
		}
		if !primary {
			continue
		}
		name, _, _ = strings.Cut(name, " by ")
		b.Columns = append(b.Columns, name)
		cells := map[string][]string{}
		for n := range k.rows {
			if row := &k.rows[n]; !math.IsNaN(row.Value) {
				cells[row.Group[0]] = append(cells[row.Group[0]], strings.TrimSpace(FormatValue(row.Unit, row.Value)+" "+row.Item))
				size[row.Group[0]] += row.Value // rank bots by the sum of their KPIs, which user and chat counts dominate
			}
		}
		for _, bot := range r.bots {
			lines[bot] = append(lines[bot], cmp.Or(strings.Join(cells[bot], ", "), None))
		}
	}
	bots := slices.SortedStableFunc(slices.Values(r.bots), func(a, b string) int { return cmp.Compare(size[b], size[a]) })
	for _, bot := range bots[:min(len(bots), maxLines)] {
		b.Lines = append(b.Lines, append([]string{bot}, lines[bot]...))
	}
	b.Note = strings.TrimSpace(truncationNote("busiest bots", len(b.Lines), len(bots)) + " " + r.containmentNote())
	return b
}

// truncationNote returns a note that a list was truncated, or "" if all items are shown.
func truncationNote(which string, shown, all int) string {
	if shown == all {
		return ""
	}
	return fmt.Sprintf("Showing the %d %s out of %d.", shown, which, all)
}
