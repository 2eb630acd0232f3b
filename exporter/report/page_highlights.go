package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// outlierHighlights returns the worst row of each table that has outliers.
func (b *pageBuilder) outlierHighlights() (list []htmlpage.Highlight) {
	for i := range b.Tables {
		t := &b.Tables[i]
		if len(t.Outliers) == 0 {
			continue
		}
		o := t.Outliers[0]
		list = append(list, htmlpage.Highlight{Name: "Worst " + strings.ToLower(t.Columns[0].Name), Item: truncateName(t.Rows[o.Row][0].Text),
			Value: t.Rows[o.Row][o.Column].Text + " " + strings.ToLower(t.Columns[o.Column].Name), Target: anchor(t.Module), Worse: true})
	}
	return list
}

// highlights returns the busiest hour and the largest items of the lists that readers ask about most.
func (b *pageBuilder) highlights() []htmlpage.Highlight {
	if len(b.By) > 0 {
		return nil
	}
	list := []htmlpage.Highlight{
		b.largestItem("Top device", b.rowsOf(collectors.UsersByDevice.Name), "user", "users"),
		b.largestItem("Top browser", b.rowsOf(collectors.UsersByBrowser.Name), "user", "users"),
		b.busiestHour(),
		b.largestItem("Top topic", b.rowsOf("Chats by topic"), "chat", "chats"), // spelled out, because the topics module is optional
		b.largestItem("Most clicked button", b.clickedTitles(), "click", "clicks"),
		b.largestItem("Agent with most thumbs down", b.rowsOf(collectors.DislikesByAgent.Name), "thumb down", "thumbs down"),
	}
	return slices.DeleteFunc(list, func(h htmlpage.Highlight) bool { return h.Item == "" })
}

// clickedTitles returns the clicks on each title as a list.
func (b *pageBuilder) clickedTitles() (rows []Row) {
	for i := range b.Tables {
		if t := &b.Tables[i]; t.Title == collectors.ClickRanking.Title {
			for _, cells := range t.Rows {
				rows = append(rows, Row{Module: t.Module, Item: cells[0].Text, Unit: collectors.UnitCount, Value: cells[len(cells)-1].Value})
			}
		}
	}
	return rows
}

const tiedSuffix = " (tied)"

// busiestHour returns the same hour as the heatmap, or the zero value if there are no messages.
func (b *pageBuilder) busiestHour() htmlpage.Highlight {
	rows := b.rowsOf(collectors.MessagesByHour.Name)
	if rows == nil || b.traffic == nil {
		return htmlpage.Highlight{}
	}
	hour, most := b.traffic.busiestHour()
	h := htmlpage.Highlight{Name: "Busiest hour", Item: fmt.Sprintf("%02d:00", hour), Value: most.describe(), Target: anchor(rows[0].Module)}
	for later := hour + 1; later < 24; later++ {
		if b.traffic.ofHour(later).messages == most.messages {
			h.Item += tiedSuffix
			break
		}
	}
	return h
}

// largestItem returns the largest item of a KPI that is a list, or the zero value if the list is empty. The last two arguments are the
// singular and the plural of what the KPI counts.
func (b *pageBuilder) largestItem(name string, rows []Row, one, many string) htmlpage.Highlight {
	if len(rows) == 0 || b.isEmptyModule(rows[0].Module) {
		return htmlpage.Highlight{}
	}
	top := slices.MaxFunc(rows, func(x, y Row) int { return cmp.Compare(x.Value, y.Value) })
	neverReported := len(rows) == 1 && top.Item == "unknown" // as with a bot that sends no device
	if top.Item == "" || neverReported || !(top.Value > 0) {
		return htmlpage.Highlight{}
	}
	unit := many
	if top.Value == 1 {
		unit = one
	}
	h := htmlpage.Highlight{Name: name, Item: top.Item, Value: FormatValue(top.Unit, top.Value) + " " + unit, Target: anchor(top.Module)}
	if slices.ContainsFunc(rows, func(row Row) bool { return row.Value == top.Value && row.Item != top.Item }) {
		h.Item += tiedSuffix
	}
	return h
}
