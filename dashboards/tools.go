package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

// toolsModule has no dashboard of its own. Agents use tools together with LLMs, so its panel
// appears on the AI dashboard.
func toolsModule() module {
	return module{sharedPanels: map[string]func(*board) []*panel{"bot-llm": func(b *board) []*panel {
		return []*panel{
			b.table("Tools", "Calls of each tool, API or knowledge base, the share that failed, and how long calls took.").
				key("Tool", collectors.Tool, append(freeFormColumn(), minWidth(120))...).
				callColumns(collectors.FailedCallsOfTools).
				quantileColumn("p95", 0.95, mean(collectors.ToolDuration)).
				sortBy("Calls").noValue("No recent data on tools"),
		}
	}}}
}
