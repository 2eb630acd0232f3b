package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
)

var (
	agentKind = collectors.AgentKind
	runResult = collectors.AgentOutcomes.Label("result")

	runResults = []labelStyle{{"success", "succeeded", positive}, {"switched", "switched agent", primary},
		{"dropped", "user left", neutral}, {"failed", "failed", negative}}
)

const noAgent, noRun = "No agent.triggered events", "No agent.finished events"

func agentsModule() module {
	return module{
		uid: "bot-agents", title: "Agents and workflows", fill: agentsBoard,
		description: "Shows which AI agents and workflows are triggered most often, and how well they perform.",
	}
}

func agentsBoard(b *board) {
	b.filter(agentKind, "Type", collectors.AgentViews)
	b.filter(collectors.Agent, "Agent or workflow", collectors.AgentViews)

	b.row(rangeRow)
	b.line(14,
		b.table("Most frequently triggered", "Usage and results of each AI agent and workflow.\n\n"+
			"- **Views**: how many times it was triggered.\n"+
			"- **Thumbs up, Thumbs down**: how users rated its responses. If a user changes a rating, only the first rating "+
			"counts.\n"+
			"- **Success rate**: percentage of its finished runs whose result was \"success\". For a run that is derived from a trace, "+
			"this only means that its span had no error, even if the chat ended in a handover.").
			key("Agent or workflow", collectors.Agent, append(freeFormColumn(), minWidth(140))...).
			key("Type", agentKind, filterable(), mapped(valueMapping("agent", "Agent", "workflow", "Workflow")), cellWidth(100)).
			kpi("Views", collectors.Views, bar(primary)...).
			kpi("Thumbs up", collectors.ThumbsUp).
			kpi("Thumbs down", collectors.ThumbsDown).
			shareColumn("Success rate", collectors.GoalsReached.Numerator, collectors.GoalsReached.Denominator).sortBy("Views").noValue(noAgent))
	b.line(9,
		b.bars("Views over time", "Number of times that each AI agent or workflow was triggered.").
			topSeries(collectors.AgentViews, collectors.Agent).noValue(noAgent),
		b.bars("Run outcomes over time", "Finished runs of AI agents and workflows, by outcome. \"Switched agent\" means that another "+
			"AI agent took over.").
			partsOver(countAll(collectors.AgentOutcomes), runResult, runResults...).noValue(noRun),
	)
}
