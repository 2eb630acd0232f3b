package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// WhyCommand returns a shell command that looks for the cause of a change in a KPI, for the given bot, channel and time range.
// The start of the range can be zero. It returns "" if there is no such command.
type WhyCommand func(kpi string, of Pair, span timetext.TimeRange) string

// changeList lists the significant changes that have the same verdict.
type changeList struct {
	Title, Verdict, Note string
	Entries              []changeEntry
}

// changeEntry is a line of a changeList.
type changeEntry struct {
	Bot, Name, When string
	Value, Previous string
	Change          changeView
	URL             string // where the page has more about the change; may be empty
	Command         string // see WhyCommand
}

// changeLists returns the lists of the summary's changes.
func (b *pageBuilder) changeLists(s *summary) (lists []changeList) {
	const worseTitle = "What got worse"
	if s.noChangeNote != "" {
		return []changeList{{Title: "What got worse or better", Note: s.noChangeNote}}
	}
	if len(s.worse.changes) > 0 {
		lists = append(lists, b.changeList(worseTitle, "worse", s.worse))
	} else if len(s.better.changes) > 0 && s.better.note == "" && len(s.evaluators.changes) == 0 {
		lists = append(lists, changeList{Title: worseTitle, Note: "No rate or score got significantly worse."})
	}
	if len(s.better.changes) > 0 {
		lists = append(lists, b.changeList("What got better", "better", s.better))
	}
	if len(s.evaluators.changes) > 0 {
		lists = append(lists, b.changeList("Evaluation scores that changed", "", s.evaluators))
	}
	return lists
}

func (b *pageBuilder) changeList(title, verdict string, group changeGroup) changeList {
	list := changeList{Title: title, Verdict: verdict, Note: group.note}
	for i := range group.changes {
		c := &group.changes[i]
		entry := changeEntry{Bot: c.bot(), Name: c.subject(), When: c.when, Change: newChangeView(&c.Row, verdict)}
		entry.Value = FormatValue(c.Unit, c.Value)
		entry.Previous = FormatValue(c.Unit, c.Previous)
		switch verdict {
		case "worse":
			entry.URL = cmp.Or(b.urlOfChart(c), b.urlOfFigure(c))
			entry.Command = b.whyCommand(c)
		case "better":
			entry.URL = b.urlOfFigure(c)
		}
		list.Entries = append(list.Entries, entry)
	}
	if slices.ContainsFunc(list.Entries, func(e changeEntry) bool { return e.Command != "" }) {
		list.Note = strings.TrimSpace(list.Note + " To look for a cause, copy its command and run it while the events are still stored.")
	}
	return list
}

func (b *pageBuilder) whyCommand(c *change) string {
	if b.Why == nil {
		return ""
	}
	return b.Why(c.KPI, Pair{c.bot(), b.filter.Channel}, c.span)
}

// urlOfChart returns the address of the bot's chart of a KPI that got worse, or "" if there is nothing to draw.
func (b *pageBuilder) urlOfChart(c *change) string {
	switch {
	case b.chart(c.ofPeriod) == nil:
		return ""
	case b.controls != nil:
		return b.controls.urlOfBot(c.bot()) + "#" + chartAnchor(c.KPI)
	default:
		return "#" + b.chartID(c)
	}
}

// urlOfFigure returns the address of the bot's value of a KPI. It returns "" for a file with several bots, whose sections have
// only their totals.
func (b *pageBuilder) urlOfFigure(c *change) string {
	switch {
	case b.controls != nil:
		return b.controls.urlOfBot(c.bot()) + "#" + kpiAnchor(c.KPI)
	case len(b.bots) == 1 && b.rowsOf(c.KPI) != nil:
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
func (b *pageBuilder) changeCharts(changes []change, drawn []*chart) (list []*chart) {
	for i := range changes {
		c := &changes[i]
		id := b.chartID(c)
		trend := b.chart(c.ofPeriod)
		if trend == nil || slices.ContainsFunc(drawn, func(other *chart) bool { return other.ID == id }) {
			continue
		}
		trend.ID = id
		if len(b.bots) > 1 {
			trend.Title = c.bot() + ": " + c.KPI
		}
		list = append(list, trend)
	}
	return list
}
