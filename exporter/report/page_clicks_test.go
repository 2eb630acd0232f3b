package report

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

func TestClicksAreRankedByTitleAcrossDestinations(t *testing.T) {
	var l chatLog
	for _, click := range [][2]string{{"Help", "/a"}, {"Help", "/a"}, {"Buy", "/b"}, {"Buy", "/c"}, {"Buy", "/d"}} {
		l.exchange(logStart, "shop", "a",
			event.Event{Kind: event.ElementClicked, Element: event.Link, Title: click[0], Target: event.TargetURL, Destination: click[1]})
	}
	page := l.report(t, charted).page(nil)
	assert.Contains(t, page.Overview.Highlights, htmlpage.Highlight{Name: "Most clicked button", Item: "Buy", Value: "3 clicks", Target: "clicks"})
	tables := page.Sections[slices.IndexFunc(page.Sections, func(s htmlpage.Section) bool { return s.ID == "clicks" })].Tables
	var ranking []string
	for _, row := range tables[0].Rows {
		for _, cell := range row.Cells {
			ranking = append(ranking, cell.Text)
		}
	}
	assert.Equal(t, []string{"Buy", "link", "3", "Help", "link", "2"}, ranking)
	assert.Len(t, tables[1].Rows, 4, "each destination keeps its row")
}
