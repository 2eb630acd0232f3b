package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
)

var (
	element = collectors.Clicks.Label("element")
	target  = collectors.Clicks.Label("target")

	elements = []labelStyle{{"quick_reply", "Quick reply button", primary}, {"link", "In-answer link", second}}
	targets  = []labelStyle{{"answer", "Answer", primary}, {"url", "URL", primary}, {"phone", "Phone number", primary},
		{"email", "Email", primary}, {"other", "Other", primary}}
)

const noClick = "No element.clicked events"

func clicksModule() module {
	return module{
		uid: "bot-clicks", title: "Clicks", fill: clicksBoard,
		description: "Shows how often users click links, quick reply buttons and other clickable elements.",
	}
}

func clicksBoard(b *board) {
	title := collectors.ClickTitle
	destination := collectors.ClickDestination
	b.filter(element, "Click type", collectors.Clicks)
	b.filter(title, "Button title", collectors.Clicks)
	b.filter(target, "Target", collectors.Clicks)
	b.filter(destination, "Destination", collectors.Clicks)

	table := b.table("Clickable elements", "Number of clicks on each button or link. \"Target\" is the type of destination, such as "+
		"another bot answer, a URL or a phone number.").
		key("Button title", title, append(freeFormColumn(), minWidth(130))...).
		key("Click type", element, filterable(), mapped(nameMapping(elements)), cellWidth(140)).
		column("Clicks", b.total(collectors.AllClicks, element, title, target, destination), bar(primary)...).
		key("Target", target, filterable(), mapped(nameMapping(targets)), cellWidth(120)).
		key("Destination", destination, append(freeFormColumn(), minWidth(160))...).
		sortBy("Clicks").noValue(noClick)
	b.row(rangeRow)
	b.line(7,
		b.barsFromTable("Clicks by type", "Number of clicks on quick reply buttons and on links in the bot's answers, in the selected "+
			"time range.", table, element, elements).
			withWidth(8).noValue(noClick),
		b.bars("Clicks over time", "Number of clicks on quick reply buttons and on links in the bot's answers.").
			partsOver(collectors.AllClicks, element, elements...).withComparison(collectors.AllClicks).noValue(noClick),
	)
	b.line(16, table)
}
