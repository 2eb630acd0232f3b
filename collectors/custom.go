package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the custom module, which counts business events defined by the bot's author.
var (
	CustomKey    = metric.FreeFormLabel("event", MaxNames, metric.PerExporter)
	CustomEvents = metric.Counter("bot_custom_events_total",
		"Number of custom events, by event name.",
		CustomKey)
)

// KPIs of custom events.
var (
	AllCustomEvents = Number("Custom events",
		"Number of business events that the bot reported with the event type \"custom\".",
		All(CustomEvents))
	EventsByKey = AllCustomEvents.groupBy("Custom events by name", CustomKey)
)

func newCustom(d deps) *Module {
	limit := metric.NewLabelLimit("admitted", d.cfg.MaxCustom, CustomKey)
	events := metric.NewFreeFormCounterVec(CustomEvents, d.pairs, d.overflow, limit)
	return &Module{
		Name: "custom", Title: "Custom events",
		families: []metric.Family{events},
		kinds:    []event.Kind{event.Custom},
		count: func(f *session.Fact) {
			if f.Kind == event.Custom {
				events.Inc(f.Pair, f.Clock, f.Key)
			}
		},
		Signals:   []Signal{signal("custom events", All(CustomEvents)).from(event.Custom)},
		KPIs:      []KPI{AllCustomEvents, EventsByKey},
		Releases:  All(CustomEvents).Is(CustomKey.Name, ReleaseEvent),
		Headlines: []KPI{AllCustomEvents, EventsByKey},
	}
}
