package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// WhyCommand returns a shell command that looks for the cause of a change in a KPI, for the given bot, channel and time range.
// It returns "" if there is no such command.
type WhyCommand func(kpi string, of Pair, span timetext.TimeRange) string

// changeLists returns the lists of the summary's changes.
func (b *pageBuilder) changeLists(s *summary) (lists []htmlpage.ChangeList) {
	const worseTitle = "What got worse"
	if s.noChangeNote != "" {
		return []htmlpage.ChangeList{{Title: "What got worse or better", Note: s.noChangeNote, IsAllClear: true}}
	}
	if len(s.worse.changes) > 0 {
		lists = append(lists, b.changeList(worseTitle, "worse", s.worse))
	} else if len(s.better.changes) > 0 && len(s.evaluators.changes) == 0 {
		const note = "No rate, score or response time got significantly worse."
		lists = append(lists, htmlpage.ChangeList{Title: worseTitle, Note: strings.TrimSpace(note + " " + s.worse.note), IsAllClear: true})
	}
	if len(s.better.changes) > 0 {
		lists = append(lists, b.changeList("What got better", "better", s.better))
	}
	if len(s.evaluators.changes) > 0 {
		lists = append(lists, b.changeList("Evaluation scores that changed", "", s.evaluators))
	}
	if s.recoveryNote != "" {
		lists = append(lists, htmlpage.ChangeList{Title: "Back to usual", Note: s.recoveryNote})
	}
	return lists
}

func (b *pageBuilder) changeList(title, verdict string, group changeGroup) htmlpage.ChangeList {
	list := htmlpage.ChangeList{Title: title, Verdict: verdict, Note: group.note}
	for _, e := range b.ongoingFirst(group.changes) {
		v := b.incidentView(e, verdict)
		list.Incidents = append(list.Incidents, v)
		list.HasCommands = list.HasCommands || slices.ContainsFunc(v.Entries, func(c htmlpage.ChangeEntry) bool { return c.Command != "" })
	}
	return list
}

func (b *pageBuilder) changeEntry(c *change, verdict string) htmlpage.ChangeEntry {
	entry := htmlpage.ChangeEntry{Name: c.subject(), Change: htmlpage.Change{Text: c.change(), Verdict: verdict}}
	entry.Value = FormatValue(c.Unit, c.Value)
	entry.Previous = FormatValue(c.Unit, c.Previous)
	switch verdict {
	case "worse":
		entry.URL = cmp.Or(b.urlOfChart(c), b.urlOfFigure(c))
		entry.Command = b.whyCommand(c)
		entry.Location = b.locationEntry(c)
	case "better":
		entry.URL = b.urlOfFigure(c)
	}
	return entry
}

// locationEntry returns the line that says where a change happened, or nil if that is unknown.
func (b *pageBuilder) locationEntry(c *change) *htmlpage.Location {
	l := c.location
	if l == nil {
		return nil
	}
	return &htmlpage.Location{Name: truncateName(l.describe()), Measure: l.measure(), URL: b.urlOfLocation(c),
		Value: FormatValue(l.Unit, l.Value), Previous: FormatValue(l.Unit, l.Previous), Change: l.change()}
}

// urlOfLocation returns the address of a table's row, or of the page of a channel. A file has no such page.
func (b *pageBuilder) urlOfLocation(c *change) string {
	l := c.location
	table := slices.IndexFunc(b.Tables, func(t Table) bool { return t.Title == l.split.table })
	if table >= 0 {
		id := rowAnchor(l.split.table, l.labels)
		if !slices.Contains(b.Tables[table].rowIDs, id) { // the table is truncated, or the part has several rows
			id = anchor(b.Tables[table].Module)
		}
		if b.controls == nil {
			return "#" + id
		}
		return b.requestOf(c.bot(), c.steps).URL("") + "#" + id
	}
	if b.controls == nil || l.split.table != "" {
		return ""
	}
	request := b.requestOf(c.bot(), c.steps)
	request.Channel = l.labels
	return request.URL("") + "#" + chartAnchor(c.KPI)
}

// requestOf selects a bot and the steps of an incident, so that the rest of the period does not dilute the values.
func (b *pageBuilder) requestOf(bot string, steps stepRange) htmlpage.Controls {
	request := b.controls.Request
	request.Bot = bot
	span := b.timeline.spanOf(steps)
	switch {
	case steps.length() == b.timeline.steps: // The period stays as it was written, which can be relative.
	case clockSteps[b.timeline.step] == 0:
		request.SelectDays(span)
	default:
		request.From = span.From.Format(time.RFC3339)
		request.To = span.To.Format(time.RFC3339)
	}
	return request
}

func (b *pageBuilder) whyCommand(c *change) string {
	if b.Why == nil {
		return ""
	}
	return b.Why(c.KPI, Pair{c.bot(), b.filter.Channel}, b.timeline.spanOf(c.steps))
}

// urlOfChart returns the address of the bot's chart of a KPI that got worse, or "" if there is nothing to draw.
func (b *pageBuilder) urlOfChart(c *change) string {
	switch {
	case b.chart(&c.series.row) == nil:
		return ""
	case b.controls != nil:
		return b.controls.URLOfBot(c.bot()) + "#" + chartAnchor(c.KPI)
	default:
		return "#" + b.chartID(c)
	}
}

// urlOfFigure returns the address of the bot's value of a KPI. It returns "" for a file with several bots, whose sections have
// only their totals.
func (b *pageBuilder) urlOfFigure(c *change) string {
	isTotal := len(b.bots) == 1 || c.bot() == allBots
	switch {
	case b.controls != nil:
		return b.controls.URLOfBot(c.bot()) + "#" + kpiAnchor(c.KPI)
	case isTotal && b.rowsOf(c.KPI) != nil:
		return "#" + kpiAnchor(c.KPI)
	default:
		return ""
	}
}

func chartAnchor(kpi string) string { return "chart-" + anchor(kpi) }

// chartID returns the element ID of the bot's chart of a KPI. It tells bots apart by number, because different names can have the
// same anchor.
func (b *pageBuilder) chartID(c *change) string {
	if len(b.bots) == 1 {
		return chartAnchor(c.KPI)
	}
	return chartAnchor(c.KPI) + "-" + strconv.Itoa(slices.Index(b.bots, c.bot())+1)
}

// changeCharts returns the bots' charts of the changes, except those with the same ID as a chart in drawn.
func (b *pageBuilder) changeCharts(episodes []episode, drawn []*htmlpage.Chart) (list []*htmlpage.Chart) {
	var changes []*change
	for _, e := range episodes {
		changes = append(changes, e.changes...)
	}
	for _, c := range changes {
		id := b.chartID(c)
		trend := b.chart(&c.series.row)
		if trend == nil || slices.ContainsFunc(drawn, func(other *htmlpage.Chart) bool { return other.ID == id }) {
			continue
		}
		trend.ID = id
		if len(b.bots) > 1 {
			trend.Title = c.botName() + ": " + c.KPI
		}
		list = append(list, trend)
	}
	return list
}
