package dashboards

import (
	"github.com/bot-exporter/bot-exporter/collectors"
)

func qualityModule() module {
	return module{
		uid: "bot-quality", title: "Quality", fill: qualityBoard,
		description: "Whether answers are safe and good: what guardrails find in messages, and how people and programs judge chats and answers.",
	}
}

func qualityBoard(b *board) {
	side, verdict := collectors.GuardrailChecks.Labels[3], collectors.GuardrailChecks.Labels[4]
	judge, judgment := collectors.EvaluationEvaluator, collectors.EvaluationLabel
	v, all := b.cfg.Verified, collectors.AllEvaluations
	looked := all.Numerator.Is(judge.Name, v.Evaluator)
	settled := share("Verified resolution", "Of the chats that were looked at afterwards, the share in which the matter of the user was "+
		"settled.", looked.Is(judgment.Name, v.Label), looked)
	const noCheck, noEvaluation, scoreOnly = "No recent data on guardrails", "No recent data on evaluations", "(score only)"

	checks := b.table("Guardrails", "Checks by each guardrail, on either side of the models, and the shares that flagged and blocked a "+
		"message.").
		key("Guardrail", collectors.Guardrail, append(freeFormColumn(), minWidth(120))...).
		key("Checks", side, filterable(), mapped(valueMapping("input", "What users say", "output", "What models say")), cellWidth(130))
	flagged, blocked := checks.countQuery(collectors.FlaggedChecks.Numerator), checks.countQuery(collectors.BlockedChecks.Numerator)
	number := checks.summed("number", flagged, blocked, checks.countQuery(collectors.Checks.Numerator.Is(verdict.Name, "passed")))

	b.statusRow()
	b.line(10,
		checks.addColumn(number, "Number", bar(primary)).ratioColumn("Flagged", flagged, number).
			ratioColumn("Blocked", blocked, number).sortBy("Number").
			noValue(noCheck),
		b.trend(collectors.BlockedChecks).noValue(noCheck),
	)
	b.line(10,
		b.multiStat("Verified and contained", "Of the chats that were looked at afterwards, the share in which the matter of the user was "+
			"settled; and containment: of the chats with a user message, the share that was resolved, passed on or contained.",
			settled, collectors.Containment).noValue(noEvaluation).withWidth(6),
		b.table("Judgements", "How often each evaluator gave each label, and its share of all that the evaluator judged.").
			key("Evaluator", judge, append(freeFormColumn(), minWidth(120))...).
			key("Label", judgment, filterable(), mapped(otherMapping(), valueMapping("", scoreOnly), ifNull(scoreOnly, neutral)), minWidth(100)).
			kpi("Number", all).
			column("Share", b.total(all, judge, judgment).Per(b.total(all, judge)), units[collectors.UnitRatio]...).sortBy("Number").
			noValue(noEvaluation).withWidth(9),
		b.lines("Average score over time", "Average score that each evaluator gave in each step, from 0, worst, to 1, best.").
			partsOver(collectors.AverageGrade, collectors.Evaluator).set(unit(unitPlain), axisMax(1)).noValue("No recent data on scores"),
	)
}
