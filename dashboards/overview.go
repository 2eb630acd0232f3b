package dashboards

import "slices"

const overviewUID = "bot-overview"

func overviewModule() module {
	return module{
		uid: overviewUID, title: "Assistant overview", fill: overviewBoard,
		description: "Whether all is well: a line for each assistant and channel, the worst first. Below are the alerts of the time range, and " +
			"headline numbers beside those of an earlier time. Click a number to open its module.",
	}
}

// overviewBoard shows the current status, followed by the headline panels of all modules.
func overviewBoard(b *board) {
	var numbers, trends []*panel
	for _, m := range modules() {
		if m.headlines == nil {
			continue
		}
		h := m.headlines(b)
		for _, p := range slices.Concat(h.numbers, h.trends) {
			p.link(m.title, m.uid)
		}
		numbers, trends = append(numbers, h.numbers...), append(trends, h.trends...)
	}
	b.row("Is all well?")
	b.place(b.alertList("Firing now").withWidth(18), 0, b.y, 7)
	b.place(b.alertCount().withWidth(6), 18, b.y, 3)
	b.place(b.dataAge().link("Exporter health", healthUID).withWidth(6), 18, b.y+3, 4)
	b.y += 7
	b.line(10, b.botTable())
	b.row("In the selected time range")
	b.grid(4, 6, numbers...)
	b.line(8, append(trends, b.alertHistory().withWidth(12))...)
}
