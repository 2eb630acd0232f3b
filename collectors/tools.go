package collectors

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the tools module, which tracks calls to tools, APIs and knowledge bases, including
// their errors and duration.
var (
	ToolCalls = metric.Counter("bot_tool_calls_total",
		"Number of tool calls. The error label is empty for successful calls.",
		Tool, Error)
	ToolDuration = metric.Histogram("bot_tool_duration_seconds",
		"Duration of tool calls.",
		callBuckets, Tool)
)

// KPIs of tools.
var (
	ToolCallCount = Number("Tool calls",
		"Number of times that AI agents called a tool, an API or a knowledge base.",
		All(ToolCalls))
	ToolErrorRate = Ratio("Tool error rate",
		"Percentage of tool calls that failed with an error.",
		Failed(ToolCalls), All(ToolCalls)).formerly("Failed tool calls").missingIsZero().perChat(toolErrorTally, toolCallTally)
)

// ToolErrorBaseline observes the calls to each tool.
var ToolErrorBaseline = &Baseline{
	Spec: baseline.Spec{
		Name: "tool_errors", Scale: baseline.Rate, Tests: onlyWorse, Margin: 0.08, Repeats: true, DoubtsBadStart: true, MayRetire: true,
		Threshold: baseline.Threshold{Value: 0.2, Window: time.Hour},
	},
	Alerts: []string{"BotToolErrorsHigh"}, rank: 7,
	Per: []metric.Label{Tool}, Measures: []Measure{{Title: "Tool error rate", KPI: ToolErrorRate}},
	kinds: []event.Kind{event.ToolCalled},
}

// The numerators and denominators of the KPIs for a single chat.
var (
	toolCallTally  = kindTally("tool_calls", event.ToolCalled)
	toolErrorTally = EventTally("failed_tool_calls", func(f *session.Fact) bool { return f.Kind == event.ToolCalled && f.Error != "" })
)

var toolTable = breakdown("Tools", "", Dimension{"Tool", Tool}).
	column("Calls", ToolCallCount).
	column("Errors", countOf(Failed(ToolCalls))).
	column("Error rate", ToolErrorRate).
	column("Average duration", Mean("", "", UnitSeconds, All(ToolDuration))).
	downloads("chats=active&tool="). // A call counts when it happens, and not when its chat closes.
	splits(ToolErrorRate.Name, ToolErrorRate)

func newTools(d deps) *Module {
	names := metric.NewLabelLimit("admitted", d.cfg.MaxTools, Tool)
	errors := metric.NewLabelLimit("errors", d.cfg.MaxErrors, Error)
	calls := metric.NewFreeFormCounterVec(ToolCalls, d.pairs, d.overflow, names, errors)
	duration := metric.NewFreeFormHistogramVec(ToolDuration, d.pairs, d.overflow, names)
	return &Module{
		Name: "tools", Title: "Tools",
		families:  []metric.Family{calls, duration},
		kinds:     []event.Kind{event.ToolCalled},
		itemLimit: names,
		count: func(f *session.Fact) {
			if f.Kind != event.ToolCalled {
				return
			}
			calls.Inc(f.Pair, f.Clock, f.Tool, f.Error)
			if f.HasDuration {
				duration.ObserveNanos(f.Pair, f.Clock, int64(f.Duration), f.Tool)
			}
		},
		Signals:    []Signal{signal("tool calls", All(ToolCalls), ToolDuration).from(event.ToolCalled)},
		KPIs:       []KPI{ToolCallCount, ToolErrorRate},
		Baselines:  []*Baseline{ToolErrorBaseline},
		Breakdowns: []Breakdown{toolTable},
		Headlines:  []KPI{ToolCallCount, ToolErrorRate, ToolCallCount.groupBy("Tool calls by tool", Tool).formerly("Calls by tool")},
	}
}
