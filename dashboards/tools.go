package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// toolsModule has no dashboard of its own. Agents use tools together with LLMs, so its panels
// appear on the LLM dashboard.
func toolsModule() module {
	const noToolCall = "No tool.called events"
	const unfiltered = " Tool calls have no provider or model, so those two filters do not apply."
	return module{sharedPanels: map[string]func(*board) []*panel{"bot-llm": func(b *board) []*panel {
		failed := b.scope.Count(collectors.ToolErrorRate.Numerator, promql.Interval, "", collectors.Tool, collectors.Error)
		return []*panel{
			b.errorRateChart("Tool error rate (all models)", "Percentage of tool calls that failed, for each bot and tool."+unfiltered,
				collectors.ToolErrorBaseline, collectors.Tool).noValue("No tool.called events with error"),
			b.bars("Tool errors over time", "Number of failed tool calls, by tool and error type."+unfiltered).
				series(legendOf(collectors.Tool, collectors.Error), failed.Where(">", 0)).
				withRankedLegend("Total", "sum").noValue("No tool.called events with error").withWidth(8),
			b.table("Tools", "Number of calls, error rate and latency for each tool, such as an API or a knowledge base."+unfiltered).
				key("Tool", collectors.Tool, append(freeFormColumn(), minWidth(120))...).
				callColumns(collectors.ToolErrorRate).
				quantileColumn("Latency, p95", 0.95, mean(collectors.ToolDuration)).
				sortBy("Error rate").noValue(noToolCall),
		}
	}}}
}
