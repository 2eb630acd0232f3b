package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// summary is the content of the first page of a report, which the text table and the HTML page both show.
type summary struct {
	findings
	tables []Table // the alerts, the bots, the money saved and the missing data; each has rows, a note or both
}

// kpiByBot holds the rows of one KPI grouped by bot, regardless of how the report itself is
// grouped.
type kpiByBot struct {
	collectors.KPI
	rows    []Row
	index   int               // the position of the KPI in the summary query
	samples map[sampleID]*Row // the sample sizes; nil unless the tests need them
}

type sampleID struct{ bot, item string }

// summaryKPIs returns the KPIs that the summary page needs. Each quotient whose changes are tested
// for statistical significance is followed in the list by an extra KPI that holds its sample size.
func summaryKPIs(catalog []*collectors.Module, v ChatValue) *collectors.Module {
	m := &collectors.Module{}
	for _, from := range catalog {
		for i := range from.KPIs {
			k := &from.KPIs[i]
			if k.Primary || isTested(k) {
				m.KPIs = append(m.KPIs, *k)
			}
			if isTested(k) && hasSampleSize(k) {
				m.KPIs = append(m.KPIs, sampleSizeOf(k))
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
func isTested(k *collectors.KPI) bool {
	isTestable := k.Testable() || k.MinChange > 0 || k.Name == collectors.Chats.Name
	return isTestable && hasChartValues(k)
}

func hasSampleSize(k *collectors.KPI) bool { return len(k.Denominator.Series) > 0 }

// sampleSizeOf returns a KPI that counts the denominator of k.
func sampleSizeOf(k *collectors.KPI) collectors.KPI {
	cases := collectors.Number(k.Name, "", k.Denominator)
	cases.Requires = k.RequiredPerBot()
	cases.GroupBy = k.GroupBy
	cases.NoDirection = k.NoDirection
	return cases
}

func indexSamples(rows []Row) map[sampleID]*Row {
	samples := map[sampleID]*Row{}
	for i := range rows {
		samples[sampleID{rows[i].Group[0], rows[i].Item}] = &rows[i]
	}
	return samples
}

// botRows returns the per-bot rows of each KPI in the summary query.
func (b *builder) botRows() (list []kpiByBot) {
	b.groups = b.findGroups()
	b.sampleSizes = map[int]int{}
	for kpi := 0; kpi < len(b.query.KPIs); kpi++ {
		k := kpiByBot{KPI: b.query.KPIs[kpi], index: kpi}
		if isTested(&k.KPI) {
			if hasSampleSize(&k.KPI) { // A count is its own sample size.
				kpi++ // see summaryKPIs
				b.sampleSizes[k.index] = kpi
			}
			k.samples = indexSamples(b.shownRows("", kpi))
		}
		k.rows = b.shownRows("", k.index)
		if k.Name == collectors.RunawayList.Name { // A count is its own sample size.
			k.samples = indexSamples(k.rows)
		}
		list = append(list, k)
	}
	return list
}

// Layout limits that keep the summary on one sheet of A4 or Letter paper.
const (
	linesPerPage    = 44 // lines available below the title
	headingLines    = 4  // lines used by a section's heading and note
	maxSummaryItems = 8  // maximum number of changes, and of alerts, so that the table of bots still fits
	minBotLines     = 3  // lines that the table of bots gets even if the other sections fill the page
)

// summary returns the significant changes, the alerts, the main KPIs of each bot, and the money saved.
func (r *Report) summary() summary {
	if r.perBot == nil {
		return summary{}
	}
	s := summary{findings: r.findings}
	if r.result.RulesEvaluated {
		s.tables = append(s.tables, r.alerts())
	}
	at := len(s.tables)
	if r.value.Amount > 0 {
		s.tables = append(s.tables, r.moneySaved())
	}
	if r.emptyModules != nil {
		s.tables = append(s.tables, r.missingData())
	}
	linesLeft := linesPerPage - headingLines
	sections := s.asTables()
	for i := range sections {
		linesLeft -= len(sections[i].Rows) + headingLines
	}
	s.tables = slices.Insert(s.tables, at, r.botTable(max(linesLeft, minBotLines)))
	return s
}

// botTable returns the section of the summary page that shows the most important KPIs of each bot.
// It lists at most maxLines bots, busiest first.
func (r *Report) botTable(maxLines int) Table {
	t := Table{Title: "Bots", Columns: []TableColumn{{Name: "Name", IsText: true}}, ofBots: true}
	size := map[string]float64{}
	lines := map[string][]Cell{}
	for i := range r.perBot {
		k := &r.perBot[i]
		name := k.Name
		if len(k.rows) > 0 {
			name = k.rows[0].KPI
		}
		if !k.Primary || r.omitsMainKPI(&k.KPI) {
			continue
		}
		t.Columns = append(t.Columns, TableColumn{Name: botColumnName(name)})
		known := map[string][]*Row{}
		for n := range k.rows {
			if row := &k.rows[n]; !math.IsNaN(row.Value) {
				known[row.Group[0]] = append(known[row.Group[0]], row)
				size[row.Group[0]] += row.Value // rank bots by the sum of their KPIs, which user and chat counts dominate
			}
		}
		for _, bot := range r.bots {
			lines[bot] = append(lines[bot], botCell(known[bot]))
		}
	}
	bots := slices.SortedStableFunc(slices.Values(r.bots), func(a, b string) int { return cmp.Compare(size[b], size[a]) })
	bots = slices.DeleteFunc(bots, func(bot string) bool { return len(r.bots) > 1 && r.hasNoData(bot) })
	for _, bot := range bots[:min(len(bots), maxLines)] {
		t.Rows = append(t.Rows, append([]Cell{textCell(bot)}, lines[bot]...))
	}
	t.Note = strings.TrimSpace(truncationNote("busiest bots", len(t.Rows), len(bots)) + " " + r.containmentNote())
	t.changes = r.botChanges(&t)
	return t
}

// hasNoData reports whether a bot has counted nothing in either period, as when it was added later.
func (r *Report) hasNoData(bot string) bool {
	hasCounted := func(row *Row) bool { return row != nil && row.Group[0] == bot && (row.Value > 0 || row.Previous > 0) }
	return !slices.ContainsFunc(r.perBot, func(k kpiByBot) bool {
		return hasCounted(k.samples[sampleID{bot: bot}]) || slices.ContainsFunc(k.rows, func(row Row) bool { return hasCounted(&row) })
	})
}

func botColumnName(kpi string) string {
	name, _, _ := strings.Cut(kpi, " by ")
	return name
}

// botCell returns the cell for a bot's values of one KPI, such as its costs in each currency. The first value is the sort key.
func botCell(rows []*Row) Cell {
	if len(rows) == 0 {
		return textCell(None)
	}
	var texts []string
	for _, row := range rows {
		texts = append(texts, strings.TrimSpace(FormatValue(row.Unit, row.Value)+" "+row.Item))
	}
	return Cell{strings.Join(texts, ", "), rows[0].Value}
}

// truncationNote returns a note that a list was truncated, or "" if all items are shown.
func truncationNote(which string, shown, all int) string {
	if shown == all {
		return ""
	}
	return fmt.Sprintf("Showing the %d %s out of %d.", shown, which, all)
}
