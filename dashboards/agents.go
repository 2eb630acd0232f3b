package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
)

var (
	agentKind = collectors.AgentKind
	runResult = collectors.AgentOutcomes.Labels[4]

	runResults = []labelStyle{{"success", "goal reached", positive}, {"switched", "other agent", primary}, {"dropped", "user left", neutral},
		{"failed", "failed", negative}}
)

const noAgent, noRun = "No recent data on agents", "No recent data on ended runs"

func agentsModule() module {
	return module{
		uid: "bot-agents", title: "Agents and workflows", fill: agentsBoard,
		description: "The most frequently triggered agents and workflows: which are interacted with the most, and how well they are performing.",
	}
}

func agentsBoard(b *board) {
	b.filter(agentKind, "Kind", collectors.AgentViews)
	b.filter(collectors.Agent, "Agent or workflow", collectors.AgentViews)

	b.statusRow()
	b.line(14,
		b.table("Most frequently triggered", "Views and feedback of each agent and workflow, and the share of its runs that reached their goal. "+
			"Click a heading to sort.").
			key("Agent or workflow", collectors.Agent, append(freeFormColumn(), minWidth(140))...).
			key("Kind", agentKind, filterable(), mapped(valueMapping("agent", "Agent", "workflow", "Workflow")), cellWidth(100)).
			kpi("Views", collectors.Views, bar(primary)...).
			kpi("Thumbs up", collectors.ThumbsUp).
			kpi("Thumbs down", collectors.ThumbsDown).
			kpi("Goals reached", collectors.GoalsReached).sortBy("Views").noValue(noAgent))
	b.line(9,
		b.bars("Views over time", "How often the seven most triggered agents and workflows of the selected range were triggered, and all "+
			"others.").
			topSeries(b.of(collectors.AgentViews), collectors.Agent).noValue(noAgent),
		b.bars("Ended runs over time", "Runs of agents and workflows that ended: the goal was reached, the run failed, another agent took "+
			"over, or the user left.").
			partsOver(countAll(collectors.AgentOutcomes), runResult, runResults...).noValue(noRun),
	)
}
