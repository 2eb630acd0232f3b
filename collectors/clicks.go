package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the clicks module, which tracks clicks on quick replies and links.
var (
	ClickTitle       = metric.FreeFormLabel("title", MaxNames, metric.PerBotAndChannel)
	ClickDestination = metric.FreeFormLabel("destination", MaxNames, metric.PerBotAndChannel+", besides the first of each title")
	Clicks           = metric.Counter("bot_clicks_total",
		"Number of clicks on quick replies and links.",
		metric.EnumLabel[event.Element]("element"), ClickTitle, metric.EnumLabel[event.Target]("target"), ClickDestination)
)

// KPIs of clicks.
var (
	AllClicks = Number("Clicks",
		"Number of clicks on quick reply buttons and links.",
		All(Clicks))
	ClicksByElement = AllClicks.groupBy("Clicks by title, type, target and destination",
		ClickTitle, Clicks.Label("element"), Clicks.Label("target"), ClickDestination)
)

// ClickRanking adds up the destinations of each title.
var ClickRanking = breakdown("Most clicked titles", "", Dimension{"Title", ClickTitle}, Dimension{"Type", Clicks.Label("element")}).
	column("Clicks", AllClicks)

var clickTable = breakdown("Buttons and links", "",
	Dimension{"Title", ClickTitle}, Dimension{"Type", Clicks.Label("element")}, Dimension{"Target", Clicks.Label("target")},
	Dimension{"Destination", ClickDestination}).
	listedColumn("Clicks", ClicksByElement)

func newClicks(d deps) *Module {
	limit := metric.NewLabelLimit("admitted", d.cfg.MaxClicks, ClickTitle, ClickDestination).Grouped()
	clicks := metric.NewFreeFormCounterVec(Clicks, d.pairs, d.overflow, limit)
	return &Module{
		Name: "clicks", Title: "Clicks",
		families: []metric.Family{clicks},
		kinds:    []event.Kind{event.ElementClicked},
		count: func(f *session.Fact) {
			if f.Kind == event.ElementClicked {
				clicks.Inc(f.Pair, f.Clock, f.Element.String(), f.Title, f.Target.String(), event.SanitizeDestination(f.Destination))
			}
		},
		Signals:    []Signal{signal("clicks", All(Clicks)).from(event.ElementClicked)},
		KPIs:       []KPI{AllClicks, ClicksByElement},
		Breakdowns: []Breakdown{ClickRanking, clickTable},
		Headlines:  []KPI{AllClicks, AllClicks.groupBy("Clicks by title", ClickTitle)},
	}
}
