package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func qualityModule() module {
	return module{
		uid: "bot-quality", title: "Quality", fill: qualityBoard,
		description: "Shows the results of guardrail checks, which are safety checks on messages. Also shows how people or automated " +
			"evaluators judged chats and responses.",
	}
}

func qualityBoard(b *board) {
	side := collectors.GuardrailChecks.Label("source")
	judge := collectors.EvaluationEvaluator
	judgment := collectors.EvaluationLabel
	evaluator := legendOf(collectors.Evaluator)
	v := b.cfg.Verified
	all := collectors.AllEvaluations
	looked := all.Numerator.Is(judge.Name, v.Evaluator)
	settled := share("Verified resolution rate", looked.Is(judgment.Name, v.Label), looked)
	const noCheck, noEvaluation, scoreOnly = "No guardrail.checked events", "No evaluation.given events", "(score only)"

	checks := b.table("Guardrails", "Number of safety checks that each guardrail ran on user input and on LLM output.\n\n"+
		"- **Flag rate**: percentage of checks that found a problem but let the message through.\n"+
		"- **Block rate**: percentage of checks that stopped the message.").
		key("Guardrail", collectors.Guardrail, append(freeFormColumn(), minWidth(120))...).
		key("Applied to", side, filterable(), mapped(valueMapping("input", "User input", "output", "LLM output")), cellWidth(130))

	resolution := b.multiStat("Resolution and containment", "If the containment rate is much higher than the verified resolution rate, "+
		"many users may be leaving without a solution.\n\n"+
		"- **Verified resolution rate**: percentage of evaluated chats in which the evaluator confirmed that the user's issue "+
		"was resolved.\n"+
		"- **Containment rate**: percentage of chats that were neither escalated to a human agent nor abandoned. Chats with no "+
		"user message are ignored unless they were escalated, and so are chats that were transferred to another bot.",
		settled, collectors.Containment)
	resolution.instant("outcomes", resolution.incompleteOutcomes(collectors.ChatsOutcome), mapped(valueMapping("1", incomplete)))

	b.statusLine()
	b.line(chartHeight,
		b.rateTrend(collectors.BlockedChecks, nil).noValue(noCheck),
		b.trend("Average evaluation score", collectors.ScoreByEvaluator.Description+trailingNote+comparisonLineNote).
			series(evaluator, b.trailingWithIncidents(collectors.EvaluationBaseline, collectors.AverageEvaluationScore, smoothing,
				collectors.Evaluator)).
			latest(latestPoint+", "+evaluator, b.scope.KPI(collectors.AverageEvaluationScore, smoothing, "", collectors.Evaluator), notInLegend()).
			series(evaluator+", "+comparedWith, b.trailing(collectors.AverageEvaluationScore, smoothing, compareOffset, collectors.Evaluator),
				faint()...).
			set(unit(unitPlain), axisMax(1)).watchedBy("BotEvaluationScoreDropped").
			noValue("Too few evaluation.given events with score"),
		resolution.noValue(noEvaluation).withWidth(6),
	)
	b.line(10,
		b.table("Evaluations", "Number of times that each evaluator gave each label to a chat or response. The percentages add up to "+
			"100% for each evaluator. Evaluations without a label are listed as \"(score only)\".").
			key("Evaluator", judge, append(freeFormColumn(), minWidth(120))...).
			key("Label", judgment, filterable(), mapped(otherMapping(), valueMapping("", scoreOnly), ifNull(scoreOnly, neutral)), minWidth(100)).
			kpi("Count", all).
			column("Percentage", b.perTotal(all, []metric.Label{judge, judgment}, all, judge), units[collectors.UnitRatio]...).
			sortBy("Count").noValue(noEvaluation),
		checks.kpi("Checks", collectors.Checks, bar(primary)...).
			shareColumn("Flag rate", collectors.FlaggedChecks.Numerator, collectors.Checks.Numerator).
			shareColumn("Block rate", collectors.BlockedChecks.Numerator, collectors.Checks.Numerator).sortBy("Checks").noValue(noCheck),
	)
}
