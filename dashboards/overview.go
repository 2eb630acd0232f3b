package dashboards

import (
	"slices"
	"strings"
)

const overviewUID = "bot-overview"

func overviewModule() module {
	return module{
		uid: overviewUID, title: "Bot overview", fill: overviewBoard,
		description: "Shows the main KPIs and their trends, the firing alerts, the current status of each bot and " +
			"channel, and the alert history. Click a KPI to open the dashboard with its details.",
	}
}

// overviewBoard shows the KPIs, the firing alerts and two trends on the first screen of a laptop,
// which is 16 grid lines high. KPIs that do not fit in the first line follow below the trends.
func overviewBoard(b *board) {
	const maxNumbers = 6
	b.Classic.Refresh = new("5m")
	b.trendResolution = "10m" // the overview usually reads all bots, and often stays open
	h := b.allHeadlines()
	first := min(len(h.numbers), maxNumbers)
	b.line(tileHeight, h.numbers[:first]...)
	b.statusLine()
	for pair := range slices.Chunk(slices.Concat(h.trends, h.numbers[first:]), 2) {
		b.line(chartHeight, pair...)
	}
	b.line(9, b.botTable())
	b.collapsedRow("Alert history")
	b.line(8, b.alertHistory())
}

// allHeadlines collects the headline panels of all modules and links them to their dashboards.
func (b *board) allHeadlines() (all headlines) {
	var panels, later []*panel
	for _, m := range modules() {
		if m.headlines == nil {
			continue
		}
		h := m.headlines(b)
		for _, p := range panels {
			if h.explains != "" && strings.HasPrefix(*p.Title, h.explains) {
				p.link(m.title, m.uid)
			}
		}
		for _, p := range slices.Concat(h.numbers, h.trends) {
			panels = append(panels, p.link(m.title, m.uid))
		}
		all.numbers = append(all.numbers, h.numbers...)
		if h.leads {
			all.trends = append(all.trends, h.trends...)
		} else {
			later = append(later, h.trends...)
		}
	}
	all.trends = append(all.trends, later...)
	return all
}
